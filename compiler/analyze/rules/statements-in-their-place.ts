/**
 * `return` appears only in procedures, and `yield` only in mapping macros. A mapping macro runs within one step, so it
 * cannot jump, call or loop.
 */
import { errorAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { Statement } from '../../syntax/index.ts';
import { allStatements, headOf } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const statementsInTheirPlace: Rule = ({ algorithm, bodies }) => [
  ...bodies.flatMap((body) =>
    misplaced(body.statements, {
      ...(body.kind === 'procedure'
        ? {}
        : { return: ['Only a procedure can return.', 'Write `goto Done` to end the process.'] }),
      yield: ['Only a mapping macro can yield.', 'Assign the value to a variable instead.'],
    }),
  ),
  ...algorithm.mappingMacros.flatMap((macro) =>
    misplaced([...macro.read, ...macro.write], {
      goto: [
        'A mapping macro is part of a step and cannot jump.',
        'Branch with `if`, or jump in the code that uses the variable.',
      ],
      return: ['A mapping macro is part of a step and cannot return.', 'End the body with yield.'],
      call: [
        'A mapping macro is part of a step and cannot call a procedure.',
        'Move the shared code to an operator or a macro.',
      ],
      while: [
        'A mapping macro is part of a step and cannot loop.',
        'Compute the value with a recursive operator.',
      ],
    }),
  ),
];

function misplaced(
  statements: readonly Statement[],
  messages: Readonly<Partial<Record<Statement['kind'], readonly [message: string, hint: string]>>>,
): readonly Diagnostic[] {
  return allStatements(statements).flatMap(({ statement }) => {
    const found = messages[statement.kind];
    if (found === undefined) return [];
    const [message, hint] = found;
    return [errorAt('MP306', headOf(statement), message, { hint })];
  });
}
