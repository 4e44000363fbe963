import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import type { Plain } from '../../../../runtime/index.ts';
import { latticeOf } from '../../../../runtime/resources/crdt/crdt-type.ts';

type Type = rt.CrdtType<Plain, unknown, unknown>;
/** One of three replicas writes, or merges the state of another, or any earlier change. */
type Step = readonly [replica: number, action: 'write' | 'state' | 'change', choice: number];

const text = (state: unknown): string => rt.toTlaString(rt.toValue(state as Plain));
const steps = fc.array(
  fc.tuple(fc.nat(2), fc.constantFrom('write', 'write', 'state', 'change'), fc.nat(99)),
  {
    maxLength: 25,
    size: 'max',
  },
);
const setCommand = (choice: number): rt.SetCommand => ({ cmd: choice % 2 === 0 ? 1 : 2, elem: choice % 3 });
const settings = { seed: 29, numRuns: 100 };

/** Every state and every change of a run. */
function statesOf(type: Type, commandOf: (choice: number) => unknown, run: readonly Step[]): Plain[] {
  const replicas = [type.initial, type.initial, type.initial];
  const all = [type.initial];
  for (const [replica, action, choice] of run) {
    const state = replicas[replica] as Plain;
    const others = action === 'state' ? replicas : all;
    const change =
      action === 'write'
        ? type.write(state, `r${replica}`, commandOf(choice))
        : (others[choice % others.length] as Plain);
    all.push(change, (replicas[replica] = type.merge(state, change)));
  }
  return all;
}

describe.each<[string, () => Type, (choice: number) => unknown]>([
  ['a grow-only counter', rt.growOnlyCounter, (choice) => choice % 4],
  ['an add-wins set', rt.addWinsSet, setCommand],
  ['a last-writer-wins set', rt.lastWriterWinsSet, setCommand],
])('the merge of %s', (_, make, commandOf) => {
  const { merge, read } = make();
  const holds = (law: (a: Plain, b: Plain, c: Plain) => readonly [unknown, unknown]): Promise<void> =>
    fc.assert(
      fc.property(steps, fc.tuple(fc.nat(), fc.nat(), fc.nat()), (run, picks) => {
        const states = statesOf(make(), commandOf, run as Step[]);
        const [left, right] = law(
          ...(picks.map((pick) => states[pick % states.length]) as [Plain, Plain, Plain]),
        );
        expect(text(left)).toBe(text(right));
      }),
      settings,
    );

  it('is commutative', () => holds((a, b) => [merge(a, b), merge(b, a)]));
  it('is associative', () => holds((a, b, c) => [merge(merge(a, b), c), merge(a, merge(b, c))]));
  it('is idempotent', () => holds((a, b) => [merge(merge(a, b), merge(b, a)), merge(a, b)]));
  it('gives the same value whichever state its replica read before', async () => {
    const lattice = latticeOf(make());
    await holds((a, b) => [
      lattice.read(lattice.parse(rt.toValue(merge(a, b)))),
      read(rt.parseTlaValue(text(merge(a, b)))),
    ]);
  });
});

it("a set inside a host's own type has the form that earlier versions read", () => {
  const { initial, write, merge } = rt.addWinsSet();
  const added = write(initial, 'a', { cmd: 1, elem: { id: 7 } });
  expect(text(added)).toBe('(<<[id |-> 7]>> :> [a |-> 1])');
  const removed = write(added, 'b', { cmd: 2, elem: { id: 7 } });
  expect([removed, merge(added, removed)].map(text)).toEqual(Array(2).fill('(<<[id |-> 7]>> :> [a |-> 2])'));
});

describe('the value of a set', () => {
  interface Write extends rt.SetCommand {
    readonly seen: ReadonlySet<Write>;
    readonly stamp: number;
  }
  const stampAfter = (seen: ReadonlySet<Write>, elem: Plain): number =>
    1 + Math.max(0, ...[...seen].filter((write) => write.elem === elem).map(({ stamp }) => stamp));

  it.each<[string, rt.CrdtType<Plain, Set<Plain>, rt.SetCommand>, (add: Write, other: Write) => boolean]>([
    ['an add counts unless a remove has seen it', rt.addWinsSet(), (add, other) => other.seen.has(add)],
    [
      'an add counts unless a remove has a later stamp',
      rt.lastWriterWinsSet(),
      (add, other) => other.stamp > add.stamp,
    ],
  ])('follows from its history: %s', async (_, type, beats) => {
    const follows = (run: readonly Step[]): void => {
      const replicas = [0, 1, 2].map(() => ({ state: type.initial, seen: new Set<Write>() }));
      for (const [index, action, choice] of run) {
        const [own, other] = [replicas[index], replicas[choice % 3]] as [
          (typeof replicas)[0],
          (typeof replicas)[0],
        ];
        const command = setCommand(choice);
        const write = { ...command, seen: own.seen, stamp: stampAfter(own.seen, command.elem) };
        const isWrite = action === 'write';
        own.state = type.merge(
          own.state,
          isWrite ? type.write(own.state, `r${index}`, command) : other.state,
        );
        own.seen = new Set([...own.seen, ...(isWrite ? [write] : other.seen)]);
        const writes = [...own.seen];
        const isRemoved = (add: Write): boolean =>
          writes.some((one) => one.cmd === 2 && one.elem === add.elem && beats(add, one));
        const present = writes.filter((one) => one.cmd === 1 && !isRemoved(one)).map(({ elem }) => elem);
        expect(type.read(own.state)).toEqual(new Set(present));
      }
    };
    await fc.assert(
      fc.property(steps, (run) => follows(run as Step[])),
      settings,
    );
  });
});
