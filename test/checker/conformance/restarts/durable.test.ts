import { beforeAll, describe, expect, it } from 'vitest';
import { conformanceText, validateRun } from '../../../../checker/index.ts';
import type { ConformanceReport, Log, ValidationOptions } from '../../../../checker/index.ts';
import * as rt from '../../../../runtime/index.ts';
import { makeTupleFrom, toTlaString } from '../../../../runtime/tla/index.ts';
import { digestOf } from '../../../../runtime/tracing/index.ts';
import { recorded } from '../../../conformance/recording.ts';
import type { Factory } from '../../../runtime/node/fixtures.ts';
import { edited, loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle } from '../../../waiting.ts';
import { specOf } from '../mail.ts';
import { end, recordings } from '../recordings.ts';
import type { Recorded } from '../recordings.ts';

/** The counter uses only library models, a local variable, a procedure and a persistent variable. */
const text = `---- MODULE counter ----
EXTENDS Naturals, Resources
(* --mpcal counter {
  procedure answer(ref port, id, total) { reply: port := [id |-> id, reply |-> total]; return; }
  archetype ACounter(ref api, ref sum) variables calls = 0, c; {
    take: while (TRUE) {
      c := api; \\* The model knows only the request 1.
      calls := calls + 1;
      add: sum := sum + c.request;
      call answer(ref api, c.id, <<calls, sum>>);
    }
  }
  variables endpoint = NewEndpoint({1}, 1), stored = 0;
  process (C = 1) == instance ACounter(ref endpoint, ref stored) mapping endpoint via Endpoint;
} *)
====`;
const spec = specOf('counter', text);

let module: { readonly newACounter: Factory };
beforeAll(async () => {
  module = (await loadCompiled('counter', text)) as typeof module;
});

interface Run {
  readonly durable?: boolean;
  /** The sum is only in memory. */
  readonly isVolatile?: boolean;
  /** The disk still holds the batch of the second call at the crash. */
  readonly isSyncLate?: boolean;
  /** The disk forgets the second call, although it has been answered. */
  readonly forgets?: boolean;
}

/** Two calls, a crash, and a third call. */
function recordRun({
  durable = true,
  isVolatile = false,
  isSyncLate = false,
  forgets = false,
}: Run): Promise<readonly Log[]> {
  const start = async (storage: rt.MemoryStorage): Promise<(request: number) => Promise<void>> => {
    const node = await rt.openNode({ self: 1, storage });
    const api = node.endpoint();
    const sum = isVolatile ? rt.newLocalSharedVariable(0) : await node.persistent('sum', 0);
    void node.run(module.newACounter, { durable, params: { api, sum } });
    return async (request) => {
      void api.call(request);
      await settle();
    };
  };
  return recorded(async () => {
    const disk = rt.newMemoryStorage();
    const call = await start(disk);
    await call(20);
    const backup = new rt.MemoryStorage(new Map(await disk.entries('')));
    if (isSyncLate) disk.holdSyncs();
    await call(30);
    const survivor = disk.crash();
    await (
      await start(forgets ? backup : survivor)
    )(40);
  });
}

describe('a run of library models with a crash', () => {
  it.each<[string, Run, string]>([
    ['resumes a durable archetype', {}, 'conforms'],
    ['may lose the steps whose answer still waited for the disk', { isSyncLate: true }, 'conforms'],
    ['must not lose a step whose answer has left', { forgets: true }, 'differs'],
    ['keeps only the persistent variables of another archetype', { durable: false }, 'conforms'],
    [
      'must not lose a write of such an archetype after its answer',
      { durable: false, forgets: true },
      'differs',
    ],
  ])('%s, without assumptions', async (_name, run, result) => {
    const report = validateRun(spec, await recordRun(run), { strict: true });
    expect(report.result, conformanceText(report)).toBe(result);
  });

  it('shows the variables that a restart restored wrongly', async () => {
    expect(validateRun(spec, await recordRun({ forgets: true })).differences[0]?.reasons[0]?.message).toBe(
      'ACounter.calls is 2 in the spec; the log has 1',
    );
  });

  it('is reported if it was not durable, although the assumptions say so', async () => {
    const options = { restarts: { durable: ['ACounter'] } };
    expect(validateRun(spec, await recordRun({}), options).result).toBe('conforms');
    expect(validateRun(spec, await recordRun({ durable: false }), options).message).toContain(
      'the assumptions call ACounter durable, but the program did not run it so',
    );
  });

  it('is reported if it writes a variable in memory that the assumptions call durable', async () => {
    const options = { restarts: { durable: ['stored'] }, strict: true };
    expect(validateRun(spec, await recordRun({}), options).result).toBe('conforms');
    expect(validateRun(spec, await recordRun({ isVolatile: true }), options).message).toContain(
      'the assumptions call ACounter.sum durable, but the program keeps it in memory',
    );
  });

  it('gets no strict verdict if the code is stale, even where the run fits', async () => {
    const logs = await recordRun({});
    const newer = specOf('counter', edited(text, 'calls + 1', '1 + calls'));
    expect(validateRun(newer, logs).result).toBe('conforms');
    expect(validateRun(newer, logs, { strict: true })).toMatchObject({
      result: 'undecided',
      message: expect.stringContaining('the code is stale'),
    });
  });

  it('names stale code, but only if the code of the spec has changed', async () => {
    const logs = await recordRun({});
    const textAfter = (find: string, replace: string): string =>
      conformanceText(validateRun(specOf('counter', edited(text, find, replace)), logs));
    expect(textAfter('calls + 1', 'calls + 2')).toMatch(/The code is stale[^]*has no behaviour/);
    expect(textAfter('only the request 1.', 'one request.')).not.toContain('stale');
    expect(textAfter('({1}, 1)', '({1}, 2)')).not.toContain('stale');
  });
});

describe('a desk that prints its durable numbers', () => {
  const numbers = specOf(
    'numbers',
    `---- MODULE numbers ----
EXTENDS Naturals
(* --mpcal numbers {
  archetype ADesk(ref next, ref printer) { issue: while (TRUE) { with (n = next) { printer := n; next := n + 1; } } }
  variables disk = 1, printed = 0;
  process (Desk = 0) == instance ADesk(ref disk, ref printed);
} *)
====`,
  );
  const options: ValidationOptions = { restarts: { durable: ['disk'] } };
  const one = 'issue -> issue: read next = 1; write printer = 1; write next = 2';

  it.each([
    ['after an output', [one], 'differs'],
    ['after a held output has left', [`${one} | held`, { released: 1 }], 'differs'],
    ['after an orderly end', [`${one} | held`, end], 'differs'],
    ['while its output was held', [`${one} | held`], 'conforms'],
  ])('and loses a write %s', (_name, lines, result) => {
    const logs = recordings([
      { of: 'ADesk(0)@a', lines },
      { of: 'ADesk(0)@b', lines: [one] },
    ]);
    expect(validateRun(numbers, logs, options).result).toBe(result);
  });
});

describe('a receiver that crashes with unread messages from many senders', () => {
  const senders = Array.from({ length: 12 }, (_, index) => index + 1);
  const fanInText = `---- MODULE fanIn ----
EXTENDS Naturals, Resources
(* --mpcal fanIn {
  archetype ASender(ref net[_], step) variables n = 0; { send: while (TRUE) { n := n + step; net[0] := <<self, n>>; } }
  archetype AReceiver(ref net[_]) variables m; { take: while (TRUE) { m := net[self]; } }
  variables network = NewMailboxes({0});
  process (S \\in 1..12) == instance ASender(ref network[_], 1) mapping network[_] via TcpMailbox;
  process (R = 0) == instance AReceiver(ref network[_]) mapping network[_] via TcpMailbox;
} *)
====`;
  const fanIn = specOf('fanIn', fanInText);
  /** Each sender sends three messages. The restarted receiver takes those in `taken` from each. */
  const run = (taken: readonly number[], step = '1', logged = toTlaString): ConformanceReport => {
    const message = (id: number, n: number): string => logged(makeTupleFrom([id, n]));
    const sent = senders.map((id) => ({
      of: `ASender(${id})@s${id}`,
      header: { params: { 'ASender.step': step } },
      lines: [1, 2, 3].map((n) => `send -> send: write net[0] = ${message(id, n)}`),
    }));
    const lines = senders.flatMap((id) =>
      taken.map((n) => `take -> take: receive net[0] = ${message(id, n)} | ASender(${id})@s${id}:${n}`),
    );
    const lives = [
      { of: 'AReceiver(0)@a', lines: [] },
      { of: 'AReceiver(0)@b', lines: [...lines, end] },
    ];
    return validateRun(fanIn, recordings([...sent, ...lives]), { maxAttempts: 2000 });
  };

  it('may lose the first messages of each, without trying every combination', () => {
    expect(run([2, 3]).result).toBe('conforms');
  });

  it('must not lose a message between two that arrive', () => {
    expect(run([1, 3]).result).not.toBe('conforms');
  });

  it('is judged just as quickly if the logs have only their digests', () => {
    expect(run([2, 3], '1', digestOf).result).toBe('conforms');
    expect(run([1, 3], '1', digestOf).result).not.toBe('conforms');
  });

  it('gets no verdict if they are equal, so that every combination may be lost', () => {
    const sent = senders.map((id) => ({
      of: `ASender(${id})@s${id}`,
      lines: [1, 2, 3].map(() => 'send -> send: write net[0] = 0'),
    }));
    const clock = senders.map((id) => `ASender(${id})@s${id}:3`).join(' | ');
    const lives = [
      { of: 'AReceiver(0)@a', lines: [`take -> take: receive net[0] = 0 | ${clock}`] },
      { of: 'AReceiver(0)@b', lines: ['take -> take: receive net[0] = 0', end] },
    ];
    const equal = specOf('fanIn', fanInText.replace('<<self, n>>', '0'));
    const { result, notes } = validateRun(equal, recordings([...sent, ...lives]));
    expect(result).toBe('undecided');
    expect(notes.join()).toMatch(/The crashes up to .* have over 1,000,000 possible outcomes/u);
    const patient = validateRun(equal, recordings([...sent, ...lives]), { maxAttempts: 1_040_000 });
    expect(patient.notes.join()).toContain('over 1,040,000 possible outcomes');
    // A state of so many processes takes far more memory.
    const large = specOf('fanIn', fanInText.replace('<<self, n>>', '0').replace('1..12', '1..1000'));
    expect(validateRun(large, recordings([...sent, ...lives])).notes.join()).toMatch(
      /over 1\d\d,\d{3} possible/u,
    );
  });

  it('has a note on a value parameter that differs from the spec', () => {
    expect(run([1], '2').notes.join()).toContain('ran with ASender.step = 2, but the spec passes 1');
  });
});

describe('a durable sender beside another on its node', () => {
  const senders = specOf(
    'senders',
    `---- MODULE senders ----
EXTENDS Naturals, Resources
(* --mpcal senders {
  archetype ACounter(ref net[_]) variables n = 0; { send: while (TRUE) { n := n + 1; net[0] := n; } }
  archetype APinger(ref net[_]) { ping: while (TRUE) { net[0] := 0; } }
  archetype AReceiver(ref net[_]) variables m; { take: while (TRUE) { m := net[self]; } }
  variables network = NewMailboxes({0});
  process (C = 1) == instance ACounter(ref network[_]) mapping network[_] via TcpMailbox;
  process (P = 2) == instance APinger(ref network[_]) mapping network[_] via TcpMailbox;
  process (R = 0) == instance AReceiver(ref network[_]) mapping network[_] via TcpMailbox;
} *)
====`,
  );
  const counter = (life: string): Recorded => ({
    of: `ACounter(1)@${life}`,
    header: { node: 'n', durable: true },
    lines: [{ locals: { 'ACounter.n': '0' } }, 'send -> send: write net[0] = 1 | held'],
  });

  it.each([
    [
      'may lose its step if only the later message of the other has arrived',
      '0 | APinger(2)@a:1',
      'conforms',
    ],
    ['must keep it if its own message has', '1 | ACounter(1)@a:1', 'differs'],
  ])('%s', (_name, arrival, result) => {
    const logs = recordings([
      counter('a'),
      {
        of: 'APinger(2)@a',
        header: { node: 'n' },
        lines: ['ping -> ping: write net[0] = 0 | ACounter(1)@a:1'],
      },
      { of: 'AReceiver(0)@r', lines: [`take -> take: receive net[0] = ${arrival}`] },
      counter('b'),
    ]);
    expect(validateRun(senders, logs).result).toBe(result);
  });
});

it('a step that a life without steps has found on the disk cannot be lost later', () => {
  const ticks = specOf(
    'ticks',
    `---- MODULE ticks ----
EXTENDS Naturals
(* --mpcal ticks {
  archetype ATick() variables n = 0; { tick: while (TRUE) { n := n + 1; } }
  process (Tick = 1) == instance ATick();
} *)
====`,
  );
  const life = (name: string, n: number, ...lines: Recorded['lines']): Recorded => ({
    of: `ATick(1)@${name}`,
    header: { node: 'n', durable: true },
    lines: [{ locals: { 'ATick.n': `${n}` } }, ...lines],
  });
  const tick = 'tick -> tick | held';
  const aborted = {
    label: 'ATick.tick',
    next: null,
    choices: [],
    accesses: [],
    clock: { 'ATick(1)@b': 1 },
    end: 1,
  };
  const resultWith = (n: number): string =>
    validateRun(ticks, recordings([life('a', 0, tick, tick), life('b', 2, aborted), life('c', n, tick)]))
      .result;
  expect([2, 1].map(resultWith)).toEqual(['conforms', 'differs']);
});

it('logs that begin with stored data conform, and the verdict says what it assumed', async () => {
  const logs = (await recordRun({})).filter(({ starts }) => starts[0]?.isResumed === true);
  const { result, notes } = validateRun(spec, logs, { strict: true });
  expect([result, ...notes]).toEqual([
    'conforms',
    expect.stringContaining('Assumed: 1 state stored before these logs begin: ACounter(1) at take'),
    'Assumed: the values stored before these logs begin in ACounter.sum.',
  ]);
});
