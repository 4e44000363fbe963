/** The ways from label to label in an archetype and its procedures. A `return` may lead to every caller of its procedure. */
import { blocksOf, endsSection, stepsWithin } from '../../../compiler/internals.ts';
import type { CallStep, JumpTarget, LoweredArchetype, Section, Step } from '../../../compiler/internals.ts';
import { allStepsOf } from './checked-program.ts';

export class ControlFlow {
  private readonly bodies: readonly LoweredArchetype[];
  /** The body of each statement. */
  private readonly owners: ReadonlyMap<Step, LoweredArchetype>;
  private readonly calls: readonly CallStep[];

  constructor(bodies: readonly LoweredArchetype[]) {
    this.bodies = bodies;
    this.owners = new Map(bodies.flatMap((body) => allStepsOf(body).map((step) => [step, body] as const)));
    this.calls = [...this.owners.keys()].filter((step) => step.kind === 'call');
  }

  /** The sections that may follow the statements, in one step or more. A way ends at a section that is not passable. */
  reachedFrom(
    steps: readonly Step[],
    isPassable: (section: Section) => boolean = () => true,
  ): readonly Section[] {
    const reached = new Set(this.after(steps));
    // Iterating over a Set also visits the elements added on the way.
    for (const section of reached)
      if (isPassable(section)) for (const next of this.after(section.body)) reached.add(next);
    return [...reached];
  }

  /** The sections on the ways from one back to itself that have only passable sections. Empty if there is no such way. */
  loopThrough(section: Section, isPassable: (section: Section) => boolean = () => true): readonly Section[] {
    if (!isPassable(section)) return [];
    return this.reachedFrom(section.body, isPassable).filter(
      (one) => isPassable(one) && this.reachedFrom(one.body, isPassable).includes(section),
    );
  }

  /** The locals and parameters that callers pass for a `ref` parameter of a procedure. */
  argumentsFor(parameter: object): readonly object[] {
    return this.calls.flatMap(({ procedure, args }) => {
      const params: readonly object[] = this.bodyNamed(procedure)?.params ?? [];
      const argument = args[params.indexOf(parameter)];
      if (argument?.kind === 'reference') return [argument.parameter];
      return argument?.kind === 'variable' ? [argument.variable] : [];
    });
  }

  /** The sections that may come directly after the statements. */
  after(steps: readonly Step[]): readonly Section[] {
    return stepsWithin(steps).flatMap((step) => {
      if (step.kind === 'jump') return this.sectionAt(step.target, step);
      if (step.kind === 'call') return this.bodyNamed(step.procedure)?.sections.slice(0, 1) ?? [];
      return step.kind === 'return' ? this.afterReturn(step) : [];
    });
  }

  /** True for a jump to the end of the process, and for a `return` to a call that is its last statement. */
  mayFinishAt(step: Step): boolean {
    if (step.kind === 'jump') return step.target.kind === 'done';
    return step.kind === 'return' && this.resumedBy(step).some(({ returnTo }) => returnTo?.kind === 'done');
  }

  private afterReturn(step: Step): readonly Section[] {
    return this.resumedBy(step).flatMap((call) => this.sectionAt(call.returnTo as JumpTarget, call));
  }

  /** The calls that a `return` may end. A tail call returns to the callers of its own procedure. */
  private resumedBy(step: Step): readonly CallStep[] {
    const returning = new Set([this.owners.get(step)?.name]);
    const resumed: CallStep[] = [];
    for (const name of returning)
      for (const call of this.calls.filter(({ procedure }) => procedure === name)) {
        if (call.returnTo === undefined) returning.add(this.owners.get(call)?.name);
        else resumed.push(call);
      }
    return resumed;
  }

  private sectionAt(target: JumpTarget, from: Step): readonly Section[] {
    const sections = this.owners.get(from)?.sections ?? [];
    return sections.filter(({ label }) => target.kind === 'section' && label === target.label);
  }

  private bodyNamed(name: string): LoweredArchetype | undefined {
    return this.bodies.find((body) => body.name === name);
  }
}

/**
 * The statements that may run in the same step as `target`, as a flat list. It lacks the other branches of each `if` and
 * `either` around the target.
 */
export function stepsBeside(steps: readonly Step[], target: Step): readonly Step[] {
  return steps.flatMap((step) => {
    const block = blocksOf(step).find((one) => stepsWithin(one).includes(target));
    return block === undefined ? stepsWithin([step]) : [step, ...stepsBeside(block, target)];
  });
}

/** The statements that may run after `target` in the same step. The others of its section may lead elsewhere. */
export function stepsAfter(steps: readonly Step[], target: Step): readonly Step[] {
  const position = steps.findIndex((step) => stepsWithin([step]).includes(target));
  const block = blocksOf(steps[position] as Step).find((one) => stepsWithin(one).includes(target));
  const inner = block === undefined ? [] : stepsAfter(block, target);
  return alwaysLeaves(inner) ? inner : [...inner, ...steps.slice(position + 1)];
}

/** True if each way through the statements ends in a jump, a call or a return. */
function alwaysLeaves(steps: readonly Step[]): boolean {
  return steps.some((step) => {
    const blocks = blocksOf(step);
    return blocks.length > 0 ? blocks.every(alwaysLeaves) : endsSection(step);
  });
}
