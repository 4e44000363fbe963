/**
 * Lets a section that waits for a deadline sleep until then. Any parameter that is only read may be a clock. If its value
 * affects blocking only through comparisons of known rates, those are marked, and report to the runtime's `Forecast`.
 */
import type { ArchetypeParameterSymbol } from '../../resolve/index.ts';
import type { Core, CoreDefinition, LoweredArchetype, ReadStep, Section, Step } from '../../lower/index.ts';
import { endsPath } from '../../lower/index.ts';
import { bodyExpressions, collectDefinitions, expressionsIn, stepsWithin } from '../definitions.ts';
import { hasEffects, impureDefinitions } from '../impurity.ts';
import { ofClock, oneOf, Quotients } from './drift.ts';
import type { Drift } from './drift.ts';
import { withGuard } from './loops.ts';
import { reads, TimedExpressions } from './timed-expressions.ts';

export interface TimedSection {
  /** The section with its marks. */
  readonly section: Section;
  /** The parameters that it need not poll. */
  readonly sources: readonly ArchetypeParameterSymbol[];
}

/** @param onObstacle Hears of the expression because of which a section would poll a parameter. */
export function timedSections(
  bodies: readonly LoweredArchetype[],
  topLevel: readonly CoreDefinition[],
  onObstacle?: (section: Section, source: ArchetypeParameterSymbol, obstacle: Core) => void,
): ReadonlyMap<Section, TimedSection> {
  const definitions = collectDefinitions(topLevel, []);
  const impure = impureDefinitions(definitions);
  const reading = new Set(
    bodies.filter(({ variables }) => bodyExpressions(variables, []).some(reads)).map(({ name }) => name),
  );
  const found = new Map<Section, TimedSection>();
  for (const { sections } of bodies) {
    const steps = stepsWithin(sections.flatMap(({ body }) => body));
    const written = new Set(steps.flatMap((step) => (step.kind === 'write' ? [step.parameter] : [])));
    for (const section of sections) {
      const candidates = possibleClocks(section).filter((parameter) => !written.has(parameter));
      // An attempt that draws at random may succeed the next time.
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
          new TimedSteps(source, reading, new TimedExpressions(source, definitions, quotients, marksLoops));
        let marked: readonly Step[] = body;
        let obstacle: Core | undefined = undefined;
        const isSound = (): boolean => {
          const trial = marker(false);
          const steps = trial.mark(body);
          ({ obstacle } = trial.values);
          if (obstacle === undefined) marked = steps;
          return obstacle === undefined;
        };
        if (quotients.settle(isSound)) {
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

/** @param reading The procedures whose initial values read a resource. */
function mayBlock(outer: Step, reading: ReadonlySet<string>): boolean {
  return (
    stepsWithin([outer]).some(
      (step) => blocking.has(step.kind) || (step.kind === 'call' && reading.has(step.procedure)),
    ) || expressionsIn([outer]).some(reads)
  );
}

/** Follows one parameter along all paths of a section. */
class TimedSteps {
  private readonly source: ArchetypeParameterSymbol;
  private readonly reading: ReadonlySet<string>;
  readonly values: TimedExpressions;

  constructor(source: ArchetypeParameterSymbol, reading: ReadonlySet<string>, values: TimedExpressions) {
    this.reading = reading;
    this.source = source;
    this.values = values;
  }

  /** The marks are incomplete if `values` has met an obstacle. */
  mark(body: readonly Step[]): readonly Step[] {
    return this.steps(body, false);
  }

  /** Once nothing can block any more, the time no longer matters. */
  private steps(steps: readonly Step[], blocksAfter: boolean): readonly Step[] {
    const goesOn = blocksAfter && !endsPath(steps);
    const last = goesOn ? steps.length : steps.findLastIndex((step) => mayBlock(step, this.reading));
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
        values.drifts.set(step.temporary, step.parameter === this.source ? ofClock : other);
        return { ...step, indices };
      }
      case 'write': {
        const indices = step.indices.map(decisive);
        if (!blocksAfter && !reads(step.value)) return { ...step, indices };
        const { core, drift } = values.trace(step.value);
        values.hasEscaped ||= drift !== 'none';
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
        return { ...step, value: values.trace(step.value).core };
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
        // Only the size and one element of the set are needed.
        const chosen = set.loop === undefined ? set : { ...set, onDemand: true };
        return { ...guarded, set: chosen, body: this.steps(step.body, blocksAfter) };
      }
      case 'call':
        // The initial values of a procedure may read with its arguments as indices.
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
    const { core, drift } = this.values.trace(value);
    this.values.drifts.set(symbol, drift);
    return core;
  }

  private branches(
    branches: readonly (readonly Step[])[],
    blocksAfter: boolean,
  ): readonly (readonly Step[])[] {
    const { values } = this;
    const { drifts, hasEscaped } = values;
    const ends: { readonly drifts: ReadonlyMap<object, Drift>; readonly hasEscaped: boolean }[] = [];
    const marked = branches.map((branch) => {
      values.drifts = new Map(drifts);
      values.hasEscaped = hasEscaped;
      const steps = this.steps(branch, blocksAfter);
      if (!endsPath(branch)) ends.push({ drifts: values.drifts, hasEscaped: values.hasEscaped });
      return steps;
    });
    values.hasEscaped = ends.some((end) => end.hasEscaped);
    values.drifts = new Map(
      ends
        .flatMap((end) => [...end.drifts.keys()])
        .map((symbol) => [symbol, oneOf(ends.map((end) => end.drifts.get(symbol) ?? 'none'))]),
    );
    return marked;
  }
}
