/**
 * A node opens each mailbox that its archetype reads or counts. That may be the mailbox of another process, as in
 * `await queued[consumer] < 2`. If that process runs on another node, each node has a mailbox with this id, and neither
 * sees the messages of the other. The node cannot know where the host will start that process, so it warns.
 */
import { unlessFailing } from '../../kernel/assumptions/declarations.ts';
import { NetworkError } from '../../net/index.ts';
import { memberOf, sameValue, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { Plan, Start } from './plan.ts';

/** @param opened The ids of the mailboxes that the start opens on this node, without that of the node itself. */
export function copiedMailboxWarning(
  { archetype, iface }: Start,
  { parameter, mapping }: Plan,
  opened: readonly Value[],
): Error | undefined {
  const readers = (archetype.module.system?.().processes ?? []).filter(({ mappings }) =>
    Object.values(mappings).some(({ variable, uses }) => variable === mapping.variable && uses.includes('r')),
  );
  const isOfOtherReader = (id: Value): boolean =>
    !sameValue(id, iface.self) &&
    readers.some(({ ids }) => ids !== undefined && unlessFailing(() => memberOf(id, ids(iface))) === true);
  const foreign = opened.find(isOfOtherReader);
  if (foreign === undefined) return undefined;
  const id = toTlaString(foreign);
  return new NetworkError(
    'MAILBOX_COPIED',
    `${mapping.place}: ${archetype.name} reads ${parameter}[${id}], so this node opens the mailbox of process ${id}. ` +
      'If that process runs on another node, each has a copy, and messages reach only one of them. ' +
      `Run both on one node, and start process ${id} first.`,
  );
}
