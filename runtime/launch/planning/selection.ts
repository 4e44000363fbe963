/** Applies the flags to a deployment: the nodes of this machine, and the end of their run. */
import { accessSync, existsSync, readdirSync } from 'node:fs';
import { sameValue, toTlaString } from '../../tla/index.ts';
import type { Flags } from '../flags.ts';
import { at, listed, Refusal, requireAmong } from '../refusal.ts';
import { abandonedPositions } from './abandoned-positions.ts';
import type { AbandonedPosition } from './abandoned-positions.ts';
import { firstIdOf } from './deployment.ts';
import type { Deployment, PlannedNode } from './deployment.ts';
import { durationOf } from './parameters.ts';

const endings = ['idle', 'answered', 'done', 'stopped'] as const;
const mostNodes = 64;

export interface Selection {
  readonly nodes: readonly PlannedNode[];
  /** False if other nodes run elsewhere. */
  readonly isWhole: boolean;
  readonly until: (typeof endings)[number];
  readonly limitMilliseconds: number | undefined;
  readonly record: string | undefined;
  readonly abandoned: readonly AbandonedPosition[];
}

/** Throws a Refusal. */
export function select({ nodes: all, hasMonitors, settings }: Deployment, flags: Flags): Selection {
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
  const owners = new Map<string, string>();
  for (const key of hasMonitors ? (['address', 'monitor'] as const) : (['address'] as const)) {
    const lacking = all.filter((one) => one[key] === undefined).map(({ name }) => `nodes.${name}.${key}`);
    if (!isWhole && lacking.length > 0)
      throw new Refusal(
        `--node: the nodes could not find each other. Give ${listed(lacking)} in the file of --settings.`,
      );
    for (const { name, [key]: address } of all) {
      if (address === undefined) continue;
      if (owners.has(address))
        throw new Refusal(
          `${settings.get('nodes', name, key)?.place}: ${owners.get(address)} has ${address} too. Choose another port.`,
        );
      owners.set(address, name);
    }
  }
  for (const { name, tls } of nodes)
    for (const [key, path] of Object.entries(tls ?? {})) {
      const given = settings.get('nodes', name, 'tls', key) ?? settings.get('tls', key);
      at(given?.place ?? 'tls', () => accessSync(path), `Correct tls.${key}.`);
    }
  // The nodes of one run start apart, and may start again.
  const hasLogs = (folder: string): boolean =>
    existsSync(folder) && at('--record', () => readdirSync(folder)).length > 0;
  if (record !== undefined && (record === '' || (hasLogs(record) && node === undefined)))
    throw new Refusal(
      `--record: "${record}" is no new or empty folder. Name another, so that two runs do not mix. If this run resumes the last one, give both folders to trace validate.`,
    );
  // Other machines need this replica, also after its archetypes have finished.
  const hasReplica = nodes[0]?.processes.some(({ references }) =>
    references.some(({ mapping }) => isReplica(mapping.macro)),
  );
  const [own] = nodes as [PlannedNode];
  if (!isWhole && hasReplica === true && !sameValue(own.self, firstIdOf(own)))
    throw new Refusal(
      `--node: the replicas of ${own.name} have the id ${toTlaString(own.self)}, but other machines would now take it for ${toTlaString(firstIdOf(own))}. Move the process ${toTlaString(firstIdOf(own))} to another node.`,
    );
  const wanted = flags.until ?? (isWhole ? 'idle' : hasReplica === true ? 'stopped' : 'done');
  const until = endings.find((one) => one === wanted);
  if (until === undefined)
    throw new Refusal(`--until: expected one of ${listed(endings)}, not "${wanted}".`, 2);
  if (until === 'idle' && !isWhole)
    throw new Refusal('--until: one node cannot tell that all are idle. Use answered, done or stopped.', 2);
  return {
    nodes,
    isWhole,
    until,
    record,
    abandoned: abandonedPositions(
      all.flatMap(({ processes }) => processes),
      flags,
    ),
    limitMilliseconds: limit === undefined ? undefined : durationOf(limit, '--time-limit', 2),
  };
}

export function isReplica(model: string | undefined): boolean {
  return model === 'Replicated' || model === 'Crdt';
}
