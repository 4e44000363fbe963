/** A log has only the digest of a long message. Validation must still find that message in a relaxed mailbox. */
import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../checker/index.ts';
import { makeTupleFrom } from '../../../runtime/tla/index.ts';
import { withEnumerationMeter } from '../../../runtime/tla/enumeration-meter.ts';
import { digestOf } from '../../../runtime/tracing/index.ts';
import { specOf } from './mail.ts';
import { end, recordings } from './recordings.ts';

const length = 101;

/** The messages are sequences with their number in one place. A digest samples the first place, but not the second. */
function specWithNumberAt(place: number): ReturnType<typeof specOf> {
  return specOf(
    'pages',
    `---- MODULE pages ----
EXTENDS Naturals, Resources
(* --mpcal pages {
  archetype ASender(ref net[_], ref in) {
    send: while (TRUE) { with (n = in) { net[2] := [i \\in 1..${length} |-> IF i = ${place} THEN n ELSE 0] } }
  }
  archetype AReader(ref net[_], ref out) { take: while (TRUE) { out := net[2][${place}] } }
  variables network = NewMailboxes({2});
  process (Sender = 1) == instance ASender(ref network[_], NewInputChannel({0}, 1))
    mapping network[_] via RelaxedMailbox mapping @2 via InputChannel;
  process (Reader = 2) == instance AReader(ref network[_], <<>>)
    mapping network[_] via RelaxedMailbox mapping @2 via OutputChannel;
} *)
====`,
  );
}

const specs = new Map([1, 2].map((place) => [place, specWithNumberAt(place)]));

/** Judges a run in which all messages are sent before the first is read. */
function resultOf(place: number, sent: readonly number[], read: readonly number[]): string {
  const digest = (number: number): string =>
    digestOf(makeTupleFrom(Array.from({ length }, (_, at) => (at + 1 === place ? number : 0))));
  const sends = sent.map((number) => `send -> send: read in = ${number}; write net[2] = ${digest(number)}`);
  const takes = read.map(
    (number) =>
      `take -> take: receive net[2] = ${digest(number)}; write out = ${number} | ASender(1)@a:${sent.length}`,
  );
  const logs = recordings([
    { of: 'ASender(1)@a', lines: [...sends, end] },
    { of: 'AReader(2)@b', lines: [...takes, end] },
  ]);
  return validateRun(specs.get(place) as ReturnType<typeof specOf>, logs).result;
}

function numbersUpTo(count: number): readonly number[] {
  return Array.from({ length: count }, (_, at) => at + 1);
}

function bitSequences(count: number): readonly (readonly number[])[] {
  if (count === 0) return [[]];
  return bitSequences(count - 1).flatMap((rest) => [0, 1].map((bit) => [bit, ...rest]));
}

describe.each([
  ['different digests', 1],
  ['one digest', 2],
])('long messages with %s', (_case, place) => {
  it('may be lost, but keep their order', () => {
    expect(resultOf(place, numbersUpTo(5), [2, 3, 5])).toBe('conforms');
    expect(resultOf(place, numbersUpTo(5), [3, 2])).toBe('differs');
    expect(resultOf(place, numbersUpTo(5), [2, 2])).toBe('differs');
    expect(resultOf(place, numbersUpTo(5), [6])).toBe('differs');
  });

  it('conform exactly if the reads are a subsequence of the sends, also if some are equal', () => {
    for (const sent of bitSequences(3))
      for (const read of [...bitSequences(2), ...bitSequences(3)]) {
        const isSubsequence = new RegExp(read.join('.*')).test(sent.join(''));
        expect(resultOf(place, sent, read), `${sent.join()} read as ${read.join()}`).toBe(
          isSubsequence ? 'conforms' : 'differs',
        );
      }
  });
});

it('a backlog of long messages costs one pass for each read', () => {
  const count = 100;
  let visitedElements = 0;
  const result = withEnumerationMeter(
    (size) => (visitedElements += size),
    () => resultOf(1, numbersUpTo(count), numbersUpTo(count)),
  );
  expect(result).toBe('conforms');
  expect(visitedElements).toBeLessThan(4 * count ** 2);
});
