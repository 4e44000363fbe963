/**
 * The model has only examples of the host's data. If a text from a call, an input or a task becomes part of a file's path,
 * those examples say nothing about the real paths:
 *
 *     files["notes/" \o call.request.title] := call.request.text
 *
 * A host may test each text. But settings say that the program is `run`, which passes on whatever fits the type. So with
 * settings, the note doubts the verdict, unless the type lists the texts.
 */
import { coreNodes, definitionUsedBy, typesWithText } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, CoreDefinition, SpecType, Step } from '../../../compiler/internals.ts';
import type { ProgramSettings } from '../../config/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, isComparison, operandsOf, operatorOf } from './data-flow.ts';

type TypeTest = (type: SpecType) => boolean;

export function givenPathNotes(program: CheckedProgram): readonly Note[] {
  if (program.parametersWith('FileSystem').length === 0) return [];
  const { settings } = program.model.lowered;
  const given = systemsWithGivenPaths(program, () => false);
  const doubted =
    settings === undefined ? [] : systemsWithGivenPaths(program, (type) => isListed(type, settings));
  return given.map((name) => {
    const text =
      `Assumed: each path that ${name} gets from a call, an input or a task names a file of its own. ` +
      '"./a" is the file "a", and a step fails at "../a", or at "a/b" beside "a"';
    return doubted.includes(name)
      ? note(
          'file-path',
          `${text}. List the possible texts in the spec, as their type under @reads, without a constant that the settings give. Or name the files yourself, for example by a persistent counter`,
        )
      : note('host', `${text}. Make sure that the step gets no such path`);
  });
}

/** True for a type whose elements the spec or its configuration lists. The settings may give a constant other elements. */
function isListed(type: SpecType, { constants }: ProgramSettings): boolean {
  if (type.kind !== 'narrowed' || type.condition.kind !== 'within') return type.kind === 'oneOf';
  const { set } = type.condition;
  const isReplaced = (node: CoreArgument): boolean =>
    node.kind === 'name' && constants.some(({ name }) => name === node.symbol.name);
  return (set.kind === 'name' || set.kind === 'set') && !coreNodes([set]).some(isReplaced);
}

/** The names of the parameters with such a path. */
function systemsWithGivenPaths(program: CheckedProgram, isIgnored: TypeTest): readonly string[] {
  const texts = givenTextsIn(program, isIgnored);
  const isAtGivenPath = (access: Step | CoreArgument, files: ProgramParameter): boolean =>
    (access.kind === 'read' || access.kind === 'write' || access.kind === 'nestedRead') &&
    program.symbolsOf(files).has(access.parameter) &&
    access.indices.some((index) => texts.carries(index));
  const accesses = [...program.steps, ...program.expressions];
  const systems = program
    .parametersWith('FileSystem')
    .filter((files) => accesses.some((access) => isAtGivenPath(access, files)));
  return [...new Set(systems.map(({ name }) => name))];
}

/** Follows the texts that the host chooses. The keys of a table are such texts if any table gets one as a key. */
function givenTextsIn(program: CheckedProgram, isIgnored: TypeTest): DataFlow {
  const resources = program.parameters.filter(
    (one) => typesWithText(typesOfReads(one), isIgnored).length > 0,
  );
  const isTextField = textFieldTest(typesWithText(resources.flatMap(typesOfReads), isIgnored));
  const { ownDefinitions } = program;
  const flowWith = (hasGivenKeys: boolean): DataFlow =>
    new DataFlow(program, {
      resources,
      decide: (core, flow) => {
        if (core.kind === 'field') return (isTextField(core.name) && flow.carries(core.record)) || undefined;
        if (operatorOf(core) === 'DOMAIN' && hasGivenKeys) return true;
        if (indicesAsFields(core).some((name) => flow.reaches(name))) return true;
        if (lambdaBodiesOf(core).some((body) => flow.carries(body))) return true;
        const operands = textOperandsOf(core, ownDefinitions);
        if (operands.some((operand) => flow.carries(operand))) return true;
        // The usual rules would visit those operands again, which doubles the work for each operator of a chain.
        return operands.length === 0 || core.kind === 'functionApplication' ? undefined : false;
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

/** Tells by its name whether a field may have text, given all the types and parts of types that have some. */
function textFieldTest(withText: readonly SpecType[]): (name: string) => boolean {
  if (withText.some(({ kind }) => kind === 'any' || kind === 'function')) return () => true;
  const fields = withText.flatMap((type) => (type.kind === 'record' ? type.fields : []));
  const names = new Set(fields.filter(([, type]) => withText.includes(type)).map(([name]) => name));
  return (name) => names.has(name);
}

/**
 * The operands whose text may become part of the result, beyond those that `DataFlow` follows itself. That follows the
 * spec's own operators, but not ToString, the host's operators or the arguments of a function.
 */
function textOperandsOf(core: Core, ownDefinitions: ReadonlyMap<unknown, CoreDefinition>): readonly Core[] {
  if (core.kind === 'functionApplication') {
    const used = definitionUsedBy(core.function);
    const definition = ownDefinitions.get(used);
    // The body of `f[i \in S] == ...` may apply `f` again, so only its names are followed.
    const names = definition?.kind === 'function' ? coreNodes([definition.body]).filter(isName) : [];
    return core.function.kind === 'function' || used !== undefined ? [...core.args, ...names] : [];
  }
  const operator = operatorOf(core);
  // The key of `key :> value` is no part of a lookup's result.
  if (operator === undefined || ['Len', 'Cardinality', ':>'].includes(operator) || isComparison(core))
    return [];
  return ownDefinitions.has(definitionUsedBy(core)) ? [] : operandsOf(core);
}

/** Those that the expression passes to an operator. */
function lambdaBodiesOf(core: Core): readonly Core[] {
  return core.kind === 'apply' ? core.args.flatMap((one) => (one.kind === 'lambda' ? one.body : [])) : [];
}

function isName(node: CoreArgument): node is Core {
  return node.kind === 'name' || node.kind === 'temporary' || node.kind === 'nestedRead';
}

/** `message["path"]` is the field `message.path`. */
function indicesAsFields(core: Core): readonly string[] {
  if (core.kind !== 'functionApplication') return [];
  return core.args.flatMap((index) => (index.kind === 'string' ? index.value : []));
}

/** The keys, or the sets of them, with which an expression makes a table. */
function newKeysOf(node: CoreArgument): readonly Core[] {
  if (node.kind === 'function') return node.bounds.map(({ set }) => set);
  return operatorOf(node) === ':>' ? operandsOf(node).slice(0, 1) : [];
}
