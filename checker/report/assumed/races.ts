/**
 * The clock of a model ends, and from then on no new deadline passes. So this loop always ends in the model, while a real
 * task that is slower than `Limit` is started again for ever:
 *
 *     start: work := input; deadline := clock + Limit;
 *     wait:  either { result := work; goto done } or { await clock >= deadline };
 *     late:  result := work; goto start;
 *
 * The rule looks for a branch that depends on a deadline, and from which a way leads back to the same choice. That way must
 * start a task again and renew the deadline. It does not count if it may end by itself, because it takes a new input or tests
 * something that it changes. Neither does a choice whose branches all lead back, as in a periodic probe.
 */
import { coreNodes, endsPath, stepExpressions, stepsWithin } from '../../../compiler/internals.ts';
import type { Core, LoweredArchetype, Section, Step } from '../../../compiler/internals.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { accessesOf, isInput, labelsAfter, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import type { DataFlow } from './data-flow.ts';
import { timesFrom } from './times.ts';

export function raceNotes(program: CheckedProgram): readonly Note[] {
  if (program.model.parts.waiting.checksLiveness !== true) return [];
  const clocks = program.parametersWith('Clock');
  const tasks = program.parametersWith('Task');
  if (clocks.length === 0 || tasks.length === 0) return [];
  const times = timesFrom(program, clocks);
  const texts = new Set<string>();
  for (const declaration of new Set(tasks.map((task) => task.declaration)))
    for (const body of program.bodiesOf(declaration))
      for (const section of body.sections) {
        if (!new Race(program, times, { declaration, body, section }).repeats()) continue;
        texts.add(
          `Assumed: a task beats the deadline in ${body.name}.${section.label} (${placeTextOf(section.span)}) sooner or later, because the clock of the model ends. One that is always slower is started again for ever. Limit the attempts, or use the late result`,
        );
      }
  return [...texts].map((text) => note('race', text));
}

interface Site {
  readonly declaration: number;
  readonly body: LoweredArchetype;
  readonly section: Section;
}

/** A branch of an `if` or an `either`. `steps` has its statements, and those that follow it in the section. */
interface Branch {
  readonly conditions: readonly Core[];
  readonly steps: readonly Step[];
}

/** A section in which a task may lose against the clock. */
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
    return choicesIn(this.site.section.body, []).some((branches) => {
      if (!branches.some((branch) => this.deadlinesOf(branch).length > 0)) return false;
      const ways = branches.map(({ steps }) => this.wayBack(steps));
      return (
        ways.some((way) => way.length === 0) &&
        branches.some((branch, position) => this.isRetry(ways[position] as readonly Step[], branch))
      );
    });
  }

  /** The variables with a time that decide on the branch. */
  private deadlinesOf({ conditions }: Branch): readonly object[] {
    return coreNodes(conditions).flatMap((node) =>
      node.kind === 'name' && this.times.carries(node) ? [node.symbol] : [],
    );
  }

  private isRetry(way: readonly Step[], branch: Branch): boolean {
    const steps = stepsWithin([...way, ...this.site.section.body]);
    const changed = new Set<object>(steps.flatMap((step) => (step.kind === 'set' ? [step.target] : [])));
    const written = new Set(
      steps.flatMap(accessesOf).flatMap(({ symbol, isWrite }) => (isWrite ? [symbol] : [])),
    );
    const isChanged = (condition: Core): boolean =>
      coreNodes([condition]).some((node) => {
        if (node.kind === 'name') return changed.has(node.symbol);
        const read = steps.find(
          (step) => step.kind === 'read' && node.kind === 'temporary' && step.temporary === node.temporary,
        );
        return read?.kind === 'read' && (written.has(read.parameter) || this.times.carries(node as Core));
      });
    const tests = stepsWithin(way).flatMap((step) => (step.kind === 'if' ? [step.condition] : []));
    const restarts = this.program.writtenBy(way, this.site.declaration).some(({ model }) => model === 'Task');
    return restarts && this.deadlinesOf(branch).some((one) => changed.has(one)) && !tests.some(isChanged);
  }

  /** The statements on the ways from a branch back to the section that take no input. Empty if there is no such way. */
  private wayBack(steps: readonly Step[]): readonly Step[] {
    const { body, section, declaration } = this.site;
    const passable = body.sections.filter(
      (one) => one !== section && !this.program.readBy(one.body, declaration).some(isInput),
    );
    const reachedFrom = (start: readonly Step[]): ReadonlySet<string> => {
      const labels = new Set(labelsAfter(start));
      // Iterating over a Set also visits the elements added on the way.
      for (const label of labels)
        for (const next of labelsAfter(passable.find((one) => one.label === label)?.body ?? []))
          labels.add(next);
      return labels;
    };
    const reached = reachedFrom(steps);
    if (!reached.has(section.label)) return [];
    const between = passable.filter(
      (one) => reached.has(one.label) && reachedFrom(one.body).has(section.label),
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
