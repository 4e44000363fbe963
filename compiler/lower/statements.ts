import type {
  ArchetypeParameterSymbol,
  Bindings,
  BoundNameSymbol,
  VariableSymbol,
} from '../resolve/index.ts';
import { labelsIn, oldValueIn } from '../resolve/index.ts';
import { spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type {
  AssignStatement,
  CallArgument,
  CallStatement,
  Label,
  SingleAssignment,
  Statement,
} from '../syntax/algorithms.ts';
import type { Expression, Name } from '../syntax/expressions.ts';
import { anyStatement, innerStatements, isBooleanLiteral, isJumpOrLabelled } from '../syntax/index.ts';
import type { Core, Temporary } from './core.ts';
import { endsPath } from './ends-path.ts';
import { brokenTree, ExpressionLowering } from './expressions.ts';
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

const unlabelledStart = 'Lbl_1';
/** The name is reserved, so it cannot clash with a user's label. */
const errorLabel = 'Error';

/**
 * The statements from `start` to the next label or the end of the list. `next` is the jump target at the end of the
 * list.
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
  private choices = 0;

  constructor(settings: BodySettings) {
    this.settings = settings;
  }

  sectionsOf(body: readonly Statement[]): readonly Section[] {
    const statements = flatten(body);
    const first = statements[0];
    if (first === undefined) throw brokenTree('a body without statements');
    this.pending.push({ statements, start: 0, next: this.settings.end, label: first.label });
    for (let begin = this.pending.pop(); begin !== undefined; begin = this.pending.pop()) this.section(begin);
    // Source offsets would not do, since an added label may stand in a macro.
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
      label: label?.name.text ?? unlabelledStart,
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
    // A statement that contains labels or jumps ends its section, so its paths need an explicit continuation.
    const following = statements[position + 1];
    const after = following?.label === undefined ? next : sectionTarget(following.label);
    const inside = hasJumps(statement) ? after : undefined;
    switch (statement.kind) {
      case 'assign':
        this.assign(statement, steps);
        return 0;
      case 'if': {
        const condition = this.lower(statement.condition, steps, span);
        steps.push({
          kind: 'if',
          condition,
          then: this.branch(statement.then, inside, span),
          else: this.branch(statement.else ?? [], inside, span),
          openings: [statement.then[0]?.span, statement.else?.[0]?.span],
          span,
        });
        return 0;
      }
      case 'while': {
        if (statement.label === undefined) throw brokenTree('a while without a label');
        const condition = this.lower(statement.condition, steps, span);
        const body = this.branch(statement.body, sectionTarget(statement.label), span);
        const openings = [
          statement.body[0]?.span,
          following?.label === undefined ? following?.span : undefined,
        ];
        if (isBooleanLiteral(statement.condition, true)) steps.push(...body);
        else steps.push({ kind: 'if', condition, then: body, else: [], openings, span });
        return 0;
      }
      case 'either': {
        const choice = this.choices;
        this.choices += 1;
        const branches = statement.branches.map((branch) => this.branch(branch, inside, span));
        const openings = statement.branches.map(([first]) => first?.span);
        steps.push({ kind: 'either', choice, isFair: statement.isFair === true, branches, openings, span });
        return 0;
      }
      case 'with':
        this.with(statement.bindings, 0, statement, inside, steps);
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
        throw brokenTree(`a ${statement.kind} statement reached it`);
    }
  }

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

  private with(
    bindings: Extract<Statement, { kind: 'with' }>['bindings'],
    position: number,
    statement: Extract<Statement, { kind: 'with' }>,
    inside: JumpTarget | undefined,
    steps: Step[],
  ): void {
    const binding = bindings[position];
    if (binding === undefined) {
      steps.push(...this.branch(statement.body, inside, statement.span));
      return;
    }
    const span = spanWithoutLabel(statement);
    const value = nameRead(this.lower(binding.value, steps, span), binding.name.text, steps);
    const symbol = this.settings.bindings.declarations.get(binding.name) as BoundNameSymbol;
    const choice = this.choices;
    if (binding.relation === '\\in') this.choices += 1;
    const body: Step[] = [];
    this.with(bindings, position + 1, statement, inside, body);
    steps.push(
      binding.relation === '='
        ? { kind: 'bind', symbol, value, body, span }
        : { kind: 'choose', choice, symbol, set: value, body, span },
    );
  }

  // --- expressions ---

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

  // --- assignments ---

  private assign(statement: AssignStatement, steps: Step[]): void {
    const { assignments } = statement;
    const span = spanWithoutLabel(statement);
    const [only] = assignments;
    if (assignments.length === 1 && only !== undefined) {
      const lowering = this.lowering(steps, span);
      const path = lowering.path(only.target.path);
      this.write(only, path, lowering.lower(only.value), span, steps);
      return;
    }
    if (assignments.some(({ value }) => oldValueIn(value) !== undefined))
      return this.assignInTurn(assignments, span, steps);
    const writes = assignments.map((assignment) => {
      const lowering = this.lowering(steps, span);
      const path = lowering.path(assignment.target.path);
      const value = lowering.lower(assignment.value);
      return {
        assignment,
        path: path.map((key) => this.evaluated(key, 'index', span, steps)),
        value: this.evaluated(value, assignment.target.name.text.replace('$', ''), span, steps),
      };
    });
    for (const { assignment, path, value } of writes) this.write(assignment, path, value, span, steps);
  }

  /** As in pcal.trans, the updates of a variable form one EXCEPT. Its `@` sees an earlier update of the same element. */
  private assignInTurn(assignments: readonly SingleAssignment[], span: Span, steps: Step[]): void {
    const values = new Map<unknown, { readonly assignment: SingleAssignment; readonly value: Core }>();
    for (const assignment of assignments) {
      const { target } = assignment;
      const symbol = this.settings.bindings.references.get(target) as VariableSymbol;
      const lowering = this.lowering(steps, span);
      const old = values.get(symbol)?.value ?? { kind: 'name', symbol, span: target.name.span };
      const value = updated(old, lowering.path(target.path), lowering.lower(assignment.value), target.span);
      values.set(symbol, { assignment, value: this.evaluated(value, target.name.text, span, steps) });
    }
    for (const { assignment, value } of values.values()) this.write(assignment, [], value, span, steps);
  }

  /** Captures the expression's current value, so that later writes cannot change it. */
  private evaluated(value: Core, hint: string, span: Span, steps: Step[]): Core {
    if (isFixed(value)) return value;
    const temporary: Temporary = { kind: 'temporary', hint };
    steps.push({ kind: 'evaluate', temporary, value, span });
    return { kind: 'temporary', temporary, span: value.span };
  }

  private write(
    assignment: SingleAssignment,
    path: readonly Core[],
    value: Core,
    span: Span,
    steps: Step[],
  ): void {
    const { target } = assignment;
    if (target.name.text === '$variable') {
      const old: Core = { kind: 'special', name: 'variable', span: target.name.span };
      steps.push({ kind: 'setMapped', value: updated(old, path, value, target.span), span });
      return;
    }
    const symbol = this.settings.bindings.references.get(target);
    if (symbol?.kind === 'archetypeParameter' && symbol.ref) {
      steps.push({ kind: 'write', parameter: symbol, indices: path, value, span });
      return;
    }
    if (symbol?.kind !== 'variable' && symbol?.kind !== 'archetypeParameter')
      throw brokenTree(`an assignment to ${spanText(target.span)}`);
    const old: Core = { kind: 'name', symbol, span: target.name.span };
    steps.push({ kind: 'set', target: symbol, value: updated(old, path, value, target.span), span });
  }

  // --- calls ---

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
    if (after === undefined) throw brokenTree('a call with nowhere to return to');
    steps.push({ kind: 'call', procedure, args, returnTo: this.returnable(after, span), span });
    return 0;
  }

  /** A callee must return to a label. If the call ends a procedure, an extra section provides one. */
  private returnable(target: JumpTarget, span: Span): JumpTarget {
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
    if (!isReference) throw brokenTree('a reference given to a value parameter');
    if (symbol?.kind === 'archetypeParameter' && symbol.ref) return { kind: 'reference', parameter: symbol };
    if (symbol?.kind === 'archetypeParameter' || symbol?.kind === 'variable')
      return { kind: 'variable', variable: symbol as VariableSymbol | ArchetypeParameterSymbol };
    throw brokenTree(`the reference ${argument.name.text} is not bound`);
  }
}

// --- helpers ---

/** `[old EXCEPT ![..]..[..] = value]`, or the value itself. */
function updated(old: Core, path: readonly Core[], value: Core, span: Span): Core {
  return path.length === 0 ? value : { kind: 'except', base: old, updates: [{ path, value }], span };
}

/** True for values that no assignment can change. */
function isFixed(value: Core): boolean {
  return (
    value.kind === 'temporary' ||
    value.kind === 'integer' ||
    value.kind === 'string' ||
    value.kind === 'boolean' ||
    (value.kind === 'name' && (value.symbol.kind === 'bound' || value.symbol.kind === 'self'))
  );
}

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

/** If the last step read this value, names its temporary after the bound name. */
function nameRead(value: Core, name: string, steps: Step[]): Core {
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
function hasJumps(statement: Statement): boolean {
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
  throw brokenTree('an empty sequence of statements');
}
