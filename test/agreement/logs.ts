/** The recordings of a run, and the facts that only they show. */
import { LogReader } from '../../checker/index.ts';
import type { Log } from '../../checker/index.ts';
import { hasCode } from '../../runtime/resources/errors.ts';
import { mailboxBound, mostRequests } from './grammar/kinds.ts';
import type { System } from './grammar/system.ts';
import type { Trial } from './running/trial.ts';

/** More messages than any bounded mailbox of a model holds. */
const largeBacklog = 20;

export class RunLogs {
  readonly files: readonly Log[];
  /** The error that has ended a process. */
  readonly failure: string | undefined;
  private readonly trial: Trial;
  /** The attempts that have committed. */
  readonly steps: Log['events'];

  constructor(trial: Trial) {
    const reader = new LogReader();
    const { logs, problem } = trial.outcome;
    this.trial = trial;
    this.files = Object.entries(logs).map(([file, text]) => reader.read(file, text));
    this.steps = this.files.flatMap(({ events }) => events).filter(({ isAborted }) => !isAborted);
    // A crash may come before the node has reported its failure.
    const logged = this.files
      .flatMap(({ stops }) => stops)
      .find(({ reason, context }) => reason === 'failure' && !trial.wasInterrupted(context.self as number));
    this.failure = isInDoubt(problem) ? undefined : (problem ?? logged)?.message;
  }

  /** True if the run has read more calls than the model makes. A section that fails may have read any. */
  hasExtraCalls(): boolean {
    const { calls } = this.trial;
    return calls.some(({ variable, self }) => {
      const shares = (other: unknown): boolean => variable.form === 'global' || other === self;
      const offered = calls.filter((call) => call.variable === variable && shares(call.self));
      const reads = this.steps
        .flatMap(({ context, accesses }) => (shares(context.self) ? accesses : []))
        .filter((access) => access.kind === 'read' && access.variable.endsWith(`.${variable.name}`));
      return (this.failure === undefined ? reads : offered).length > mostRequests;
    });
  }

  /**
   * The TCP mailboxes with messages that were never read. Those must still be there in the model, so the loss of a last
   * message shows even if no local depends on it. Empty if the run goes on, or if a crash may have lost some.
   */
  unreadMailboxes(system: System): readonly string[] {
    const { ending, outcome } = this.trial;
    if (ending.kind === 'busy' || outcome.sightings.faults.includes('crash')) return [];
    const counts = this.unreadCounts(system.variables);
    return [...counts].flatMap(([mailbox, count]) => (count > 0 ? mailbox : []));
  }

  /** True if the run goes on, with a backlog in a bounded mailbox. Its sender will block too, but later than in the model. */
  isFillingMailbox({ variables }: System): boolean {
    const counts = this.unreadCounts(variables.filter(({ variant }) => mailboxBound(variant) > 0));
    return this.trial.ending.kind === 'busy' && [...counts.values()].some((count) => count > largeBacklog);
  }

  /** The most messages that the run has left in one TCP mailbox. */
  mostUnread({ variables }: System): number {
    return Math.max(0, ...this.unreadCounts(variables).values());
  }

  /** For each TCP mailbox of these variables, its writes less its reads. */
  private unreadCounts(variables: System['variables']): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    const names = variables.filter(({ kind }) => kind === 'TcpMailbox').map(({ name }) => name);
    for (const { kind, variable, indices } of this.steps.flatMap(({ accesses }) => accesses)) {
      const name = names.find((one) => variable.endsWith(`.${one}`));
      if (name === undefined) continue;
      const mailbox = `${name}[${indices[0] as number}]`;
      counts.set(mailbox, (counts.get(mailbox) ?? 0) + (kind === 'write' ? 1 : -1));
    }
    return counts;
  }
}

/** The trial itself causes this error, when it closes a node whose write still waits for a majority. */
function isInDoubt(error: { readonly cause?: unknown } | undefined): boolean {
  return (
    error !== undefined &&
    (hasCode(error, 'RESOURCE_IN_DOUBT') || isInDoubt(error.cause as Error | undefined))
  );
}
