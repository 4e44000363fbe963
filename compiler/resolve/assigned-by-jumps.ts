/**
 * A step may assign a variable only once, and the translation of `call` and `return` assigns variables that the
 * statement does not mention. The rules for labels need to know which.
 */
import type { Parameter, ProcedureDefinition, Statement, StateVariable } from '../syntax/index.ts';

/**
 * The parameters and locals that a jump assigns, as pcal.trans counts them. A call assigns the callee's, a return
 * assigns the current procedure's, and a tail call assigns both.
 */
export function assignedByJump(
  statement: Statement,
  next: Statement | undefined,
  procedures: ReadonlyMap<string, ProcedureDefinition>,
  owner: ProcedureDefinition | undefined,
): readonly (Parameter | StateVariable)[] {
  if (statement.kind === 'return') return localsOf(owner);
  if (statement.kind !== 'call') return [];
  const called = localsOf(procedures.get(statement.procedure.text));
  return next?.kind === 'return' && next.label === undefined ? [...called, ...localsOf(owner)] : called;
}

function localsOf(procedure: ProcedureDefinition | undefined): readonly (Parameter | StateVariable)[] {
  return procedure === undefined ? [] : [...procedure.params, ...procedure.variables];
}
