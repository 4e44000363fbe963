/**
 * The writes that a step may leave behind when a crash interrupts it. Most resources commit with the rest of their step.
 * But other nodes decide on the write to a replicated variable, and without storage each file is replaced on its own.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { applyFunction, domain, elements, exceptPath, sameValue } from '../../../runtime/tla/index.ts';
import type { SlotValues } from '../model.ts';
import type { Node, SeparateWrites } from './nodes.ts';
import type { SectionRunner } from './section-runner.ts';

interface Write {
  readonly slot: number;
  readonly indices: readonly Value[];
  readonly value: Value;
}

/** `target` with each combination of the writes that the node's next steps from `state` would make, and with none. */
export function withInterruptedWrites(
  runner: SectionRunner,
  node: Node,
  state: SlotValues,
  target: SlotValues,
): readonly SlotValues[] {
  let states = [target];
  for (const process of node.processes) {
    const separate = node.separate.filter((each) => each.process === process);
    const step = runner.stepAt(process, state[runner.pcSlots[process] as number] as string);
    if (separate.length === 0 || step === undefined) continue;
    const attempts: (readonly Write[])[] = [];
    runner.successorsOf(state, step, (next) => {
      attempts.push(
        separate.flatMap((each) => writesTo(each, [], state[each.slot] as Value, next[each.slot] as Value)),
      );
    });
    const before = states;
    states = [...before, ...attempts.flatMap((writes) => withAnyOf(before, writes).slice(before.length))];
  }
  return states;
}

function writesTo(
  variable: SeparateWrites,
  indices: readonly Value[],
  before: Value,
  after: Value,
): readonly Write[] {
  if (sameValue(before, after)) return [];
  if (indices.length === variable.arity) return [{ slot: variable.slot, indices, value: after }];
  return elements(domain(after)).flatMap((key) =>
    writesTo(variable, [...indices, key], applyFunction(before, key), applyFunction(after, key)),
  );
}

/** The states, followed by those with some of the writes. */
function withAnyOf(states: readonly SlotValues[], writes: readonly Write[]): readonly SlotValues[] {
  let found = states;
  for (const { slot, indices, value } of writes) {
    const written = (whole: Value): Value =>
      indices.length === 0 ? value : exceptPath(whole, indices, () => value);
    found = [...found, ...found.map((state) => state.with(slot, written(state[slot] as Value)))];
  }
  return found;
}
