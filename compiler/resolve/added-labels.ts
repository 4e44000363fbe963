/**
 * Adds the labels that pcal.trans would add. It does so in a single-process algorithm that has none, or when the
 * options ask for it (PlusCal manual, section 3.7 and appendix B):
 *
 *     x := 1; x := 2;      becomes      Lbl_1: x := 1; Lbl_2: x := 2;
 *
 * A label is added only:
 * - before the first statement, and before each loop;
 * - after a jump, or after a branch that contains a label or jump;
 * - before a second assignment to a variable in one step, counting returns and recursive calls.
 *
 * Labels decide which states exist, so we must choose the same ones as pcal.trans. This file therefore follows its
 * `InnerAddLabels`, even where that miscounts assignments. It tracks both the true assignments and those that
 * pcal.trans counts, and warns where a needed label is overlooked. Modular PlusCal never gets added labels.
 */
import { warningAt } from '../diagnostics/index.ts';
import { byName, leavesStep, mapInnerStatements, optionValue } from '../syntax/index.ts';
import type { Algorithm, Label, Name, ProcedureDefinition, Statement } from '../syntax/index.ts';
import { assignedByJump } from './assigned-by-jumps.ts';
import { labelsIn } from './labels.ts';
import type { Resolution } from './resolution.ts';

/** Returns the algorithm with added labels, or unchanged if pcal.trans would add none. Macros must be expanded. */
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

/** The statements that need a label and have none. */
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

/**
 * The state of the current step within a sequence of statements. A block or an expanded macro shares the state of the
 * sequence around it.
 */
interface StepState {
  /** A `with` cannot contain labels, so none is added there. */
  readonly isInWith: boolean;
  /** The variables that were assigned since the last label. */
  assigned: ReadonlySet<string>;
  /** The variables that pcal.trans believes were assigned since the last label. */
  counted: ReadonlySet<string>;
  /** The value of `counted` at the start of this sequence. */
  readonly countedBefore: ReadonlySet<string>;
  /** True if the next statement needs a label in any case. */
  needsLabel: boolean;
  /** True if the next statement has the label of the block that it begins. */
  hasLabel: boolean;
}

const nothing: ReadonlySet<string> = new Set();
/** Stands for the variables of every procedure. Listing them at each return would take quadratic time. */
const allProcedureLocals = '*';

/** Labels one algorithm. Each instance is used once. */
class LabelAdder {
  /** The statements that got a label. */
  readonly lacking: Statement[] = [];
  /** The statements among those that pcal.trans fails to label. It then rejects their second assignment. */
  readonly overlooked: Statement[] = [];
  private readonly algorithm: Algorithm;
  private readonly procedures: ReadonlyMap<string, ProcedureDefinition>;
  /** The labels that the user wrote. Added ones avoid these names. */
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

  /** Labels a statement and those inside it, and advances `step` past it. */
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

    // Each branch or body continues from a state of its own.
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
    else if (
      (isWith || branchEnds.length === 0) &&
      !step.isInWith &&
      this.overlaps(assigned, step.assigned)
    ) {
      this.overlooked.push(statement);
      startStep();
    }
    // Earlier assignments carry over directly if some path avoids all branches. Otherwise the branches carry them.
    const hasPathAround =
      branchEnds.length === 0 || (statement.kind === 'if' && statement.else === undefined);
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

  /** True if both have a variable in common. Either may contain `allProcedureLocals`. */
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
