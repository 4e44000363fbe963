/**
 * A fair process is also fair inside the procedures that it calls. But pcal.trans collects those calls before it
 * expands macros, so it misses a `call` in a macro. We must miss the same ones to give TLC's verdicts.
 */
import { startsIn } from '../source/index.ts';
import { byName, innerStatements } from '../syntax/index.ts';
import type { Algorithm, CallStatement, ProcessDefinition, Statement } from '../syntax/index.ts';

/**
 * The procedures that a process of plain PlusCal reaches only through a `call` in a macro. Macros must have been
 * expanded. An expanded call is recognised by its span, which lies outside the body that contains it.
 */
export function unfairProcedures(process: ProcessDefinition, algorithm: Algorithm): readonly string[] {
  if (algorithm.dialect !== 'pluscal') return [];
  const procedures = byName(algorithm.procedures);
  const reached = (throughMacros: boolean): readonly string[] => {
    const bodies = new Set<Pick<ProcessDefinition, 'name' | 'span' | 'body'>>([process]);
    // Iterating over a Set also visits the elements added on the way.
    for (const { span, body } of bodies)
      for (const call of callsIn(body)) {
        const callee = procedures.get(call.procedure.text);
        if (callee !== undefined && (throughMacros || startsIn(call.span, span))) bodies.add(callee);
      }
    return [...bodies].slice(1).map(({ name }) => name.text);
  };
  const fair = new Set(reached(false));
  return reached(true).filter((name) => !fair.has(name));
}

function callsIn(statements: readonly Statement[]): readonly CallStatement[] {
  return statements.flatMap((one) => (one.kind === 'call' ? [one] : callsIn(innerStatements(one))));
}
