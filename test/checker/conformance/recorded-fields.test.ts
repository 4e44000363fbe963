/** The rarer fields of a recording bind the spec too. */
import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../checker/index.ts';
import type { ConformanceReport, ValidationOptions } from '../../../checker/index.ts';
import { digestOf } from '../../../runtime/tracing/index.ts';
import { parsed, specOf } from './mail.ts';
import { end, recordings } from './recordings.ts';
import type { Recorded } from './recordings.ts';

const spec = specOf(
  'peers',
  `---- MODULE peers ----
EXTENDS Naturals, Resources
(* --mpcal peers {
  archetype A(ref x, ref hits, ref source) {
    act: while (TRUE) { either { x := x + 1 } or { x := source } or { hits := 1 } or { await hits >= 0 } }
  }
  variables shared = 0, counter = NewGrowOnlyCounter, text = "long";
  process (P \\in 1..2) == instance A(ref shared, ref counter, ref text)
    mapping shared via Replicated mapping counter via Crdt;
} *)
====`,
);

const judged = (contexts: readonly Recorded[], options?: ValidationOptions): ConformanceReport =>
  validateRun(spec, recordings(contexts), options);
const first = (...lines: Recorded['lines']): Recorded => ({ of: 'A(1)@a', lines });
const second = (...lines: Recorded['lines']): Recorded => ({ of: 'A(2)@b', lines: [...lines, end] });
const raise = (from: number): string => `act -> act: read x = ${from}; write x = ${from + 1}`;
const copy = (read: string, written: string): string =>
  `act -> act: read source = ${read}; write x = ${written}`;
/** The first event of the first process, which raises x from 0. */
const event = {
  label: 'A.act',
  next: 'A.act',
  choices: [],
  clock: { 'A(1)@a': 1 },
  end: 1,
  accesses: [
    ['read', 'A.x', [], '0'],
    ['write', 'A.x', [], '1'],
  ],
};

describe('a recording', () => {
  it('must take the branch that it names', () => {
    const results = [0, 1].map((choice) => judged([first({ ...event, choices: [choice] })]).result);
    expect(results).toEqual(['conforms', 'differs']);
  });

  it('must have the digest of the right value', () => {
    const results = ['long', 'other'].map((text) => judged([first(copy('"long"', digestOf(text)))]).result);
    expect(results).toEqual(['conforms', 'differs']);
  });

  it('may read anything from an input, but only from that, and must use what it has read', () => {
    const resultOf = (...lines: string[]): string =>
      judged([first(...lines)], { inputs: ['A.source'] }).result;
    const again = copy(digestOf('new'), '"new"');
    expect(resultOf(copy('"new"', '"new"'), again)).toBe('conforms');
    expect([resultOf(copy('"new"', '"long"')), resultOf(raise(5))]).toEqual(['differs', 'differs']);
    expect(() => resultOf(again)).toThrow('only a digest of the input');
  });

  it('may have a long input in full only in the line of its proposal', () => {
    const accesses = [['read', 'A.source', [], '"new"']];
    const proposal = { ...event, accesses, next: null, unconfirmed: true, proposes: 'A.x' };
    const copied = [
      ['read', 'A.source', [], digestOf('new')],
      ['write', 'A.x', [], '"new"'],
    ];
    const lines = [proposal, { ...event, clock: { 'A(1)@a': 2 }, choices: [1], accesses: copied }, end];
    expect(judged([first(...lines)], { inputs: ['A.source'] }).result).toBe('conforms');
  });

  it('leaves a proposal in doubt only if a crash follows it', () => {
    const proposal = { ...event, next: null, unconfirmed: true, proposes: 'A.x' };
    const resultsAfter = (...lines: object[]): string[] =>
      [0, 1, 2].map((x) => judged([first(...lines), second(`${raise(x)} | A(1)@a:1`)]).result);
    expect(resultsAfter(proposal)).toEqual(['conforms', 'conforms', 'differs']);
    expect(resultsAfter(proposal, end)).toEqual(['conforms', 'differs', 'differs']);
  });

  it('must read from a CRDT exactly the writes that its replica has', () => {
    const writer = first({ ...event, accesses: [['write', 'A.hits', [], '1', {}]] }, end);
    const clock = { 'A(1)@a': 1, 'A(2)@b': 1 };
    const resultsWith = (seen: object): string[] =>
      ['0', '1'].map(
        (hits) =>
          judged([writer, second({ ...event, clock, accesses: [['read', 'A.hits', [], hits, seen]] })])
            .result,
      );
    expect(resultsWith({})).toEqual(['conforms', 'differs']);
    expect(resultsWith({ 'A(1)@a': 1 })).toEqual(['differs', 'conforms']);
  });

  it('of a nested archetype is left out only if the spec does not run that', () => {
    const nested = (of: string): Recorded => ({ of, header: { nested: true }, lines: [raise(7)] });
    expect(judged([nested('AInner(1)@a'), first(`${raise(0)} | AInner(1)@a:1`)])).toMatchObject({
      result: 'conforms',
      events: 1,
    });
    expect(judged([nested('A(2)@a'), first(raise(0))]).result).toBe('differs');
  });

  it('is rejected after a failed assertion that has no position', () => {
    expect(judged([first(raise(0), { stopped: 'failure', message: 'assertion failed' })]).result).toBe(
      'differs',
    );
  });

  it.each([
    ['assertion failed', undefined],
    ['assertion failed\n  at x > 0 (peers.tla:5:7)', { file: 'peers.tla', line: 5, column: 7 }],
  ])('has the position of a failure only if its message has one: %j', (message, place) => {
    const { differences } = judged([first(raise(0), { stopped: 'failure', message })]);
    expect(differences[0]?.reasons.map((reason) => reason.place)).toEqual([place]);
  });

  it.each([[7], [{ 'A(1)@a': 'one' }], [{ 'A(1)@a': -1 }]])('is refused if a replica has seen %j', (seen) => {
    expect(() => judged([first({ ...event, accesses: [['read', 'A.hits', [], '0', seen]] })])).toThrow(
      '@a.log:2: "accesses" must be a list in which a fifth part is an object of counts',
    );
  });

  it.each<[string, Recorded[], ValidationOptions?]>([
    ['@a.log:2: The event writes A.y', [first('act -> act: write y = 1')]],
    ['@b.log:2: The event does not belong to A(2)', [second(event)]],
    ['@a.log:2: "stopped" must be', [first({ stopped: 'tired' })]],
    ['@a.log:2: "accesses" must be', [first({ ...event, accesses: [['peek', 'A.x', [], '0']] })]],
    ['no shared variable y', [first(event)], { inputs: ['y'] }],
    [
      'no label rest',
      [first(event)],
      { knownDifferences: [{ variable: 'text', label: 'rest', reason: 'Why not?' }] },
    ],
    ['no global variable or archetype y', [first(event)], { restarts: { durable: ['y'] } }],
  ])('is refused with %s', (message, contexts, options = {}) => {
    expect(() => judged(contexts, options)).toThrow(message);
  });

  it('is refused without its header, beside a copy, or beside a step log', () => {
    expect(() => parsed([['a.log', JSON.stringify(event)]])).toThrow('a.log:1: The header');
    const [log, twin] = recordings([first(event), first(event)]);
    for (const copied of twin?.events ?? []) Object.assign(copied.place, { file: 'copy.log' });
    expect(() => validateRun(spec, [log ?? [], twin ?? []].flat())).toThrow('Remove the copy');
    const steps = parsed([['steps.log', '{"label": "act"}']]);
    expect(() => validateRun(spec, [...recordings([first(event)]), ...steps])).toThrow(
      'only one kind of log',
    );
  });
});
