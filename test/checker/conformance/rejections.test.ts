/** Each case changes one thing in a right run, and the validation must not say that it conforms. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { conformanceText, validateRun } from '../../../checker/index.ts';
import type { ConformanceReport, KnownDifference, ValidationOptions } from '../../../checker/index.ts';
import { digestOf } from '../../../runtime/tracing/index.ts';
import { logsOf } from './log-lines.ts';
import { a, mailSpec, parsed, send, specOf, take } from './mail.ts';
import { end, missing, recordings } from './recordings.ts';

const text = `---- MODULE relay ----
EXTENDS Naturals, Sequences
(* --mpcal relay {
  mapping macro Slot {
    read { await $variable # <<>>; with (m = Head($variable)) { $variable := <<>>; yield m; } }
    write { await $variable = <<>>; yield <<$value>>; }
  }
  archetype ARelay(ref net[_], ref x) {
    first: x := 1;
    second: x := 1;
    take: await net[1] > 0;
    put: net[2] := 7;
    again: net[2] := 8;
  }
  variables boxes = <<<<7>>, <<>>, <<>>>>, flag = 0;
  process (Relay = 1) == instance ARelay(ref boxes[_], ref flag) mapping boxes[_] via Slot;
} *)
Failing == 1 \\div (1 - flag) >= 0
NothingPut == boxes[2] = <<>>
====`;
const relay = specOf('relay', text);

const right = [
  'first -> second: write x = 1',
  'second -> take: write x = 1',
  'take -> put: receive net[1] = 7',
  'put -> again: write net[2] = 7',
];

/** The right run up to `position`, and then `line`. */
function validated(
  position: number,
  line: string | object,
  options?: ValidationOptions,
  spec = relay,
): ConformanceReport {
  const lines = [...right.slice(0, position), line, end];
  return validateRun(spec, recordings([{ of: 'ARelay(1)@r', lines }]), options);
}

describe('a recorded event', () => {
  it('conforms if the spec does the same', () => {
    expect(validated(3, right[3] as string).result).toBe('conforms');
  });

  it.each([
    ['starts at another label', 0, 'second -> second: write x = 1'],
    ['ends at another label', 0, 'first -> take: write x = 1'],
    ['writes another value', 0, 'first -> second: write x = 2'],
    ['omits a write', 0, 'first -> second'],
    ['has a further write', 0, 'first -> second: write x = 1; write net[3] = 1'],
    ['reads where the spec writes', 0, 'first -> second: read x = 1'],
    ['reads another value', 2, 'take -> put: receive net[1] = 8'],
    ['omits the read of a message', 2, 'take -> put'],
    ['writes to another element', 3, 'put -> again: write net[3] = 7'],
    ['writes although the spec is blocked', 4, 'again -> Done: write net[2] = 8'],
  ])('is rejected if it %s', (_, position, line) => {
    const { result, differences } = validated(position, line);
    expect([result, differences[0]?.line]).toEqual(['differs', position + 2]);
  });

  it('is rejected if it reads another value of a local', () => {
    const does = ['read net["box"] = 1', 'read sum = 5', 'write sum = 1'];
    const logs = parsed(logsOf([send(a, 1), { ...take(1, 0), does }]));
    expect(validateRun(mailSpec(), logs).result).toBe('differs');
  });
});

describe('the report of a rejection', () => {
  it.each([
    ['at once for a write', 4, 'again -> Done: write net[2] = 8', 'The'],
    ['after --input for a read', 2, 'take -> put: receive net[1] = 8', '--input ARelay.net. Otherwise the'],
  ])('blames a mapped resource %s', (_, position, line, start) => {
    expect(conformanceText(validated(position, line)).replaceAll(/\s+/g, ' ')).toContain(
      `${start} resource did something that Slot excludes.`,
    );
  });

  it('names the wrong event of each independent process, however far the search has run it', () => {
    const apart = specOf(
      'apart',
      `---- MODULE apart ----
      (* --mpcal apart {
        archetype A(ref x[_]) { set: while (TRUE) { x[self] := 1; } }
        variables cells = <<0, 0>>;
        process (P \\in {1, 2}) == instance A(ref cells[_]);
      } *)
      ====`,
    );
    const contexts = [1, 2].map((self) => ({
      of: `A(${self})@p${self}`,
      lines: [...[1, 1, 1, 9].map((value) => `set -> set: write x[${self}] = ${value}`), end],
    }));
    const { differences } = validateRun(apart, recordings(contexts));
    expect(differences.map(({ process, line }) => `${process}:${line}`).sort()).toEqual(['A(1):5', 'A(2):5']);
  });

  it.each([1, 2])('begins with the alternative whose value is closest to the log: branch %i', (branch) => {
    const pick = specOf(
      'pick',
      `---- MODULE pick ----
      (* --mpcal pick {
        archetype APick(ref x) { pick: either { x := [a |-> 1, b |-> 1]; } or { x := [a |-> 2, b |-> 2]; } }
        variables picked = [a |-> 0, b |-> 0];
        process (Pick = 1) == instance APick(ref picked);
      } *)
      ====`,
    );
    const lines = [`pick -> Done: write x = [a |-> ${branch}, b |-> 3]`, end];
    const { differences } = validateRun(pick, recordings([{ of: 'APick(1)@p', lines }]));
    expect(differences[0]?.reasons.map(({ choices }) => choices)).toEqual([
      [`branch ${branch} of either (line 3)`],
      [`branch ${3 - branch} of either (line 3)`],
    ]);
  });
});

describe('a known difference', () => {
  const resultWith = (known: Partial<KnownDifference>, position: number, line: string): string =>
    validated(position, line, { knownDifferences: [{ variable: 'flag', reason: 'It sticks.', ...known }] })
      .result;

  it.each([
    [{}, 'conforms'],
    [{ label: 'first', value: '2' }, 'conforms'],
    [{ label: 'second' }, 'differs'],
    [{ value: '3' }, 'differs'],
    [{ variable: 'boxes' }, 'differs'],
  ])('applies only to its variable, label and value: %j', (known, result) => {
    expect(resultWith(known, 0, 'first -> second: write x = 2')).toBe(result);
  });

  it.each([
    ['a blocked write', 4, 'again -> Done: write net[2] = 8'],
    ['a missing access', 3, 'put -> again: receive net[1] = 7'],
    ['a value logged as a digest', 3, `put -> again: write net[2] = ${digestOf('long')}`],
  ])('cannot excuse %s', (_, position, line) => {
    const result = (): string => resultWith({ variable: 'boxes' }, position, line);
    // An excused digest would enter the state as if it were a value.
    expect(result).not.toThrow();
    expect(result()).toBe('differs');
  });
});

describe('a strict validation', () => {
  const strictly = (invariant: string): ConformanceReport =>
    validated(3, right[3] as string, { strict: true }, specOf('relay', text, `INVARIANT ${invariant}`));

  it('rejects a run on which an invariant cannot be evaluated', () => {
    expect(strictly('Failing')).toMatchObject({
      result: 'differs',
      message: expect.stringContaining('cannot be evaluated'),
    });
  });

  it('checks the invariants on the whole run, however long that takes', () => {
    let now = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += 10_000));
    onTestFinished(() => clock.mockRestore());
    const validation = vi.fn(strictly);
    expect(() => validation('NothingPut')).not.toThrow();
    expect(validation).toHaveReturnedWith(expect.objectContaining({ result: 'differs' }));
  });
});

describe('an incomplete recording', () => {
  const ticks = specOf(
    'ticks',
    `---- MODULE ticks ----
    (* --mpcal ticks {
      archetype ATick() { tick: while (TRUE) { skip; } }
      process (Tick \\in {1, 2, 3}) == instance ATick();
    } *)
    ====`,
  );
  const lines = (count: number): string[] => Array<string>(count).fill('tick -> tick');

  it.each([
    [20, 5],
    [100, 10],
    [400, 20],
  ])('conforms with %i judged events if a crash has cut off at most %i', (judged, most) => {
    const resultWith = (tail: number): string =>
      validateRun(
        ticks,
        recordings([
          { of: 'ATick(1)@a', lines: lines(judged) },
          { of: 'ATick(2)@b', lines: [`tick -> tick | ATick(1)@a:${judged + 1}`, ...lines(tail - 1)] },
        ]),
      ).result;
    expect([resultWith(most), resultWith(most + 1)]).toEqual(['conforms', 'undecided']);
  });

  it.each([
    [false, 'undecided'],
    [true, 'conforms'],
  ])('that is too large to read needs a limit of the user to conform: %s', (isLimited, result) => {
    const logs = recordings([{ of: 'ATick(1)@a', lines: lines(3) }]);
    const cut = logs.map((log) => ({ ...log, unread: { file: log.file, line: 5 }, isLimited }));
    expect(validateRun(ticks, cut).result).toBe(result);
  });

  it.each([
    ['the log that they depend on', 0, 'conforms'],
    ['only their own log', 1, 'undecided'],
    ['only a third log', 2, 'undecided'],
  ])('has many unjudged events, and a limit of the user has cut %s', (_name, cut, result) => {
    const logs = recordings([
      { of: 'ATick(1)@a', lines: lines(3) },
      { of: 'ATick(2)@b', lines: ['tick -> tick | ATick(1)@a:4', ...lines(5)] },
      { of: 'ATick(3)@c', lines: lines(3) },
    ]);
    Object.assign(logs[cut] ?? {}, { unread: { file: logs[cut]?.file, line: 9 }, isLimited: true });
    expect(validateRun(ticks, logs).result).toBe(result);
  });

  it.each([
    ['a file before its first line', 0, 'conforms'],
    ['only a file of another process', 1, 'undecided'],
  ])('depends on a process without a log, and a limit of the user has cut %s', (_name, cut, result) => {
    const logs = [
      ...parsed([['first.log', '']]),
      ...recordings([{ of: 'ATick(2)@b', lines: [...lines(3), 'tick -> tick | ATick(1)@a:1'] }]),
    ];
    Object.assign(logs[cut] ?? {}, { unread: { file: logs[cut]?.file, line: 1 + 5 * cut }, isLimited: true });
    expect(validateRun(ticks, logs).result).toBe(result);
  });

  it('has no verdict if a line is missing in the middle, however few follow it', () => {
    const logs = recordings([{ of: 'ATick(1)@a', lines: [...lines(20), missing, ...lines(1)] }]);
    expect(validateRun(ticks, logs)).toMatchObject({ result: 'undecided', unjudged: 1 });
  });

  it('has no verdict if the events beyond its limit might explain the stuck one', () => {
    const logs = parsed(logsOf([send(a, 1), take(1, 0, { [a]: 1 }), take(2, 1)]));
    expect(validateRun(mailSpec(), logs).result).toBe('differs');
    const cut = logs.map((log) => ({ ...log, unread: { file: log.file, line: 9 }, isLimited: true }));
    expect(validateRun(mailSpec(), cut).result).toBe('undecided');
  });
});

it('a rejection shows where two long sequences begin to differ', () => {
  const numbers = (count: number): string => `<<${[...Array(count).keys()].join(', ')}>>`;
  const long = specOf('relay', text.replace('first: x := 1', `first: x := ${numbers(60)}`));
  const report = validated(0, `first -> second: write x = ${numbers(61)}`, {}, long);
  expect(conformanceText(report).replace(/\s+/g, ' ')).toMatch(/58, 59>> in the spec.* 59, 60>>/);
});
