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
import type { CoreArgument, SpecType } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { operandsOf, operatorOf } from './data-flow.ts';
import { InputFlow, inField, inputsOf, receiversOf } from './input-flow.ts';
import type { Input } from './input-flow.ts';
import { refusedValue, samePath } from './input-parts.ts';

/** The type that a resource demands of each write. */
interface Demand {
  readonly type: SpecType;
  /** Such as `the type of AWorker.net`. */
  readonly name: string;
}

/** These only build a larger value, or take one apart. */
const carrying: readonly unknown[] = [
  'Append',
  'Head',
  'Tail',
  'Len',
  '\\o',
  '\\cup',
  ':>',
  '@@',
  'ToString',
];

export function wideInputNotes(program: CheckedProgram): readonly Note[] {
  const inputs = (['Endpoint', 'InputChannel', 'Task'] as const)
    .flatMap((model) => program.parametersWith(model))
    .flatMap(inputsOf);
  if (inputs.length === 0) return [];
  const flow = new InputFlow(program, inputs);
  const refusals = refusalsIn(program, flow);
  if (refusals.size === 0) return [];

  const examined = new Set(program.expressions.flatMap((node) => inputsExaminedBy(node, flow)));
  // In a union of records, a test of another field may tell which of the alternatives the code has.
  const hasAlternative = (input: Input): boolean =>
    inputs.some(
      (other) => other !== input && other.source === input.source && samePath(other.path, input.path),
    );
  const isRun = program.model.lowered.settings !== undefined;
  const notes = [...refusals].map(([input, text]) => {
    if (examined.has(input) || hasAlternative(input))
      return note(
        'scope',
        `${text}. List one among the model's inputs, to check that the code keeps it away`,
      );
    return note(
      isRun ? 'wide-input' : 'host',
      `${text}. Narrow the first type, or test the value before that write`,
    );
  });
  return [...new Map(notes.map((one) => [one.text, one])).values()];
}

/** For each input that a resource may refuse, a sentence on the first such write. */
function refusalsIn(program: CheckedProgram, flow: InputFlow): ReadonlyMap<Input, string> {
  const texts = new Map<Input, string>();
  const writes = program.steps.filter((step) => step.kind === 'write');
  for (const target of program.parameters) {
    const demand = demandOf(program, target);
    if (demand === undefined) continue;
    for (const { value, span } of writes.filter(({ parameter }) => program.symbolsOf(target).has(parameter)))
      for (const { input, path } of flow.passedIn(value)) {
        const refused = refusedValue(input.type, demand.type, path);
        if (refused === undefined || texts.has(input)) continue;
        const place = input.path.length === 0 ? '' : ` in ${input.path.join('.')}`;
        texts.set(
          input,
          `The type of ${input.source.name} admits ${refused}${place}, but ${demand.name} does not. ` +
            `Assumed: no such value reaches the write at ${placeTextOf(span)}`,
        );
      }
  }
  return texts;
}

/** Undefined if the resource takes anything, as far as the spec tells. */
function demandOf(program: CheckedProgram, target: ProgramParameter): Demand | undefined {
  const { model, name, reads, writes, widening, mapping } = target;
  if (model === undefined || widening !== undefined) return undefined;
  if (model === 'FileSystem')
    return mapping.claim === undefined ? { type: { kind: 'string' }, name: `a file of ${name}` } : undefined;
  if (isMailbox(model)) {
    const receivers = receiversOf(program, target);
    const parts = receivers.flatMap((one) => one.reads ?? []);
    if (parts.length < receivers.length) return undefined;
    const names = [...new Set(receivers.map((one) => one.name))];
    return { type: { kind: 'union', parts }, name: `that of ${names.join(' or ')}` };
  }
  const type = model === 'Replicated' ? reads : writes && inField(modelTraits[model].writes, writes);
  return type && { type, name: `that of ${name}` };
}

/** The inputs that an expression compares or computes with. The spec's own operators count by their bodies. */
function inputsExaminedBy(node: CoreArgument, flow: InputFlow): readonly Input[] {
  const operator = operatorOf(node);
  const used = definitionUsedBy(node);
  if (operator === undefined || carrying.includes(operator) || used !== undefined) return [];
  const testsWholeValue = operator === '\\in' || operator === '\\notin';
  return operandsOf(node)
    .flatMap((operand) => flow.passedIn(operand))
    .filter(({ path }) => testsWholeValue || path.length === 0)
    .map(({ input }) => input);
}
