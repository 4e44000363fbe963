import { warningAt } from '../diagnostics/index.ts';
import { byName, leavesStep, mapInnerStatements, optionValue } from '../syntax/index.ts';
import type { Algorithm, Label, Name, ProcedureDefinition, Statement } from '../syntax/index.ts';
import { assignedByJump } from './assigned-by-jumps.ts';
import { labelsIn } from './labels.ts';
import type { Resolution } from './resolution.ts';

/**
 * Adds labels as pcal.trans does: in a single-process algorithm that has none, or when the options ask for it (PlusCal
 * manual, section 3.7 and appendix B). They are named `Lbl_1`, `Lbl_2`, ... and are added only:
 * - before the first statement, and before each loop;
 * - after a jump, or after a branch that contains a label or jump;
 * - before a second assignment to a variable in one step, counting returns and recursive calls.
 */
export function withAddedLabels(algorithm: Algorithm, resolution: Resolution): Algorithm {
  const isWanted =
    algorithm.dialect === 'pluscal' &&
    (algorithm.options.includes('label') ||
      algorithm.options.includes('reportLabels') ||
      (algorithm.body !== undefined && writtenLabels(algorithm).length === 0));
  if (!isWanted) return algorithm;
  const adder = new LabelAdder(algorithm);
  const labelled = adder.labelled();
  for (const { span } of adder.overlooked)
    resolution.report(
      warningAt('MP908', span, 'pcal.trans fails to add the label that this second assignment needs.', {
        hint: 'Write a label before this statement, and set `PlusCal options (-label)` to have the others added.',
      }),
    );
  return labelled;
}

/** The statements at which pcal.trans misses a label. */
export function lackingLabels(algorithm: Algorithm): readonly Statement[] {
  const adder = new LabelAdder(algorithm);
  adder.labelled();
  return adder.lacking;
}

function writtenLabels({ procedures, processes, body = [] }: Algorithm): readonly string[] {
  return labelsIn([...procedures, ...processes].flatMap((one) => one.body).concat(body)).map(
    ({ text }) => text,
  );
}

/** The state of the current step within a sequence of statements. Blocks and macros continue the sequence around them. */
interface StepState {
  readonly isInWith: boolean;
  /** The variables that were assigned since the last label. */
  assigned: ReadonlySet<string>;
  /** Those that pcal.trans counts, now and at the start of the sequence. */
  counted: ReadonlySet<string>;
  readonly countedBefore: ReadonlySet<string>;
  /** True if the next statement needs a label in any case. */
  needsLabel: boolean;
  /** True if the next statement has the label of the block that it begins. */
  hasLabel: boolean;
}

const nothing: ReadonlySet<string> = new Set();
/** Stands for the variables of every procedure. Listing them at each return would take quadratic time. */
const allProcedureLocals = '*';

/** The labels decide which states exist, so this follows `InnerAddLabels` of pcal.trans in its oddities too. */
class LabelAdder {
  readonly lacking: Statement[] = [];
  /** Those of them that pcal.trans does not label. It then rejects the second assignment. */
  readonly overlooked: Statement[] = [];
  private readonly algorithm: Algorithm;
  private readonly procedures: ReadonlyMap<string, ProcedureDefinition>;
  private readonly taken: ReadonlySet<string>;
  /** A return or recursive call counts as an assignment to the variables of every procedure. */
  private readonly procedureLocals: ReadonlySet<string>;
  /** The procedure whose calls count as recursive. */
  private current: ProcedureDefinition | undefined;
  /** The locals of the body that is being labelled. They hide those of a callee. */
  private locals: readonly { readonly name: Name }[] = [];
  private added = 0;

  constructor(algorithm: Algorithm) {
    this.algorithm = algorithm;
    this.procedures = byName(algorithm.procedures);
    this.taken = new Set(writtenLabels(algorithm));
    this.procedureLocals = new Set(
      algorithm.procedures
        .flatMap(({ params, variables }) => [...params, ...variables])
        .map(({ name }) => name.text),
    );
  }

  /** The numbers run through the processes, then the procedures, and then the main body. */
  labelled(): Algorithm {
    const { algorithm } = this;
    const processes = algorithm.processes.map((process) => ({
      ...process,
      body: this.body(process.body, process.variables),
    }));
    const procedures = algorithm.procedures.map((procedure) => {
      this.current = procedure;
      return { ...procedure, body: this.body(procedure.body, [...procedure.params, ...procedure.variables]) };
    });
    // For pcal.trans, the last procedure is still the current one.
    return { ...algorithm, processes, procedures, body: algorithm.body && this.body(algorithm.body, []) };
  }

  private body(
    statements: readonly Statement[],
    locals: readonly { readonly name: Name }[],
  ): readonly Statement[] {
    this.locals = locals;
    return this.sequence(statements, { ...stepWith(nothing, nothing, false), needsLabel: true });
  }

  private sequence(statements: readonly Statement[], step: StepState): readonly Statement[] {
    return statements.map((statement, index) =>
      isPartOfCall(statement, statements[index - 1])
        ? statement
        : this.statement(statement, step, statements[index + 1]),
    );
  }

  private statement(statement: Statement, step: StepState, next: Statement | undefined): Statement {
    let { label } = statement;
    const isFirstOfBlock = step.hasLabel;
    step.hasLabel = statement.kind === 'block' && (isFirstOfBlock || label !== undefined);
    const startStep = (): void => {
      if (!step.isInWith && !isFirstOfBlock) label ??= this.newLabel(statement);
      step.assigned = nothing;
      step.counted = nothing;
      step.needsLabel = false;
    };
    if (label !== undefined) startStep();
    if (statement.kind === 'block') return { ...statement, body: this.sequence(statement.body, step) };
    const counted = this.countedFor(statement, next);
    if (step.needsLabel || statement.kind === 'while' || this.overlaps(counted, step.counted)) startStep();

    const isWith = statement.kind === 'with';
    let before = step.counted;
    if (isWith) before = step.isInWith ? step.countedBefore : nothing;
    const branchEnds: StepState[] = [];
    const result = mapInnerStatements(statement, (list) => {
      const inner = stepWith(before, isWith ? nothing : step.assigned, isWith || step.isInWith);
      branchEnds.push(inner);
      return this.sequence(list, inner);
    });
    if (statement.kind === 'while') return { ...result, label };

    const inside = branchEnds.flatMap((end) => [...end.counted]);
    const assigned = [...this.assignedBy(statement, next), ...branchEnds.flatMap((end) => [...end.assigned])];
    // pcal.trans compares a `with` with the start of its sequence, and then forgets the statements before it.
    const isRestarted = isWith && !step.isInWith && this.overlaps(inside, step.countedBefore);
    if (isRestarted) startStep();
    else if ((isWith || branchEnds.length === 0) && !step.isInWith && this.overlaps(assigned, step.assigned)) {
      this.overlooked.push(statement);
      startStep();
    }
    const hasPathAround = branchEnds.length === 0 || (statement.kind === 'if' && statement.else === undefined);
    const kept = (names: ReadonlySet<string>): readonly string[] => (hasPathAround ? [...names] : []);
    step.counted = isRestarted ? nothing : new Set([...kept(step.counted), ...counted, ...inside]);
    step.assigned = new Set([...(isWith ? step.assigned : kept(step.assigned)), ...assigned]);
    step.needsLabel = leavesStep({ ...result, label: undefined });
    return { ...result, label };
  }

  private newLabel(statement: Statement): Label {
    this.lacking.push(statement);
    const root = optionValue(this.algorithm, 'labelRoot') ?? 'Lbl_';
    do this.added += 1;
    while (this.taken.has(`${root}${this.added}`));
    const span = { ...statement.span, end: statement.span.start };
    return {
      kind: 'label',
      name: { kind: 'name', text: `${root}${this.added}`, span },
      fairness: 'none',
      span,
    };
  }

  /** The variables that the statement itself assigns. */
  private assignedBy(statement: Statement, next: Statement | undefined): readonly string[] {
    if (statement.kind === 'assign') return statement.assignments.map(({ target }) => target.name.text);
    const following = next !== undefined && isPartOfCall(next, statement) ? next : undefined;
    return assignedByJump(statement, following, this.procedures, this.current)
      .filter((variable) =>
        this.locals.every((local) => local === variable || local.name.text !== variable.name.text),
      )
      .map(({ name }) => name.text);
  }

  /** The variables that pcal.trans counts as assigned by the statement itself. */
  private countedFor(statement: Statement, next: Statement | undefined): readonly string[] {
    if (statement.kind === 'assign') return this.assignedBy(statement, next);
    const isTailCall = next?.kind === 'return' && isPartOfCall(next, statement);
    const isRecursive = statement.kind === 'call' && statement.procedure.text === this.current?.name.text;
    const countsAll = statement.kind === 'return' || isTailCall || isRecursive;
    return countsAll && this.procedureLocals.size > 0 ? [allProcedureLocals] : [];
  }

  private overlaps(names: readonly string[], others: ReadonlySet<string>): boolean {
    const isProcedureLocal = (name: string): boolean => this.procedureLocals.has(name);
    return names.some(
      (name) =>
        others.has(name) ||
        (name === allProcedureLocals
          ? [...others].some(isProcedureLocal)
          : isProcedureLocal(name) && others.has(allProcedureLocals)),
    );
  }
}

function stepWith(counted: ReadonlySet<string>, assigned: ReadonlySet<string>, isInWith: boolean): StepState {
  return { isInWith, assigned, counted, countedBefore: counted, needsLabel: false, hasLabel: false };
}

/** pcal.trans reads `call P(); return` and `call P(); goto L` as one statement, but not across a brace or a macro. */
export function isPartOfCall({ kind, label }: Statement, previous: Statement | undefined): boolean {
  return previous?.kind === 'call' && label === undefined && (kind === 'return' || kind === 'goto');
}
