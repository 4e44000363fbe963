/**
 * Warns when an operator reads a variable that the step has already assigned. The operator sees the old value, because
 * pcal.trans adds primes in statements but not inside definitions.
 */
import { warningAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { Symbol } from '../../resolve/index.ts';
import type { Statement } from '../../syntax/index.ts';
import { branchesOf, flatStatements } from '../analysis.ts';
import type { Analysis, Rule } from '../analysis.ts';
import { StateReads } from '../state-reads.ts';

export const operatorsReadWhatStays: Rule = (analysis) => {
  const problems: Diagnostic[] = [];
  const reads = new StateReads(analysis.spec.bindings);
  if (analysis.spec.variables.length === 0 && !reads.isPossibleIn(analysis.algorithm)) return [];
  for (const { statements } of analysis.bodies)
    alongPaths(statements, new Set(), { analysis, reads, problems });
  return problems;
};

interface WalkContext {
  readonly analysis: Analysis;
  readonly reads: StateReads;
  readonly problems: Diagnostic[];
}

type Assigned = ReadonlySet<Symbol>;

/** Follows every path through a sequence. Returns the variables that the current step may have assigned by its end. */
function alongPaths(statements: readonly Statement[], before: Assigned, context: WalkContext): Assigned {
  let assigned = new Set(before);
  for (const { statement, label } of flatStatements(statements)) {
    if (label !== undefined) assigned = new Set();
    if (assigned.size > 0) reportUses(statement, assigned, context);
    if (statement.kind === 'assign') {
      for (const { target } of statement.assignments) {
        const symbol = context.analysis.symbolOf(target);
        if (symbol !== undefined) assigned.add(symbol);
      }
      continue;
    }
    const ends = branchesOf(statement).map((branch) => alongPaths(branch, assigned, context));
    if (statement.kind !== 'while' && ends.length > 0) assigned = new Set(ends.flatMap((end) => [...end]));
  }
  return assigned;
}

/** Checks the operators in a statement's own expressions. `alongPaths` visits nested statements. */
function reportUses(statement: Statement, assigned: Assigned, { reads, problems }: WalkContext): void {
  for (const { operator, node, variables } of reads.usesIn(ownParts(statement))) {
    const changed = [...variables].find((variable) => assigned.has(variable));
    if (changed === undefined || node.name === undefined) continue;
    problems.push(
      warningAt(
        'MP906',
        node.name.span,
        `${operator.name} reads the old value of ${changed.name}, although this step has already assigned to it.`,
        { hint: `Pass the value to ${operator.name} as an argument, or put a label before this statement.` },
      ),
    );
  }
}

function ownParts(statement: Statement): unknown {
  switch (statement.kind) {
    case 'if':
    case 'while':
      return statement.condition;
    case 'with':
      return statement.bindings;
    case 'either':
    case 'block':
      return [];
    default:
      return statement;
  }
}
