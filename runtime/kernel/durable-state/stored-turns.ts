/**
 * An instance may pass a fair `either` only once before it leaves memory. If it began with the first branch at each return, the
 * others would starve. So its row says whose turn it is. Here the second branch of the choice with the site 0 goes first:
 *
 *     << <<"ABill.act", 0, <<1, 0>>>> >>
 *
 * It lists only the choices whose branches are not in their written order.
 */
import { isTuple, makeTupleFrom } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { MPCalJumpTable } from '../archetype.ts';
import type { FairTurns } from '../evaluation/chooser.ts';

/** Undefined if there is nothing to store. */
export function storedFormOf(turns: readonly FairTurns[], sections: MPCalJumpTable): Value | undefined {
  if (turns.length === 0) return undefined;
  return makeTupleFrom(
    turns.map(({ label, site, branches }) =>
      makeTupleFrom([sections[label]?.name ?? '', site, makeTupleFrom(branches)]),
    ),
  );
}

/** Leaves out an entry whose label a new spec lacks, or that is damaged. The written order is as fair a start as any. */
export function turnsIn(stored: Value | undefined, sections: MPCalJumpTable): readonly FairTurns[] {
  return elementsOf(stored).flatMap((entry) => {
    const [name, site, order] = elementsOf(entry);
    const label = sections.findIndex((section) => section.name === name);
    const branches = elementsOf(order);
    const hasEachBranch = branches.every((_, branch) => branches.includes(branch));
    if (label === -1 || typeof site !== 'number' || !hasEachBranch) return [];
    return [{ label, site, branches: branches as readonly number[] }];
  });
}

function elementsOf(value: Value | undefined): readonly Value[] {
  return value !== undefined && isTuple(value) ? [...value] : [];
}
