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
  const { nodes, restarts, forbidden } = system;
  const idle = nodes.filter((node) => !system.processes.some((process) => process.node === node));
  return [
    ...(restarts > 0 ? [{ restarts: restarts - 1 }] : []),
    ...smallerLists(system.processes, 1, smallerProcesses).map((processes) => ({ processes })),
    ...idle.map((node) => ({ nodes: nodes.filter((other) => other !== node) })),
    ...(forbidden.length > 0 ? [{ forbidden: [] }] : []),
  ].map((change) => ({ ...system, ...change }));
}

function smallerProcesses(process: Process): readonly Process[] {
  return [
    ...(process.hasTwin ? [{ hasTwin: false }] : []),
    ...smallerLists(process.sections, 1, smallerSections).map((sections) => ({ sections })),
    ...(process.hasParameter ? [{ hasParameter: false }] : []),
    ...(process.life === 'volatile'
      ? []
      : [{ life: process.life === 'instance' ? 'durable' : 'volatile' } as const]),
  ].map((change) => ({ ...process, ...change }));
}

function smallerSections(section: Section): readonly Section[] {
  return [
    ...(section.isCalled ? [{ ...section, isCalled: false }] : []),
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
