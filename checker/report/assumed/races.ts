/**
 * The clock of a model ends, and from then on no new deadline passes. So this loop always ends in the model, while a real
 * task that is slower than `Limit` is started again for ever:
 *
 *     start: work := input; deadline := clock + Limit;
 *     wait:  either { result := work; goto done } or { await clock >= deadline };
 *     late:  result := work; goto start;
 *
 * The rule looks for a branch that depends on a deadline, and from which a way leads back to the same choice. That way must
 * renew the deadline and give up the earlier attempt: it starts a task again, or sends a request under a new number. It does
 * not count if it may end by itself, because it takes a new input or tests something that it changes. And another branch must
 * be able to end the loop, which a periodic probe never does.
 */
import { coreNodes, endsPath, isMailbox, stepExpressions, stepsWithin } from '../../../compiler/internals.ts';
import type { Core, Section, Step } from '../../../compiler/internals.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { isInput, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow } from './control-flow.ts';
import type { DataFlow } from './data-flow.ts';
import { timesFrom } from './times.ts';

export function raceNotes(program: CheckedProgram): readonly Note[] {
  if (program.model.parts.waiting.checksLiveness !== true) return [];
  const clocks = program.parametersWith('Clock');
  if (clocks.length === 0) return [];
  const times = timesFrom(program, clocks, { inAnyUnit: true });
  const texts = new Set<string>();
  for (const declaration of new Set(clocks.map((clock) => clock.declaration))) {
    const flow = new ControlFlow(program.bodiesOf(declaration));
    for (const body of program.bodiesOf(declaration))
      for (const section of body.sections) {
        if (!new Race(program, times, { declaration, flow, section }).repeats()) continue;
        texts.add(
          `Assumed: an attempt beats the deadline in ${body.name}.${section.label} (${placeTextOf(section.span)}) sooner or later, because the clock of the model ends. One that is always slower is repeated for ever. Limit the attempts, or use the late result`,
        );
      }
  }
  return [...texts].map((text) => note('race', text));
}

interface Site {
  readonly declaration: number;
  readonly flow: ControlFlow;
  readonly section: Section;
}

/** A branch of an `if` or an `either`. `steps` has its statements, and those that follow it in the section. */
interface Branch {
  readonly conditions: readonly Core[];
  readonly steps: readonly Step[];
}

/** A section in which an attempt may lose against the clock. */
class Race {
  private readonly program: CheckedProgram;
  private readonly times: DataFlow;
  private readonly site: Site;

  constructor(program: CheckedProgram, times: DataFlow, site: Site) {
    this.program = program;
    this.times = times;
    this.site = site;
  }

  repeats(): boolean {
    return choicesIn(this.site.section.body, []).some((branches) =>
      branches.some((late) => {
        const way = this.deadlinesOf(late).length === 0 ? [] : this.wayBack(late.steps);
        const others = branches.filter((other) => other !== late);
        return (
          way.length > 0 && this.isRetry(way, late, others) && others.some((other) => this.mayEnd(other, way))
        );
      }),
    );
  }

  /** The variables with a time that decide on the branch. */
  private deadlinesOf({ conditions }: Branch): readonly object[] {
    return coreNodes(conditions).flatMap((node) =>
      node.kind === 'name' && this.times.carries(node) ? [node.symbol] : [],
    );
  }

  private isRetry(way: readonly Step[], late: Branch, others: readonly Branch[]): boolean {
    const changed = this.changedBy(way);
    const written = this.program.writtenBy(way, this.site.declaration).map(({ model }) => model);
    const dropsOldReplies = others.some(({ steps }) => this.testedBy(steps).some((one) => changed.has(one)));
    const givesUp = written.includes('Task') || (written.some(isMailbox) && dropsOldReplies);
    const isRenewed = this.deadlinesOf(late).some((deadline) => changed.has(deadline));
    const clocks = this.program
      .parametersWith('Clock')
      .flatMap((clock) => [...this.program.symbolsOf(clock)]);
    const endsByItself = this.testedBy(way).some((one) => changed.has(one) || clocks.includes(one));
    return givesUp && isRenewed && !endsByItself;
  }

  /** True if the branch leaves the loop, or changes something that the loop tests. */
  private mayEnd({ steps }: Branch, way: readonly Step[]): boolean {
    const changed = this.changedBy(steps);
    const exits = stepsWithin(steps).filter(({ kind }) => ['jump', 'call', 'return'].includes(kind));
    return (
      exits.some((exit) => this.wayBack([exit]).length === 0) ||
      this.testedBy(way).some((one) => changed.has(one))
    );
  }

  /** The locals and parameters that the statements assign, also through the `ref` parameter of a procedure. */
  private changedBy(steps: readonly Step[]): ReadonlySet<object> {
    const changed = new Set<object>();
    for (const step of stepsWithin(steps)) {
      if (step.kind === 'set') changed.add(step.target);
      if (step.kind === 'write') changed.add(step.parameter);
    }
    // Iterating over a Set also visits the elements added on the way.
    for (const symbol of changed)
      for (const argument of this.site.flow.argumentsFor(symbol)) changed.add(argument);
    return changed;
  }

  /** The locals and parameters that the `if` statements among them read. */
  private testedBy(steps: readonly Step[]): readonly object[] {
    const all = stepsWithin(steps);
    const reads = new Map<object, object>(
      all.flatMap((step) => (step.kind === 'read' ? [[step.temporary, step.parameter]] : [])),
    );
    return coreNodes(all.flatMap((step) => (step.kind === 'if' ? [step.condition] : []))).flatMap((node) => {
      if (node.kind === 'temporary') return reads.get(node.temporary) ?? [];
      return node.kind === 'name' ? [node.symbol] : [];
    });
  }

  /** The statements on the ways from a branch back to the section that take no input. Empty if there is no such way. */
  private wayBack(steps: readonly Step[]): readonly Step[] {
    const { flow, section, declaration } = this.site;
    const isPassable = (one: Section): boolean =>
      one !== section && !this.program.readBy(one.body, declaration).some(isInput);
    const reached = flow.reachedFrom(steps, isPassable);
    if (!reached.includes(section)) return [];
    const between = reached.filter(
      (one) => isPassable(one) && flow.reachedFrom(one.body, isPassable).includes(section),
    );
    return [...steps, ...between.flatMap((one) => one.body)];
  }
}

/** The branches of each `if` and `either` among the statements. `rest` has the statements that follow. */
function choicesIn(steps: readonly Step[], rest: readonly Step[]): readonly (readonly Branch[])[] {
  return steps.flatMap((step, position) => {
    const after = [...steps.slice(position + 1), ...rest];
    if (step.kind === 'bind' || step.kind === 'choose') return choicesIn(step.body, after);
    if (step.kind !== 'if' && step.kind !== 'either') return [];
    const bodies = step.kind === 'if' ? [step.then, step.else] : step.branches;
    const branches = bodies.map((own) => ({
      conditions:
        step.kind === 'if'
          ? [step.condition]
          : stepsWithin(own)
              .filter(({ kind }) => kind === 'await')
              .flatMap(stepExpressions),
      steps: endsPath(own) ? own : [...own, ...after],
    }));
    return [branches, ...bodies.flatMap((own) => choicesIn(own, after))];
  });
}
