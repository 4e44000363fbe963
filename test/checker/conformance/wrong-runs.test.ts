import { describe, expect, it } from 'vitest';
import { LogReader, conformanceText, validateRun } from '../../../checker/index.ts';
import type { ConformanceReport, TraceSpec } from '../../../checker/index.ts';
import { matchesJson } from '../../../checker/conformance/index.ts';
import type { LogReaderOptions } from '../../../checker/conformance/index.ts';
import { parseTlaValue } from '../../../runtime/index.ts';
import { specOf } from './mail.ts';
import type { Recorded } from './recordings.ts';
import { end, recordings } from './recordings.ts';
import { jsonLines, plainSpec } from './review.ts';

const leaseWith = (config = ''): TraceSpec =>
  plainSpec(
    `CONSTANT Clients
VARIABLES holders, time
vars == <<holders, time>>
Init == holders = {} /\\ time \\in 0..1
Grant(c) == holders = {} /\\ holders' = {c} /\\ time' \\in 0..9
Drop(c) == c \\in holders /\\ holders' = {} /\\ UNCHANGED time
Next == \\E c \\in Clients : Grant(c) \\/ Drop(c)
Rises == [][time' >= time]_time
Keeps(c) == [][c \\in holders' /\\ c \\notin holders => time' >= time]_vars
Each == \\A c \\in Clients : LET own == c IN Clients # {} => Keeps(own)
Refined == time = 0 /\\ Rises /\\ WF_vars(Next)
Small == [](time < 5)
Live == <>(time = 9)
Bound == time < 3`,
    `INIT Init NEXT Next CONSTANT Clients = {"a", "b", "9007199254740993"} ${config}`,
  );
const lease = leaseWith();

type Lines = readonly (object | string)[];

function validated(files: readonly Lines[], reading: LogReaderOptions = {}, spec = lease): ConformanceReport {
  const reader = new LogReader(reading);
  const logs = files.map((lines, index) => reader.read(`${index}.log`, jsonLines(lines)));
  return validateRun(spec, logs, { strict: true });
}

const grant = (client: string, time?: number): object => ({
  action: 'Grant',
  args: [client],
  vars: { time },
});
const drop = (client: string): object => ({ action: 'Drop', args: [client] });

describe('a number that a double cannot hold', () => {
  const turn = (client: string, from: string, to: string): Lines => [
    `{"seq": ${from}, "action": "Grant", "args": ["${client}"]}`,
    `{"seq": ${to}, "action": "Drop", "args": ["${client}"]}`,
  ];

  it.each([
    ['180000000000000000#'],
    ['"180000000000000000#"'],
    ['1800000000.00000000#'],
    ['1.80000000000000000#e18'],
    ['34028236692093846346337460743176821145#'],
  ])('orders the lines as the seq %s', (pattern) => {
    const [one = '', two = '', three = '', four = ''] = [1, 2, 3, 4].map((n) => pattern.replace('#', `${n}`));
    expect(validated([turn('a', one, four), turn('b', two, three)]).result).toBe('differs');
    expect(validated([turn('a', three, four), turn('b', one, two)]).result).toBe('conforms');
    expect(() => validated([turn('a', two, one)])).toThrow('"seq" goes backwards');
  });

  it('is a BigInt in toSteps, which must not round it', () => {
    const files = [
      ['Grant a 1', 'Drop a 4'],
      ['Grant b 2', 'Drop b 3'],
    ];
    const reading = (convert: (seq: bigint) => number | bigint): LogReaderOptions => ({
      toSteps: (line) => {
        const [action, client, seq = ''] = line.split(' ');
        return { action, args: [client], seq: convert(2n ** 60n + BigInt(seq)) };
      },
    });
    expect(validated(files, reading(BigInt)).result).toBe('differs');
    expect(() => validated(files, reading(Number))).toThrow('Give a BigInt');
  });

  it('matches only the string of its digits as a value', () => {
    const resultOf = (rest: string): string => validated([[`{"action": "Grant", ${rest}}`]]).result;
    expect(resultOf('"args": [9007199254740993]')).toBe('conforms');
    expect(resultOf('"args": [9007199254740992]')).toBe('differs');
    expect(resultOf('"vars": {"time": 1.00000000000000001}')).toBe('differs');
    expect(resultOf('"vars": {"time": 1.00000000000000000}')).toBe('conforms');
  });
});

describe('a step that a logger has wrapped', () => {
  const text = JSON.stringify(grant('b'));

  it.each([
    { log: `${text}\n`, stream: 'stdout', time: '2030-01-01T00:00:00Z' },
    { __CURSOR: 's=1', MESSAGE: `INFO ${text}` },
    { __CURSOR: 's=1', MESSAGE: [...Buffer.from(`\u001b[32m${text}`)] },
  ])('is read from %j', (line) => {
    expect(validated([[line]])).toMatchObject({ result: 'conforms', events: 1 });
    expect(validated([[grant('a')], [line]]).result).toBe('differs');
  });

  it('is missed if journalctl has left it out', () => {
    expect(() => validated([[{ __CURSOR: 's=1', MESSAGE: null }]])).toThrow('--all');
  });

  it.each([
    ['message', { message: text }],
    ['step', { step: grant('b') }],
    ['data.step', { data: { step: text } }],
    ['msg', { log: JSON.stringify({ msg: text }), stream: 'stderr' }],
  ])('under the key %s is refused, or read on request', (stepKey, line) => {
    expect(() => validated([[grant('a')], [line]])).toThrow(/1.log:1: "\w+" holds a step.*--step-key/);
    expect(validated([[grant('a')], [line]], { stepKey }).result).toBe('differs');
    expect(validated([[line]], { stepKey }).result).toBe('conforms');
  });

  it('is not confused with an object that names nothing of the spec', () => {
    expect(validated([[grant('a'), { request: { action: 'login' } }]]).result).toBe('conforms');
  });
});

it("a logger's key can be ignored, although it names a variable or is a key of steps", () => {
  const line = { ...grant('a'), time: 1_700_000_000, label: 'main' };
  expect(() => validated([[line]], { ignoredKeys: ['label'] })).toThrow('--ignore-key time');
  expect(validated([[line]], { ignoredKeys: ['label', 'time'] }).result).toBe('conforms');
});

it.each(['vars.time', 'args.0'])('the flattened key %s is noticed', (key) => {
  expect(() => validated([[{ action: 'Grant', [key]: 1 }]])).toThrow(`"${key}" looks like a flattened part`);
  expect(validated([[{ action: 'Grant', 'vars.level': 1, 'args.verbose': true }]]).result).toBe('conforms');
});

it('a misplaced variable is noticed after 10,000 lines with an object whose keys are ids', () => {
  const noise = Array.from({ length: 10_000 }, (_, id) => ({ sessions: { [`s${id}`]: true } }));
  expect(() => validated([[...noise, { ...grant('a'), time: 1 }]])).toThrow('"time" names a variable');
});

describe('a repeated element or key', () => {
  it.each<[string, unknown, unknown]>([
    ['{"a"}', ['a'], ['a', 'a']],
    [
      '{{1, 2}}',
      [[2, 1]],
      [
        [1, 2],
        [2, 1],
      ],
    ],
    ['[f |-> <<{1}>>]', { f: [[1]] }, { f: [[1, 1]] }],
    ['{<<1>>}', new Set([[1]]), new Set([[1], [1]])],
    ['{a, "a", "b"}', ['a', 'b', 'a'], ['a', 'b', 'b']],
    ['({1} :> 0)', new Map([[[1], 0]]), new Map([[[1, 1], 0]])],
    ['(a :> 0 @@ "a" :> 0)', { '#tla': '(a :> 0 @@ "a" :> 0)' }, { a: 0, b: 0 }],
    ['<<1>>', [1], new Array(1)],
  ])('does not match %s', (text, right, wrong) => {
    const place = { file: 'test', line: 1 };
    expect(matchesJson(parseTlaValue(text), right, place)).toBe(true);
    expect(matchesJson(parseTlaValue(text), wrong, place)).toBe(false);
  });

  it('is refused in the text of a step, but not among the keys of its logger', () => {
    const lineWith = (rest: string): Lines[] => [[`{"action": "Grant", ${rest}}`]];
    expect(() => validated(lineWith('"vars": {"time": 11, "time": 1}'))).toThrow(
      '"vars" has the key "time" twice',
    );
    expect(() => validated(lineWith('"args": [[{"a": 1, "\\u0061": 2}]]'))).toThrow(
      '"args" has the key "a" twice',
    );
    expect(() => validated(lineWith('"action": "Grant"'))).toThrow('The line has the key "action" twice');
    expect(validated(lineWith('"pid": 1, "pid": 2, "msg": "\\"a\\": 1"')).result).toBe('conforms');
  });
});

describe('the properties of a configuration', () => {
  const turns = (first: number, second: number): Lines[] => [
    [grant('a', first), drop('a'), grant('b', second)],
  ];

  it.each([
    ['Rises', 3],
    ['Each', 3],
    ['Refined', 3],
    ['Small', 1],
  ])('judge the steps of a step log: %s', (name, line) => {
    const spec = leaseWith(`PROPERTY ${name}`);
    expect(conformanceText(validated(turns(5, 2), {}, spec))).toContain(
      `0.log:${line}: the run violates the property ${name}`,
    );
    expect(validated(turns(2, 4), {}, spec).result).toBe('conforms');
  });

  it('judge the initial state, and hold if some behaviour that explains the log keeps them', () => {
    const spec = leaseWith('PROPERTY Refined');
    expect(validated([[{ action: 'Init', vars: { time: 1 } }]], {}, spec).result).toBe('differs');
    expect(validated([[grant('a', 5), drop('a'), grant('b')]], {}, spec).result).toBe('conforms');
  });

  it('are named, whether or not they are judged', () => {
    expect(
      validated(turns(2, 4), {}, leaseWith('PROPERTIES Rises Live Refined CONSTRAINT Bound')).notes,
    ).toEqual([
      'The run satisfies Rises.',
      expect.stringMatching(/^Not judged: Live, a part of Refined\./),
      expect.stringMatching(/^Ignored.*: Bound\.$/),
    ]);
  });

  describe('for a recording', () => {
    const counterWith = (mapping: string): TraceSpec =>
      specOf(
        'tokens',
        `---- MODULE tokens ----
EXTENDS Naturals, Resources
(* --mpcal tokens {
  archetype AIssuer(ref token) { issue: while (TRUE) { token := token + 1; } }
  variables last = 0;
  process (Issuer = 1) == instance AIssuer(ref last) ${mapping};
} *)
Rises == [][last' >= last]_last
Live == <>(last = 9)
====`,
        'PROPERTIES Rises Live',
      );
    const issue = 'issue -> issue: read token = 0; write token = 1 | held';
    const lives: Recorded[] = [
      { of: 'AIssuer(1)@a', lines: [issue] },
      { of: 'AIssuer(1)@b', lines: [issue, end] },
    ];

    it('judge a restart too, and only warn without strict', () => {
      const spec = counterWith('');
      const strict = validateRun(spec, recordings(lives), { strict: true, restarts: {} });
      expect(conformanceText(strict)).toMatch(
        /Not judged: Live[^]*violates the property Rises[^]*last' >= last/,
      );
      const lenient = validateRun(spec, recordings(lives), { restarts: {} });
      expect(lenient).toMatchObject({ result: 'conforms', warnings: [expect.stringContaining('Rises')] });
    });

    it('do not count a write that nobody saw before a crash lost it', () => {
      const report = validateRun(counterWith('mapping last via Persistent'), recordings(lives), {
        strict: true,
      });
      expect(report.result, conformanceText(report)).toBe('conforms');
    });
  });
});
