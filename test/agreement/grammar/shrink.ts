/** Makes a system smaller for as long as it shows a difference. */
import { withoutUnused } from './system.ts';
import type { Block, Process, Section, System } from './system.ts';

/** `differs` must be false for a system that does not compile. */
export async function shrink(
  system: System,
  differs: (smaller: System) => Promise<boolean>,
): Promise<System> {
  let smallest = system;
  for (let before: System | undefined; before !== smallest;) {
    before = smallest;
    for (let place = 0, candidates = smallerSystems(smallest); place < candidates.length;) {
      const candidate = withoutUnused(candidates[place] as System);
      if (await differs(candidate)) candidates = smallerSystems((smallest = candidate));
      else place += 1;
    }
  }
  return smallest;
}

/** The list without one item, and then with one item made smaller. */
function smallerLists<T>(items: readonly T[], least: number, smaller: (item: T) => readonly T[]): T[][] {
  return [
    ...(items.length > least ? items.map((_, place) => items.toSpliced(place, 1)) : []),
    ...items.flatMap((item, place) => smaller(item).map((other) => items.with(place, other))),
  ];
}

function smallerSystems(system: System): readonly System[] {
  const { restarts, rounds, roundsUnderLoad, hasTinyBuffers, claim, stress } = system;
  const changes: readonly (false | Partial<System>)[] = [
    stress !== undefined && { stress: undefined },
    stress?.ballast !== undefined && { stress: { ...stress, ballast: undefined } },
    stress?.hasPadding === true && { stress: { ...stress, hasPadding: false } },
    stress?.joinsNodes === true && { stress: { ...stress, joinsNodes: false } },
    stress?.addsTwin === true && { stress: { ...stress, addsTwin: false } },
    restarts > 0 && { restarts: restarts - 1 },
    roundsUnderLoad !== undefined && { roundsUnderLoad: undefined },
    claim.kind !== 'no deadlock' && { claim: { kind: 'no deadlock' } },
    ...smallerLists(system.processes, 1, smallerProcesses).map((processes) => ({ processes })),
    rounds > 1 && { rounds: rounds - 1 },
    hasTinyBuffers === true && { hasTinyBuffers: false },
  ];
  return changes.flatMap((change) => (change ? { ...system, ...change } : []));
}

function smallerProcesses(process: Process): readonly Process[] {
  const { life, fairness, hasTwin, hasParameter, isNeighbour, initial } = process;
  const changes: readonly (false | Partial<Process>)[] = [
    hasTwin === true && { hasTwin: false },
    ...smallerLists(process.sections, 1, smallerSections).map((sections) => ({ sections })),
    hasParameter === true && { hasParameter: false },
    isNeighbour === true && { isNeighbour: false },
    initial !== undefined && { initial: undefined },
    fairness !== 'fair' && { fairness: 'fair' },
    life !== 'volatile' && { life: life === 'instance' ? 'durable' : 'volatile' },
  ];
  return changes.flatMap((change) => (change ? { ...process, ...change } : []));
}

function smallerSections(section: Section): readonly Section[] {
  return [
    ...(section.isCalled ? [{ ...section, isCalled: false, initial: undefined }] : []),
    ...(section.initial === undefined ? [] : [{ ...section, initial: undefined }]),
    ...smallerBlocks(section.body).map((body) => ({ ...section, body })),
  ];
}

function smallerBlocks(block: Block): readonly Block[] {
  return [
    ...smallerLists(block, 0, (one) =>
      smallerLists(one.blocks, Infinity, smallerBlocks).map((blocks) => ({ ...one, blocks })),
    ),
    ...block.flatMap(({ blocks }, place) => blocks.map((inner) => block.toSpliced(place, 1, ...inner))),
  ];
}
