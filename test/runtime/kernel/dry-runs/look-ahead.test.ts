/** A context with a screen refuses the inputs that its next steps would fail on, and no others. */
import { expect, it, onTestFinished } from 'vitest';
import {
  newChannel,
  newInputChannel,
  newLocalSharedVariable,
  newOutputChannel,
  setSurroundings,
} from '../../../../runtime/index.ts';
import type { MPCalContext, Plain } from '../../../../runtime/index.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { eventually } from '../../../waiting.ts';

interface Outcome {
  readonly outputs: readonly Plain[];
  /** The labels at which the refused inputs would have failed. */
  readonly refused: readonly string[];
}

let specs = 0;

/** Runs the steps for each input, which they find in `n`. `stock` starts as `[tea |-> 1]`, and `queue` holds one value. */
async function serve(steps: string, inputs: readonly Plain[]): Promise<Outcome> {
  const name = `ahead${(specs += 1)}`;
  const text = `---- MODULE ${name} ----
    EXTENDS CSV, Integers, TLC
    (* --mpcal ${name} {
      procedure Lower(ref count, by) { lower: count := count - by; test: assert count >= 0; return }
      archetype A(ref in, ref stock[_], ref queue, ref out) variables n, left = 3; {
        take: while (TRUE) { n := in; ${steps} }
      }
    } *)
    ====`;
  const { newA } = (await loadCompiled(name, text)) as { newA: (bindings: object) => MPCalContext };
  const outputs: Plain[] = [];
  const refused: string[] = [];
  const input = newInputChannel();
  const stock = newLocalSharedVariable({ tea: 1 });
  const out = newOutputChannel({ consumer: (value) => void outputs.push(value) });
  const context = newA({ self: 1, params: { in: input, stock, queue: newChannel(1), out } });
  context.screen = {
    hasTakenInput: () => input.hasTaken,
    viewOf: (resource) =>
      resource === stock
        ? { name: 'stock', kind: 'variable' }
        : { name: 'other', kind: resource === out ? 'sink' : 'opaque' },
    refuse({ label }) {
      input.dropTaken();
      refused.push(label);
      return true;
    },
  };
  for (const one of inputs) input.push(one);
  const running = context.run().catch((failure: unknown) => void outputs.push(String(failure)));
  await Promise.race([
    running,
    eventually(() => input.length === 0 && context.inspect().status === 'waiting'),
  ]);
  await context.close();
  await running;
  return { outputs, refused };
}

it('an input that fails a later step leaves no trace in the variables', async () => {
  const outcome = await serve('left := left + 1; divide: out := left * (6 \\div n)', [0, 6, 'x', 3]);
  expect(outcome).toEqual({ outputs: [4, 10], refused: ['A.divide', 'A.divide'] });
});

it('an input that fails the step that reads it is refused too', async () => {
  expect(await serve('out := 6 \\div n', [0, 2])).toEqual({ outputs: [3], refused: ['A.take'] });
});

it('the steps ahead see their own writes to a variable, which does not get them', async () => {
  const steps = 'sell: stock["tea"] := stock["tea"] - n; tell: assert stock["tea"] >= 0; out := stock["tea"]';
  expect(await serve(steps, [2, -2, 3, 1])).toEqual({ outputs: [3, 0], refused: ['A.tell', 'A.tell'] });
});

it('the steps ahead change only their own copy of a variable that a procedure has by reference', async () => {
  const outcome = await serve('call Lower(ref left, n); tell: out := left', [1, 3, 2]);
  expect(outcome).toEqual({ outputs: [2, 0], refused: ['Lower.test'] });
});

it('a blocked choice gives way to the next', async () => {
  const steps = 'pick: either { await n = 1; out := 0 } or { await n # 1; out := 6 \\div n }';
  expect(await serve(steps, [1, 0, 2])).toEqual({ outputs: [0, 3], refused: ['A.pick'] });
});

it('a loop that outlasts the look-ahead refuses nothing', async () => {
  const steps = 'count: while (n > 0) { n := n - 1 }; tell: out := n';
  expect(await serve(steps, [5000])).toEqual({ outputs: [0], refused: [] });
});

it('the steps ahead end at a write that may wait', async () => {
  const steps = `put: either { queue := n; left := left - 1; assert left >= 2 }
    or { await left = 2; out := queue; left := left + 1; goto put }`;
  expect(await serve(steps, [1, 2, 3])).toEqual({ outputs: [1, 2], refused: [] });
});

it('writes no file, and concludes nothing from a step that would', async () => {
  let text = '';
  setSurroundings({
    readText: () => text,
    writeText: (_, added) => void (text += added),
    environment: () => ({}),
    milliseconds: () => 0,
  });
  onTestFinished(() => setSurroundings(undefined));
  const steps = 'log: out := CSVWrite("%1$s", <<n>>, "audit.csv"); count: assert CSVRecords("audit.csv") = n';
  expect(await serve(steps, [1, 2])).toEqual({ outputs: [true, true], refused: [] });
  expect(text).toBe('1\n2\n');
});
