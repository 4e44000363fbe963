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
  archetype ASender(ref net[_]) variables n = 0; {
    send: while (TRUE) { n := n + 1; net[2] := [i \\in 1..${length} |-> IF i = ${place} THEN n ELSE 0] }
  }
  archetype AReader(ref net[_], ref out) { take: while (TRUE) { out := net[2][${place}] } }
  variables network = NewMailboxes({2});
  process (Sender = 1) == instance ASender(ref network[_]) mapping network[_] via RelaxedMailbox;
  process (Reader = 2) == instance AReader(ref network[_], <<>>)
    mapping network[_] via RelaxedMailbox mapping @2 via OutputChannel;
} *)
====`,
  );
}

/** Judges a run in which the messages 1 to `sent` are all sent before the first is read. */
function resultOf(place: number, sent: number, read: readonly number[]): string {
  const digest = (number: number): string =>
    digestOf(makeTupleFrom(Array.from({ length }, (_, at) => (at + 1 === place ? number : 0))));
  const sends = numbersUpTo(sent).map((number) => `send -> send: write net[2] = ${digest(number)}`);
  const takes = read.map(
    (number) =>
      `take -> take: receive net[2] = ${digest(number)}; write out = ${number} | ASender(1)@a:${sent}`,
  );
  const logs = recordings([
    { of: 'ASender(1)@a', lines: [...sends, end] },
    { of: 'AReader(2)@b', lines: [...takes, end] },
  ]);
  return validateRun(specWithNumberAt(place), logs).result;
}

function numbersUpTo(count: number): readonly number[] {
  return Array.from({ length: count }, (_, at) => at + 1);
}

describe.each([
  ['different digests', 1],
  ['one digest', 2],
])('long messages with %s', (_case, place) => {
  it('may be lost, but keep their order', () => {
    expect(resultOf(place, 5, [2, 3, 5])).toBe('conforms');
    expect(resultOf(place, 5, [3, 2])).toBe('differs');
    expect(resultOf(place, 5, [2, 2])).toBe('differs');
    expect(resultOf(place, 5, [6])).toBe('differs');
  });
});

it('a backlog of long messages costs one pass for each read', () => {
  const count = 100;
  let visitedElements = 0;
  const result = withEnumerationMeter(
    (size) => (visitedElements += size),
    () => resultOf(1, count, numbersUpTo(count)),
  );
  expect(result).toBe('conforms');
  expect(visitedElements).toBeLessThan(4 * count ** 2);
});
