/** Judges the runs of a stressed system, which has no model. */
import { TlaValueError } from '../../runtime/tla/host/refusal.ts';
import { excuseOf } from './excuses.ts';
import type { Verdict } from './excuses.ts';
import type { System } from './grammar/system.ts';
import type { Difference, RunJudge } from './judge.ts';
import { RunLogs } from './logs.ts';
import { complaintAbout } from './oracles/audit.ts';
import type { Trial } from './running/trial.ts';
import { Validator } from './validator.ts';

export class StressJudge implements RunJudge {
  /** Undefined if a note excuses runs that are no behaviour of the spec. */
  private readonly validator: Validator | undefined;

  /** @param assumed The doubts about the system without stress. */
  constructor(system: System, assumed: Verdict) {
    this.validator = excuseOf(assumed, 'no behaviour') === undefined ? new Validator(system) : undefined;
  }

  differenceOf(trial: Trial): Promise<Difference | undefined> {
    return Promise.resolve(this.judge(trial));
  }

  private judge(trial: Trial): Difference | undefined {
    const { problem } = trial.outcome;
    if (problem !== undefined && (problem.code !== 'NODE_FAILED' || isDefect(problem, trial.system)))
      return { kind: 'throws', text: problem.message };
    const logs = new RunLogs(trial);
    if (logs.failure !== undefined) return undefined;
    return complaintAbout(trial, logs) ?? this.validator?.objectionTo(trial, logs.files, 'TRUE');
  }
}

/**
 * More laps may reach an assertion or a misuse that the model does not. But no spec can cause these errors, except by a
 * write that its `@writes` refuses.
 */
function isDefect({ cause }: { readonly cause?: unknown }, system: System): boolean {
  if (cause instanceof TlaValueError && system.variables.some(({ carries }) => carries === 'results'))
    return false;
  return (
    cause instanceof TypeError ||
    cause instanceof RangeError ||
    (cause instanceof Error && isDefect(cause, system))
  );
}
