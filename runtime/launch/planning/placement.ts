/**
 * A declaration such as `process (P \in Ids) == instance A(...)` stands for as many processes as the constants say.
 * This file evaluates the ids to list those processes, and looks up the nodes that the settings give them.
 *
 * catalogue/placement.ts places all other processes. That rule lives there because the checker must use it too.
 */
import { listingOf } from '../../../catalogue/placement.ts';
import type { Member } from '../../../catalogue/placement.ts';
import type {
  ArchetypeInterface,
  MPCalArchetype,
  MPCalSystem,
  ProcessDeclaration,
} from '../../kernel/archetype.ts';
import { titleOf } from '../../node/launched-state.ts';
import { asSet } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { nameOf } from '../json.ts';
import { orRefuse, Refusal, requireAmong } from '../refusal.ts';
import { listedNodesIn } from './description.ts';
import type { Settings } from './settings.ts';

export interface SpecProcess {
  /** Such as `AShop("shop")`. It is unique in a run, and a durable archetype is stored under it. */
  readonly title: string;
  readonly self: Value;
  readonly archetype: MPCalArchetype;
  readonly declaration: ProcessDeclaration;
}

export interface PlacedProcess extends SpecProcess {
  /** The name of its node. */
  readonly node: string;
}

/** A process with the two names by which the settings can refer to it. */
export interface ListedProcess extends Member {
  readonly process: SpecProcess;
}

const mostIds = 10_000;

export const constantRemedy =
  'Constants come from the .cfg, from --const, and from constants in the file of --settings.';

/**
 * The processes of the declarations, in their order. Throws a Refusal.
 * @param scope Has the constants, on which the ids depend.
 */
export function listProcesses(
  declarations: MPCalSystem['processes'],
  archetypes: readonly MPCalArchetype[],
  scope: ArchetypeInterface,
): readonly ListedProcess[] {
  const all = declarations.flatMap((declaration) => {
    const { name, place, ids } = declaration;
    const archetype = archetypes.find((one) => one.name === declaration.archetype);
    if (archetype === undefined)
      throw new Refusal(
        `${place}: launch has no factory of ${declaration.archetype}. Pass it, or add ${name} to leaveOut.`,
      );
    if (ids === undefined)
      throw new Refusal(
        `${place}: a program cannot compute the ids of ${name}. Let them depend on constants only.`,
      );
    const set = orRefuse(place, () => asSet(ids(scope)), constantRemedy);
    if (orRefuse(place, () => set.size) > mostIds)
      throw new Refusal(
        `${place}: ${name} has more than ${mostIds} ids. Use fewer, or node.instances in a host program.`,
      );
    return [...set].map((self) => ({
      title: titleOf(archetype.name, self),
      self,
      archetype,
      declaration,
    }));
  });
  const titles = new Set<string>();
  return all.map((process) => {
    const { title, self, declaration } = process;
    if (titles.has(title))
      throw new Refusal(`${declaration.place}: ${title} is declared twice. Give each process its own id.`);
    titles.add(title);
    return { id: nameOf(self), declaration: declaration.name, process };
  });
}

/** The node of each process that the settings name. Throws a Refusal for an unknown name, or a process on two nodes. */
export function listedHomes(all: readonly ListedProcess[], settings: Settings): Map<ListedProcess, string> {
  const { homes, strangers, conflict } = listingOf(all, listedNodesIn(settings));
  const names = all.flatMap(({ id, declaration }) => [id, declaration]);
  // These names match no process, so the first of them throws.
  for (const { name, node } of strangers)
    requireAmong(
      name,
      names,
      node.processes ? 'process' : 'process, and has no list of processes',
      node.place,
    );
  if (conflict === undefined) return homes;
  const { process, first, second } = conflict;
  throw new Refusal(
    `${second.place}: ${process.process.title} is on the nodes ${first} and ${second.name}. Remove it from one.`,
  );
}
