/** Joins the stages for one set of logs: bind the names, plan the restarts, compute the initial states, and search. */
import type { SlotValues } from '../../model/internals.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import type { Log } from '../logs/log.ts';
import { LogProblem } from '../logs/log.ts';
import type { ValidationOptions } from '../options.ts';
import { attemptLimit } from '../options.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import { bindLogs } from '../binding/bind-logs.ts';
import type { BoundEvent } from '../binding/bound-event.ts';
import type { Decision } from './decide.ts';
import { decide } from './decide.ts';
import { withLoggedIndices } from './map-domains.ts';
import { Restarts } from '../restarts/restarts.ts';
import { EventReplayer } from '../replay/event-replayer.ts';

/** The result of the search for one set of logs, with all that it was built from. */
export interface Explanation extends Decision {
  readonly logs: readonly Log[];
  readonly replayer: EventReplayer;
  readonly bound: BoundLogs;
  readonly restarts: Restarts;
  /** The spec's initial states, with the data that the logs begin with. Never empty. */
  readonly initial: readonly SlotValues[];
  /** The parameters whose maps have been given elements that the model lacks. */
  readonly widened: ReadonlySet<string>;
  /** The number of logged attempts that the behaviour must explain. */
  readonly judged: number;
  /** The most attempts that the search may take. */
  readonly limit: number;
}

/** Resolves logs in a spec, and searches for a behaviour that explains them. Throws LogProblem. */
export function explanationOf(
  spec: LoggedSpec,
  logs: readonly Log[],
  options: ValidationOptions,
): Explanation {
  const replayer = new EventReplayer(spec);
  replayer.restartBudget.allow(options.maxAttempts ?? 0);
  const bound = bindLogs(logs, spec, replayer, options);
  const restarts = new Restarts(spec, bound, replayer, options.restarts);
  replayer.restarts = restarts;
  const widened = new Set<string>();
  const initial = replayer
    .initialStates(restarts.entries.deferred)
    .map((state) => withLoggedIndices(state, bound, replayer, widened))
    .map((state) => restarts.withRecovery(restarts.entries.withStoredData(state)));
  if (initial.length === 0)
    throw new LogProblem(spec.name, 'The spec has no initial state. Check its constants.');
  const judged = bound.timeline.filter(isAttempt).length;
  const limit = attemptLimit(options, judged);
  return {
    ...decide(replayer, bound, initial, limit),
    logs,
    replayer,
    bound,
    restarts,
    initial,
    widened,
    judged,
    limit,
  };
}

/** True for an event that is a logged attempt at a label, and not a restart, an entry or an assumed step. */
export function isAttempt({ isAssumed, restarted }: BoundEvent): boolean {
  return !isAssumed && restarted === undefined;
}
