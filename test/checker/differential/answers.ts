/** The answers of TLC and of the checker to random models, in one form that can be compared and recorded. */
import { createHash } from 'node:crypto';
import { checkFiles, outcomeOf } from '../model-files.ts';
import { drawFrom } from '../model/rows/random-algorithms.ts';
import type { ModelFiles } from '../random-models.ts';
import { randomOverrides } from './random-overrides.ts';
import { randomAlgorithm } from './random-pluscal.ts';

/** Each kind of model, with the number of seeds whose answers are recorded. */
export const kinds = [
  { kind: 'algorithms', recorded: 120, make: (seed: number) => randomAlgorithm(drawFrom(seed)) },
  { kind: 'overrides', recorded: 150, make: (seed: number) => randomOverrides(drawFrom(seed)) },
] as const;

/** The answer for an algorithm that pcal.trans rejects. */
export const rejected = 'rejected';

/** Each line has a seed, the digest of its model, and TLC's answer. */
export function recordingOf(kind: string): URL {
  return new URL(`${kind}.tsv`, import.meta.url);
}

export function digestOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12);
}

export function configsOf(files: ModelFiles): readonly string[] {
  return Object.keys(files).filter((name) => name.endsWith('.cfg'));
}

/** The answer for one configuration. A complete search adds its number of states, and a digest of what it printed. */
export function answerOf({ result, distinct }: ReturnType<typeof outcomeOf>, output: string): string {
  const states = [...output.replace(/[\s\\]/g, '').matchAll(/"state(.*?)end"/g)].map(([, state = '']) =>
    // TLC has its own order of fields.
    state.replace(/\[([^[\]]*)\]/g, (_, fields: string) => `[${fields.split(',').sort().join()}]`),
  );
  const digest = result === 'ok' && states.length > 0 ? digestOf([...new Set(states)].sort()) : undefined;
  return [result, distinct, digest].filter((part) => part !== undefined).join(' ');
}

/** The answers to all configurations. The others mean nothing if the first search was too large, or failed. */
export function joined(answers: readonly string[]): string {
  const [first = ''] = answers;
  if (answers.length === 1 || first.startsWith('ok')) return answers.join(', ');
  return first.replace('invariant', 'large');
}

/** The checker's answer. An algorithm counts as rejected if it gets an error, or the warning that pcal.trans rejects it. */
export async function ownAnswer(files: ModelFiles): Promise<string> {
  const answers: string[] = [];
  for (const name of configsOf(files)) {
    const lines: string[] = [];
    const { report, diagnostics } = await checkFiles(
      { ...files, 'Root.cfg': files[name] ?? '' },
      { onPrint: (line) => lines.push(line) },
    );
    const isAlgorithm = files['Root.tla']?.includes('algorithm') === true;
    if (isAlgorithm && (report === undefined || diagnostics.some(({ code }) => code === 'MP908')))
      return rejected;
    answers.push(answerOf(outcomeOf(report), lines.join('\n')));
  }
  return joined(answers);
}
