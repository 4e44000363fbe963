/**
 * The clock of a model ends, and from then on no new deadline passes. So this loop always ends in the model, while a real
 * task that is slower than `Limit` is started again for ever:
 *
 *     start: work := input; deadline := clock + Limit;
 *     wait:  either { result := work; goto done } or { await clock >= deadline };
 *     late:  result := work; goto start;
 *
 * The rule looks for a choice between a task's result and the clock, and for a way back to it that starts the task again. A
 * way does not count if it takes a new input, counts its rounds, or tests the time, because it then ends by itself.
 */
import { anyCore, endsPath, stepExpressions, stepsWithin } from '../../../compiler/internals.ts';
import type { Core, LoweredArchetype, Section, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { isInput, labelsAfter, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

export function raceNotes(program: CheckedProgram): readonly Note[] {
  if (program.model.parts.waiting.checksLiveness !== true) return [];
  const texts = new Set<string>();
  for (const task of program.parametersWith('Task'))
    for (const body of program.bodiesOf(task.declaration))
      for (const section of body.sections) {
        if (!new Race(program, task, body, section).repeats()) continue;
        texts.add(
          `Assumed: ${task.name} beats the deadline in ${body.name}.${section.label} (${placeTextOf(section.span)}) sooner or later, because the clock of the model ends. A task that is always slower is started again for ever. Limit the attempts, or use the late result`,
        );
      }
  return [...texts].map((text) => note('race', text));
}

/** A section in which a task may lose against the clock. */
class Race {
  private readonly program: CheckedProgram;
  private readonly task: ProgramParameter;
  private readonly body: LoweredArchetype;
  private readonly section: Section;

  constructor(program: CheckedProgram, task: ProgramParameter, body: LoweredArchetype, section: Section) {
    this.program = program;
    this.task = task;
    this.body = body;
    this.section = section;
  }

  repeats(): boolean {
    const { body } = this.section;
    if (!this.read(body).some(({ model }) => model === 'Clock')) return false;
    return this.timeoutsIn(body).some((steps) => this.leadsBack(steps, false, new Set()));
  }

  /** For each branch that waits beside one that reads the task, its steps and those that follow it in the section. */
  private timeoutsIn(steps: readonly Step[], rest: readonly Step[] = []): readonly (readonly Step[])[] {
    return steps.flatMap((step, position) => {
      const after = [...steps.slice(position + 1), ...rest];
      if (step.kind === 'bind' || step.kind === 'choose') return this.timeoutsIn(step.body, after);
      if (step.kind === 'if') return [step.then, step.else].flatMap((one) => this.timeoutsIn(one, after));
      if (step.kind !== 'either') return [];
      const others = step.branches.filter((branch) => !this.read(branch).includes(this.task));
      if (others.length === step.branches.length) return [];
      return others
        .filter((branch) => stepsWithin(branch).some(({ kind }) => kind === 'await'))
        .map((branch) => (endsPath(branch) ? branch : [...branch, ...after]));
    });
  }

  /** @param seen The labels so far, each with whether the task had been started again on the way there. */
  private leadsBack(steps: readonly Step[], wasRestarted: boolean, seen: Set<string>): boolean {
    if (this.endsByItself(steps)) return false;
    const isRestarted =
      wasRestarted || this.program.writtenBy(steps, this.task.declaration).includes(this.task);
    return labelsAfter(steps).some((label) => {
      if (label === this.section.label) return isRestarted;
      const key = `${label} ${isRestarted}`;
      const next = this.body.sections.find((one) => one.label === label);
      if (next === undefined || seen.has(key)) return false;
      seen.add(key);
      return this.leadsBack(next.body, isRestarted, seen);
    });
  }

  private endsByItself(steps: readonly Step[]): boolean {
    const all = stepsWithin(steps);
    const read = this.read(steps);
    const testsTime = all.some((step) => this.isTestOfTime(step, all));
    return read.some(isInput) || testsTime || all.some((step) => this.isCount(step));
  }

  /** `if (clock >= end)` */
  private isTestOfTime(step: Step, around: readonly Step[]): boolean {
    if (step.kind !== 'if') return false;
    const readings = around.flatMap((one) =>
      one.kind === 'read' && this.read([one]).some(({ model }) => model === 'Clock') ? [one.temporary] : [],
    );
    return anyCore(step.condition, (node) => node.kind === 'temporary' && readings.includes(node.temporary));
  }

  /** `tries := tries + 1`, if a condition of the archetype tests that variable. */
  private isCount(step: Step): boolean {
    if (step.kind !== 'set') return false;
    const mentionsTarget = (core: Core): boolean =>
      anyCore(core, (node) => node.kind === 'name' && node.symbol === step.target);
    const conditions = this.body.sections
      .flatMap(({ body }) => stepsWithin(body))
      .flatMap((one) => (one.kind === 'if' || one.kind === 'await' ? stepExpressions(one) : []));
    return mentionsTarget(step.value) && conditions.some(mentionsTarget);
  }

  private read(steps: readonly Step[]): readonly ProgramParameter[] {
    return this.program.readBy(steps, this.task.declaration);
  }
}
