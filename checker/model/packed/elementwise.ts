import type { Core, ModelVariable } from '../../../compiler/internals.ts';
import { armsOf, firstArm } from './logic.ts';
import { bindKey, domainOf, forEach } from './loops.ts';
import { bail, toWord, word, wordOf } from './operands.ts';
import type { Scope, Spread } from './scope.ts';
import { elementAt, requireDomain } from './variables.ts';

/**
 * Evaluates `[i \in S |-> e]` or an IF for a split variable into a row of its own, so that the function is never built.
 * Returns undefined for any other expression. Bails out if the domain changes.
 */
export function elementwise(variable: ModelVariable, core: Core, scope: Scope): Spread | undefined {
  const { code, subject } = scope;
  const storage = subject.storages[variable.index];
  const whole = storage?.whole;
  if (storage === undefined || whole === undefined || (core.kind !== 'function' && core.kind !== 'if'))
    return undefined;
  const row = code.declare(code.external(subject.rows.newRow()));
  const indices = { type: 'interval', low: '0', high: String(storage.keys.length - 1) } as const;
  const fill = (elementOf: (index: string) => string): void =>
    forEach(indices, scope, ({ text }) => code.add(`${row}[${whole + 1} + ${text}] = ${elementOf(text)};`));
  const assign = (value: Core | undefined): void => {
    if (value === undefined) bail(scope);
    else if (value.kind === 'if') firstArm(armsOf(value), scope, assign);
    else if (value.kind === 'function') {
      code.bailIf(`${wordOf(domainOf(value), scope)} !== ${storage.domain}`);
      fill((index) =>
        wordOf(
          value.body,
          bindKey(value.bounds, word(code.declare(`heap.itemOf(${storage.domain}, ${index})`)), scope),
        ),
      );
    } else {
      const f = scope.compile(value, scope);
      if (f.type === 'spread' && f.storage === storage)
        return fill((index) => elementAt(f, index, scope).text);
      const text = toWord(f, scope);
      requireDomain(text, storage, scope);
      fill((index) => `heap.itemOf(${text}, ${index})`);
    }
  };
  assign(core);
  return { type: 'spread', storage, row, updates: [] };
}
