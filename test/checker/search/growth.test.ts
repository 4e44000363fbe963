/** A search that does not end names the variables that keep growing. */
import { expect, it } from 'vitest';
import { checkModel, prepareModel } from '../../../checker/index.ts';
import type { PreparedModel, TimedProgress } from '../../../checker/index.ts';
import { findingOf } from '../../../checker/report/report.ts';
import { Search } from '../../../checker/search/index.ts';
import { ProgressLine } from '../../../cli/checking/progress.ts';
import { Source } from '../../../compiler/index.ts';
import { itInBulk } from '../../bulk.ts';

const tla = String.raw;

/** `phase` and `k` are bounded. `next` gives the steps of `x`. */
function modelWith(initial: string, next: string, config = ''): PreparedModel {
  const text = tla`---- MODULE S ----
    EXTENDS Integers, Sequences
    VARIABLES x, phase, k
    Init == x = ${initial} /\ phase = 0 /\ k \in 1..3
    Next == \/ (${next}) /\ UNCHANGED <<phase, k>>
            \/ phase' = (phase + 1) % 7 /\ UNCHANGED <<x, k>>
    Hidden == <<phase, k, x % 1000>>
    ====`;
  const texts = { source: new Source('S.tla', text), findModule: () => undefined };
  return prepareModel({ ...texts, config: new Source('S.cfg', `INIT Init NEXT Next ${config}`) })
    .value as PreparedModel;
}

function messageAfter(states: number, { model }: PreparedModel): string {
  const search = new Search(model);
  search.advance(states);
  search.stop();
  return findingOf(model, search.outcome().verdict).message;
}

it.each([
  ['a counter', '0', "x' = x + 1", /because x \(to the integer \d+\) kept growing/],
  [
    'a falling counter in a record',
    '[n |-> 0]',
    "x' = [x EXCEPT !.n = @ - 1]",
    /because x \(to the integer \d+\) kept/,
  ],
  [
    'a queue in a function',
    '<<<<>>>>',
    tla`\E m \in 1..2 : x' = <<Append(x[1], m)>>`,
    /because x \(to \d+ elements\) kept/,
  ],
  ['a string', '""', tla`x' = x \o "ab"`, /because x \(to \d+ elements\) kept/],
])('a stopped search names %s, and no bounded variable', (_, initial, next, cause) => {
  const message = messageAfter(10_000, modelWith(initial, next));
  expect(message).toMatch(cause);
  expect(message).toContain('CONSTRAINT');
});

it.each([
  [
    'has stopped growing',
    modelWith('<<0, 0, 0, 0>>', tla`\E i \in 1..4, n \in 0..9 : x' = [x EXCEPT ![i] = n]`),
  ],
  ['is hidden by a view', modelWith('0', "x' = x + 1", 'VIEW Hidden')],
])('a variable that %s is not named', (_, prepared) => {
  expect(messageAfter(10_000, prepared)).toBe(
    'The search was stopped before its end; nothing wrong was found so far',
  );
});

it.each([
  ['shares its parts', '<<x, x>>', 3000],
  ['is nested deeply', '<<x>>', 100_000],
])('a value that %s does not hold up the search', (_, next, states) => {
  expect(messageAfter(states, modelWith('<<>>', `x' = ${next}`))).toContain('The search was stopped');
});

itInBulk('the progress and the verdict of a search with threads name it too', async () => {
  const stop = new AbortController();
  const lines: string[] = [];
  const line = new ProgressLine({ isLive: true, error: (text: string) => lines.push(text) } as never);
  const onProgress = (progress: TimedProgress): void => {
    line.show(progress);
    if (progress.distinct > 20_000) stop.abort();
  };
  const prepared = modelWith('0', "x' = x + 1");
  const { report } = await checkModel(prepared, { workers: 2, signal: stop.signal, onProgress });
  expect(lines.at(-1)).toContain('x keeps growing');
  expect(report.message).toMatch(/because x \(to the integer \d+\) kept growing/);
});
