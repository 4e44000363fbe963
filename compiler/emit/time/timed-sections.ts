/**
 * Lets a section that waits for a deadline sleep until then, instead of polling.
 *
 * A blocked section runs again when a resource that it has read changes, but a clock changes all the time. For
 * `await clock >= deadline`, the kernel should set one timer instead. It can do so only if it knows how the clock's
 * value affects the section.
 *
 * The compiler cannot know which parameter a host will bind to a clock. So it tries each parameter that is only read,
 * and follows its value through the section and the definitions, as an integer that grows at a known rate (growth.ts).
 * If the value affects blocking only through comparisons of known rates, those are marked. At run time they report to
 * the kernel's `Forecast` when their results will change, and the section sleeps until the earliest of those times.
 *
 * Any other use that can affect blocking, such as `await clock * clock > 99`, is an *obstacle*. The section then polls,
 * which is slower but still correct. compiler/warnings/polling-waits.ts warns of that.
 */
import type { ArchetypeParameterSymbol } from '../../resolve/index.ts';
import type { Core, CoreDefinition, LoweredArchetype, ReadStep, Section, Step } from '../../lower/index.ts';
import { endsPath, hasNestedRead } from '../../lower/index.ts';
import {
  collectDefinitions,
  expressionsIn,
  hasInitialChoices,
  hasInitialReads,
  stepsWithin,
} from '../definitions.ts';
import { hasEffects, impureDefinitions } from '../impurity.ts';
import { ofClock, oneOf, Quotients } from './growth.ts';
import type { Growth } from './growth.ts';
import { withGuard } from './loops.ts';
import { TimedExpressions } from './timed-expressions.ts';

export interface TimedSection {
  /** The section with its marks. */
  readonly section: Section;
  /** The parameters that may be clocks, and that the section need not poll. */
  readonly sources: readonly ArchetypeParameterSymbol[];
}

/**
 * Finds the sections that need not poll some parameter, and marks them.
 *
 * @param onObstacle Is called with the expression that makes a section poll a parameter.
 */
export function timedSections(
  bodies: readonly LoweredArchetype[],
  topLevel: readonly CoreDefinition[],
  onObstacle?: (section: Section, source: ArchetypeParameterSymbol, obstacle: Core) => void,
): ReadonlyMap<Section, TimedSection> {
  const definitions = collectDefinitions(topLevel, []);
  const impure = impureDefinitions(definitions);
  const blockingProcedures = new Set(
    bodies.filter((body) => hasInitialReads(body) || hasInitialChoices(body)).map(({ name }) => name),
  );
  const found = new Map<Section, TimedSection>();
  for (const { sections } of bodies) {
    const steps = stepsWithin(sections.flatMap(({ body }) => body));
    const written = new Set(steps.flatMap((step) => (step.kind === 'write' ? [step.parameter] : [])));
    for (const section of sections) {
      const candidates = possibleClocks(section).filter((parameter) => !written.has(parameter));
      // An attempt that draws at random may succeed the next time, even if no result of a comparison has changed.
      if (
        candidates.length === 0 ||
        expressionsIn(section.body).some((core) => hasEffects(core, definitions, impure))
      )
        continue;
      let { body } = section;
      const sources: ArchetypeParameterSymbol[] = [];
      const loopMarkers: TimedSteps[] = [];
      for (const source of candidates) {
        const quotients = new Quotients();
        const marker = (marksLoops: boolean): TimedSteps =>
          new TimedSteps(
            source,
            blockingProcedures,
            new TimedExpressions(source, definitions, quotients, marksLoops),
          );
        let marked: readonly Step[] = body;
        let obstacle: Core | undefined = undefined;
        const isSound = (): boolean => {
          const trial = marker(false);
          const steps = trial.mark(body);
          ({ obstacle } = trial.values);
          if (obstacle === undefined) marked = steps;
          return obstacle === undefined;
        };
        if (quotients.chooseHeld(isSound)) {
          body = marked;
          sources.push(source);
          loopMarkers.push(marker(true));
        } else if (obstacle !== undefined) onObstacle?.(section, source, obstacle);
      }
      // The mark of a loop names its inputs, so it comes after all unfolding.
      for (const marker of loopMarkers) {
        const marked = marker.mark(body);
        if (marker.values.obstacle === undefined) body = marked;
      }
      if (sources.length > 0) found.set(section, { section: { ...section, body }, sources });
    }
  }
  return found;
}

/** The parameters whose reads all go to one resource: they have no index, or the same fixed one. */
function possibleClocks({ body }: Section): readonly ArchetypeParameterSymbol[] {
  const steps = stepsWithin(body).filter((step) => step.kind === 'read');
  const placeOf = ({ indices: [index, ...more] }: ReadStep): unknown => {
    if (index === undefined) return 'whole';
    if (more.length > 0) return undefined;
    if (index.kind === 'name')
      return ['self', 'constant'].includes(index.symbol.kind) ? index.symbol : undefined;
    return index.kind === 'integer' || index.kind === 'string' ? index.value : undefined;
  };
  return [...new Set(steps.map(({ parameter }) => parameter))].filter((parameter) => {
    const places = new Set(steps.filter((read) => read.parameter === parameter).map(placeOf));
    return places.size === 1 && !places.has(undefined);
  });
}

const blocking: ReadonlySet<Step['kind']> = new Set(['read', 'write', 'await', 'choose']);

/**
 * True if the step, or a step inside it, can block.
 *
 * @param blockingProcedures The procedures whose initial values read a resource, or choose from a set.
 */
function mayBlock(outer: Step, blockingProcedures: ReadonlySet<string>): boolean {
  return (
    stepsWithin([outer]).some(
      (step) => blocking.has(step.kind) || (step.kind === 'call' && blockingProcedures.has(step.procedure)),
    ) || expressionsIn([outer]).some(hasNestedRead)
  );
}

/** Follows one parameter along all paths of a section. */
class TimedSteps {
  private readonly source: ArchetypeParameterSymbol;
  private readonly blockingProcedures: ReadonlySet<string>;
  readonly values: TimedExpressions;

  constructor(
    source: ArchetypeParameterSymbol,
    blockingProcedures: ReadonlySet<string>,
    values: TimedExpressions,
  ) {
    this.blockingProcedures = blockingProcedures;
    this.source = source;
    this.values = values;
  }

  /** The marks are incomplete if `values` has met an obstacle. */
  mark(body: readonly Step[]): readonly Step[] {
    return this.steps(body, false);
  }

  /**
   * Marks the steps up to the last one that can block. After that one, the time no longer matters. `blocksAfter` is
   * true if a step that follows this list can block.
   */
  private steps(steps: readonly Step[], blocksAfter: boolean): readonly Step[] {
    const continues = blocksAfter && !endsPath(steps);
    const last = continues
      ? steps.length
      : steps.findLastIndex((step) => mayBlock(step, this.blockingProcedures));
    return steps.map((step, position) =>
      position > last || this.values.obstacle !== undefined ? step : this.step(step, position < last),
    );
  }

  private step(step: Step, blocksAfter: boolean): Step {
    const { values } = this;
    const decisive = (core: Core): Core => values.decisive(core);
    switch (step.kind) {
      case 'read': {
        const indices = step.indices.map(decisive);
        const other = values.hasEscaped ? 'unknown' : 'none';
        values.growths.set(step.temporary, step.parameter === this.source ? ofClock : other);
        return { ...step, indices };
      }
      case 'write': {
        const indices = step.indices.map(decisive);
        if (!blocksAfter && !hasNestedRead(step.value)) return { ...step, indices };
        const { core, growth } = values.analyse(step.value);
        values.hasEscaped ||= growth !== 'none';
        return { ...step, indices, value: core };
      }
      case 'evaluate':
        return { ...step, value: this.assigned(step.temporary, step.value) };
      case 'set':
        return { ...step, value: this.assigned(step.target, step.value) };
      case 'bind':
        return {
          ...step,
          value: this.assigned(step.symbol, step.value),
          body: this.steps(step.body, blocksAfter),
        };
      case 'print':
        return { ...step, value: values.analyse(step.value).core };
      case 'await':
      case 'assert':
        return { ...step, condition: decisive(step.condition) };
      case 'if': {
        const condition = decisive(step.condition);
        const [then = [], otherwise = []] = this.branches([step.then, step.else], blocksAfter);
        return { ...step, condition, then, else: otherwise };
      }
      case 'either':
        return { ...step, branches: this.branches(step.branches, blocksAfter) };
      case 'choose': {
        const set = decisive(step.set);
        const guarded =
          values.marksLoops && step.guard === undefined ? withGuard(step, this.source, values) : step;
        // The choice needs only the size and one element of the set, so the runtime need not build it.
        const chosen = set.loop === undefined ? set : { ...set, onDemand: true };
        return { ...guarded, set: chosen, body: this.steps(step.body, blocksAfter) };
      }
      case 'call':
        // The initial values of a procedure may use its arguments, as indices or in a set to choose from.
        return {
          ...step,
          args: step.args.map((each) =>
            each.kind === 'value' ? { ...each, value: decisive(each.value) } : each,
          ),
        };
      default:
        return step;
    }
  }

  private assigned(symbol: object, value: Core): Core {
    const { core, growth } = this.values.analyse(value);
    this.values.growths.set(symbol, growth);
    return core;
  }

  /** Analyses each branch from the same start, and then joins the growths of the branches that continue. */
  private branches(
    branches: readonly (readonly Step[])[],
    blocksAfter: boolean,
  ): readonly (readonly Step[])[] {
    const { values } = this;
    const { growths, hasEscaped } = values;
    const ends: { readonly growths: ReadonlyMap<object, Growth>; readonly hasEscaped: boolean }[] = [];
    const marked = branches.map((branch) => {
      values.growths = new Map(growths);
      values.hasEscaped = hasEscaped;
      const steps = this.steps(branch, blocksAfter);
      if (!endsPath(branch)) ends.push({ growths: values.growths, hasEscaped: values.hasEscaped });
      return steps;
    });
    values.hasEscaped = ends.some((end) => end.hasEscaped);
    values.growths = new Map(
      ends
        .flatMap((end) => [...end.growths.keys()])
        .map((symbol) => [symbol, oneOf(ends.map((end) => end.growths.get(symbol) ?? 'none'))]),
    );
    return marked;
  }
}
