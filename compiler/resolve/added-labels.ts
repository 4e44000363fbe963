import { byName, innerStatements, leavesStep, optionValue } from '../syntax/index.ts';
import type { Algorithm, Label, ProcedureDefinition, Statement } from '../syntax/index.ts';
import { assignedByJump } from './assigned-by-jumps.ts';
import { labelsIn } from './labels.ts';

/**
 * Adds labels as pcal.trans does: in a single-process algorithm that has none, or when the options ask for it (PlusCal
 * manual, section 3.7 and appendix B). They are named `Lbl_1`, `Lbl_2`, ... and are added only:
 * - before the first statement, and before each loop;
 * - after a jump, or after a branch that contains a label or jump;
 * - before a second assignment to a variable in one step, counting calls and returns.
 */
export function withAddedLabels(algorithm: Algorithm): Algorithm {
  const bodies = [...algorithm.procedures, ...algorithm.processes].map(({ body }) => body);
  const isWanted =
    algorithm.dialect === 'pluscal' &&
    (algorithm.options.includes('label') ||
      algorithm.options.includes('reportLabels') ||
      (algorithm.body !== undefined &&
        [algorithm.body, ...bodies].every((body) => labelsIn(body).length === 0)));
  if (!isWanted) return algorithm;
  const adder = new LabelAdder(algorithm);
  return {
    ...algorithm,
    procedures: algorithm.procedures.map((procedure) => ({
      ...procedure,
      body: adder.body(procedure.body, procedure),
    })),
    processes: algorithm.processes.map((process) => ({ ...process, body: adder.body(process.body) })),
    body: algorithm.body === undefined ? undefined : adder.body(algorithm.body),
  };
}

/** The state of the current step after a statement. */
interface StepState {
  /** Variables that have been assigned to since the last label. */
  readonly assigned: ReadonlySet<string>;
  /** True if the next statement needs a label in any case. */
  readonly needsLabel: boolean;
}

interface Labelled extends StepState {
  readonly statements: readonly Statement[];
}

const nothing: ReadonlySet<string> = new Set();

class LabelAdder {
  private readonly root: string;
  private readonly taken: ReadonlySet<string>;
  private readonly procedures: ReadonlyMap<string, ProcedureDefinition>;
  /** The procedure being labelled. */
  private owner: ProcedureDefinition | undefined;
  private added = 0;

  constructor(algorithm: Algorithm) {
    const { procedures, processes, body = [] } = algorithm;
    this.root = optionValue(algorithm, 'labelRoot') ?? 'Lbl_';
    this.procedures = byName(procedures);
    this.taken = new Set(
      labelsIn([...procedures, ...processes].flatMap((one) => one.body).concat(body)).map(({ text }) => text),
    );
  }

  body(statements: readonly Statement[], owner?: ProcedureDefinition): readonly Statement[] {
    this.owner = owner;
    return this.sequence(statements, { assigned: nothing, needsLabel: true }).statements;
  }

  private sequence(statements: readonly Statement[], start: StepState): Labelled {
    const result: Statement[] = [];
    let place = start;
    statements.forEach((statement, index) => {
      const labelled = this.statement(statement, place, statements[index + 1]);
      result.push(labelled.statement);
      place = labelled;
    });
    return { ...place, statements: result };
  }

  private statement(
    statement: Statement,
    before: StepState,
    next: Statement | undefined,
  ): StepState & { readonly statement: Statement } {
    if (statement.kind === 'block') {
      const inner = this.sequence(
        statement.body,
        statement.label === undefined ? before : { assigned: nothing, needsLabel: false },
      );
      return { ...inner, statement: { ...statement, body: inner.statements } };
    }
    const isWanted =
      before.needsLabel ||
      statement.kind === 'while' ||
      meet(before.assigned, this.assignedBy(statement, next));
    const label = statement.label ?? (isWanted ? this.newLabel(statement) : undefined);
    const assigned = label === undefined ? before.assigned : nothing;
    return this.inside({ ...statement, label }, assigned, next);
  }

  private inside(
    statement: Statement,
    assigned: ReadonlySet<string>,
    next: Statement | undefined,
  ): StepState & { readonly statement: Statement } {
    const start = { assigned, needsLabel: false };
    switch (statement.kind) {
      case 'if': {
        const then = this.sequence(statement.then, start);
        const otherwise = statement.else === undefined ? undefined : this.sequence(statement.else, start);
        const branches = otherwise === undefined ? [then] : [then, otherwise];
        return {
          ...joined(branches, assigned),
          statement: { ...statement, then: then.statements, else: otherwise?.statements },
        };
      }
      case 'either': {
        const branches = statement.branches.map((branch) => this.sequence(branch, start));
        return {
          ...joined(branches, assigned),
          statement: { ...statement, branches: branches.map(({ statements }) => statements) },
        };
      }
      case 'while': {
        const body = this.sequence(statement.body, { assigned: nothing, needsLabel: false });
        return { ...start, assigned: nothing, statement: { ...statement, body: body.statements } };
      }
      case 'goto':
      case 'return':
        return { assigned: nothing, needsLabel: true, statement };
      case 'call':
        // The next statement belongs to the call or to another step.
        return { assigned: nothing, needsLabel: next?.kind !== 'return' && next?.kind !== 'goto', statement };
      default:
        return {
          assigned: new Set([...assigned, ...this.assignedBy(statement, next)]),
          needsLabel: leavesStep({ ...statement, label: undefined }),
          statement,
        };
    }
  }

  private newLabel({ span }: Statement): Label {
    do this.added += 1;
    while (this.taken.has(`${this.root}${this.added}`));
    const place = { ...span, end: span.start };
    const name = { kind: 'name' as const, text: `${this.root}${this.added}`, span: place };
    return { kind: 'label', name, fairness: 'none', span: place };
  }

  /** The variables assigned by a statement that cannot take labels inside. */
  private assignedBy(statement: Statement, next: Statement | undefined): ReadonlySet<string> {
    switch (statement.kind) {
      case 'assign':
        return new Set(statement.assignments.map(({ target }) => target.name.text));
      case 'with':
        return this.assignedInside(statement.body);
      default:
        return new Set(
          assignedByJump(statement, next, this.procedures, this.owner).map(({ name }) => name.text),
        );
    }
  }

  private assignedInside(statements: readonly Statement[]): ReadonlySet<string> {
    return new Set(
      statements.flatMap((statement, index) => [
        ...this.assignedBy(statement, statements[index + 1]),
        ...(statement.kind === 'with' ? [] : this.assignedInside(innerStatements(statement))),
      ]),
    );
  }
}

/** Merges branches. A label must follow if any branch left the step that entered it. */
function joined(branches: readonly Labelled[], before: ReadonlySet<string>): StepState {
  return {
    assigned: new Set([...before, ...branches.flatMap((branch) => [...branch.assigned])]),
    needsLabel: branches.some((branch) => branch.needsLabel || branch.statements.some(leavesStep)),
  };
}

function meet(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  for (const name of b) if (a.has(name)) return true;
  return false;
}
