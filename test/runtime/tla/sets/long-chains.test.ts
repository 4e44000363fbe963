/** A loop that changes a set or function which is never listed must not nest one level deeper in each round. */
import { expect, it } from 'vitest';
import { Random } from '../../../../checker/model/index.ts';
import { toValue } from '../../../../runtime/index.ts';
import * as tla from '../../../../runtime/tla/index.ts';
import { withEnumerationMeter } from '../../../../runtime/tla/enumeration-meter.ts';
import { checked } from '../../../checker/checked.ts';
import { evaluate, outcome, spec } from '../../../compiler/emit/harness.ts';

const raw = String.raw;

function loop(initial: string, change: string, result: string, rounds = 20000): string {
  return `archetype A(ref out) variables s = ${initial}, n = 0; {
    a: while (n < ${rounds}) { n := n + 1; s := ${change}; };
    b: out := ${result};
  }`;
}

it.each([
  ['Nat', raw`s \ {n}`],
  ['0..5000000', raw`s \ {n}`],
  ['Nat', raw`(s \ {n}) \cup {-n}`],
  ['0..5000000', raw`{-n} \cup (s \ {n})`],
  ['0..5000000', raw`{k \in s : k # n}`],
])('a loop may change %s by %s thousands of times', async (initial, change) => {
  const block = loop(initial, change, raw`<<0 \in s, 1 \in s, 20000 \in s, 20001 \in s>>`);
  expect(await outcome(block)).toEqual(toValue([true, false, false, true]));
});

it('a loop may update a function on Nat thousands of times', async () => {
  const block = loop(raw`[k \in Nat |-> 0]`, '[s EXCEPT ![n % 15000] = n]', '<<s[1], s[14999], s[15000]>>');
  expect(await outcome(block)).toEqual(toValue([15001, 14999, 0]));
});

it('a model may remove thousands of elements from Nat', async () => {
  const block = loop('Nat', raw`s \ {n}`, raw`12000 \in s \/ 0 \notin s`, 12000);
  const text = spec(`${block} variables wrong = FALSE; process (P = 1) == instance A(ref wrong);`, {
    after: 'Right == ~wrong',
  });
  expect((await checked(text, 'INVARIANT Right')).result).toBe('ok');
});

it.each(['Nat', '0..70000'])('random changes of %s leave the right elements', (initial) => {
  const random = new Random(1);
  const candidates = Array.from({ length: 40 }, (_, position) => position - 20);
  const expected = new Set(candidates.filter((element) => element >= 0));
  let set = evaluate(initial);
  for (let round = 0; round < 500; round += 1) {
    const low = random.below(38) - 20;
    const changed = tla.makeSet(tla.elements(tla.interval(low, low + random.below(3))));
    const kind = random.below(4);
    if (kind < 2) set = tla.difference(set, changed);
    else set = kind === 2 ? tla.union(set, changed) : tla.union(changed, set);
    for (const element of tla.elements(changed) as readonly number[]) {
      if (kind < 2) expected.delete(element);
      else expected.add(element);
    }
    expect(new Set(candidates.filter((element) => tla.memberOf(element, set)))).toEqual(expected);
  }
  if (initial !== 'Nat') expect(tla.cardinality(set)).toBe(70001 - 20 + expected.size);
});

it('a long union whose operands cannot be compared still answers', () => {
  let set: tla.Value = tla.Nat;
  for (let round = 0; round < 100; round += 1)
    set = tla.union(set, tla.makeSet([round % 2 === 0 ? 'a' : true]));
  expect(tla.memberOf(1, set)).toBe(true);
});

it('removing many ranges from Nat lists none of them', () => {
  let set: tla.Value = tla.Nat;
  withEnumerationMeter(
    () => expect.unreachable('a range was listed'),
    () => {
      for (let low = 1000; low < 100_000; low += 1000)
        set = tla.difference(set, tla.interval(low, low + 999));
    },
  );
  expect([tla.memberOf(999, set), tla.memberOf(1000, set)]).toEqual([true, false]);
});

it.each([
  ['Nat', raw`{ToString(n)} \cup s`, raw`"7" \in s`],
  ['Nat', raw`{ToString(n)} \cup (s \ {ToString(n - 1)})`, raw`"7" \notin s /\ "100" \in s`],
  ['Nat', raw`{ToString(n)} \cup (s \ {n})`, raw`"100" \in s`],
  ['Nat', raw`s \cup {ToString(n)}`, raw`7 \in s`],
  [raw`{k \in Nat : 100 \div k > 0}`, raw`{1 - n} \cup s`, raw`0 \in s`],
])('a long chain from %s by %s tests its operands in their order', async (initial, change, test) => {
  expect(await outcome(loop(initial, change, test, 100))).toBe(true);
});
