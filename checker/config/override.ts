import { Source } from '../../compiler/internals.ts';
import { configText } from './block.ts';
import { parseConfig, parseConstant } from './parse.ts';

/**
 * Returns the text of a configuration with `constants` (`N = 3`, `N <- M`) applied. Existing assignments are replaced
 * in place, and new ones are appended. If a constant is given twice, the last one wins. All inputs must be well-formed.
 */
export function withConstants(config: Source, constants: readonly string[]): string {
  const given = new Map(constants.map((text) => [constantOf(text), text.trim()] as const));
  const { values, replacements } = parseConfig(config).value;
  const overridden = [...values, ...replacements]
    .filter(({ name }) => given.has(name.text))
    .sort((a, b) => a.span.start - b.span.start);
  const whole = configText(config).text;
  const placed = new Set<string>();
  let text = '';
  let end = 0;
  for (const { name, span } of overridden) {
    const instead = placed.has(name.text) ? '' : (given.get(name.text) ?? '');
    placed.add(name.text);
    text += `${whole.slice(end, span.start)}${instead}`;
    end = span.end;
  }
  const added = [...given].flatMap(([name, written]) => (placed.has(name) ? [] : [`CONSTANT ${written}`]));
  return [`${text}${whole.slice(end)}`, ...added].join('\n');
}

function constantOf(text: string): string {
  const { values, replacements } = parseConstant(new Source('--const', text)).value;
  return [...values, ...replacements][0]?.name.text ?? text;
}
