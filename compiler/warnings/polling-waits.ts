/**
 * A step that waits for the time normally sleeps until its deadline. If the compiler cannot derive that deadline, the
 * step polls the clock instead. It still works, so the author would notice only the wasted CPU time.
 *
 * This warning (MP921) runs the same analysis as the emitter (emit/time/timed-sections.ts), and names the cause, such
 * as the expression in `await clock * clock > 99`. The emitter tries every parameter, but the warning concerns only
 * those that are mapped via `Clock`.
 */
import { warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { coreNodes, endsPath } from '../lower/index.ts';
import type { Core, LoweredAlgorithm, LoweredSpec, ReadStep, Section, Step } from '../lower/index.ts';
import { isOfLibrary } from '../resolve/index.ts';
import type { Span } from '../source/index.ts';
import { expressionsIn, stepExpressions } from '../emit/definitions.ts';
import { consumingParameters, parametersVia } from './repeated-reads.ts';
import { exactRate } from '../emit/time/growth.ts';
import { timedSections } from '../emit/time/timed-sections.ts';

type Read = Pick<ReadStep, 'parameter' | 'span'>;
type Parameters = ReturnType<typeof parametersVia>;

const directly = 'Assign the deadline in an earlier step, and compare directly: `await clock >= deadline`.';

export function pollingWaits(spec: LoweredSpec): readonly Diagnostic[] {
  const clocks =
    spec.algorithm &&
    parametersVia(spec.algorithm, ({ name, span }) => name === 'Clock' && isOfLibrary(span.source));
  if (clocks === undefined || clocks.size === 0) return [];
  const algorithm = spec.algorithm as LoweredAlgorithm;
  const inputs = consumingParameters(spec, algorithm);
  const bodies = [...algorithm.archetypes, ...algorithm.procedures];
  const obstacles = new Map<Section, Core>();
  const definitions = spec.operators.map(({ definition }) => definition);
  const timed = timedSections(bodies, definitions, (section, source, obstacle) => {
    if (clocks.has(source)) obstacles.set(section, obstacle);
  });
  return bodies
    .flatMap(({ sections }) => sections)
    .flatMap((section) => {
      const warning = (span: Span, cause: string, hint = directly): Diagnostic =>
        warningAt(
          'MP921',
          span,
          `The step ${section.label} polls the clock while it waits, because ${cause}.`,
          { hint },
        );
      const [first, ...others] = readsBeforeWaits(section.body, clocks, inputs);
      if (first === undefined) return [];
      const second = others.find(({ parameter }) => parameter !== first.parameter);
      if (second !== undefined)
        return warning(second.span, 'it reads two clocks', 'Read one of them in an earlier step.');
      const marked = timed.get(section);
      const obstacle = obstacles.get(section);
      if (marked?.sources.includes(first.parameter) === true) {
        const exact = coreNodes(expressionsIn(marked.section.body)).find(
          (node) =>
            node.kind === 'primitive' &&
            node.operator === '=' &&
            (exactRate(node.rates?.[first.parameter.name] ?? 'none') ?? 0) !== 0,
        );
        return exact === undefined
          ? []
          : warning(exact.span, 'this holds for one millisecond, which it may miss');
      }
      if (obstacle !== undefined) return warning(obstacle.span, 'no deadline follows from this expression');
      return warning(
        first.span,
        'it calls an operator with effects, or does not read the clock at one fixed place',
        'Move operators such as RandomElement to an earlier step, and read `clock` or `clock[self]`.',
      );
    });
}

/** The reads of clocks on the paths that may then wait. A write seldom waits for long, so it does not count. */
function readsBeforeWaits(body: readonly Step[], clocks: Parameters, inputs: Parameters): ReadonlySet<Read> {
  const found = new Set<Read>();
  const visit = (steps: readonly Step[], before: readonly Read[]): readonly Read[] => {
    let reads = before;
    for (const step of steps) {
      const own: Read[] = coreNodes(stepExpressions(step)).filter((node) => node.kind === 'nestedRead');
      if (step.kind === 'read') own.push(step);
      reads = [...reads, ...own.filter(({ parameter }) => clocks.has(parameter))];
      if (
        step.kind === 'await' ||
        step.kind === 'choose' ||
        own.some(({ parameter }) => inputs.has(parameter))
      )
        for (const read of reads) found.add(read);
      if (step.kind === 'bind' || step.kind === 'choose') reads = visit(step.body, reads);
      else if (step.kind === 'if' || step.kind === 'either') {
        const branches = step.kind === 'if' ? [step.then, step.else] : step.branches;
        reads = [...new Set(branches.flatMap((branch) => visit(branch, reads)))];
      }
    }
    return endsPath(steps) ? [] : reads;
  };
  visit(body, []);
  return found;
}
