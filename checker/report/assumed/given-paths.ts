/**
 * The model has only examples of the host's data. If a text from a call, an input or a task becomes part of a file's path,
 * those examples say nothing about the real paths:
 *
 *     files["notes/" \o call.request.title] := call.request.text
 *
 * A host may test each text. But settings say that the program is `run`, which passes on whatever fits the type. So with
 * settings, the note doubts the verdict.
 */
import { definitionUsedBy, isOfLibrary, typesWithAnyText } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, SpecType, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, isComparison, operandsOf, operatorOf } from './data-flow.ts';

export function givenPathNotes(program: CheckedProgram): readonly Note[] {
  const systems = program.parametersWith('FileSystem');
  if (systems.length === 0) return [];
  const texts = givenTextsIn(program);
  const isAtGivenPath = (access: Step | CoreArgument, files: ProgramParameter): boolean =>
    (access.kind === 'read' || access.kind === 'write' || access.kind === 'nestedRead') &&
    program.symbolsOf(files).has(access.parameter) &&
    access.indices.some((index) => texts.carries(index));
  const accesses = [...program.steps, ...program.expressions];
  const names = systems
    .filter((files) => accesses.some((access) => isAtGivenPath(access, files)))
    .map(({ name }) => name);
  const hasHost = program.model.lowered.settings === undefined;
  const remedy = hasHost
    ? 'Test such paths before they reach the step'
    : 'Let @reads list the possible texts, or name the files yourself, for example by a persistent counter';
  return notesOfKind(
    hasHost ? 'host' : 'file-path',
    [...new Set(names)].map(
      (name) =>
        `Assumed: each path that ${name} gets from a call, an input or a task names a file of its own. ` +
        `"./a" is the file "a", and a step fails at "../a", or at "a/b" beside "a". ${remedy}`,
    ),
  );
}

/** Follows the texts that the host may choose freely. The keys of a table are such texts if any table gets one as a key. */
function givenTextsIn(program: CheckedProgram): DataFlow {
  const resources = program.parameters.filter((one) => typesWithAnyText(typesOfReads(one)).length > 0);
  const isTextField = textFieldTest(resources.flatMap(typesOfReads));
  const ownDefinitions = new Set<unknown>(
    program.definitions.filter(({ body }) => !isOfLibrary(body.span.source)).map(({ symbol }) => symbol),
  );
  const flowWith = (hasGivenKeys: boolean): DataFlow =>
    new DataFlow(program, {
      resources,
      decide: (core, flow) => {
        if (core.kind === 'field') return (isTextField(core.name) && flow.carries(core.record)) || undefined;
        if (operatorOf(core) === 'DOMAIN' && hasGivenKeys) return true;
        return textOperandsOf(core, ownDefinitions).some((operand) => flow.carries(operand)) || undefined;
      },
    });
  const flow = flowWith(false);
  return program.expressions.flatMap(newKeysOf).some((key) => flow.carries(key)) ? flowWith(true) : flow;
}

/** The type of the host's data in a read of the argument. Empty if it has none. */
function typesOfReads({ model, reads = { kind: 'any' } }: ProgramParameter): readonly SpecType[] {
  switch (model) {
    case 'InputChannel':
      return [reads];
    case 'Endpoint':
      return [{ kind: 'record', fields: [['request', reads]] }];
    case 'Task':
      return [
        { kind: 'record', fields: [['value', reads]] },
        { kind: 'record', fields: [['error', { kind: 'string' }]] },
      ];
    default:
      return [];
  }
}

/** Tells by its name whether a field in a value of these types may have any text. */
function textFieldTest(types: readonly SpecType[]): (name: string) => boolean {
  const withText = typesWithAnyText(types);
  if (withText.some(({ kind }) => kind === 'any' || kind === 'function')) return () => true;
  const fields = withText.flatMap((type) => (type.kind === 'record' ? type.fields : []));
  const names = new Set(fields.filter(([, type]) => withText.includes(type)).map(([name]) => name));
  return (name) => names.has(name);
}

/**
 * The operands whose text may become part of the result, beyond those that `DataFlow` follows itself. That follows the
 * spec's own operators, but not ToString, the host's operators or the arguments of a function.
 */
function textOperandsOf(core: Core, ownDefinitions: ReadonlySet<unknown>): readonly Core[] {
  if (core.kind === 'functionApplication') {
    const isComputed = core.function.kind === 'function' || definitionUsedBy(core.function) !== undefined;
    return isComputed ? core.args : [];
  }
  const operator = operatorOf(core);
  // The key of `key :> value` is no part of a lookup's result.
  if (operator === undefined || ['Len', 'Cardinality', ':>'].includes(operator) || isComparison(core))
    return [];
  return ownDefinitions.has(definitionUsedBy(core)) ? [] : operandsOf(core);
}

/** The keys, or the sets of them, with which an expression makes a table. */
function newKeysOf(node: CoreArgument): readonly Core[] {
  if (node.kind === 'function') return node.bounds.map(({ set }) => set);
  return operatorOf(node) === ':>' ? operandsOf(node).slice(0, 1) : [];
}
