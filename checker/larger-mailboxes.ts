/**
 * `NewBoundedMailboxes` keeps a sender from running ahead of its reader, and a real mailbox hardly does. With a capacity of 1,
 * this worker has taken the first job before the boss says stop. In the program, it may stop without any:
 *
 *     boss:    jobs[worker] := 1;  next: jobs[worker] := 2;  last: stop := TRUE
 *     worker:  while (~stop) { done := Append(done, jobs[self]) }
 *
 * So the temporal properties are checked once more, with mailboxes of the real size. A spec that sends again after each
 * timeout has too many states for that, and its verdict says so.
 */
import { grouped } from '../compiler/internals.ts';
import { defaultMailboxCapacity } from '../runtime/load-limits.ts';
import { except } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { ExploreOptions } from './explore.ts';
import { ExecutableModel } from './model/executable-model.ts';
import type { BuiltModel } from './model/index.ts';
import { withChanges } from './model/index.ts';
import { withMailboxes } from './model/machine/mailboxes.ts';
import { callsInInitialValues } from './model/plan/time-uses.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { effectOf } from './report/outside-search.ts';
import { safetyChecksOf } from './search/index.ts';
import type { SearchOutcome } from './search/index.ts';
import { checkSmallVariant, initialValuesOf, isSmall, variantOf } from './small-variants.ts';

const unfinishedText = `Liveness was checked in full only for the capacity that NewBoundedMailboxes gives each sender. A real mailbox holds ${grouped(defaultMailboxCapacity)} messages by default, and fewer if they are large. So does a node's send buffer for a peer`;

/** @param first The outcome of the search that has found no violation. */
export async function largerMailboxNotes(
  model: BuiltModel,
  first: SearchOutcome,
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { temporal } = safetyChecksOf(model);
  const { isContinuation = false } = model;
  // For a spec with effects, the note `skipped` says that no such search runs.
  if (temporal.length === 0 || !(model instanceof ExecutableModel) || effectOf(model) !== undefined)
    return [];
  const slots = programFactsOf(model)?.mailboxSlots() ?? [];
  if (slots.length === 0 || callsInInitialValues(model.spec, 'NewBoundedMailboxes').length === 0) return [];
  if (!isSmall(first) || isContinuation) return [note('scope', unfinishedText)];

  const { finding } = (await checkSmallVariant(withRealCapacities(model, slots), first, options)) ?? {};
  if (finding?.result === 'ok') return [];
  if (finding?.result !== 'property') return [note('scope', unfinishedText)];
  const text = `Property ${finding.violated} holds only because of the capacity that NewBoundedMailboxes gives. A real mailbox holds far more. Raise that capacity to see the trace`;
  return [note('small-mailbox', text)];
}

/** A deadlock must not end the search. report/unreached/late-failures.ts looks for those. */
function withRealCapacities(model: ExecutableModel, slots: readonly number[]): ExecutableModel {
  const variant = variantOf(model, (copy, visit) => {
    for (const values of initialValuesOf(copy))
      visit(copy.stateOf(values.map((value, slot) => (slots.includes(slot) ? enlarged(value) : value))));
  });
  return withChanges(variant, { checksDeadlock: false });
}

function enlarged(value: Value): Value {
  return withMailboxes(value, (mailbox) =>
    mailbox.get('capacity') === undefined ? mailbox : except(mailbox, 'capacity', defaultMailboxCapacity),
  );
}
