/** Plans a whole run. */
import { join } from 'node:path';
import { nodesOf, tiesAmong } from '../../../catalogue/placement.ts';
import type { MPCalArchetype, MPCalSystem } from '../../kernel/archetype.ts';
import { shortName } from '../../kernel/setup/binding.ts';
import { linkedArchetypes, withConstants } from '../../kernel/setup/typed-bindings.ts';
import { parseTlaValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { stringsIn } from '../../tla/leaves.ts';
import { JsonReader, nameOf } from '../json.ts';
import { at, listed, Refusal, requireAmong } from '../refusal.ts';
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
import { bindProcess, isMaker } from './parameters.ts';
import type { BoundProcess, Planning } from './parameters.ts';
import { constantRemedy, listedHomes, listProcesses } from './placement.ts';
import type { ListedProcess } from './placement.ts';
import { Problems } from './problems.ts';
import type { Settings } from './settings.ts';
import { holdingsOf, sharingProblem, usesByVariable } from './sharing.ts';
import type { Use } from './sharing.ts';
import { keptAmong } from './stand-ins.ts';

export interface PlannedNode {
  readonly name: string;
  /** Its replicas and its directory have this id. It is that of a process, and stays once the node has stored data. */
  readonly self: Value;
  readonly processes: readonly BoundProcess[];
  readonly mailboxes: readonly Value[];
  readonly address: string | undefined;
  readonly listen: string | undefined;
  readonly monitor: string | undefined;
  readonly directory: string | undefined;
  readonly tls: Required<TlsFiles> | undefined;
}

export interface Deployment extends Omit<Planning, 'problems'> {
  readonly nodes: readonly PlannedNode[];
  readonly uses: ReadonlyMap<string, readonly Use[]>;
  /** The folder of the nodes' directories, as it was before the run. */
  readonly folder: DataFolder;
  /** True if it has model values as ids, as at release 0.3.0, and no strings in their place. */
  readonly keepsModelValues: boolean;
  /** True if its user may expect the model values of release 0.3.0, where it has strings. */
  readonly mayPredateStrings: boolean;
  /** The strings among its constants that were checked as model values. */
  readonly standIns: readonly string[];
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

/** The archetypes of the generated factories among `exported`. */
export function archetypesIn(exported: object, place: string): Archetypes {
  const [first, ...others] = Object.values(exported).flatMap(
    (one) => linkedArchetypes.get(one as object) ?? [],
  );
  if (first?.module.system?.().processes.length) return [first, ...others];
  throw new Refusal(
    `${place}: the spec has no instance of an archetype, so nothing can run. Declare one: process (P = 1) == instance ${first?.name ?? 'A'}(...);`,
  );
}

/** Throws a Refusal. */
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
  const scope = at(module.name, () => withConstants(module, constants, schemas, 'the run'), constantRemedy);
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
    notes: [...folder.notes, ...notesOn(processes, planning, { absent, sharedVariables, standIns })],
  };
}

/**
 * Binds each process on its node. The variables that a process shares depend on its value parameters, which a node's settings may give.
 * So it is first bound on the node that it would have by itself, and again if it must join another.
 */
function bindAll(
  all: readonly ListedProcess[],
  planning: Planning,
  folder: DataFolder,
): { readonly processes: readonly BoundProcess[]; readonly sharedVariables: readonly string[] } {
  const homes = listedHomes(all, planning.settings);
  const bind = ({ process }: ListedProcess, node: string, problems: Problems): BoundProcess =>
    bindProcess({ ...process, node }, mailboxesOf(node, planning), { ...planning, problems });
  const apart = nodesOf(all, homes, []);
  const trial = new Problems();
  const bound = new Map(all.map((one) => [one, bind(one, apart.get(one) as string, trial)]));
  const holdings = [...bound].flatMap(([one, process]) => holdingsOf(one, process));
  const ties = tiesAmong(holdings);
  const joining = ties.filter(({ first, second }) => apart.get(first) !== apart.get(second));
  const nodes = withStoredNames(nodesOf(all, homes, ties), homes, folder);
  const processes = [...bound].map(([one, process]) => {
    const node = nodes.get(one) as string;
    // The settings of the final node may solve a problem, so only a second binding reports it.
    return node === process.node && trial.isEmpty ? process : bind(one, node, planning.problems);
  });
  return { processes, sharedVariables: joining.map(({ variable }) => variable) };
}

/** A node that the settings do not name may grow or shrink. It then keeps the name of its directory. */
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

function mailboxesOf(node: string, { settings, reader }: Planning): readonly Value[] | undefined {
  const given = settings.get<readonly unknown[]>('nodes', node, 'mailboxes');
  return given?.value.map((id) => at(given.place, () => reader.setting(id, 'the id of a mailbox')));
}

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
        `${place}: ${name} is no archetype, so it cannot run, but archetypes read its changes to ${listed(read)}.\n  Make it an archetype. To run without it, add leaveOut: [${name}] to the file of --settings.`,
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
    if (!names.includes(name) && [...migrationNames, 'durable'].includes(name)) {
      const durable = name === 'durable' ? `Set archetypes.${owner}.durable in the settings. ` : '';
      throw new Refusal(
        `${place}: ${name} is no parameter of ${owner}. ${durable}${migrationAdvice(settings)}`,
      );
    }
    requireAmong(name, names, `parameter of ${owner}`, place);
  }
}

/** The id that a node has until it has stored data. */
export function firstIdOf({ name, processes }: Pick<PlannedNode, 'name' | 'processes'>): Value {
  return ((processes.find((one) => nameOf(one.self) === name) ?? processes[0]) as BoundProcess).self;
}

function planNode(
  name: string,
  processes: readonly BoundProcess[],
  planning: Planning,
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
  const hasDisk = processes.some(
    ({ durable, references }) =>
      durable !== false || references.some(({ plan, given }) => plan?.isStored === true || isMaker(given)),
  );
  const storedId = storedDirectoryOf(folder, name)?.owner;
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

/** If one node has TLS, all need it. */
function tlsOf(node: string, settings: Settings): PlannedNode['tls'] {
  const any =
    settings.get('tls') ??
    settings
      .entries('nodes')
      .map(([name]) => settings.get('nodes', name, 'tls'))
      .find(Boolean);
  if (any === undefined) return undefined;
  const pathOf = (key: string): string => {
    const given = settings.get<string>('nodes', node, 'tls', key) ?? settings.get<string>('tls', key);
    if (given === undefined)
      throw new Refusal(`${any.place}: the node ${node} has no tls.${key}. Give the path of a PEM file.`);
    return given.value.replaceAll('{node}', node);
  };
  return { ca: pathOf('ca'), cert: pathOf('cert'), key: pathOf('key') };
}
