/**
 * Notices a section that asks for another file each time it runs:
 *
 *     read: text := files[ToString(counter)]
 *
 * If the counter changes faster than a file loads, no load serves the section. It must then keep what it has read while it
 * waits. See `Hold`.
 */
import type { Attempt, Resource } from '../../kernel/resource.ts';

/** A path may change now and then without harm. */
const mostVainEvaluations = 3;

const byContext = new WeakMap<Attempt, AwaitedFiles>();

/** The files whose loads one section has waited for. */
export class AwaitedFiles {
  private evaluation: number | undefined = undefined;
  private ofThisEvaluation = new Set<Resource>();
  /** Those of the evaluation before, unless this one has asked for them again. */
  private abandoned = new Set<Resource>();
  private vainEvaluations = 0;

  /** Notes that the attempt has got the content of the file. */
  static noteAnswer(attempt: Attempt, file: Resource): void {
    const awaited = byContext.get(attempt);
    awaited?.ofThisEvaluation.delete(file);
    awaited?.abandoned.delete(file);
  }

  /** Notes that the attempt waits for the file. */
  static noteWait(attempt: Attempt, file: Resource): AwaitedFiles {
    const awaited = byContext.get(attempt) ?? new AwaitedFiles(attempt);
    if (awaited.evaluation !== attempt.evaluation) awaited.beginEvaluation(attempt.evaluation);
    awaited.ofThisEvaluation.add(file);
    awaited.abandoned.delete(file);
    return awaited;
  }

  private constructor(attempt: Attempt) {
    byContext.set(attempt, this);
    attempt.afterEffort?.(() => byContext.delete(attempt));
  }

  get keepChanging(): boolean {
    return this.vainEvaluations >= mostVainEvaluations;
  }

  private beginEvaluation(evaluation: number | undefined): void {
    if (this.abandoned.size > 0) this.vainEvaluations += 1;
    this.evaluation = evaluation;
    this.abandoned = this.ofThisEvaluation;
    this.ofThisEvaluation = new Set();
  }
}
