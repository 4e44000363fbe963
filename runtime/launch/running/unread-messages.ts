/**
 * Mailboxes and channels are in memory, even between durable archetypes. So the end of a run loses their contents, as a
 * crash does. For example, a front answers "queued", and `--until answered` ends the run before the worker has read the
 * job.
 *
 * This file words the warnings. They leave the exit code alone, because a spec with a heartbeat or with retries may
 * always have a message under way. The hub itself warns of TCP messages that have not arrived.
 */
import type { Resource } from '../../kernel/index.ts';
import { partsOf } from '../../kernel/ending/owned-resources.ts';
import { Channel, Mailboxes } from '../../resources/index.ts';
import { sameValue, toTlaString } from '../../tla/index.ts';
import type { Reference } from '../planning/parameters.ts';
import type { RunningProcess } from './running-process.ts';

/** Call it after the node has closed, when no further message can arrive. */
export function unreadWarnings({ references, resources }: RunningProcess): readonly string[] {
  return references
    .filter(({ mapping }) => mapping.uses.includes('r'))
    .flatMap((reference) => queuesOf(reference, resources[reference.name] as Resource))
    .filter(([, count]) => count > 0)
    .map(
      ([queue, count]) =>
        `warning: ${queue} has lost ${count} unread ${count === 1 ? 'message' : 'messages'}, because the end of a run acts like a crash. If the reader was blocked or had finished, correct the spec. Otherwise let the run go on until all are read, or let the sender repeat them after a restart.`,
    );
}

/** The TCP mailboxes or the channels that a parameter reads, each with the number of its unread messages. */
function queuesOf(
  { name, mapping, elements }: Reference,
  resource: Resource,
): (readonly [queue: string, count: number])[] {
  const variable = mapping.variable ?? name;
  if (resource instanceof Mailboxes)
    return resource
      .leftUnread()
      .filter(([id]) => elements?.some((one) => sameValue(one, id)) ?? true)
      .map(([id, count]) => [`${variable}[${toTlaString(id)}]`, count]);
  if (mapping.macro !== 'Channel') return [];
  const channels = partsOf(resource).filter((part) => part instanceof Channel);
  return [[variable, channels.reduce((sum, { length }) => sum + length, 0)]];
}
