/**
 * Explains a rejection that is caused by a message lost in a crash.
 *
 * A real mailbox loses messages in a crash. If the user's own macro keeps them, the spec still has the lost message at
 * the head of the queue, and a later, innocent read fails. The plain mismatch would point at that read. This names the
 * lost message and the restart instead.
 */
import { isOfLibrary } from '../../../compiler/internals.ts';
import { accessName, loggedText, placeText } from '../logs/log.ts';
import type { BoundEvent, SharedAccess } from '../binding/bound-event.ts';
import type { Explanation } from '../search/explanation.ts';
import { shortened } from './reasons.ts';
import type { Difference } from './report.ts';

interface Loss {
  readonly sending: BoundEvent;
  readonly message: SharedAccess;
  readonly restart: BoundEvent;
}

/** If a stuck event reads a mailbox that has lost a message in a crash, it comes first and names that as its cause. */
export function withCrashLoss(
  differences: readonly Difference[],
  explanation: Explanation,
): readonly Difference[] {
  for (const difference of differences) {
    const message = causeOf(difference, explanation);
    if (message === undefined) continue;
    const reasons = [{ message, place: undefined, condition: undefined, choices: [] }, ...difference.reasons];
    return [{ ...difference, reasons }, ...differences.filter((other) => other !== difference)];
  }
  return differences;
}

function causeOf({ file, line }: Difference, explanation: Explanation): string | undefined {
  const { bound, replayer } = explanation;
  const stuck = bound.timeline.find(
    ({ logged: { place }, restarted }) =>
      restarted === undefined && place.file === file && place.line === line,
  );
  for (const { part } of stuck?.shared.filter(({ kind }) => kind === 'read') ?? []) {
    const loss = lossIn(part, explanation);
    if (loss === undefined) continue;
    const { sending, message, restart } = loss;
    const variable = replayer.variables[sending.process]?.get(message.variable);
    const macro = variable?.kind === 'shared' ? variable.macro : undefined;
    if (macro === undefined || isOfLibrary(macro.span.source)) continue;
    const lack =
      macro.restart === undefined
        ? `The macro ${macro.name} does not allow that.`
        : `Validation found no order of the sends in which ${macro.name}_Restart allows that.`;
    return (
      `The real mailbox has lost messages in a crash. ${sending.logged.context.name} sent ` +
      `${shortened(loggedText(message.value))} to ${accessName(message)} (${placeText(sending.logged.place)}), ` +
      `${restart.logged.context.name} restarted, and the message was never received. ${lack} ` +
      'Map the variable via the built-in TcpMailbox, whose model has these losses, and remove its claim from the settings. ' +
      'Then check the spec with --restarts 1, and validate again.'
    );
  }
  return undefined;
}

/** The first message to a mailbox that is never received, and whose sender or reader has restarted since. */
function lossIn(part: number, { bound, prefixes: [furthest] }: Explanation): Loss | undefined {
  const accesses = bound.timeline
    .filter(({ logged }) => !logged.isAborted)
    .flatMap((event) => event.shared.filter((one) => one.part === part).map((access) => ({ event, access })));
  const receipts = accesses.filter(({ access }) => access.kind === 'read' && access.isMessage === true);
  const readers = new Set(receipts.map(({ event }) => event.process));
  if (readers.size === 0) return undefined;
  const isExplained = ({ process, position }: BoundEvent): boolean =>
    position < (furthest?.explained[process] ?? 0);
  const restarts = bound.timeline.filter(
    (event) => event.restarted !== undefined && event.entered === undefined && isExplained(event),
  );
  // Equal messages cannot be told apart, so any of them may be the lost one.
  const surplus = new Map<string, number>();
  const sends = accesses.filter(({ access }) => access.kind === 'write');
  for (const { access } of [...sends, ...receipts]) {
    const text = loggedText(access.value);
    surplus.set(text, (surplus.get(text) ?? 0) + (access.kind === 'write' ? 1 : -1));
  }
  for (const { event: sending, access: message } of sends) {
    if ((surplus.get(loggedText(message.value)) as number) <= 0 || !isExplained(sending)) continue;
    const restart = restarts.find(
      ({ restarted = [], process, position }) =>
        restarted.some((each) => each === sending.process || readers.has(each)) &&
        (sending.vectorClock[process] as number) <= position,
    );
    if (restart !== undefined) return { sending, message, restart };
  }
  return undefined;
}
