/** Lists the processes of a spec, and puts each on a node. */
import type {
  ArchetypeInterface,
  MPCalArchetype,
  MPCalSystem,
  ProcessDeclaration,
} from '../../kernel/archetype.ts';
import { asSet, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { nameOf } from '../json.ts';
import { at, Refusal, requireAmong } from '../refusal.ts';
import type { Settings } from './settings.ts';

export interface Placed {
  /** `AShop("shop")` */
  readonly title: string;
  readonly self: Value;
  readonly archetype: MPCalArchetype;
  readonly declaration: ProcessDeclaration;
  readonly node: string;
}

const mostIds = 10_000;

export const constantRemedy =
  'Constants come from the .cfg, from --const, and from constants in the file of --settings.';

export function placeProcesses(
  declarations: MPCalSystem['processes'],
  archetypes: readonly MPCalArchetype[],
  scope: ArchetypeInterface,
  settings: Settings,
): readonly Placed[] {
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
    const set = at(place, () => asSet(ids(scope)), constantRemedy);
    if (at(place, () => set.size) > mostIds)
      throw new Refusal(
        `${place}: ${name} has more than ${mostIds} ids. Use fewer, or node.instances in a host program.`,
      );
    return [...set].map((self) => ({
      title: `${archetype.name}(${toTlaString(self)})`,
      self,
      archetype,
      declaration,
    }));
  });
  const namesOf = ({ self, declaration }: Omit<Placed, 'node'>): string[] => [nameOf(self), declaration.name];
  const homes = new Map<object, string>();
  for (const [node, { place }] of settings.entries('nodes')) {
    const listed = settings.get<readonly unknown[]>('nodes', node, 'processes');
    for (const name of listed?.value.map(String) ?? [node]) {
      const what = listed ? 'process' : 'process, and has no list of processes';
      requireAmong(name, all.flatMap(namesOf), what, listed?.place ?? place);
      const byId = all.filter(({ self }) => nameOf(self) === name);
      for (const one of byId.length > 0 ? byId : all.filter(({ declaration }) => declaration.name === name)) {
        if ((homes.get(one) ?? node) !== node)
          throw new Refusal(
            `${place}: ${one.title} is on the nodes ${homes.get(one)} and ${node}. Remove it from one.`,
          );
        homes.set(one, node);
      }
    }
  }
  const titles = new Set<string>();
  return all.map((one) => {
    if (titles.has(one.title))
      throw new Refusal(
        `${one.declaration.place}: ${one.title} is declared twice. Give each process its own id.`,
      );
    titles.add(one.title);
    return { ...one, node: homes.get(one) ?? nameOf(one.self) };
  });
}
