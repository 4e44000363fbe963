/**
 * A deployment describes the whole system, and is the same on every machine. The flags say what this command does with
 * it: which nodes it starts, when it ends them, and where it records. `select` reads those flags, and refuses the ones
 * that cannot work, such as `--node` without the addresses of the other nodes. Only the supervisor calls it.
 */
import { accessSync, existsSync, readdirSync } from 'node:fs';
import { isReplica } from '../../../catalogue/resource-models.ts';
import { sameValue, toTlaString } from '../../tla/index.ts';
import type { Flags } from '../flags.ts';
import { formatList, orRefuse, Refusal, requireAmong } from '../refusal.ts';
import { abandonedPositions } from './abandoned-positions.ts';
import type { AbandonedPosition } from './abandoned-positions.ts';
import { firstIdOf } from './deployment.ts';
import type { Deployment, PlannedNode } from './deployment.ts';
import { durationOf } from './resource-options.ts';
import type { Settings } from './settings.ts';

const endings = ['idle', 'answered', 'done', 'stopped'] as const;
/** One command starts no more. */
export const mostNodes = 64;

export interface Selection {
  /** The one node of `--node`, or else all. */
  readonly nodes: readonly PlannedNode[];
  /** False if other nodes run elsewhere. */
  readonly isWhole: boolean;
  /** It is never `idle` unless `isWhole`. */
  readonly until: (typeof endings)[number];
  readonly limitMilliseconds: number | undefined;
  readonly record: string | undefined;
  readonly abandoned: readonly AbandonedPosition[];
}

/** Throws a Refusal. */
export function select(deployment: Deployment, flags: Flags): Selection {
  const { nodes: all, settings } = deployment;
  const { node, record, 'time-limit': limit } = flags;
  if (node !== undefined)
    requireAmong(
      node,
      all.map(({ name }) => name),
      'node',
      '--node',
    );
  const nodes = all.filter(({ name }) => name === (node ?? name));
  const isWhole = nodes.length === all.length;
  if (nodes.length > mostNodes)
    throw new Refusal(
      `The run has ${nodes.length} nodes, and one command starts at most ${mostNodes}. Group the processes with nodes.NAME.processes in the file of --settings.`,
    );
  requireAddresses(deployment, isWhole);
  requireTlsFiles(nodes, settings);
  if (record !== undefined) requireFreshRecording(record, node !== undefined);

  const [own] = nodes as [PlannedNode];
  const sharesReplica =
    !isWhole &&
    own.processes.some(({ references }) => references.some(({ mapping }) => isReplica(mapping.macro)));
  if (sharesReplica) requireDerivableId(own);
  return {
    nodes,
    isWhole,
    until: endingOf(flags, isWhole, sharesReplica),
    record,
    abandoned: abandonedPositions(
      all.flatMap(({ processes }) => processes),
      flags,
    ),
    limitMilliseconds: limit === undefined ? undefined : durationOf(limit, '--time-limit', 2),
  };
}

/** No two nodes may have one address. Nodes that start separately cannot exchange free ports, so then all need one. */
export function requireAddresses({ nodes, hasMonitors, settings }: Deployment, isWhole: boolean): void {
  const owners = new Map<string, string>();
  for (const key of hasMonitors ? (['address', 'monitor'] as const) : (['address'] as const)) {
    const lacking = nodes.filter((one) => one[key] === undefined).map(({ name }) => `nodes.${name}.${key}`);
    if (!isWhole && lacking.length > 0)
      throw new Refusal(
        `--node: the nodes could not find each other. Give ${formatList(lacking)} in the file of --settings.`,
      );
    for (const { name, [key]: address } of nodes) {
      if (address === undefined) continue;
      if (owners.has(address))
        throw new Refusal(
          `${settings.get('nodes', name, key)?.place}: ${owners.get(address)} has ${address} too. Choose another port.`,
        );
      owners.set(address, name);
    }
  }
}

function requireTlsFiles(nodes: readonly PlannedNode[], settings: Settings): void {
  for (const { name, tls } of nodes)
    for (const [key, path] of Object.entries(tls ?? {})) {
      const given = settings.get('nodes', name, 'tls', key) ?? settings.get('tls', key);
      orRefuse(given?.place ?? 'tls', () => accessSync(path), `Correct tls.${key}.`);
    }
}

/** With `--node`, the folder may already have logs: the nodes of one run start separately, and may restart. */
function requireFreshRecording(folder: string, isOneNode: boolean): void {
  const hasLogs = existsSync(folder) && orRefuse('--record', () => readdirSync(folder)).length > 0;
  if (folder === '' || (hasLogs && !isOneNode))
    throw new Refusal(
      `--record: "${folder}" is no new or empty folder. Name another, so that two runs do not mix. If this run resumes the last one, give both folders to trace validate.`,
    );
}

/**
 * Other machines cannot see this node's directory. They derive its id from the spec, which must give the stored one.
 */
function requireDerivableId(node: PlannedNode): void {
  const derived = firstIdOf(node);
  if (sameValue(node.self, derived)) return;
  throw new Refusal(
    `--node: the replicas of ${node.name} have the id ${toTlaString(node.self)}, but other machines would now take it for ${toTlaString(derived)}. Move the process ${toTlaString(derived)} to another node.`,
  );
}

/** @param sharesReplica Other machines need a replica of this node, even after its archetypes have finished. */
function endingOf(flags: Flags, isWhole: boolean, sharesReplica: boolean): Selection['until'] {
  const forOneNode = sharesReplica ? 'stopped' : 'done';
  const wanted = flags.until ?? (isWhole ? 'idle' : forOneNode);
  const until = endings.find((one) => one === wanted);
  if (until === undefined)
    throw new Refusal(`--until: expected one of ${formatList(endings)}, not "${wanted}".`, 2);
  if (until === 'idle' && !isWhole)
    throw new Refusal('--until: one node cannot tell that all are idle. Use answered, done or stopped.', 2);
  return until;
}
