/**
 * `instance A(epoch)` passes the value of a global variable to a value parameter. After a crash, the model passes the value
 * that `epoch` has then. But `run` always passes the declared one, and a host passes whatever it likes.
 */
import { isSelf } from '../../../compiler/internals.ts';
import type { CoreArgument, ModelDeclaration, ModelVariable } from '../../../compiler/internals.ts';
import { sameValue } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ModelProcess } from '../../model/index.ts';
import type { ProcessPlace } from '../../model/machine/machine.ts';
import type { Node } from '../../model/machine/nodes.ts';
import { nodesBehind } from '../../model/plan/time-uses.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { operandsOf, operatorOf } from './data-flow.ts';

export function passedVariableNotes(program: CheckedProgram): readonly Note[] {
  const { crashes, processes } = program.model;
  const texts = (crashes?.allNodes ?? []).flatMap((node) =>
    node.processes
      .filter((process) => !node.resuming.includes(process))
      .flatMap((process) => {
        const { name } = processes[process] as ModelProcess;
        return changedVariablesOf(program, node, process).map(
          (variable) =>
            `Assumed: after a restart, the instance ${name} is passed the value that ${variable.name} has then. \`run\` passes its initial value each time. Read it through a ref parameter instead`,
        );
      }),
  );
  // A host may well pass the stored value, and released checks of such specs must still pass.
  return notesOfKind(program.hasSettings ? 'late-start' : 'host', [...new Set(texts)]);
}

/** True if a value parameter of an instance depends on a global variable. */
export function getsValueOfVariable(program: CheckedProgram, declaration: number): boolean {
  return partsOfValuesOf(program, declaration).some((part) => variableOf(program, part) !== undefined);
}

/** The variables in the value arguments of a process that may differ from their initial values after a crash of its node. */
function changedVariablesOf(program: CheckedProgram, node: Node, process: number): readonly ModelVariable[] {
  const { declaration, self } = program.model.parts.population.places[process] as ProcessPlace;
  const isReset = (variable: ModelVariable | undefined, key?: Value): boolean =>
    node.volatile.some(
      ({ variable: own, index }) =>
        own === variable && (index === undefined || (key !== undefined && sameValue(index, key))),
    );
  const isTable = (variable: ModelVariable | undefined): boolean =>
    program.parameters.some((one) => one.variable === variable && one.parameter.arity > 0);

  const parts = partsOfValuesOf(program, declaration);
  // A table keeps its keys, and the crash may reset the element of this process.
  const harmless = parts.flatMap((part): readonly CoreArgument[] => {
    if (operatorOf(part) === 'DOMAIN')
      return operandsOf(part).filter((one) => isTable(variableOf(program, one)));
    if (part.kind !== 'functionApplication' || !isSelf(part.args[0])) return [];
    return isReset(variableOf(program, part.function), self) ? [part.function] : [];
  });
  return parts
    .filter((part) => !harmless.includes(part))
    .flatMap((part) => variableOf(program, part) ?? [])
    .filter((variable) => !isReset(variable) && program.mayChange(variable));
}

/** All parts of the arguments for the value parameters of an instance. */
function partsOfValuesOf({ model: { spec } }: CheckedProgram, declaration: number): readonly CoreArgument[] {
  const { body, instance } = spec.layout.declarations[declaration] as ModelDeclaration;
  const values = body.params.flatMap(({ ref }, position) => {
    const argument = instance?.args[position];
    return !ref && argument?.kind === 'value' ? [argument.value] : [];
  });
  return nodesBehind(spec, values);
}

function variableOf({ model }: CheckedProgram, part: CoreArgument): ModelVariable | undefined {
  const isVariable = part.kind === 'name' && part.symbol.kind === 'variable';
  return isVariable ? model.spec.layout.bySymbol.get(part.symbol) : undefined;
}
