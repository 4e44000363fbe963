/**
 * Splits the body of an archetype, procedure or process into critical sections, one for each label.
 *
 * In PlusCal, control flows from one label into the next, and a label may stand inside a branch or a loop. The runtime
 * needs something simpler: a table from each label to code that runs atomically and names the next label. So all
 * control flow between labels becomes explicit jumps:
 *
 *     serve: while (n < 3) {             serve:  if n < 3
 *              msg := net[self];                   then  t := read net[self];  msg := t;  jump reply
 *     reply:   net[msg.from] := n;                 else  (nothing)
 *              n := n + 1;                       jump Done
 *            }                           reply:  write net[msg.from] := n;  n := n + 1;  jump serve
 *
 * `sequence` lowers statements until it meets a label. It ends the current path with a jump to that label, and queues
 * the rest as a new section. Each list of statements has a continuation, `next`, which is where control goes after its
 * last statement. For the body of a loop, that is the loop's own label. A branch without labels or jumps has none, and
 * simply rejoins the steps after its statement.
 *
 * This relies on the rules of `compiler/analyze`: every `while` has a label, and so has the statement after one that
 * contains a label or a jump. expressions.ts creates the reads, and assignments.ts the writes.
 */
import type { Bindings, BoundNameSymbol } from '../resolve/index.ts';
import { labelsIn } from '../resolve/index.ts';
import type { Span } from '../source/index.ts';
import type { CallArgument, CallStatement, Label, Statement, WithStatement } from '../syntax/algorithms.ts';
import type { Expression, Name } from '../syntax/expressions.ts';
import { anyStatement, innerStatements, isBooleanLiteral, isJumpOrLabelled } from '../syntax/index.ts';
import { lowerAssignment } from './assignments.ts';
import type { Core, Temporary } from './core.ts';
import { endsPath } from './ends-path.ts';
import { internalError, ExpressionLowering } from './expressions.ts';
import type { JumpTarget, LoweredArgument, Section, Step } from './lowered-spec.ts';

/** The context needed to lower a body. */
export interface BodySettings {
  readonly bindings: Bindings;
  /** The jump target at the end of the body. */
  readonly end: JumpTarget;
  /** True if the procedure's parameter at `position` is a reference. */
  readonly isReference: (procedure: string, position: number) => boolean;
}

/** Splits a body into critical sections, with the entry section first. */
export function lowerBody(body: readonly Statement[], settings: BodySettings): readonly Section[] {
  return new BodyLowering(settings).sectionsOf(body);
}

/** Lowers a body that has no labels, such as a mapping macro's. */
export function lowerUnlabelled(body: readonly Statement[], settings: BodySettings): readonly Step[] {
  return new BodyLowering(settings).stepsOf(body);
}

/** The name of the first section if its statement has no label. pcal.trans uses the same. */
const defaultStartLabel = 'Lbl_1';
/**
 * The section that a procedure runs into if its last statement is a call. The name is reserved, so no user's label has
 * it.
 */
const errorLabel = 'Error';

/**
 * A section that is still to be lowered: the statements from `start` to the next label or the end of the list. `next`
 * is the jump target at the end of the list.
 */
interface SectionStart {
  readonly statements: readonly Statement[];
  readonly start: number;
  readonly next: JumpTarget | undefined;
  readonly label: Label | undefined;
}

class BodyLowering {
  private readonly settings: BodySettings;
  private readonly sections: Section[] = [];
  /** A work list of sections to lower. Recursion would overflow the stack on a body with thousands of labels. */
  private readonly pending: SectionStart[] = [];
  /** The number of `either` and `with (x \in S)` choices in the current section so far. */
  private choices = 0;

  constructor(settings: BodySettings) {
    this.settings = settings;
  }

  sectionsOf(body: readonly Statement[]): readonly Section[] {
    const statements = flatten(body);
    const first = statements[0];
    if (first === undefined) throw internalError('a body without statements');
    this.pending.push({ statements, start: 0, next: this.settings.end, label: first.label });
    for (let begin = this.pending.pop(); begin !== undefined; begin = this.pending.pop()) this.section(begin);
    // Sort the sections into source order. Offsets would not do, since an added label may stand in a macro.
    const ranks = new Map(labelsIn(body).map(({ text }, rank) => [text, rank]));
    const rankOf = ({ label }: Section): number =>
      ranks.get(label) ?? (label === errorLabel ? ranks.size : -1);
    return this.sections.sort((a, b) => rankOf(a) - rankOf(b));
  }

  stepsOf(body: readonly Statement[]): readonly Step[] {
    const steps: Step[] = [];
    this.sequence(flatten(body), 0, undefined, steps);
    return steps;
  }

  private section({ statements, start, next, label }: SectionStart): void {
    this.choices = 0;
    const body: Step[] = [];
    const first = statements[start] as Statement;
    this.sequence(statements, start, next, body, first);
    this.sections.push({
      label: label?.name.text ?? defaultStartLabel,
      fairness: label?.fairness ?? 'none',
      span: (label ?? first).span,
      body,
    });
  }

  /**
   * Lowers statements from `start` to the next label or the end of the list. `next` is the jump target at the end of
   * the list, or undefined if the section continues after it. `opening` is the statement that carries this section's
   * label.
   */
  private sequence(
    statements: readonly Statement[],
    start: number,
    next: JumpTarget | undefined,
    steps: Step[],
    opening?: Statement,
  ): void {
    for (let position = start; position < statements.length; position += 1) {
      const statement = statements[position] as Statement;
      if (statement.label !== undefined && statement !== opening) {
        if (!endsPath(steps))
          steps.push(jump(sectionTarget(statement.label), (statements[position - 1] ?? statement).span));
        this.pending.push({ statements, start: position, next, label: statement.label });
        return;
      }
      // An unlabelled statement after a jump is unreachable.
      if (!endsPath(steps)) position += this.statement(statement, statements, position, next, steps);
    }
    if (next !== undefined && !endsPath(steps))
      steps.push(jump(next, (statements.at(-1) ?? opening)?.span ?? brokenSpan()));
  }

  /** Lowers one statement. Returns the number of following statements it consumed: a `return` or `goto` after a call. */
  private statement(
    statement: Statement,
    statements: readonly Statement[],
    position: number,
    next: JumpTarget | undefined,
    steps: Step[],
  ): number {
    const span = spanWithoutLabel(statement);
    const following = statements[position + 1];
    const after = following?.label === undefined ? next : sectionTarget(following.label);
    // A statement that contains labels or jumps ends its section, so each of its branches must jump to what follows.
    const branchEnd = containsJumps(statement) ? after : undefined;
    switch (statement.kind) {
      case 'assign':
        lowerAssignment(statement, {
          bindings: this.settings.bindings,
          expressions: this.lowering(steps, span),
          steps,
          span,
        });
        return 0;
      case 'if': {
        const condition = this.lower(statement.condition, steps, span);
        steps.push({
          kind: 'if',
          condition,
          then: this.branch(statement.then, branchEnd, span),
          else: this.branch(statement.else ?? [], branchEnd, span),
          openings: [statement.then[0]?.span, statement.else?.[0]?.span],
          span,
        });
        return 0;
      }
      case 'while': {
        if (statement.label === undefined) throw internalError('a while without a label');
        const condition = this.lower(statement.condition, steps, span);
        const body = this.branch(statement.body, sectionTarget(statement.label), span);
        const openings = [
          statement.body[0]?.span,
          following?.label === undefined ? following?.span : undefined,
        ];
        // The body ends by jumping back to the loop's label. If the condition is false, the section continues after the
        // loop.
        if (isBooleanLiteral(statement.condition, true)) steps.push(...body);
        else steps.push({ kind: 'if', condition, then: body, else: [], openings, span });
        return 0;
      }
      case 'either': {
        const choice = this.choices;
        this.choices += 1;
        const branches = statement.branches.map((branch) => this.branch(branch, branchEnd, span));
        const openings = statement.branches.map(([first]) => first?.span);
        steps.push({ kind: 'either', choice, isFair: statement.isFair === true, branches, openings, span });
        return 0;
      }
      case 'with':
        this.with(statement, 0, branchEnd, steps);
        return 0;
      case 'await':
        steps.push({ kind: 'await', condition: this.lower(statement.condition, steps, span), span });
        return 0;
      case 'assert':
        steps.push({ kind: 'assert', condition: this.lower(statement.condition, steps, span), span });
        return 0;
      case 'print':
        steps.push({ kind: 'print', value: this.lower(statement.value, steps, span), span });
        return 0;
      case 'yield':
        steps.push({ kind: 'yield', value: this.lower(statement.value, steps, span), span });
        return 0;
      case 'skip':
        return 0;
      case 'goto':
        steps.push(jump(targetNamed(statement.target), span, true));
        return 0;
      case 'return':
        steps.push({ kind: 'return', span });
        return 0;
      case 'call':
        return this.call(statement, following, after, steps);
      case 'block':
      case 'macroCall':
      case 'errorStatement':
        throw internalError(`a ${statement.kind} statement reached it`);
    }
  }

  /** Lowers a nested list of statements. `owner` is the position of the jump if the list is empty. */
  private branch(
    statements: readonly Statement[],
    next: JumpTarget | undefined,
    owner: Span,
  ): readonly Step[] {
    const steps: Step[] = [];
    if (statements.length === 0) return next === undefined ? [] : [jump(next, owner)];
    this.sequence(flatten(statements), 0, next, steps);
    return steps;
  }

  /** Lowers the bindings of a `with` from `position` on. Each becomes a step whose body holds the rest. */
  private with(
    statement: WithStatement,
    position: number,
    branchEnd: JumpTarget | undefined,
    steps: Step[],
  ): void {
    const binding = statement.bindings[position];
    if (binding === undefined) {
      steps.push(...this.branch(statement.body, branchEnd, statement.span));
      return;
    }
    const span = spanWithoutLabel(statement);
    const value = withReadNamed(this.lower(binding.value, steps, span), binding.name.text, steps);
    const symbol = this.settings.bindings.declarations.get(binding.name) as BoundNameSymbol;
    const choice = this.choices;
    if (binding.relation === '\\in') this.choices += 1;
    const body: Step[] = [];
    this.with(statement, position + 1, branchEnd, body);
    steps.push(
      binding.relation === '='
        ? { kind: 'bind', symbol, value, body, span }
        : { kind: 'choose', choice, symbol, set: value, body, span },
    );
  }

  // --- expressions ---

  /** A lowering of expressions that appends its hoisted reads to `steps`. */
  private lowering(steps: Step[], span: Span): ExpressionLowering {
    return new ExpressionLowering(this.settings.bindings, (parameter, indices, access) => {
      const temporary: Temporary = { kind: 'temporary', hint: parameter.name };
      steps.push({ kind: 'read', temporary, parameter, indices, access, span });
      return temporary;
    });
  }

  private lower(expression: Expression, steps: Step[], span: Span): Core {
    return this.lowering(steps, span).lower(expression);
  }

  // --- calls ---

  /** Returns 1 if the call has consumed the `return` or `goto` that follows it, and 0 otherwise. */
  private call(
    statement: CallStatement,
    following: Statement | undefined,
    after: JumpTarget | undefined,
    steps: Step[],
  ): number {
    const span = spanWithoutLabel(statement);
    const procedure = statement.procedure.text;
    const args = statement.args.map((argument, position) =>
      this.callArgument(argument, this.settings.isReference(procedure, position), steps, span),
    );
    const unlabelled = following?.label === undefined ? following : undefined;
    if (unlabelled?.kind === 'return') {
      steps.push({ kind: 'call', procedure, args, returnTo: undefined, span });
      return 1;
    }
    if (unlabelled?.kind === 'goto') {
      steps.push({ kind: 'call', procedure, args, returnTo: targetNamed(unlabelled.target), span });
      return 1;
    }
    if (after === undefined) throw internalError('a call with nowhere to return to');
    steps.push({ kind: 'call', procedure, args, returnTo: this.returnTarget(after, span), span });
    return 0;
  }

  /** A callee must return to a label. If the call ends a procedure, an extra section provides one. */
  private returnTarget(target: JumpTarget, span: Span): JumpTarget {
    if (target.kind !== 'fellOff') return target;
    if (!this.sections.some(({ label }) => label === errorLabel))
      this.sections.push({ label: errorLabel, fairness: 'none', span, body: [jump(target, span)] });
    return { kind: 'section', label: errorLabel };
  }

  private callArgument(
    argument: CallArgument,
    isReference: boolean,
    steps: Step[],
    span: Span,
  ): LoweredArgument {
    if (argument.kind === 'valueArgument')
      return { kind: 'value', value: this.lower(argument.value, steps, span) };
    const symbol = this.settings.bindings.references.get(argument);
    if (!isReference) throw internalError('a reference given to a value parameter');
    if (symbol?.kind === 'archetypeParameter' && symbol.ref) return { kind: 'reference', parameter: symbol };
    if (symbol?.kind === 'archetypeParameter' || symbol?.kind === 'variable')
      return { kind: 'variable', variable: symbol };
    throw internalError(`the reference ${argument.name.text} is not bound`);
  }
}

// --- helpers ---

/** The span of a statement after its label, and after any space and comments that follow the label. */
function spanWithoutLabel(statement: Statement): Span {
  const { label, span } = statement;
  if (label === undefined || label.span.source !== span.source || label.span.start !== span.start)
    return span;
  const between = /(?:\s|\\\*.*|\(\*[^]*?\*\))*/y;
  between.lastIndex = label.span.end;
  between.exec(span.source.text);
  const start = between.lastIndex;
  return start > label.span.end && start < span.end ? { ...span, start } : span;
}

/**
 * In `with (m = net[self])`, renames the temporary of the read to `m`, so that the generated code reads like the spec.
 */
function withReadNamed(value: Core, name: string, steps: Step[]): Core {
  const last = steps.at(-1);
  if (value.kind !== 'temporary' || last?.kind !== 'read' || last.temporary !== value.temporary) return value;
  const temporary: Temporary = { kind: 'temporary', hint: name };
  steps[steps.length - 1] = { ...last, temporary };
  return { ...value, temporary };
}

function jump(target: JumpTarget, span: Span, isGoto = false): Step {
  return { kind: 'jump', target, isGoto, span };
}

function sectionTarget(label: Label): JumpTarget {
  return { kind: 'section', label: label.name.text };
}

function targetNamed(name: Name): JumpTarget {
  return name.text === 'Done' ? { kind: 'done' } : { kind: 'section', label: name.text };
}

/** True if a statement contains a nested label, a loop, a goto, a call or a return. */
function containsJumps(statement: Statement): boolean {
  const jumps = (one: Statement): boolean => one.kind === 'while' || isJumpOrLabelled(one);
  return (
    jumps({ ...statement, label: undefined }) ||
    innerStatements(statement).some((inner) => anyStatement(inner, jumps))
  );
}

/** Flattens blocks. A block's label moves to its first statement. */
function flatten(statements: readonly Statement[]): readonly Statement[] {
  return statements.flatMap((statement): readonly Statement[] => {
    if (statement.kind !== 'block') return [statement];
    const [first, ...rest] = flatten(statement.body);
    if (statement.label === undefined) return first === undefined ? [] : [first, ...rest];
    const opening: Statement = { kind: 'skip', label: statement.label, span: statement.span };
    if (first === undefined) return [opening];
    return first.label === undefined
      ? [{ ...first, label: statement.label }, ...rest]
      : [opening, first, ...rest];
  });
}

function brokenSpan(): Span {
  throw internalError('an empty sequence of statements');
}
