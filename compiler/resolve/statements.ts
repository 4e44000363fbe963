/**
 * Binds the names in statements, and expands macro calls on the way.
 *
 * Expansion cannot be a separate, earlier pass, because a macro's free names mean whatever they mean at each call:
 *
 *     macro Bump() { n := n + 1 }      `n` is the local of whichever process calls it
 *
 * So each call is replaced by a copy of the body (macros.ts), which is resolved in the scope of the call. A call that
 * cannot be expanded becomes an error statement.
 */
import { errorAt, warningAt } from '../diagnostics/index.ts';
import { listsIn, mapInnerStatements } from '../syntax/index.ts';
import type {
  AssignmentTarget,
  AssignStatement,
  BlockStatement,
  CallArgument,
  Expression,
  MacroCallStatement,
  MacroDefinition,
  SingleAssignment,
  Statement,
  WithStatement,
} from '../syntax/index.ts';
import { isPartOfCall } from './added-labels.ts';
import type { ExpressionResolver } from './expressions.ts';
import { checkMacroCall, endlessMacros } from './macro-checks.ts';
import { expandMacro, ExpansionBudget } from './macros.ts';
import { declare, findForUse } from './names.ts';
import { oldValueIn, readOf, withOldValue } from './old-values.ts';
import type { Resolution } from './resolution.ts';
import { isSymbol, Scope } from './scope.ts';

/** Its methods return new statements, and leave the given ones unchanged. */
export class StatementResolver {
  private readonly expressions: ExpressionResolver;
  private readonly resolution: Resolution;
  private readonly macros: ReadonlyMap<string, MacroDefinition>;
  /** The macros whose expansion would never end. `checkMacroDefinitions` reports the recursion. */
  private readonly endless: ReadonlySet<string>;
  private readonly budget = new ExpansionBudget();
  /** True in MPCal, where `with` may shadow names. In PlusCal, the rules of the translated module apply. */
  private readonly isMpcal: boolean;
  /** The union of this table over all expansions so far. See `MacroExpansion`. */
  private readonly callsOfTargets = new Map<object, object>();
  /** Targets and ref arguments whose name is known to be wrong. */
  private readonly broken = new Set<object>();

  constructor(
    expressions: ExpressionResolver,
    resolution: Resolution,
    macros: ReadonlyMap<string, MacroDefinition>,
    isMpcal: boolean,
  ) {
    this.expressions = expressions;
    this.resolution = resolution;
    this.macros = macros;
    this.endless = endlessMacros(macros);
    this.isMpcal = isMpcal;
  }

  all(statements: readonly Statement[], scope: Scope): readonly Statement[] {
    return statements.map((statement) => this.statement(statement, scope));
  }

  callArgument(argument: CallArgument, scope: Scope): void {
    if (argument.kind === 'valueArgument') {
      this.expressions.expression(argument.value, scope);
      return;
    }
    this.named(argument, scope);
  }

  private statement(statement: Statement, scope: Scope): Statement {
    switch (statement.kind) {
      case 'assign':
        return this.assign(statement, scope);
      case 'if':
      case 'while':
        this.expressions.expression(statement.condition, scope);
        return mapInnerStatements(statement, (list) => this.all(list, scope));
      case 'either':
      case 'block':
        return mapInnerStatements(statement, (list) => this.all(list, scope));
      case 'with':
        return this.with(statement, scope);
      case 'await':
      case 'assert':
        this.expressions.expression(statement.condition, scope);
        return statement;
      case 'print':
      case 'yield':
        this.expressions.expression(statement.value, scope);
        return statement;
      case 'call':
        for (const argument of statement.args) this.callArgument(argument, scope);
        return statement;
      case 'macroCall':
        return this.macroCall(statement, scope);
      case 'skip':
      case 'return':
      case 'goto':
        return statement;
      case 'errorStatement':
        this.resolution.observer?.skipped(statement.span, scope);
        return statement;
    }
  }

  /** Each binding sees the ones before it. */
  private with(statement: WithStatement, scope: Scope): WithStatement {
    let inner = scope;
    for (const { name, value } of statement.bindings) {
      this.expressions.expression(value, inner);
      inner = new Scope(inner);
      declare(
        name,
        { kind: 'bound', name: name.text, span: name.span, binder: 'with' },
        inner,
        this.resolution,
        {
          shadowable: this.isMpcal,
          hides: this.isMpcal,
        },
      );
    }
    return { ...statement, body: this.all(statement.body, inner) };
  }

  private assign(statement: AssignStatement, scope: Scope): AssignStatement {
    const assignments = statement.assignments.map((assignment) => {
      this.target(assignment.target, scope);
      const value = this.valueOf(assignment);
      this.expressions.expression(value, scope);
      return value === assignment.value ? assignment : { ...assignment, value };
    });
    return { ...statement, assignments };
  }

  /**
   * The assigned value, in which `@` is the old value of an element or field. Plain PlusCal keeps `@`, since its
   * assignments become an EXCEPT. MPCal expands it, because a reference needs a read.
   */
  private valueOf({ target, value }: SingleAssignment): Expression {
    const at = oldValueIn(value);
    if (at === undefined) return value;
    if (target.path.length === 0) {
      const message = '`@` cannot be used in an assignment to a whole variable.';
      this.resolution.report(errorAt('MP103', at, message, { hint: `Write ${target.name.text}.` }));
      return { kind: 'error', span: value.span };
    }
    if (!this.isMpcal) return value;
    const call = this.callsOfTargets.get(target);
    return withOldValue(value, (span) => {
      const name = { ...target.name, span };
      const variable: Expression =
        name.text === '$variable'
          ? { kind: 'mappingSpecial', name: 'variable', span }
          : { kind: 'application', steps: [], name, args: [], span };
      const read: Expression =
        call === undefined ? variable : { kind: 'macroArgument', inner: variable, call, span };
      return readOf(target, read, span);
    });
  }

  private target(target: AssignmentTarget, scope: Scope): void {
    if (target.name.text === '$variable' || target.name.text === '$value') {
      this.expressions.mappingSpecial(
        target.name.text === '$value' ? 'value' : 'variable',
        target.name.span,
        this.scopeOf(target, scope),
      );
    } else {
      this.named(target, scope);
    }
    this.expressions.path(target.path, scope);
  }

  /** Binds the variable of an assignment or of a `ref` argument. */
  private named(node: AssignmentTarget | Extract<CallArgument, { kind: 'refArgument' }>, scope: Scope): void {
    if (this.broken.has(node)) return;
    const entry = findForUse(
      node.name.text,
      node.name.span,
      this.scopeOf(node, scope),
      this.resolution,
    )?.entry;
    if (entry === undefined) return;
    if (isSymbol(entry)) {
      this.resolution.references.set(node, entry);
      return;
    }
    this.resolution.report(
      errorAt('MP501', node.name.span, `${node.name.text} is not a variable.`, {
        hint: 'Assign to a variable of the algorithm or of the process.',
      }),
    );
  }

  /** The scope for a target's name: that of the macro call if the name came from an argument, or else `scope`. */
  private scopeOf(node: object, scope: Scope): Scope {
    const call = this.callsOfTargets.get(node);
    return call === undefined ? scope : this.expressions.scopeOfCall(call);
  }

  /**
   * Expands a call to a block with the call's label. The macro's free names resolve here, and its bound names are
   * fresh.
   */
  private macroCall(call: MacroCallStatement, scope: Scope): Statement {
    const macro = this.macros.get(call.macro.text);
    const problem = checkMacroCall(call, this.macros);
    if (problem !== undefined) this.resolution.report(problem);
    if (
      macro === undefined ||
      problem !== undefined ||
      this.endless.has(call.macro.text) ||
      this.budget.isSpent
    ) {
      this.expressions.all(call.args, scope);
      return { kind: 'errorStatement', span: call.span, label: call.label };
    }
    this.expressions.callScopes.set(call, scope);
    // The expansion lacks any argument that the macro ignores, so an editor must read the arguments itself.
    for (const { span } of call.args) this.resolution.observer?.skipped(span, scope);
    const expansion = expandMacro(macro, call.args, call);
    for (const [node, foreign] of expansion.callsOfTargets) this.callsOfTargets.set(node, foreign);
    for (const node of expansion.broken) this.broken.add(node);
    this.resolution.report(...expansion.diagnostics);
    if (!this.isMpcal && hasTailCall(macro.body))
      this.resolution.report(
        warningAt(
          'MP908',
          { ...call.span, start: call.macro.span.start },
          `pcal.trans rejects a call before \`return\` in macro ${macro.name.text}.`,
          {
            hint: 'Move the call and the `return` out of the macro.',
          },
        ),
      );
    const tooLarge = this.budget.enter(call, expansion.body);
    if (tooLarge !== undefined) this.resolution.report(tooLarge);
    const before = this.resolution.diagnostics.length;
    const body = this.all(expansion.body, new Scope(scope, { fresh: true }));
    this.budget.leave();
    this.resolution.relate(before, macro.span, { span: call.span, message: 'in the expansion of this call' });
    const block: BlockStatement = { kind: 'block', span: call.span, label: call.label, body };
    return call.isFair === true ? { ...block, isFair: true } : block;
  }
}

function hasTailCall(statements: readonly Statement[]): boolean {
  return statements.some(
    (statement, index) =>
      (statement.kind === 'return' && isPartOfCall(statement, statements[index - 1])) ||
      listsIn(statement).some(hasTailCall),
  );
}
