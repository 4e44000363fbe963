/**
 * Separates instances that are different in the program, but would be one process in the spec.
 *
 * Two names of `node.instances`, or two nodes with their own storage, may each run `AOrder(1)`. The spec has only one
 * such process, so their events would look like one impossible history. Each later name that collides therefore becomes
 * a run of its own. That is exact only if the runs share no variable.
 */
import type { LoggedSpec } from '../logged-spec.ts';
import type { Log, LoggedContext } from '../logs/log.ts';
import { Sharing } from './sharing.ts';

/** A run, divided so that each of `runs` has at most one instance for a process of the spec. */
export interface Separated {
  readonly runs: readonly (readonly Log[])[];
  readonly notes: readonly string[];
  /** Set if one of the runs may have changed what another reads. A rejection then proves nothing. */
  readonly noVerdictNote?: string;
}

/** Returns the logs as a single run if no ids collide. */
export function separateIdCollisions(spec: LoggedSpec, logs: readonly Log[]): Separated {
  const headers = logs
    .flatMap(({ starts, deletions = [] }) => [...starts, ...deletions])
    .sort((a, b) => a.time - b.time);
  const processes = new Map<string, Set<string>>();
  const names = new Map<LoggedContext, string>();
  /** By directory, its first owner. A node may take one over under a new id. */
  const owners = new Map<string | undefined, string>();
  for (const { context, stay, node } of headers) {
    if (stay?.name === undefined) continue;
    if (stay.owner !== undefined && !owners.has(node)) owners.set(node, stay.owner);
    const name = stay.owner === undefined ? stay.name : `${stay.name} on node ${owners.get(node)}`;
    names.set(context, name);
    processes.set(name, (processes.get(name) ?? new Set<string>()).add(context.name));
  }
  const taken = new Set<string>();
  const apart: (string | undefined)[] = [];
  for (const [name, own] of processes)
    if ([...own].some((process) => taken.has(process))) apart.push(name);
    else for (const process of own) taken.add(process);
  if (apart.length === 0) return { runs: [logs], notes: [] };

  // The run of each context: 0 for the main one, and then one for each name in `apart`.
  const numbers = new Map(headers.map(({ context }) => [context, apart.indexOf(names.get(context)) + 1]));
  const runs = Array.from({ length: apart.length + 1 }, (_, number) => {
    const isOwn = ({ context }: { readonly context: LoggedContext }): boolean =>
      (numbers.get(context) ?? number) === number;
    return logs.flatMap((log): readonly Log[] => {
      const own = [...log.starts, ...(log.deletions ?? [])];
      if (own.length === 0 ? number > 0 : !own.some(isOwn)) return [];
      const events = log.events
        .filter(isOwn)
        .map((event) => ({ ...event, clock: event.clock.filter(isOwn) }));
      const deleted = log.deletions && { deletions: log.deletions.filter(isOwn) };
      return [
        { ...log, ...deleted, events, starts: log.starts.filter(isOwn), stops: log.stops.filter(isOwn) },
      ];
    });
  });
  const subject = `The instances of ${apart.join(', ')}`;
  return {
    runs,
    notes: [
      `${subject} were judged apart from the rest, because another name or node has the same archetype and id.`,
    ],
    ...(new Sharing(spec, logs, (context) => `${numbers.get(context)}`).hasCommonData && {
      noVerdictNote: `${subject} may share a variable with the rest, but the spec has only one process for each id. Give the instances different ids.`,
    }),
  };
}
