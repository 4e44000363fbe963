/**
 * MPCal lets a step assign a variable many times, and PlusCal only once. This pass keeps the last assignment on each
 * path. Earlier values are *pending*: a `with` names them, and later statements read that name.
 *
 *     a := a + 1; b := a; a := a + 2;                 =>  with (a1 = a + 1) { b := a1; a := a1 + 2; };
 *
 * An `if` that only computes becomes an IF value (summaries.ts). Other branches each get a copy of the rest of the step:
 *
 *     if (b = 1) { a := 1; }; a := a + 1;             =>  with (a1 = IF b = 1 THEN 1 ELSE a) { a := a1 + 1; };
 *     either { a := 1; } or { a := 2; }; a := a + b;  =>  either { a := 1 + b; } or { a := 2 + b; };
 *
 * A path that ends with a value still pending *flushes* it into its variable:
 *
 *     a := 5; if (b = 1) { a := a + 1; };             =>  if (b = 1) { a := 5 + 1; } else { a := 5; };
 *
 * A call counts as assigning the callee's variables, and `return` as assigning the procedure's own. Inside `P(n)`:
 *
 *     n := n - 1; call P(n); return;                  =>  with (n1 = n - 1) { call P(n1); return; };
 *
 * Without the `return`, the call would have to save the new `n`. PlusCal cannot do that: see `Frames.cannotCall`.
 */
import { leavesStep } from '../syntax/index.ts';
import type {
  AssignStatement,
  CallStatement,
  Expression,
  EitherStatement,
  IfStatement,
  Label,
  SingleAssignment,
  Statement,
  WithBinding,
  WithStatement,
} from '../syntax/index.ts';
import { isFixed } from './names.ts';
import type { FreshNames } from './names.ts';
import { summarise } from './summaries.ts';
import {
  assign,
  assignment,
  binding,
  orSkip,
  skip,
  substitute,
  updated,
  variable,
  withStatement,
} from './trees.ts';

/** The variables that calls and returns assign implicitly, and the callbacks for steps that cannot be translated. */
export interface Frames {
  /** The parameters and locals of a procedure, by its name. */
  readonly ofProcedure: (name: string) => readonly string[];
  /** The parameters and locals of the enclosing procedure. Empty in a process. */
  readonly own: readonly string[];
  /** Called when a step changes the callee's variables before a call, so that PlusCal would save stale values. */
  readonly cannotCall: (call: CallStatement) => void;
  /** Called with the label of a step that would nest too deeply or grow too long. */
  readonly tooDeep: (label: Label | undefined) => void;
}

type Compound = IfStatement | WithStatement | EitherStatement;

/** Deeper nesting is rejected, because every later pass over the form is recursive. */
const nestingLimit = 300;
/** Each pair of branches that cannot be merged doubles the rest of the step. */
const longestStep = 300_000;

/** Values that have been computed but not yet stored in their variables. */
type Pending = ReadonlyMap<string, Expression>;

/** Builds the last statements of a list from the values still pending there. */
type Ending = (pending: Pending) => readonly Statement[];

export class SingleAssignments {
  private readonly fresh: FreshNames;
  private readonly frames: Frames;
  /** The recursion depth of `sequence`. */
  private depth = 0;
  /** The number of statements in the current section, counting every copy. */
  private visited = 0;
  /** The label of the current section. */
  private label: Label | undefined;

  constructor(fresh: FreshNames, frames: Frames) {
    this.fresh = fresh;
    this.frames = frames;
  }

  /** Rewrites a whole body, section by section. */
  body(statements: readonly Statement[]): readonly Statement[] {
    const result: Statement[] = [];
    for (let start = 0; start < statements.length;) {
      let end = start + 1;
      while (end < statements.length && statements[end]?.label === undefined) end += 1;
      for (const statement of this.section(statements.slice(start, end))) result.push(statement);
      start = end;
    }
    return result;
  }

  /** Rewrites the code from one label to the next. */
  private section(statements: readonly Statement[]): readonly Statement[] {
    const [first, ...others] = statements;
    if (first === undefined) return [];
    const { label } = first;
    if (label !== undefined) {
      this.label = label;
      this.visited = 0;
    }
    if (first.kind === 'while') {
      const body = this.branch(first.body, new Map(), new Set(), (pending) => this.flush(pending));
      return [
        { ...first, body },
        ...this.sequence(others, new Map(), new Set(), (pending) => this.flush(pending)),
      ];
    }
    const unlabelled = [{ ...first, label: undefined }, ...others];
    const result = this.sequence(unlabelled, new Map(), new Set(), (pending) => this.flush(pending));
    const [head = skip(), ...rest] = result;
    return [{ ...head, label }, ...rest];
  }

  /** Rewrites a branch. Any label in it starts a new section. */
  private branch(
    statements: readonly Statement[],
    pending: Pending,
    later: ReadonlySet<string>,
    ending: Ending,
  ): readonly Statement[] {
    const labelled = statements.findIndex((statement) => statement.label !== undefined);
    if (labelled < 0) return this.sequence(statements, pending, later, ending);
    const before = this.sequence(statements.slice(0, labelled), pending, later, (rest) => this.flush(rest));
    return [...before, ...this.body(statements.slice(labelled))];
  }

  /** `later` holds the variables that the same step assigns after these statements. */
  private sequence(
    statements: readonly Statement[],
    before: Pending,
    later: ReadonlySet<string>,
    ending: Ending,
  ): readonly Statement[] {
    this.depth += 1;
    this.visited += statements.length;
    const list = new Remaining(statements, (one) => this.assignedIn([one]), later);
    const pending = new Map(before);
    const nest = new Nest();
    for (let statement = list.take(); ; statement = list.take()) {
      if (statement === undefined) {
        nest.addAll(ending(pending));
        break;
      }
      if (this.depth + nest.depth > nestingLimit || this.visited > longestStep) {
        this.frames.tooDeep(this.label);
        break;
      }
      if (statement.kind === 'assign') this.assign(statement, pending, list, nest);
      else if (statement.kind === 'if' || statement.kind === 'either' || statement.kind === 'with') {
        const inside = this.assignedIn([statement]);
        const again = new Set([...inside].filter((one) => list.assigns(one)));
        if (again.size > 0) {
          if (this.joined(statement, again, pending, list, nest, later, ending)) break;
        } else {
          // A statement with jumps ends the step, so its branches flush all pending values.
          const leaves = list.isEmpty && leavesStep(statement);
          nest.add(this.compound(statement, inside, pending, list.names(), leaves ? ending : undefined));
          if (leaves) break;
          for (const one of inside) pending.delete(one);
        }
      } else if (statement.kind === 'call') {
        const rest = list.all();
        nest.addAll(this.flushBeforeCall(statement, pending, rest));
        nest.add(substitute(statement, pending));
        nest.addAll(rest);
        break;
      } else if (statement.kind === 'return') {
        nest.addAll(this.flush(pending, this.frames.own));
        nest.add(statement);
        break;
      } else if (statement.kind === 'goto') {
        nest.addAll(this.flush(pending));
        nest.add(statement);
        break;
      } else nest.add(substitute(statement, pending));
    }
    this.depth -= 1;
    return nest.whole();
  }

  /**
   * Rewrites a statement whose variables are not assigned again. If it ends the step, its branches finish with
   * `ending`.
   */
  private compound(
    statement: Compound,
    inside: ReadonlySet<string>,
    pending: Pending,
    after: ReadonlySet<string>,
    ending: Ending | undefined,
  ): Statement {
    // A pending variable that one branch assigns must be assigned in all branches.
    const inner: Ending =
      ending ??
      ((now) => this.flush(new Map([...now].filter(([one]) => inside.has(one) || !pending.has(one)))));
    const branch = (list: readonly Statement[]): readonly Statement[] =>
      this.branch(list, pending, after, inner);
    switch (statement.kind) {
      case 'if': {
        const condition = substitute(statement.condition, pending);
        const otherwise = branch(statement.else ?? []);
        const then = branch(statement.then);
        const none = otherwise.length === 0 && statement.else === undefined;
        return { ...statement, condition, then: orSkip(then), else: none ? undefined : orSkip(otherwise) };
      }
      case 'either':
        return { ...statement, branches: statement.branches.map((list) => orSkip(branch(list))) };
      case 'with':
        return {
          ...statement,
          bindings: substitute(statement.bindings, pending),
          body: orSkip(branch(statement.body)),
        };
    }
  }

  /**
   * Rewrites a statement whose variables are assigned again later. Returns true if it absorbed the rest of the step,
   * which otherwise stays in `list`.
   */
  private joined(
    statement: Compound,
    again: ReadonlySet<string>,
    pending: Pending,
    list: Remaining,
    nest: Nest,
    later: ReadonlySet<string>,
    ending: Ending,
  ): boolean {
    switch (statement.kind) {
      case 'with':
        nest.open({ ...statement, bindings: substitute(statement.bindings, pending) });
        list.putBack(statement.body);
        return false;
      case 'either': {
        const rest = list.all();
        const branches = statement.branches.map((branch) =>
          orSkip(this.sequence([...branch, ...rest], pending, later, ending)),
        );
        nest.add({ ...statement, branches });
        return true;
      }
      case 'if': {
        const summary = summarise(statement, again, this.fresh);
        if (summary !== undefined) {
          const [bound] = summary;
          // Extend a `with` around the whole summary to cover the rest of the step.
          if (summary.length === 1 && bound?.kind === 'with')
            list.putBack([{ ...bound, body: [...bound.body, ...list.all()] }]);
          else list.putBack(summary);
          return false;
        }
        const rest = list.all();
        const condition = substitute(statement.condition, pending);
        const then = orSkip(this.sequence([...statement.then, ...rest], pending, later, ending));
        const otherwise = this.sequence([...(statement.else ?? []), ...rest], pending, later, ending);
        nest.add({ ...statement, condition, then, else: orSkip(otherwise) });
        return true;
      }
    }
  }

  /** Adds the bindings and final assignments to `nest`, and the deferred values to `pending`. */
  private assign(
    statement: AssignStatement,
    pending: Map<string, Expression>,
    after: Remaining,
    nest: Nest,
  ): void {
    const bound: WithBinding[] = [];
    const direct: SingleAssignment[] = [];
    const groups = new Map<string, SingleAssignment[]>();
    for (const single of statement.assignments) {
      const target = single.target.name.text;
      const group = groups.get(target);
      const now = substitute(single, pending);
      if (group === undefined) groups.set(target, [now]);
      else group.push(now);
    }
    const before = new Map([...groups.keys()].map((target) => [target, pending.get(target)]));
    for (const [target, singles] of groups) {
      const updates = singles.map((single) => ({ path: single.target.path, value: single.value }));
      const known = before.get(target);
      const whole = (): Expression => updated(known ?? variable(target), updates);
      if (after.assigns(target)) {
        const value = whole();
        if (isFixed(value)) {
          pending.set(target, value);
          continue;
        }
        const fresh = this.fresh.like(target);
        bound.push(binding(fresh, '=', value));
        pending.set(target, variable(fresh));
      } else if (known !== undefined) {
        direct.push(assignment(target, [], whole()));
        pending.delete(target);
      } else {
        direct.push(...singles);
      }
    }
    if (bound.length > 0) nest.open(withStatement(bound, []));
    if (direct.length > 0) nest.add({ ...statement, ...assign(...direct) });
  }

  /** Assigns the pending values to their variables. */
  private flush(pending: Pending, but: readonly string[] = []): readonly Statement[] {
    return [...pending].flatMap(([one, value]) =>
      but.includes(one) ? [] : [assign(assignment(one, [], value))],
    );
  }

  private flushBeforeCall(
    call: CallStatement,
    pending: Pending,
    rest: readonly Statement[],
  ): readonly Statement[] {
    const callees = this.frames.ofProcedure(call.procedure.text);
    const returns = rest.some(({ kind }) => kind === 'return');
    // A tail call saves the values that the caller had saved, not its current ones.
    const restored = returns ? this.frames.own : [];
    if (callees.some((one) => pending.has(one) && !restored.includes(one))) this.frames.cannotCall(call);
    return this.flush(pending, [...callees, ...restored]);
  }

  /** The variables that statements assign before the next label. */
  private assignedIn(statements: readonly Statement[]): ReadonlySet<string> {
    const found = new Set<string>();
    const visit = (list: readonly Statement[]): void => {
      for (const statement of list) {
        if (statement.label !== undefined) return;
        switch (statement.kind) {
          case 'assign':
            for (const { target } of statement.assignments) found.add(target.name.text);
            break;
          case 'if':
            visit(statement.then);
            visit(statement.else ?? []);
            break;
          case 'either':
            statement.branches.forEach(visit);
            break;
          case 'with':
          case 'while':
          case 'block':
            visit(statement.body);
            break;
          case 'call':
            for (const one of this.frames.ofProcedure(statement.procedure.text)) found.add(one);
            break;
          case 'return':
            for (const one of this.frames.own) found.add(one);
            break;
          default:
        }
      }
    };
    visit(statements);
    return found;
  }
}

/** The statements still to be rewritten, and the variables that they assign. */
class Remaining {
  /** A stack, with the next statement on top. */
  private readonly reversed: Statement[];
  private readonly assigned = new Map<string, number>();
  private readonly assignedIn: (statement: Statement) => ReadonlySet<string>;
  private readonly later: ReadonlySet<string>;

  /** `later` holds the variables assigned after these statements. */
  constructor(
    statements: readonly Statement[],
    assignedIn: (statement: Statement) => ReadonlySet<string>,
    later: ReadonlySet<string>,
  ) {
    this.reversed = [];
    this.assignedIn = assignedIn;
    this.later = later;
    this.putBack(statements);
  }

  get isEmpty(): boolean {
    return this.reversed.length === 0;
  }

  take(): Statement | undefined {
    const statement = this.reversed.pop();
    if (statement !== undefined) this.count(statement, -1);
    return statement;
  }

  /** Takes all remaining statements. */
  all(): readonly Statement[] {
    const result = this.reversed.reverse().slice();
    this.reversed.length = 0;
    this.assigned.clear();
    return result;
  }

  putBack(statements: readonly Statement[]): void {
    for (const statement of statements) this.count(statement, 1);
    for (let index = statements.length - 1; index >= 0; index -= 1)
      this.reversed.push(statements[index] as Statement);
  }

  assigns(variable: string): boolean {
    return this.later.has(variable) || (this.assigned.get(variable) ?? 0) > 0;
  }

  names(): ReadonlySet<string> {
    return new Set([
      ...[...this.assigned].filter(([, count]) => count > 0).map(([one]) => one),
      ...this.later,
    ]);
  }

  private count(statement: Statement, change: number): void {
    for (const one of this.assignedIn(statement))
      this.assigned.set(one, (this.assigned.get(one) ?? 0) + change);
  }
}

/** Builds a statement list whose tail may be nested in `with` statements. */
class Nest {
  private readonly outer: { readonly before: Statement[]; readonly around: WithStatement }[] = [];
  private present: Statement[] = [];

  /** The number of names bound around the next statement. */
  depth = 0;

  add(statement: Statement): void {
    this.present.push(statement);
  }

  addAll(statements: readonly Statement[]): void {
    for (const statement of statements) this.present.push(statement);
  }

  /** Makes all following statements the body of this `with`. */
  open(around: WithStatement): void {
    this.outer.push({ before: this.present, around });
    this.depth += around.bindings.length;
    this.present = [];
  }

  whole(): readonly Statement[] {
    return this.outer.reduceRight<Statement[]>(
      (body, { before, around }) => [...before, { ...around, body: orSkip(body) }],
      this.present,
    );
  }
}
