/**
 * Tells the host of a step that may never commit with a nested resource. The usual cause is that the nested archetypes
 * change a resource that the step uses too. The check cannot find that if only the host's bindings share the resource.
 */
import type { Environment } from '../../kernel/environment.ts';
import type { Attempt } from '../../kernel/resource.ts';
import { ResourceError } from '../errors.ts';

const vainReadsBeforeWarning = 50;
const waitBeforeWarningMilliseconds = 5_000;

type Code = 'NESTED_OVERTAKEN' | 'NESTED_UNANSWERED';

/** The warnings of one nested resource. Each kind is given once. */
export class NestedWarnings {
  private readonly environment: Environment;
  private readonly given = new Set<Code>();

  constructor(environment: Environment) {
    this.environment = environment;
  }

  /** A hold cannot help the step if the archetypes themselves keep changing the value that it sends. */
  noteVainReads({ currentLabel = 'a step' }: Attempt, count: number): void {
    if (count < vainReadsBeforeWarning) return;
    this.warn(
      'NESTED_OVERTAKEN',
      `${currentLabel} has asked a nested archetype ${vainReadsBeforeWarning} times in vain, because the value that it sends changed before each answer. It may never commit. Copy that value to a local variable in an earlier step.`,
    );
  }

  /** Call it for each answer that a step's commit awaits. */
  noteWaitWithLocks(step: Attempt, answer: Promise<unknown>): void {
    const timer = this.environment.clock.setTimer(waitBeforeWarningMilliseconds, () => {
      // One lock is that of the nested resource itself.
      if ((step.lockCount ?? 0) <= 1) return;
      this.warn(
        'NESTED_UNANSWERED',
        `${step.currentLabel ?? 'a step'} has waited ${waitBeforeWarningMilliseconds / 1000} s for the answer of a nested archetype. The step's other resources are locked meanwhile, so the answer may never come if it needs one of them. Then use that resource in a separate step.`,
      );
    });
    const cancel = (): void => timer.cancel();
    answer.then(cancel, cancel);
  }

  private warn(code: Code, message: string): void {
    if (this.given.has(code)) return;
    this.given.add(code);
    this.environment.warn?.(new ResourceError(code, message));
  }
}
