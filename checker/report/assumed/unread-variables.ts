/**
 * A loop that counts its attempts, or writes a line for each, never repeats a state, so no search can find that it is endless.
 * But if nothing depends on that count or that output, a search may forget it after each step.
 */
import { coreNodes, stepExpressions } from '../../../compiler/internals.ts';
import type { Step } from '../../../compiler/internals.ts';
import type { CheckedProgram } from './checked-program.ts';

/** The names of the outputs and counters that no step depends on. A formula may still read them. */
export function unreadVariablesOf(program: CheckedProgram): readonly string[] {
  const { layout } = program.model.spec;
  // An ordinary process may read any variable.
  if (layout.declarations.some(({ instance }) => instance === undefined)) return [];
  const outputs = program
    .parametersWith('OutputChannel')
    .filter(({ variable }) =>
      program.parameters.every((other) => other.variable !== variable || other.model === 'OutputChannel'),
    );
  const counters = program.initialLocals.flatMap(([local, initial]) =>
    initial.kind === 'integer' && onlyCounts(program, local) ? (layout.bySymbol.get(local) ?? []) : [],
  );
  return [...outputs.map(({ variable }) => variable), ...counters].map(({ name }) => name);
}

/** True if the local is read only to compute its own next value. */
function onlyCounts(program: CheckedProgram, local: object): boolean {
  const isPassed = (step: Step): boolean =>
    step.kind === 'call' && step.args.some((one) => one.kind === 'variable' && one.variable === local);
  const others = program.steps.filter((step) => step.kind !== 'set' || step.target !== local);
  const expressions = [
    ...others.flatMap(stepExpressions),
    ...program.initialLocals.map(([, value]) => value),
  ];
  return (
    !others.some(isPassed) &&
    !coreNodes(expressions).some((node) => node.kind === 'name' && node.symbol === local)
  );
}
