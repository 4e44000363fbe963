/**
 * A model gets only the inputs that it lists, and a program whatever fits their type. If the code passes an input on to a
 * resource with a narrower type, the search does not meet the value that this resource refuses:
 *
 *     \* @reads AFront.api: Calls(Nat)       checked with NewEndpoint({1, 2}, 2)
 *     \* @reads AWorker.net: 1..100
 *     net["worker"] := c.request             the call 0 is never answered
 *
 * A host may test each input, and so may the spec. So the note doubts the verdict only if settings say that the program is
 * `run`, and if no expression examines that part of the input.
 */
import { definitionUsedBy, isMailbox, modelTraits } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, SpecType, WriteStep } from '../../../compiler/internals.ts';
import { TlaRecord } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { receiversOf, writesOf } from './addressees.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { isComparison, operandsOf, operatorOf } from './data-flow.ts';
import { InputFlow, inField, inputsOf } from './input-flow.ts';
import { pathText, refusalOf } from './input-parts.ts';
import type { Input } from './passed-inputs.ts';

/** What a resource demands of a write. */
interface Demand {
  /** A message has one for each argument that may read it. */
  readonly types: readonly SpecType[];
  /** Such as `that of AWorker.net`. */
  readonly name: string;
}

/** An input that may not fit a write. */
interface Misfit {
  readonly input: Input;
  readonly text: string;
  /** False if the value fits for some receivers, or for some alternatives of a union. */
  readonly isCertain: boolean;
}

/** These move their operands, or parts of them, without looking at them. */
const carrying: readonly unknown[] = [
  'Append',
  'Snoc',
  'Cons',
  'Head',
  'Tail',
  'Front',
  'Last',
  'Reverse',
  'Range',
  'ToSet',
  'SetToSeq',
  'UNION',
  'FlattenSet',
  'FlattenSeq',
  '\\o',
  '\\cup',
  ':>',
  '@@',
  'ToString',
  'AddElement',
  'RemoveElement',
];
/** These look at a string, but not at the elements of a collection. */
const measuring: readonly unknown[] = ['Len', 'SubSeq', 'Cardinality', 'DOMAIN'];

export function wideInputNotes(program: CheckedProgram): readonly Note[] {
  const inputs = inputsOf(program);
  if (inputs.length === 0) return [];
  const flow = new InputFlow(program, inputs);
  const misfits = program.parameters.flatMap((target) =>
    writesOf(program, target).flatMap((write) => misfitsOf(program, flow, target, write)),
  );
  if (misfits.length === 0) return [];

  const ownOperators = new Set(program.ownDefinitions.keys());
  const examined = new Set([
    ...program.expressions.flatMap((node) => inputsExaminedBy(node, flow, ownOperators)),
    ...program.steps
      .flatMap((step) => (step.kind === 'if' ? flow.passedIn(step.condition) : []))
      .map(({ input }) => input),
  ]);
  const isRun = program.hasSettings;
  // Each place in an input gets one note, for its most certain misfit.
  const notes = new Map<string, Note>();
  const isClear = ({ input, isCertain }: Misfit): boolean => isCertain && !examined.has(input);
  for (const misfit of [...misfits.filter(isClear), ...misfits]) {
    const { input, text } = misfit;
    const place = `${input.source.name} ${pathText(input.path)}`;
    if (notes.has(place)) continue;
    notes.set(
      place,
      isClear(misfit)
        ? note(
            isRun ? 'wide-input' : 'host',
            `${text}. Narrow the first type, or test the value before that write`,
          )
        : note('scope', `${text}. List one among the model's inputs, to check that the code keeps it away`),
    );
  }
  return [...notes.values()];
}

function misfitsOf(
  program: CheckedProgram,
  flow: InputFlow,
  target: ProgramParameter,
  write: WriteStep,
): readonly Misfit[] {
  const demand = demandOf(program, target, write);
  if (demand === undefined) return [];
  const outcomes = flow
    .passedIn(write.value)
    .map(({ input, path }) => ({ input, refusal: refusalOf({ type: input.type, path }, demand.types) }));
  return outcomes.flatMap(({ input, refusal }) => {
    if (refusal === undefined) return [];
    const place = pathText(input.path);
    // In a union of records, a test of another field may let only a fitting alternative get here.
    const hasFittingAlternative = outcomes.some(
      (other) =>
        other.refusal === undefined &&
        other.input.source === input.source &&
        pathText(other.input.path) === place,
    );
    const text =
      `The type of ${input.source.name} admits ${refusal.value}${place && ` in ${place}`}, but ${demand.name} ${refusal.isCertain ? 'does' : 'may'} not. ` +
      `Assumed: no such value reaches the write at ${placeTextOf(write.span)}`;
    return [{ input, text, isCertain: refusal.isCertain && !hasFittingAlternative }];
  });
}

/** Undefined if the resource takes anything, as far as the spec tells. */
function demandOf(program: CheckedProgram, target: ProgramParameter, write: WriteStep): Demand | undefined {
  const { model, name, reads, writes, widening, mapping } = target;
  if (model === 'Crdt' && program.initialValuesOf(target).some(isCounter))
    return { types: [{ kind: 'natural' }], name: `the grow-only counter ${name}` };
  if (model === undefined || widening !== undefined) return undefined;
  if (model === 'FileSystem')
    return mapping.claim === undefined
      ? { types: [{ kind: 'string' }], name: `a file of ${name}` }
      : undefined;
  if (isMailbox(model)) {
    const receivers = receiversOf(program, target, write);
    const types = receivers.map((one): SpecType => one.reads ?? { kind: 'any' });
    const names = new Set(receivers.filter((one) => one.reads !== undefined).map((one) => one.name));
    return { types, name: `that of ${[...names].join(' or ')}` };
  }
  const type = model === 'Replicated' ? reads : writes && inField(modelTraits[model].writes, writes);
  return type && { types: [type], name: `that of ${name}` };
}

function isCounter(crdt: Value): boolean {
  return crdt instanceof TlaRecord && crdt.get('type') === 'counter';
}

/** The inputs that an expression compares or computes with. The spec's own operators count by their bodies. */
function inputsExaminedBy(
  node: CoreArgument,
  flow: InputFlow,
  ownOperators: ReadonlySet<unknown>,
): readonly Input[] {
  const operator = operatorOf(node);
  if (operator === undefined || carrying.includes(operator) || ownOperators.has(definitionUsedBy(node)))
    return [];
  const operands = operandsOf(node);
  // `queue # <<>>` says nothing about the elements either.
  const ignoresElements = measuring.includes(operator) || (isComparison(node) && operands.some(isEmpty));
  return operands
    .flatMap((operand) => flow.passedIn(operand))
    .filter(({ path }) => !ignoresElements || path.length === 0)
    .map(({ input }) => input);
}

function isEmpty(core: Core): boolean {
  return (core.kind === 'tuple' || core.kind === 'set') && core.elements.length === 0;
}
