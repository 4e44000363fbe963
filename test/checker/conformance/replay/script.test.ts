/** A section must make the logged choices and accesses, and a mapping macro may choose freely. */
import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../../checker/index.ts';
import type { ValidationOptions } from '../../../../checker/index.ts';
import { digestOf } from '../../../../runtime/tracing/index.ts';
import { specOf } from '../mail.ts';
import { end, recordings } from '../recordings.ts';

const spec = specOf(
  'moves',
  `---- MODULE moves ----
EXTENDS Naturals, Sequences
(* --mpcal moves {
  mapping macro Lossy {
    read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m; } }
    write { either { yield $variable; } or { yield Append($variable, $value); } }
  }
  mapping macro Pool {
    read { with (m \\in $variable) { $variable := $variable \\ {m}; yield m; } }
    write { yield $variable; }
  }
  mapping macro Tens { read { with (m \\in $variable) { with (k = 10 * m) { yield k; } } } write { yield $variable; } }
  archetype A(ref net, ref pool, ref cell[_], ref die) variables n = 0; {
    act: while (TRUE) {
      either { net := 1; with (v \\in 1..2) { n := v; } }
      or { cell[1] := n; }
      or { cell[1] := 5; cell[1] := 6; cell[2] := 7; }
      or { n := net; }
      or { await pool # ""; }
      or { await cell[1] = 0; }
      or { cell[2] := 9; assert n > 0; }
      or { await die > 0; }
    }
  }
  variables wire = <<>>, words = {"b", "d"}, cells = <<0, 0>>, faces = {1, 2};
  process (P = 1) == instance A(ref wire, ref words, ref cells[_], ref faces)
    mapping wire via Lossy mapping words via Pool mapping faces via Tens;
} *)
====`,
);

/** The accesses of an attempt, such as `write cell[1] = 5`, and its other fields. */
type Attempt = readonly [accesses: string, fields?: object];

function resultOf(attempts: readonly Attempt[], options?: ValidationOptions): string {
  const logs = recordings([
    { of: 'A(1)@a', lines: [...attempts.map(([does]) => `act -> act: ${does}`), end] },
  ]);
  logs[0]?.events.forEach((event, at) => Object.assign(event, attempts[at]?.[1]));
  return validateRun(spec, logs, options).result;
}

const sets = (...choices: number[]): Attempt => ['write net = 1', { choices }];
const shows = (n: number): Attempt => [`write cell[1] = ${n}`];
const takes = (word: string): Attempt => [`receive pool = ${word}`];

describe('the choices of an event', () => {
  it.each<[string, Attempt[], string[]]>([
    ['bind it, whatever its macros choose', [sets(0, 0)], ['conforms', 'differs']],
    ['bind it after another event', [sets(0, 0), sets(0, 1)], ['differs', 'conforms']],
    ['are open if the log lacks them', [sets()], ['conforms', 'conforms']],
    ['are open if the set of the spec is too small for them', [sets(0, 2)], ['conforms', 'conforms']],
  ])('%s', (_, attempts, results) => {
    expect([1, 2].map((n) => resultOf([...attempts, shows(n)]))).toEqual(results);
  });

  it('leave those of its macros open', () => {
    const received: Attempt = ['receive net = 1'];
    expect(resultOf([sets(0, 0), received])).toBe('conforms');
    expect(resultOf([sets(0, 0), received, received])).toBe('differs');
  });
});

describe('the accesses of an event', () => {
  it.each([
    ['in the order of the spec', ['cell[1] = 5', 'cell[1] = 6', 'cell[2] = 7'], 'conforms'],
    ['to different elements in any order', ['cell[2] = 7', 'cell[1] = 5', 'cell[1] = 6'], 'conforms'],
    ['to one element in another order', ['cell[1] = 6', 'cell[1] = 5', 'cell[2] = 7'], 'differs'],
    ['without an overwritten value', ['cell[1] = 6', 'cell[2] = 7'], 'differs'],
    ['with one repeated', ['cell[1] = 5', 'cell[1] = 6', 'cell[2] = 7', 'cell[2] = 7'], 'differs'],
    ['before a failed assertion', ['cell[2] = 9'], 'differs'],
  ])('are judged if they come %s', (_, writes, result) => {
    expect(resultOf([[writes.map((write) => `write ${write}`).join('; ')]])).toBe(result);
  });

  it('may omit a read that changes nothing, but its value still counts', () => {
    const skipsRead: Attempt = ['', { choices: [5] }];
    expect(resultOf([skipsRead])).toBe('conforms');
    expect(resultOf([sets(0, 0), shows(1), skipsRead])).toBe('differs');
  });

  it.each([
    [['"d"', '"b"'], 'conforms'],
    [[digestOf('d'), '"b"'], 'conforms'],
    [[digestOf('d'), '"d"'], 'differs'],
    [['"c"'], 'differs'],
    [['"e"'], 'differs'],
  ])('take exactly the logged elements from a set: %j', (words, result) => {
    expect(resultOf(words.map(takes))).toBe(result);
  });
});

it('a macro that chooses from a set is judged by what it yields', () => {
  expect([20, 2].map((value) => resultOf([[`read die = ${value}`]]))).toEqual(['conforms', 'differs']);
});

describe('an aborted attempt', () => {
  const aborted = { isAborted: true, next: undefined };

  it('changes nothing', () => {
    const resultWith = (read: number): string =>
      resultOf([
        ['write cell[1] = 5', aborted],
        [`read cell[1] = ${read}`, aborted],
      ]);
    expect([0, 5].map(resultWith)).toEqual(['conforms', 'differs']);
    expect(resultOf([['receive pool = "b"', aborted], takes('"b"')])).toBe('conforms');
  });

  it('may have read a stale value only if it is unconfirmed', () => {
    expect(resultOf([['read cell[1] = 3', { ...aborted, isUnconfirmed: true }]])).toBe('conforms');
    expect(resultOf([['read cell[1] = 3', aborted]])).toBe('differs');
  });
});

describe('a known difference of a queue', () => {
  const options = { knownDifferences: [{ variable: 'words', value: '"x"', reason: 'It is garbled.' }] };

  it('may add a message, but brings none back', () => {
    const resultWith = (...words: string[]): string => resultOf(words.map(takes), options);
    expect(resultWith('"x"', '"b"', '"d"', '"x"')).toBe('conforms');
    expect(resultWith('"b"', '"x"', '"b"')).toBe('differs');
  });
});
