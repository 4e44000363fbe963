/** Plans a whole run. */
import { join } from 'node:path';
import type { MPCalArchetype, MPCalSystem } from '../../kernel/archetype.ts';
import { shortName } from '../../kernel/binding.ts';
import { linkedArchetypes, withConstants } from '../../kernel/typed-bindings.ts';
import type { Value } from '../../tla/index.ts';
import { JsonReader, nameOf } from '../json.ts';
import { at, listed, Refusal, requireAmong } from '../refusal.ts';
import type { TlsFiles } from '../types.ts';
import { requireAssumptions } from './assumptions.ts';
import { valuesAmong } from './constants.ts';
import type { Constants } from './constants.ts';
import { bindProcess, defaultMilliseconds, hasDuration, isMaker } from './parameters.ts';
import type { BoundProcess, Planning } from './parameters.ts';
import { constantRemedy, placeProcesses } from './placement.ts';
import type { Settings } from './settings.ts';
import { sharingProblem, usesByVariable } from './sharing.ts';
import type { Use } from './sharing.ts';

export interface PlannedNode {
  readonly name: string;
  /** The id of one of its processes. Its replicas and its directory have this id. */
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
  /** The folder of the nodes' directories. */
  readonly data: string;
  readonly hasMonitors: boolean;
  /** False if some processes of the spec do not run. */
  readonly isComplete: boolean;
  /** What the launcher has chosen or left out. */
  readonly notes: readonly string[];
}

export type Archetypes = readonly [MPCalArchetype, ...MPCalArchetype[]];

const mostProblems = 10;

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

/**
 * Throws a Refusal.
 * @param removed The ordinary processes of `leaveOut` that the module was compiled without.
 */
export function planDeployment(
  archetypes: Archetypes,
  settings: Settings,
  constants: Constants,
  removed: readonly string[] = [],
): Deployment {
  const [{ module, schemas }] = archetypes;
  const system = module.system?.() as MPCalSystem;
  const { value: leftOut = [], place = module.name } = settings.get<readonly string[]>('leaveOut') ?? {};
  const declared = [...system.processes, ...system.environment].map(({ name }) => name);
  for (const name of leftOut)
    requireAmong(name, [...declared, ...removed], 'name of a process declaration', place);
  for (const [name, setting] of settings.entries('archetypes')) {
    requireAmong(
      name,
      archetypes.map((one) => one.name),
      `archetype of ${module.name}`,
      setting.place,
    );
    requireParameters(
      settings,
      'archetypes',
      name,
      archetypes.filter((one) => one.name === name),
    );
    const durable = settings.get('archetypes', name, 'durable');
    for (const key of Object.keys(durable?.value ?? {}))
      requireAmong(key, ['version', 'migrate'], 'key of durable', durable?.place ?? '');
  }
  const scope = at(module.name, () => withConstants(module, constants, schemas, 'the run'), constantRemedy);
  const placed = placeProcesses(
    system.processes.filter(({ name }) => !leftOut.includes(name)),
    archetypes,
    scope,
    settings,
  );
  if (placed.length === 0)
    throw new Refusal(`${place}: no process is left to run. Correct the constants or leaveOut.`);
  const reader = new JsonReader(Object.values(valuesAmong(constants)));
  const planning = { settings, constants, reader, problems: new Set<string>() };
  const environment = system.environment.filter(({ name }) => !leftOut.includes(name));
  const mappings = placed.flatMap(({ declaration }) => Object.values(declaration.mappings));
  for (const { name, place: line, changes } of environment) {
    const read = changes.filter((one) =>
      mappings.some(({ variable, uses }) => variable === one && uses.includes('r')),
    );
    if (read.length > 0)
      planning.problems.add(
        `${line}: ${name} is no archetype, so it cannot run, but archetypes read its changes to ${listed(read)}.\n  Make it an archetype. To run without it, add leaveOut: [${name}] to the file of --settings.`,
      );
  }
  const data = settings.get<string>('data')?.value ?? `${module.name}.data`;
  const nodes = Array.from(new Set(placed.map(({ node }) => node)), (name) => {
    const own = placed.filter(({ node }) => node === name);
    requireParameters(
      settings,
      'nodes',
      name,
      own.map(({ archetype }) => archetype),
    );
    const given = settings.get<readonly unknown[]>('nodes', name, 'mailboxes');
    const mailboxes = given?.value.map((id) =>
      at(given.place, () => reader.value(id, 'the id of a mailbox')),
    );
    return {
      ...planNode(
        name,
        own.map((one) => bindProcess(one, mailboxes, planning)),
        settings,
        data,
      ),
      mailboxes: mailboxes ?? [],
    };
  });
  const processes = nodes.flatMap((node) => node.processes);
  const uses = usesByVariable(processes);
  for (const one of processes) requireAssumptions(one, planning);
  const problems = [...planning.problems, ...[...uses].flatMap((entry) => sharingProblem(...entry) ?? [])];
  const more = problems.splice(mostProblems).length;
  if (more > 0) problems.push(`There are ${more} more. A host program may suit this spec better.`);
  if (problems.length > 0) throw new Refusal(problems.join('\n'));
  const absent = [
    ...leftOut,
    ...environment.map(({ name, place: line }) => `${name} (${line}, no archetype)`),
  ];
  const timers = processes.flatMap(({ archetype, references }) =>
    references.flatMap(({ name, mapping, given }) =>
      hasDuration(mapping) && given === undefined ? `${archetype.name}.${name}` : [],
    ),
  );
  const isMapped = (model: string): boolean =>
    mappings.some(({ macro, isOwnMacro }) => macro === model && isOwnMacro !== true);
  const notes = [
    isMapped('Clock') ? 'The clock counts milliseconds, so the durations of a small model pass at once.' : [],
    absent.length > 0 ? `Not running: ${listed(absent)}.` : [],
    timers.length > 0
      ? `Using ${defaultMilliseconds} ms for ${listed(timers)}. The file of --settings can change that.`
      : [],
  ].flat();
  return {
    settings,
    constants,
    reader,
    nodes,
    uses,
    data,
    hasMonitors: isMapped('FailureDetector'),
    isComplete: absent.length === 0,
    notes,
  };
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
  for (const [name, { place }] of settings.entries(section, owner, 'params'))
    requireAmong(name, names, `parameter of ${owner}`, place);
}

function planNode(
  name: string,
  processes: readonly BoundProcess[],
  settings: Settings,
  data: string,
): Omit<PlannedNode, 'mailboxes'> {
  const { self } = (processes.find((one) => nameOf(one.self) === name) ?? processes[0]) as BoundProcess;
  const [address, listen, monitor] = ['address', 'listen', 'monitor'].map(
    (key) => settings.get<string>('nodes', name, key)?.value,
  );
  const hasDisk = processes.some(
    ({ durable, references }) =>
      durable !== false || references.some(({ plan, given }) => plan?.isStored === true || isMaker(given)),
  );
  const folder = encodeURIComponent(name).replace(/^\./, '%2E') || '%';
  return {
    name,
    self,
    processes,
    address,
    listen,
    monitor,
    directory: hasDisk ? join(data, folder) : undefined,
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
