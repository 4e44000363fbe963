/**
 * The model appends to an output in the step that writes it. Real processes have a queue for each output, so the writes of
 * two queues may reach their hosts in another order. host-views.ts tests the claims on those orders. For the formulas
 * that it cannot decide, uses-of-order.ts tells whether they can see the order at all.
 */
import { stepExpressions } from '../../../compiler/internals.ts';
import type { Core, Span } from '../../../compiler/internals.ts';
import { bodyOf } from '../../model/plan/plan.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { nodesBehind } from '../../model/plan/time-uses.ts';
import { safetyChecksOf } from '../../search/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { outsideSearch } from '../outside-search.ts';
import { allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { readsOnly, searchHostViews } from './host-views.ts';
import type { Answers, Claims, ViewResult } from './host-views.ts';
import { hostConjunctsOf, outputsOf, wholeClaimsOf } from './output-claims.ts';
import { firstUseOfOrder } from './uses-of-order.ts';

const remedy =
  'Only the writes of one process through one parameter keep their order. Let one process write them all to one output';

/**
 * Each parameter gets a channel of its own, also if one instance passes the same variable for two. The model has one queue
 * for such a process, both in its crashes and in the views of its hosts.
 */
export function doubledOutputNotes(program: CheckedProgram): readonly Note[] {
  const outputs = program.parametersWith('OutputChannel').filter(({ mapping }) => mapping.uses.includes('w'));
  return outputs.flatMap((output, position) => {
    const { declaration, variable, argument } = output;
    const earlier = outputs
      .slice(0, position)
      .find((other) => other.declaration === declaration && other.variable === variable);
    if (earlier === undefined || argument.kind !== 'name') return [];
    const isObserved = nodesBehind(program.model.spec, observersOf(program, true)).some(
      (node) => node.kind === 'name' && node.symbol === argument.symbol,
    );
    if (!isObserved) return [];
    const text = `Assumed: the writes of ${earlier.name} and ${output.name} to ${variable.name} keep their order, but each parameter has its own queue. Write them all through one parameter`;
    return [note('output-order', text)];
  });
}

export function outputOrderNotes(program: CheckedProgram): readonly Note[] {
  const answers = answersOf(program, program.parametersWith('Endpoint'));
  const { broken, isComplete } = viewsOf(program, answers, wholeClaimsOf(program, answers.variables));
  if (broken !== undefined) return [note('output-order', brokenText(program, broken))];
  const assumptions = ordersReadBy(program, observersOf(program, !isComplete));
  if (assumptions.length > 0) return assumptions.map((text) => note('output-order', `${text}. ${remedy}`));
  const unsearched = unsearchedNotes(program, isComplete);
  const ofConjuncts = conjunctNotes(program, answers, unsearched.length > 0);
  return [
    ...(isComplete ? lateOrderNotes(program) : []),
    ...slowConsumerNotes(program),
    ...unsearched,
    ...ofConjuncts,
  ];
}

function brokenText(program: CheckedProgram, claim: string): string {
  const remedyForAnswers =
    program.parametersWith('Endpoint').length === 0
      ? ''
      : '. If an answer must follow an output, write that with a task, and read its result first';
  return `Assumed: the hosts get the outputs in the order of their steps, or else ${claim} fails. ${remedy}${remedyForAnswers}`;
}

/**
 * A claim that also reads other variables may well mean what has been written, and released checks of such specs must still
 * pass. So a conjunct that fails for the hosts is a doubt only with settings.
 * @param hasCaveat True if a note already says that some orders were not tried.
 */
function conjunctNotes(program: CheckedProgram, answers: Answers, hasCaveat: boolean): readonly Note[] {
  const conjuncts = hostConjunctsOf(program, answers.variables);
  const { broken, isComplete } = viewsOf(program, answers, conjuncts);
  const kind = program.hasSettings ? 'output-order' : 'scope';
  if (broken !== undefined) return [note(kind, brokenText(program, `a conjunct of ${broken}`))];
  if (isComplete || hasCaveat) return [];

  // `Has("shipped") => Has("billed")` sees no position in an output, but needs the write of one process to arrive first.
  const outputs = outputsOf(program).map(({ name }) => name);
  const claim = [...conjuncts.invariants, ...conjuncts.actions].find((one) => readsOnly(outputs, one));
  if (claim === undefined) return [];
  const text = `Assumed: ${claim.name} needs no order between the outputs of several processes. There are too many orders to try them all. ${remedy}`;
  return [note('scope', text)];
}

/** One sentence, without its full stop, for each output that has several writers and whose order a formula can see. */
function ordersReadBy(program: CheckedProgram, formulas: readonly Core[]): readonly string[] {
  const texts = new Set<string>();
  for (const output of program.parametersWith('OutputChannel')) {
    const use = program.writersOf(output).length < 2 ? undefined : useOfOrder(program, formulas, output);
    if (use === undefined) continue;
    texts.add(
      `Assumed: the hosts get the outputs in ${output.variable.name} in the order of their steps, which a formula reads (${placeTextOf(use)})`,
    );
  }
  return [...texts];
}

/** The first place at which a formula can see the order of an output. */
export function useOfOrder(
  { model }: CheckedProgram,
  formulas: readonly Core[],
  output: ProgramParameter,
): Span | undefined {
  const { instance, parameter, variable } = output;
  // Each process of a set has its own copy of an argument such as `<<>>`, which a formula reads as `out[id]`.
  const arity = parameter.arity + Number(variable.place.kind !== 'shared' && instance.relation === '\\in');
  const { bound } = model.spec;
  const definitions = [...bound.spec.operators, ...bound.added].map(({ definition }) => definition);
  return firstUseOfOrder(formulas, definitions, symbolInFormulas(output), arity);
}

/** Formulas know an output as the global variable that is passed, or else as the parameter. */
export function symbolInFormulas({ argument, parameter, variable }: ProgramParameter): object {
  return variable.place.kind === 'shared' && argument.kind === 'name' ? argument.symbol : parameter;
}

/**
 * The views end with the model's clock. An invariant that has held in all of them is probably right, and released checks of
 * such specs must still pass. So this is a doubt only with settings.
 */
function lateOrderNotes(program: CheckedProgram): readonly Note[] {
  if (program.parametersWith('Clock').length === 0) return [];
  return ordersReadBy(program, observersOf(program, true)).map((text) =>
    note(
      program.hasSettings ? 'output-order' : 'scope',
      `${text}. It holds in all other orders too, but was tried only up to the end of the clock. ${remedy}`,
    ),
  );
}

/**
 * A process hands over its outputs, answers and tasks in order. But an asynchronous consumer may still be busy with an earlier
 * output. A host with a synchronous one is right, so this is no doubt.
 */
function slowConsumerNotes(program: CheckedProgram): readonly Note[] {
  const { variables } = answersOf(program, [
    ...program.parametersWith('Endpoint'),
    ...program.parametersWith('Task'),
  ]);
  const outputs = program.parametersWith('OutputChannel').map(({ variable }) => variable.name);
  const onBoth = safetyChecksOf(program.model).always.find(({ reads }) =>
    [variables, outputs].every((names) => names.some((name) => reads?.has(name))),
  );
  if (onBoth === undefined) return [];
  const { broken, isComplete } = viewsOf(
    program,
    { variables, processes: [] },
    wholeClaimsOf(program, variables),
  );
  if (isComplete) return [];
  const risk = broken === undefined ? `${onBoth.name} may fail` : `${broken} fails`;
  const text = `Assumed: the host handles each output before a later answer or task, or else ${risk}. An asynchronous consumer may fall behind. To wait for it, use a task and read its result`;
  return [note('host', text)];
}

/**
 * Names a claim that the search of views has not decided. It may well hold in every order.
 * @param isComplete True if that search got to its end.
 */
function unsearchedNotes(program: CheckedProgram, isComplete: boolean): readonly Note[] {
  const { spec, lowered } = program.model;
  const outputs = program.parametersWith('OutputChannel');
  if (outputs.length === 0) return [];
  for (const [position, claim] of spec.bound.added.entries()) {
    const role = lowered.roles[position]?.role;
    if (role !== 'property' && role !== 'invariant') continue;
    const nodes = nodesBehind(spec, [bodyOf(claim)]);
    const isOnSteps = nodes.some(({ kind }) => kind === 'action');
    if (isComplete && !isOnSteps) continue;
    const variables = new Set(
      nodes.flatMap((node) => (node.kind === 'name' ? [spec.layout.bySymbol.get(node.symbol)] : [])),
    );
    const isRead = ({ variable }: ProgramParameter): boolean => variables.has(variable);
    // The views do not test a step against the answers.
    const read = [...outputs, ...(isOnSteps ? program.parametersWith('Endpoint') : [])].filter(isRead);
    const names = [...new Set(read.map(({ variable }) => variable.name))];
    if (outputs.some(isRead) && names.length > 1)
      return [
        note(
          'scope',
          `Assumed: the ${role} that reads ${names.join(' and ')} needs no order between them. ${remedy}`,
        ),
      ];
  }
  return [];
}

/** Those of the arguments that an invariant reads. */
function answersOf(program: CheckedProgram, all: readonly ProgramParameter[]): Answers {
  const { always } = safetyChecksOf(program.model);
  const read = all.filter(({ variable }) => always.some(({ reads }) => reads?.has(variable.name) === true));
  return {
    variables: read.map(({ variable }) => variable.name),
    processes: read.flatMap(({ declaration }) => program.processesOf(declaration)),
  };
}

function viewsOf(program: CheckedProgram, answers: Answers, claims: Claims): ViewResult {
  const { model } = program;
  const all = [...claims.invariants, ...claims.actions];
  if (all.length === 0) return { broken: undefined, isComplete: true };
  const outputs = outputsOf(program).filter(({ name }) => all.some(({ reads }) => reads?.has(name) ?? true));
  return (
    outsideSearch(model, () => searchHostViews(model, outputs, answers, claims)) ?? {
      broken: undefined,
      isComplete: false,
    }
  );
}

/** The properties, the code of the processes that stand for the environment, and perhaps the invariants. */
export function observersOf(program: CheckedProgram, withInvariants: boolean): readonly Core[] {
  const { model } = program;
  const { bound } = model.spec;
  const claims = bound.added.filter((_, position) => {
    const role = model.lowered.roles[position]?.role;
    return role === 'property' || (role === 'invariant' && withInvariants);
  });
  return [...claims.map(bodyOf), ...environmentExpressionsOf(program)];
}

/** The expressions in the processes that stand for the environment. */
export function environmentExpressionsOf({ model }: CheckedProgram): readonly Core[] {
  return (model.spec.bound.spec.algorithm?.processes ?? []).flatMap(allStepsOf).flatMap(stepExpressions);
}
