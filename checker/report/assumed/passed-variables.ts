/**
 * `instance A(epoch)` passes the value of a global variable to a value parameter. After a crash, the model passes the value
 * that `epoch` has then. But `run` always passes the declared one, and a host passes whatever it likes.
 */
import { hasBehaviour, variableUses } from '../../../compiler/internals.ts';
import type { ModelDeclaration, ModelVariable } from '../../../compiler/internals.ts';
import { nodesBehind } from '../../model/plan/time-uses.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function passedVariableNotes(program: CheckedProgram): readonly Note[] {
  const { crashes, lowered, parts, spec } = program.model;
  const texts = (crashes?.allNodes ?? []).flatMap(({ processes, resuming, volatile }) => {
    const isReset = (variable: ModelVariable): boolean =>
      volatile.some((part) => part.variable === variable && part.index === undefined);
    return processes
      .filter((process) => !resuming.includes(process))
      .map((process) => parts.population.places[process]?.declaration as number)
      .flatMap((declaration) => {
        const { name } = spec.layout.declarations[declaration] as ModelDeclaration;
        return passedVariablesOf(program, declaration)
          .filter((variable) => !isReset(variable) && mayChange(program, variable))
          .map(
            (variable) =>
              `Assumed: after a restart, the instance ${name} is passed the value that ${variable.name} has then. \`run\` passes its initial value each time. Read it through a ref parameter instead`,
          );
      });
  });
  // A host may well pass the stored value, and released checks of such specs must still pass.
  return notesOfKind(lowered.settings === undefined ? 'host' : 'late-start', [...new Set(texts)]);
}

/** The global variables on which the value parameters of an instance depend. */
export function passedVariablesOf(
  { model: { spec } }: CheckedProgram,
  declaration: number,
): readonly ModelVariable[] {
  const { body, instance } = spec.layout.declarations[declaration] as ModelDeclaration;
  const values = body.params.flatMap(({ ref }, position) => {
    const argument = instance?.args[position];
    return !ref && argument?.kind === 'value' ? [argument.value] : [];
  });
  return nodesBehind(spec, values).flatMap((node) =>
    node.kind === 'name' && node.symbol.kind === 'variable'
      ? (spec.layout.bySymbol.get(node.symbol) ?? [])
      : [],
  );
}

/** The read of a mapping macro may change its variable too, unless it only holds a value. */
function mayChange({ model: { spec }, parameters }: CheckedProgram, variable: ModelVariable): boolean {
  const { layout } = spec;
  const isWritten = layout.declarations
    .flatMap((declaration) => variableUses(declaration, layout, () => false))
    .some((use) => use.variable === variable && use.isWrite);
  return (
    isWritten || parameters.some((one) => one.variable === variable && !hasBehaviour(one.model, 'holdsValue'))
  );
}
