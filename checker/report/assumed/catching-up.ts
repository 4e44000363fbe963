/**
 * A counter that starts at 0 soon catches up with the model's clock. A real clock is 1.8e12 ahead, so the first loop hardly
 * ends, and the second never waits:
 *
 *     while (last < clock) { last := last + 1; tokens := tokens + 1 }
 *     while (TRUE) { await clock >= next; next := next + Period }
 *
 * The rule doubts a test that compares a time with a count into which no time can flow. It does not matter where the count is
 * kept, or how it gets to the test. If a time may flow into the count, it may still come too late, or not at all. A note
 * then names that assumption, unless the count starts at the clock.
 */
import type { Core } from '../../../compiler/internals.ts';
import { isExpression } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantOf, nodesBehind } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { countersIn, resultsOf } from './counters.ts';
import { DataFlow, isOrdering, operandsOf, operatorOf } from './data-flow.ts';
import { timesFrom } from './times.ts';

export function catchUpNotes(program: CheckedProgram): readonly Note[] {
  const clocks = program.parametersWith('Clock');
  if (clocks.length === 0) return [];
  const times = timesFrom(program, clocks, { inAnyUnit: true });
  const { counts, strides } = countingIn(program);
  const possibleTimes = possibleTimesIn(program, strides);
  const durations = resultsOf(
    program,
    (core) => operatorOf(core) === '-' && operandsOf(core).every((one) => possibleTimes.carries(one)),
  );
  // A tuple such as `<<clock, 3>>` carries a time as a whole, so we know nothing about one of its elements.
  const isTime = (term: Core): boolean =>
    times.carries(term) &&
    !durations.carries(term) &&
    !(term.kind === 'functionApplication' && operandsOf(term).some(({ kind }) => kind === 'integer'));
  const tests = program.expressions.filter(isOrdering).map((test) => ({
    place: placeTextOf(test.span),
    terms: operandsOf(test).flatMap((operand) => termsOf(program, operand)),
  }));

  const doubted = tests.find(({ terms }) => {
    const [time, ...others] = terms.filter((term) => possibleTimes.carries(term));
    if (time === undefined || others.length > 0 || !isTime(time)) return false;
    return terms.some((term) => term !== time && counts.carries(term));
  });
  if (doubted !== undefined) {
    const text = `Assumed: the clock starts at 0, so that the counter in the test at ${doubted.place} can catch up with it. A real clock counts the milliseconds since 1970. Start that counter at the clock, as in \`last = clock\`, or \`if (last = 0) { last := clock }\` if it is stored`;
    return [note('short-clock', text)];
  }

  const startsAtClock = (term: Core): boolean =>
    term.kind === 'name' &&
    program.initialLocals.some(([local, value]) => local === term.symbol && isTime(value));
  const mayLag = (term: Core): boolean => counts.carries(term) && !startsAtClock(term);
  // Two other times make a duration, as in `clock - start >= attempts`.
  const unproven = tests.find(
    ({ terms }) => terms.some(mayLag) && terms.filter((term) => isTime(term) && !mayLag(term)).length === 1,
  );
  if (unproven === undefined) return [];
  const text = `Assumed: the counter in the test at ${unproven.place} counts from a real time. The model's clock starts at 0, but a real one counts the milliseconds since 1970`;
  return [note('scope', text)];
}

/**
 * A *count* comes from a sum whose result returns as its own operand, as in `due := due + Period`. Its *strides* are the names
 * in what is added to it there, or multiplied with it. These are durations.
 */
function countingIn(program: CheckedProgram): { counts: DataFlow; strides: ReadonlySet<object> } {
  const products = program.expressions.filter(isExpression).filter((node) => operatorOf(node) === '*');
  const sums = countersIn(program);
  const counts = resultsOf(program, (core) => sums.has(core));
  const beside = (core: Core, flow: DataFlow): readonly Core[] => {
    const others = operandsOf(core).filter((one) => !flow.carries(one));
    return others.length === 1 ? others : [];
  };
  const amounts = [
    ...[...sums].flatMap(([sum, results]) => beside(sum, results)),
    ...products.flatMap((product) => beside(product, counts)),
  ];
  const nodes = nodesBehind(program.model.spec, amounts);
  return { counts, strides: new Set(nodes.flatMap((node) => (node.kind === 'name' ? [node.symbol] : []))) };
}

/**
 * All that may be a real time in the program: whatever is computed from a clock, an input, or a constant or parameter that is
 * no stride, such as `Start` in `clock >= Start + passed`.
 */
function possibleTimesIn(program: CheckedProgram, strides: ReadonlySet<object>): DataFlow {
  const { spec } = program.model;
  const references = new Set<object>(program.parameters.map(({ parameter }) => parameter));
  const isGiven = (core: Core): boolean =>
    core.kind === 'name'
      ? ['constant', 'archetypeParameter'].includes(core.symbol.kind) &&
        !references.has(core.symbol) &&
        !strides.has(core.symbol)
      : core.kind === 'apply' && core.operator.kind === 'constant';
  // An ordinary process stands for the host.
  const setByHost = new Set<object>(
    spec.layout.declarations
      .flatMap(({ instance, body }) => (instance === undefined ? allStepsOf(body) : []))
      .flatMap((step) => (step.kind === 'set' ? [step.target] : [])),
  );
  const mayBringTime = ({ mapping, model, argument, variable }: ProgramParameter): boolean => {
    const isVariable = mapping.macro === undefined || model === 'Persistent' || model === 'Replicated';
    const global = spec.layout.globals.find(({ symbol }) => spec.layout.bySymbol.get(symbol) === variable);
    if (!isVariable || (global !== undefined && setByHost.has(global.symbol))) return true;
    const initial = global?.initial?.value ?? argument;
    const nodes = nodesBehind(spec, [initial.kind === 'function' ? initial.body : initial]);
    return nodes.filter(isExpression).some(isGiven);
  };
  return new DataFlow(program, {
    resources: program.parameters.filter(mayBringTime),
    decide(core, flow) {
      const isComputed = core.kind === 'field' || operatorOf(core) !== undefined;
      return isGiven(core) || (isComputed && operandsOf(core).some((one) => flow.carries(one))) || undefined;
    },
  });
}

/** The terms of a sum or a difference, without their constant factors. */
function termsOf(program: CheckedProgram, core: Core): readonly Core[] {
  const operator = operatorOf(core) ?? '';
  const operands = operandsOf(core);
  if (['+', '-'].includes(operator)) return operands.flatMap((operand) => termsOf(program, operand));
  const varying = operands.filter((operand) => constantOf(program.model.spec, operand) === undefined);
  return operator === '*' && varying.length === 1 ? termsOf(program, varying[0] as Core) : [core];
}
