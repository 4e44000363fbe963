/**
 * Tells the mailboxes of a start which processes may send to them. A node that does not listen has to connect to those,
 * and if its `peers` are a function, only the spec can tell for which ids to ask.
 */
import type { ArchetypeInterface, CompiledMapping, ProcessDeclaration } from '../../kernel/archetype.ts';
import { Mailboxes } from '../../resources/mailboxes/mailboxes.ts';
import { asSet } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { Start } from './plan.ts';

/**
 * It leaves out the processes of the starting archetype, which are usually clients without an address too. A function
 * such as ``(id) => `server-${id}:7000` `` would make up an address for each of them.
 * @param created By parameter, the resources that the node has created for this start.
 */
export function expectSenders(
  { archetype, iface, params }: Start,
  created: Readonly<Record<string, unknown>>,
): void {
  const processes = archetype.module.system?.().processes ?? [];
  const isOwn = (process: ProcessDeclaration): boolean => process.archetype === archetype.name;
  const ownMappings = processes.filter(isOwn).flatMap(({ mappings }) => Object.entries(mappings));
  for (const [parameter, { variable, uses }] of ownMappings) {
    const resource = created[parameter] ?? params[parameter];
    if (!(resource instanceof Mailboxes) || variable === undefined || !uses.includes('r')) continue;
    for (const process of processes)
      if (!isOwn(process)) resource.expectFrom(idsIfWriter(process, variable, iface));
  }
}

/** If `process` writes to `variable`, its ids and those of its mailboxes. A host may know it by either. */
function* idsIfWriter(
  process: ProcessDeclaration,
  variable: string,
  iface: ArchetypeInterface,
): Generator<Value> {
  const mappings = Object.values(process.mappings).filter((mapping) => mapping.variable === variable);
  if (!mappings.some(({ uses }) => uses.includes('w'))) return;
  for (const self of membersOf(() => [process.ids?.(iface)])) {
    yield self;
    for (const mapping of mappings) yield* mailboxesOf(process, mapping, { ...iface, self });
  }
}

function mailboxesOf(
  { values }: ProcessDeclaration,
  { elements }: CompiledMapping,
  iface: ArchetypeInterface,
): Value[] {
  const argument = (name: string): Value => {
    const value = values[name]?.value;
    if (value === undefined) throw new TypeError(`a program cannot compute the parameter ${name}`);
    return value(iface);
  };
  return membersOf(() => elements?.(iface, argument) ?? []);
}

/** Empty if a program cannot list the sets, as when they depend on a constant that this host does not give. */
function membersOf(sets: () => readonly (Value | undefined)[]): Value[] {
  try {
    return sets().flatMap((set) => (set === undefined ? [] : [...asSet(set)]));
  } catch {
    return [];
  }
}
