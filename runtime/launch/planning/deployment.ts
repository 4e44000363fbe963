/**
 * A spec says which processes exist, but not where they run or what their resources are. `planDeployment` decides all
 * of that before anything starts, so that a mistake is refused while there is still nothing to clean up:
 *
 *     1. list the processes of the `instance` lines          placement.ts
 *     2. bind their parameters, and group them into nodes    parameters.ts, catalogue/placement.ts
 *     3. give each node its id, addresses and directory
 *     4. check the ASSUMEs, and that no two nodes share      assumptions.ts, sharing.ts
 *
 * It creates nothing and opens no file. It cannot see what a user's `create` will return, so each node checks that
 * later.
 */
import { join } from 'node:path';
import { nodesOf, tiesAmong } from '../../../catalogue/placement.ts';
import type { MPCalArchetype, MPCalSystem } from '../../kernel/archetype.ts';
import { shortName } from '../../kernel/setup/binding.ts';
import { linkedArchetypes, withConstants } from '../../kernel/setup/typed-bindings.ts';
import { parseTlaValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { stringsIn } from '../../tla/leaves.ts';
import { JsonReader } from '../json-reader.ts';
import { nameOf } from '../json.ts';
import { formatList, orRefuse, Refusal, requireAmong } from '../refusal.ts';
import type { TlsFiles } from '../types.ts';
import { requireAssumptions } from './assumptions.ts';
import { valuesAmong } from './constants.ts';
import type { Constants } from './constants.ts';
import { claimsIn, requireKeysOfDurable } from './description.ts';
import { storedDirectoryOf, folderNameOf, noStoredData } from './data-folder.ts';
import type { DataFolder } from './data-folder.ts';
import { mayPredateStrings } from './form-of-ids.ts';
import { migrationAdvice, migrationNames } from './migration.ts';
import { notesOn } from './notes.ts';
import { bindProcess } from './parameters.ts';
import type { BoundProcess, PlanningContext } from './parameters.ts';
import { constantRemedy, listedHomes, listProcesses } from './placement.ts';
import type { ListedProcess } from './placement.ts';
import { Problems } from './problems.ts';
import { isMaker } from './resource-options.ts';
import type { Settings } from './settings.ts';
import { holdingsOf, sharingProblem, usesByVariable } from './sharing.ts';
import type { VariableUse } from './sharing.ts';
import { keptAmong } from './stand-ins.ts';

export interface PlannedNode {
  readonly name: string;
  /**
   * The id of its replicas, and the owner of its directory. It begins as the id of one of its processes. Once the node
   * has stored data, it never changes, even if that process leaves. stored-owners.ts refuses another node's id.
   */
  readonly self: Value;
  /** Never empty. */
  readonly processes: readonly BoundProcess[];
  /** The ids of the mailboxes that the settings list for it. */
  readonly mailboxes: readonly Value[];
  /** This and the next two are as in `NodeSettings`. Undefined if the settings give none. */
  readonly address: string | undefined;
  readonly listen: string | undefined;
  readonly monitor: string | undefined;
  /** Undefined if none of its processes can store anything. */
  readonly directory: string | undefined;
  /** Either all nodes have it, or none. */
  readonly tls: Required<TlsFiles> | undefined;
}

/** The plan of a whole run. It contains functions, so it cannot be sent to another process. */
export interface Deployment extends Omit<PlanningContext, 'problems'> {
  /** All nodes, including those that run on other machines. */
  readonly nodes: readonly PlannedNode[];
  /** By global variable, the parameters that refer to it. */
  readonly uses: ReadonlyMap<string, readonly VariableUse[]>;
  /** The folder of the nodes' directories, as it was before the run. */
  readonly folder: DataFolder;
  /** True if it has model values as ids, as at release 0.3.0, and no strings in their place. */
  readonly keepsModelValues: boolean;
  /** True if its user may expect the model values of release 0.3.0, where it has strings. */
  readonly mayPredateStrings: boolean;
  /** The strings among its constants that were checked as model values. */
  readonly standIns: readonly string[];
  /** True if some process has a failure detector. Every node then runs a monitor, which answers it. */
  readonly hasMonitors: boolean;
  /** False if some processes of the spec do not run. */
  readonly isComplete: boolean;
  /** The launcher's choices and omissions, for the user. */
  readonly notes: readonly string[];
}

export interface PlanningOptions {
  /** Default: a new folder in the current one. */
  readonly folder?: DataFolder;
  /** The ordinary processes of `leaveOut` that the module was compiled without. */
  readonly removed?: readonly string[];
  /** See the setting `keepModelValues`. */
  readonly keepsModelValues?: boolean;
  /** The strings among the constants that were checked as model values. */
  readonly standIns?: readonly string[];
}

export type Archetypes = readonly [MPCalArchetype, ...MPCalArchetype[]];

/** The archetypes of the generated factories among `exported`. Throws a Refusal if their spec has no instance. */
export function archetypesIn(exported: object, place: string): Archetypes {
  const [first, ...others] = Object.values(exported).flatMap(
    (one) => linkedArchetypes.get(one as object) ?? [],
  );
  if (first?.module.system?.().processes.length) return [first, ...others];
  throw new Refusal(
    `${place}: the spec has no instance of an archetype, so nothing can run. Declare one: process (P = 1) == instance ${first?.name ?? 'A'}(...);`,
  );
}

/** Throws a Refusal, which lists several problems together where it can. */
export function planDeployment(
  archetypes: Archetypes,
  settings: Settings,
  constants: Constants,
  options: PlanningOptions = {},
): Deployment {
  const [{ module, schemas }] = archetypes;
  const {
    folder = noStoredData(`${module.name}.data`),
    removed = [],
    keepsModelValues = false,
    standIns = [],
  } = options;
  const system = module.system?.() as MPCalSystem;
  const { value: leftOut = [], place = module.name } = settings.get<readonly string[]>('leaveOut') ?? {};
  const declared = [...system.processes, ...system.environment].map(({ name }) => name);
  for (const name of leftOut)
    requireAmong(name, [...declared, ...removed], 'name of a process declaration', place);
  requireKnownArchetypes(settings, archetypes);
  const scope = orRefuse(
    module.name,
    () => withConstants(module, constants, schemas, 'the run'),
    constantRemedy,
  );
  const declarations = system.processes.filter(({ name }) => !leftOut.includes(name));
  const all = listProcesses(declarations, archetypes, scope);
  if (all.length === 0)
    throw new Refusal(`${place}: no process is left to run. Correct the constants or leaveOut.`);

  const values = valuesAmong(constants);
  const kept = keptAmong(values, archetypes[0], keepsModelValues);
  const reader = new JsonReader(Object.values(values), { kept, replaced: standIns });
  const planning = { settings, constants, reader, claims: claimsIn(settings), problems: new Problems() };
  const environment = system.environment.filter(({ name }) => !leftOut.includes(name));
  refuseEnvironment(environment, all, planning.problems);
  const { processes, sharedVariables } = bindAll(all, planning, folder);
  const nodes = Array.from(new Set(processes.map(({ node }) => node)), (name) =>
    planNode(
      name,
      processes.filter(({ node }) => node === name),
      planning,
      folder,
    ),
  );
  const uses = usesByVariable(processes);
  for (const one of processes) requireAssumptions(one, planning);
  for (const [variable, its] of uses) planning.problems.add(sharingProblem(variable, its));
  planning.problems.refuseAny();
  const { strayData } = folder;
  // A run that stores nothing still gets a warning, because the user may have forgotten its settings.
  if (strayData?.isRefusal === true && nodes.some(({ directory }) => directory !== undefined))
    throw new Refusal(strayData.text);

  const strings = new Set(Object.values(values).flatMap(stringsIn));
  const absent = [
    ...leftOut,
    ...environment.map(({ name, place: line }) => `${name} (${line}, no archetype)`),
  ];
  return {
    ...planning,
    nodes,
    uses,
    folder,
    keepsModelValues: kept.size > 0 && standIns.length === 0,
    mayPredateStrings: mayPredateStrings(settings),
    standIns: standIns.filter((name) => strings.has(name)),
    hasMonitors: processes.some(({ declaration }) =>
      Object.values(declaration.mappings).some((one) => one.macro === 'FailureDetector' && !one.isOwnMacro),
    ),
    isComplete: absent.length === 0,
    notes: [
      ...folder.notes,
      ...(strayData === undefined ? [] : [`warning: ${strayData.text}`]),
      ...notesOn(processes, planning, { absent, sharedVariables, standIns }),
    ],
  };
}

/**
 * Places each process on a node, and binds it there. The two depend on each other. The node depends on the elements
 * that the process shares, those may depend on its value parameters, and the settings of a node may give those
 * parameters.
 *
 * So each process is first bound on the node that it would have by itself. That shows what it shares. It is bound again
 * only if it must join another node, or if the first pass met a problem.
 *
 * @returns With the processes, the variables that have forced some of them onto one node.
 */
function bindAll(
  all: readonly ListedProcess[],
  planning: PlanningContext,
  folder: DataFolder,
): { readonly processes: readonly BoundProcess[]; readonly sharedVariables: readonly string[] } {
  const homes = listedHomes(all, planning.settings);
  const bind = ({ process }: ListedProcess, node: string, problems: Problems): BoundProcess =>
    bindProcess({ ...process, node }, mailboxesOf(node, planning), { ...planning, problems });
  const apart = nodesOf(all, homes, []);
  const firstProblems = new Problems();
  const bound = new Map(all.map((one) => [one, bind(one, apart.get(one) as string, firstProblems)]));
  const holdings = [...bound].flatMap(([one, process]) => holdingsOf(one, process));
  const ties = tiesAmong(holdings);
  const joining = ties.filter(({ first, second }) => apart.get(first) !== apart.get(second));
  const nodes = withStoredNames(nodesOf(all, homes, ties), homes, folder);
  const processes = [...bound].map(([one, process]) => {
    const node = nodes.get(one) as string;
    // The settings of the final node may solve a problem, so only a second binding reports it.
    return node === process.node && firstProblems.isEmpty ? process : bind(one, node, planning.problems);
  });
  return { processes, sharedVariables: joining.map(({ variable }) => variable) };
}

/**
 * Keeps a node's name, and so its directory, when the node grows or shrinks. For example, the node `m` has stored data.
 * A second process of `P` now shares its variable, so the node would be called `P` and start empty. It stays `m`
 * instead. This applies only to nodes that the settings do not name.
 */
function withStoredNames(
  nodes: ReadonlyMap<ListedProcess, string>,
  homes: ReadonlyMap<ListedProcess, string>,
  folder: DataFolder,
): ReadonlyMap<ListedProcess, string> {
  const isStored = (name: string): boolean => storedDirectoryOf(folder, name)?.owner !== undefined;
  const taken = new Set(nodes.values());
  const listedNames = new Set(homes.values());
  const renamed = new Map<string, string>();
  for (const [{ id, declaration }, node] of nodes) {
    if (isStored(node) || listedNames.has(node) || renamed.has(node)) continue;
    const earlier = [id, declaration].find((name) => isStored(name) && !taken.has(name));
    if (earlier === undefined) continue;
    renamed.set(node, earlier);
    taken.add(earlier);
  }
  return new Map([...nodes].map(([process, node]) => [process, renamed.get(node) ?? node]));
}

function mailboxesOf(node: string, { settings, reader }: PlanningContext): readonly Value[] | undefined {
  const given = settings.get<readonly unknown[]>('nodes', node, 'mailboxes');
  return given?.value.map((id) => orRefuse(given.place, () => reader.setting(id, 'the id of a mailbox')));
}

/** An ordinary PlusCal process never runs. That is a problem if archetypes read a variable that it changes. */
function refuseEnvironment(
  environment: MPCalSystem['environment'],
  all: readonly ListedProcess[],
  problems: Problems,
): void {
  const declarations = new Set(all.map(({ process }) => process.declaration));
  const mappings = [...declarations].flatMap((declaration) => Object.values(declaration.mappings));
  for (const { name, place, changes } of environment) {
    const read = changes.filter((one) =>
      mappings.some(({ variable, uses }) => variable === one && uses.includes('r')),
    );
    if (read.length > 0)
      problems.add(
        `${place}: ${name} is no archetype, so it cannot run, but archetypes read its changes to ${formatList(read)}.\n  Make it an archetype. To run without it, add leaveOut: [${name}] to the file of --settings.`,
      );
  }
}

function requireKnownArchetypes(settings: Settings, archetypes: Archetypes): void {
  const names = archetypes.map((one) => one.name);
  for (const [name, { place }] of settings.entries('archetypes')) {
    requireAmong(name, names, `archetype of ${archetypes[0].module.name}`, place);
    requireParameters(
      settings,
      'archetypes',
      name,
      archetypes.filter((one) => one.name === name),
    );
    requireKeysOfDurable(settings.get('archetypes', name, 'durable'));
  }
}

/** Throws a Refusal if `archetypes.OWNER.params` or `nodes.OWNER.params` has a name that none of the archetypes has. */
function requireParameters(
  settings: Settings,
  section: string,
  owner: string,
  archetypes: readonly MPCalArchetype[],
): void {
  const names = archetypes.flatMap((one) =>
    [...one.requiredRefParams, ...one.requiredValParams].map(shortName),
  );
  for (const [name, { place }] of settings.entries(section, owner, 'params')) {
    // A module's `export const A = { migrate }` arrives here as a parameter. Say where it belongs.
    if (!names.includes(name) && [...migrationNames, 'durable'].includes(name)) {
      const durable = name === 'durable' ? `Set archetypes.${owner}.durable in the settings. ` : '';
      throw new Refusal(
        `${place}: ${name} is no parameter of ${owner}. ${durable}${migrationAdvice(settings)}`,
      );
    }
    requireAmong(name, names, `parameter of ${owner}`, place);
  }
}

/**
 * The id of a node without stored data: that of the process with the node's name, or else that of its first process.
 */
export function firstIdOf({ name, processes }: Pick<PlannedNode, 'name' | 'processes'>): Value {
  return ((processes.find((one) => nameOf(one.self) === name) ?? processes[0]) as BoundProcess).self;
}

function planNode(
  name: string,
  processes: readonly BoundProcess[],
  planning: PlanningContext,
  folder: DataFolder,
): PlannedNode {
  const { settings } = planning;
  requireParameters(
    settings,
    'nodes',
    name,
    processes.map(({ archetype }) => archetype),
  );
  const [address, listen, monitor] = ['address', 'listen', 'monitor'].map(
    (key) => settings.get<string>('nodes', name, key)?.value,
  );
  // A user's `create` may ask the node for a stored resource, so it needs a directory too.
  const hasDisk = processes.some(
    ({ durable, references }) =>
      durable !== false || references.some(({ plan, given }) => plan?.isStored === true || isMaker(given)),
  );
  const storedId = hasDisk ? storedDirectoryOf(folder, name)?.owner : undefined;
  return {
    name,
    self: storedId === undefined ? firstIdOf({ name, processes }) : parseTlaValue(storedId),
    processes,
    mailboxes: mailboxesOf(name, planning) ?? [],
    address,
    listen,
    monitor,
    directory: hasDisk ? join(folder.path, folderNameOf(name)) : undefined,
    tls: tlsOf(name, settings),
  };
}

/** The TLS files of a node. If any node has TLS, all need it, so this throws a Refusal if a file is not given. */
function tlsOf(node: string, settings: Settings): PlannedNode['tls'] {
  const ofNodes = settings.entries('nodes').map(([name]) => settings.get('nodes', name, 'tls'));
  const anyTls = settings.get('tls') ?? ofNodes.find(Boolean);
  if (anyTls === undefined) return undefined;
  const pathOf = (key: string): string => {
    const given = settings.get<string>('nodes', node, 'tls', key) ?? settings.get<string>('tls', key);
    if (given === undefined)
      throw new Refusal(`${anyTls.place}: the node ${node} has no tls.${key}. Give the path of a PEM file.`);
    return given.value.replaceAll('{node}', node);
  };
  return { ca: pathOf('ca'), cert: pathOf('cert'), key: pathOf('key') };
}
