/**
 * Decides which steps of the spec may happen without a line in the log.
 *
 * If any step could, the search might invent the very step that a faulty program has skipped. So only two kinds may:
 * those that the user allows with `unlogged`, and those whose label or process appears in no log. The second kind is a
 * guess, which gives a warning, and which a strict validation does not make.
 */
import { suggestion } from '../../config/assumptions.ts';
import type { ModelStep } from '../../model/index.ts';
import type { Branch } from '../../model/internals.ts';
import { LogProblem } from '../logs/log.ts';
import type { ValidationOptions } from '../options.ts';
import type { StepBinder } from './bind-steps.ts';
import type { Survey } from './streams.ts';

export class Unlogged {
  /** The steps of which some branch may happen without a line. */
  readonly steps: readonly number[];
  /** The labels that no log has, and that the user did not allow. Only a lenient validation infers them. */
  readonly unannounced: readonly string[];
  private readonly all: readonly ModelStep[];
  private readonly allowed: readonly string[];
  /** The steps whose label or process is in no log. Empty in a strict validation. */
  private readonly guessed: ReadonlySet<number>;
  /** The inner actions that the logs name. */
  private readonly inner: ReadonlySet<string | undefined>;

  /** Throws LogProblem. */
  constructor(binder: StepBinder, { kinds }: Survey, { unlogged = [], strict = false }: ValidationOptions) {
    const { name, steps } = binder.model;
    this.all = steps;
    this.allowed = unlogged;
    const labels = binder.labelsOf(steps);
    for (const label of unlogged)
      if (label !== '*' && !labels.includes(label))
        throw new LogProblem(
          '--unlogged',
          `${name} has no label or action ${label}. ${suggestion(label, labels)}`,
        );
    const bound = kinds.map((step) => ({ label: step.label, ...binder.kindOf(step) }));
    const labelled = bound.filter(({ label, isInitial }) => label !== undefined && !isInitial);
    const lines = (labelled.length > 0 ? labelled : bound).filter(({ isInner }) => !isInner);
    this.inner = new Set(labelled.filter(({ isInner }) => isInner).map(({ label }) => label));
    const logged = [...new Set(lines.flatMap((line) => line.steps))].map((step) => steps[step] as ModelStep);
    const absent = [...steps.entries()].filter(
      ([, { process, owner, label }]) =>
        !logged.some((other) => other.process === process) ||
        !logged.some((other) => other.owner === owner && other.label === label),
    );
    this.guessed = new Set(strict ? [] : absent.map(([step]) => step));
    this.unannounced = [
      ...new Set(absent.flatMap(([, { label, isForFailures }]) => (isForFailures === true ? [] : [label]))),
    ].filter((label) => !this.isAllowed(label));
    const through = new Set(unlogged.flatMap((label) => this.innerSteps(label, binder)));
    this.steps = [...steps.keys()].filter(
      (step) => this.guessed.has(step) || through.has(step) || this.isAllowed(steps[step]?.label ?? ''),
    );
  }

  isAllowed(label: string): boolean {
    return this.allowed.includes(label) || this.allowed.includes('*');
  }

  /** The label of a branch if it may happen without a line. */
  labelOf(step: number, { calls }: Branch): string | undefined {
    const { label } = this.all[step] as ModelStep;
    if (this.isAllowed(label)) return label;
    const allowed = calls.find(({ name }) => this.isAllowed(name));
    if (allowed !== undefined) return allowed.name;
    return this.guessed.has(step) && !calls.some(({ name }) => this.inner.has(name)) ? label : undefined;
  }

  private innerSteps(label: string, { values }: StepBinder): readonly number[] {
    return this.all.some((step) => step.label === label) ? [] : values.stepsThrough(label);
  }
}
