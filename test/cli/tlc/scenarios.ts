/**
 * Checks that `--engine tlc` must decide as our own engine does. real.tlc.ts runs them with TLC and can record its
 * output. recorded.test.ts replays those recordings.
 */
import { expect } from 'vitest';
import { counterConfig, counterSpec, jsonOf } from '../check-spec.ts';
import { runIn } from '../harness.ts';

export interface Scenario {
  /** The spec is the first file. */
  readonly files: Readonly<Record<string, string>>;
  readonly args?: readonly string[];
  /** Fields of the report that differ from those of our engine, or that the comparison leaves out. */
  readonly report?: Readonly<Record<string, unknown>>;
  readonly printed?: string;
  /** TLC 1.7.4 lacks the feature. */
  readonly needsNewTlc?: boolean;
  /** Also runs with `--tlc-distributed`. */
  readonly isDistributed?: boolean;
}

export function moduleOf(name: string, body: string): string {
  return `---- MODULE ${name} ----\n${body}\n====\n`;
}

/** A plain spec that counts from 0 to 5. */
export function stairs(
  definitions: string,
  config: string,
  next = "x < 5 /\\ x' = x + 1",
): Scenario['files'] {
  const body = `EXTENDS Integers, Sequences, TLC\nVARIABLE x\nInit == x = 0\nNext == ${next}\n${definitions}`;
  return { 'Stairs.tla': moduleOf('Stairs', body), 'Stairs.cfg': `INIT Init NEXT Next\n${config}\n` };
}

export const mayEnd = 'CHECK_DEADLOCK FALSE';
const counter = { 'Counter.tla': counterSpec, 'Counter.cfg': counterConfig };
const safeCounter = { ...counter, 'Counter.cfg': counterConfig.replace('PROPERTY Full\n', '') };

export const relay = moduleOf(
  'Relay',
  `EXTENDS Naturals
(* --mpcal Relay {
  mapping macro Cell { read { await $variable # 0; yield $variable; } write { yield $value; } }
  archetype AForward(ref source, ref target) variables spare; { take: target := source; give: source := 0; }
  variables a = 1, b = 0;
  process (Forward = 1) == instance AForward(ref a, ref b) mapping a via Cell;
} *)
Kept == a = 1`,
);

const office = moduleOf(
  'Office',
  `EXTENDS Naturals
(* --mpcal Office {
  archetype AClerk(ref all) variables done = 1; { file: all := all + done; }
  archetype AGuard(ref all) variables done = 2; { walk: all := all + done; }
  archetype ACook(ref all) variables done = 3; { file: all := all + done; }
  variables total = 0;
  process (clerk = 1) == instance AClerk(ref total);
  process (porter = 4) == instance AClerk(ref total);
  process (guard = 2) == instance AGuard(ref total);
  process (chef = 3) == instance ACook(ref total);
} *)
Few == total < 5`,
);

const wheel = moduleOf(
  'Wheel',
  `EXTENDS Naturals
(* --algorithm Wheel { variables spoke = 0; { spin: while (TRUE) { spoke := (spoke + 1) % 4 } } } *)
Low == spoke < 3`,
);

const notes = (...parts: readonly string[]): unknown =>
  expect.arrayContaining(parts.map((part): unknown => expect.stringContaining(part)));

export const scenarios: Readonly<Record<string, Scenario>> = {
  ok: { files: safeCounter, isDistributed: true },
  'ok-plain': { files: stairs('', mayEnd), report: { notes: notes('No invariant or property') } },
  'ok-without-configuration': { files: { 'Stairs.tla': stairs('', '', "x' = 1 - x")['Stairs.tla'] ?? '' } },
  'ok-assumptions-only': { files: { 'Facts.tla': moduleOf('Facts', 'ASSUME {1} # {}') } },
  'ok-odd-constants': {
    files: stairs('CONSTANTS Low, Pair\nAbove == x > Low /\\ Len(Pair) = 2', `${mayEnd} INVARIANT Above`),
    args: ['--const', 'Low=-2', '--const', 'Pair=<<a, 1>>'],
  },
  'ok-relative-path': {
    files: {
      'Reader.tla': moduleOf(
        'Reader',
        `EXTENDS Json, Sequences\nVARIABLE x\nSpec == x = Len(ndJsonDeserialize("lines.ndjson")) /\\ [][x' = 0]_x`,
      ),
      'lines.ndjson': '1\n2\n',
    },
    needsNewTlc: true,
    isDistributed: true,
  },
  'ok-printing': { files: stairs('ASSUME PrintT(<<"x is", 3>>)', mayEnd), printed: '<<"x is", 3>>\n' },
  'no-initial-state': {
    files: { 'Empty.tla': moduleOf('Empty', "VARIABLE x\nInit == x \\in {}\nNext == x' = x") },
    isDistributed: true,
  },
  'constrained-away': { files: stairs('Never == x < 0', 'CONSTRAINT Never') },
  invariant: { files: safeCounter, args: ['--inv', 'Small'], isDistributed: true },
  'invariant-initially': { files: stairs('Up == x > 0', 'INVARIANT Up'), isDistributed: true },
  'invariant-after-one-step': { files: stairs('Down == x = 0', 'INVARIANT Down'), isDistributed: true },
  'invariant-with-long-values': {
    args: ['--inv', 'Short'],
    files: {
      'Pile.tla': moduleOf(
        'Pile',
        'EXTENDS Naturals, Sequences\nVARIABLE x\nInit == x = <<>>\nShort == Len(x) < 2\n' +
          `Next == x' = Append(x, [i \\in 0..12 |-> [name |-> "a b", set |-> {i}]])`,
      ),
    },
  },
  'invariant-modular': { files: { 'Relay.tla': relay }, args: ['--inv', 'Kept'] },
  'invariant-in-extending-module': {
    files: { 'MC.tla': moduleOf('MC', 'EXTENDS Relay\nEmpty == b = 0'), 'Relay.tla': relay },
    args: ['--inv', 'Empty'],
  },
  'invariant-with-renamed-locals': { files: { 'Office.tla': office }, args: ['--inv', 'Few'] },
  'invariant-without-pc': { files: { 'Wheel.tla': wheel }, args: ['--inv', 'Low'] },
  'property-always': { files: stairs('Low == [](x < 3)', 'PROPERTY Low'), isDistributed: true },
  'property-initially': {
    files: stairs('Begins == x = 1', 'PROPERTY Begins'),
    report: { notes: expect.not.arrayContaining([expect.stringContaining('replayed')]) },
    isDistributed: true,
  },
  'property-of-steps': { files: stairs("Rises == [][x' > x]_x", 'PROPERTY Rises', "x' = (x + 1) % 3") },
  'liveness-stuttering': {
    files: counter,
    args: ['--prop', 'Empty'],
    report: { traceLength: expect.any(Number) },
  },
  'liveness-lasso': {
    files: {
      ...stairs('Spec == Init /\\ [][Next]_x /\\ WF_x(Next)\nRests == <>[](x = 0)', '', "x' = (x + 1) % 3"),
      'Stairs.cfg': 'SPECIFICATION Spec PROPERTY Rests',
    },
    report: { trace: { end: { kind: 'lasso' } }, traceLength: expect.any(Number) },
  },
  deadlock: {
    files: stairs('', ''),
    report: { message: 'Deadlock: no action is enabled' },
    isDistributed: true,
  },
  assertion: { files: stairs('', '', 'Assert(x < 2, "too high") /\\ x\' = x + 1'), isDistributed: true },
  assumption: {
    files: stairs('ASSUME 1 + 1 = 3', mayEnd),
    report: { message: 'Assumption 1 + 1 = 3 is false.' },
    isDistributed: true,
  },
  'error-in-assumption': { files: stairs('ASSUME Head(<<>>) = 1', mayEnd), isDistributed: true },
  'error-in-step': { files: stairs('', '', "x' = x + 2 \\div (2 - x)"), isDistributed: true },
  'error-unassigned': { files: stairs('', '', "x < 2 => x' = x + 1"), isDistributed: true },
  'error-in-invariant': { files: stairs('Odd == x < 2 \\/ x[1] = 2', 'INVARIANT Odd'), isDistributed: true },
  'error-only-in-tlc': {
    files: {
      'Large.tla': moduleOf(
        'Large',
        'EXTENDS Naturals\n(* --algorithm Large { variables n = 2147483647; { add: n := n + 1 } } *)',
      ),
    },
    report: {
      result: 'error',
      traceLength: 1,
      notes: notes('can evaluate the expression that fails in TLC'),
    },
  },
  postcondition: {
    files: stairs('Many == TLCGet("stats").distinct > 100', `${mayEnd} POSTCONDITION Many`),
    needsNewTlc: true,
  },
  impossible: {
    files: stairs('Ten == x = 10', `${mayEnd} _POSSIBLE Ten`),
    printed: '[Ten |-> 0]\n',
    needsNewTlc: true,
  },
};

/** Runs a scenario with TLC in `folder`, which has its files, and compares the report with that of our engine. */
export async function expectAgreement(
  { files, args = [], printed = '', report: differences = {} }: Scenario,
  folder: string,
  distribution: readonly string[],
): Promise<void> {
  const command = ['check', Object.keys(files)[0] as string, '--no-warnings', ...args];
  const directory = process.cwd();
  // Our engine reads a spec's files from the directory of the process.
  process.chdir(folder);
  const own = await jsonOf(folder, ...command).finally(() => process.chdir(directory));
  const tlc = await runIn(folder, ...command, '--json', '--engine', 'tlc', ...distribution);
  expect(tlc.error).toBe(printed);
  const { result, violated, traceLength, distinct } = own.report;
  const agrees = !('result' in differences);
  expect(JSON.parse(tlc.out)).toMatchObject({
    result,
    violated,
    traceLength,
    ...(agrees && result === 'ok' ? { distinct } : {}),
    ...(agrees && traceLength !== null ? { notes: [] } : {}),
    ...differences,
  });
  expect(tlc.code).toBe(agrees ? own.code : 75);
  expect(tlc.out).not.toContain('@!@!@');
}
