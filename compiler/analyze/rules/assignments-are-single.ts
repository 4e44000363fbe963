/**
 * A step assigns each variable at most once on every path, as pcal.trans requires. This is an error without
 * `multipleWrites`, and otherwise a warning in plain PlusCal. In plain PlusCal, the implicit assignments of calls and
 * returns count too.
 */
import { warningAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import { assignedByJump } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';
import { byName } from '../../syntax/index.ts';
import type { ProcedureDefinition } from '../../syntax/index.ts';
import { branchesOf, headOf, flatStatements } from '../analysis.ts';
import type { Analysis, Rule, FlatStatement } from '../analysis.ts';
import { assignedTwice } from './parallel-assignments-differ.ts';

export const assignmentsAreSingle: Rule = (analysis) => {
  const { algorithm, options, bodies } = analysis;
  if (options.multipleWrites && algorithm.dialect === 'mpcal') return [];
  const procedures = byName(algorithm.procedures);
  return bodies.flatMap((body) => {
    const owner = body.kind === 'procedure' ? procedures.get(body.name) : undefined;
    const paths = new Paths(analysis, procedures, owner);
    paths.follow(body.statements, new Map());
    return paths.problems;
  });
};

/** The span of each variable's assignment, by symbol. */
type Assigned = ReadonlyMap<object, Span>;

class Paths {
  readonly problems: Diagnostic[] = [];
  private readonly analysis: Analysis;
  private readonly procedures: ReadonlyMap<string, ProcedureDefinition>;
  private readonly owner: ProcedureDefinition | undefined;

  constructor(
    analysis: Analysis,
    procedures: ReadonlyMap<string, ProcedureDefinition>,
    owner: ProcedureDefinition | undefined,
  ) {
    this.analysis = analysis;
    this.procedures = procedures;
    this.owner = owner;
  }

  /** Follows every path through a sequence. Returns the variables that the current step may have assigned by its end. */
  follow(statements: Parameters<typeof flatStatements>[0], before: Assigned): Assigned {
    let assigned = before;
    const items = flatStatements(statements);
    items.forEach((item, position) => {
      const { statement, label } = item;
      if (label !== undefined) assigned = new Map();
      this.checkJump(item, items[position + 1], assigned);
      if (statement.kind === 'call') assigned = new Map();
      if (statement.kind === 'assign') {
        assigned = this.afterAssignment(statement, assigned);
        return;
      }
      const ends = branchesOf(statement).map((branch) => this.follow(branch, assigned));
      if (statement.kind !== 'while' && ends.length > 0) {
        assigned = new Map(ends.flatMap((end) => [...end]));
      }
    });
    return assigned;
  }

  private afterAssignment(
    { assignments }: Extract<FlatStatement['statement'], { kind: 'assign' }>,
    before: Assigned,
  ): Assigned {
    const after = new Map(before);
    for (const { target } of assignments) {
      const symbol = this.analysis.symbolOf(target);
      if (symbol === undefined) continue;
      const earlier = before.get(symbol);
      if (earlier !== undefined)
        this.problems.push(this.withSeverity(assignedTwice(target, earlier, 'in one step')));
      after.set(symbol, target.span);
    }
    return after;
  }

  /** With `multipleWrites`, the error becomes a warning that pcal.trans would reject the step. */
  private withSeverity(problem: Diagnostic): Diagnostic {
    if (!this.analysis.options.multipleWrites) return problem;
    const { span, message, related, hint } = problem;
    return warningAt('MP908', span, `${message.slice(0, -1)}, which pcal.trans rejects.`, {
      related,
      ...(hint === undefined ? {} : { hint }),
    });
  }

  /** Reports a call or return that sets or restores a variable which the step has already assigned. */
  private checkJump({ statement }: FlatStatement, next: FlatStatement | undefined, assigned: Assigned): void {
    const { algorithm, spec } = this.analysis;
    if (algorithm.dialect !== 'pluscal' || assigned.size === 0) return;
    const following = next?.label === undefined ? next?.statement : undefined;
    for (const { name } of assignedByJump(statement, following, this.procedures, this.owner)) {
      const symbol = spec.bindings.declarations.get(name);
      const earlier = symbol === undefined ? undefined : assigned.get(symbol);
      if (earlier === undefined) continue;
      this.problems.push(
        warningAt(
          'MP908',
          headOf(statement),
          `pcal.trans requires a label before this ${statement.kind}, which assigns ${name.text} again.`,
          {
            related: [{ span: earlier, message: 'first assigned here' }],
            hint: 'Add a label, such as `step:`, before it.',
          },
        ),
      );
      return;
    }
  }
}
