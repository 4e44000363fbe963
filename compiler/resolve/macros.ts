/**
 * Expands one call of a PlusCal macro.
 *
 * Plain substitution would let the macro's bound names capture those of an argument:
 *
 *     macro Pick(set, out) { with (x \in set) { out := x } }
 *     Pick({x + 1}, y)         this `x` is the caller's
 *
 * So each argument is wrapped in a `macroArgument` node that names its call, and the resolver binds it in the scope of
 * that call. Nothing has to be renamed. An assignment's target is a name and not an expression, so it cannot be
 * wrapped. A side table, `callsOfTargets`, records its call instead.
 *
 * Calls inside the body stay as they are. statements.ts expands them when it reaches them.
 */
import { errorAt, grouped } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { walk } from '../syntax/index.ts';
import type {
  Application,
  AssignmentTarget,
  Expression,
  MacroArgument,
  MacroCallStatement,
  MacroDefinition,
  Name,
  PathStep,
  RefArgument,
  Statement,
  TreeNode,
  WithBinding,
  WithStatement,
} from '../syntax/index.ts';
import { binderOf } from './binders.ts';
import { copyTree } from './copy.ts';

/** A macro's body with the arguments of one call substituted. */
export interface MacroExpansion {
  readonly body: readonly Statement[];
  /**
   * The assignment targets and `ref` arguments whose name came from a macro argument. Each maps to the call in whose
   * scope that name resolves.
   */
  readonly callsOfTargets: ReadonlyMap<object, object>;
  /** The targets and ref arguments whose macro argument was reported as invalid. */
  readonly broken: ReadonlySet<object>;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Substitutes the arguments for the parameters. An assignment to a parameter assigns the argument, whose path precedes
 * the macro's own: with `a[1]` for `out`, `out.f := 0` becomes `a[1].f := 0`. Labels are dropped, since a rule forbids
 * them in macros. `call` identifies this expansion.
 */
export function expandMacro(
  macro: MacroDefinition,
  args: readonly Expression[],
  call: MacroCallStatement,
): MacroExpansion {
  const byName = new Map(macro.params.map((param, index) => [param.name.text, args[index]] as const));
  const callsOfTargets = new Map<object, object>();
  const broken = new Set<object>();
  const diagnostics: Diagnostic[] = [];

  /** `bound` has the names that the macro itself binds at this point. They shadow its parameters. */
  const argumentFor = (name: Name, bound: ReadonlySet<string>): Expression | undefined =>
    bound.has(name.text) ? undefined : byName.get(name.text);

  const substitute = <T>(tree: T, bound: ReadonlySet<string>): T =>
    copyTree(tree, (node, copy) => {
      switch (node.kind) {
        case 'application': {
          const application = node as Application;
          if (application.steps.length > 0 || application.args.length > 0) return undefined;
          const argument = argumentFor(application.name, bound);
          return argument === undefined ? undefined : wrap(argument, call);
        }
        case 'assignmentTarget':
          return substituteTarget(node as AssignmentTarget, bound);
        case 'refArgument':
          return substituteRef(node as RefArgument, bound);
        case 'with':
          return substituteWith(node as WithStatement, bound);
        case 'label':
          return undefined;
        default: {
          if (isStatement(node) && node.label !== undefined) return copy({ ...node, label: undefined });
          const binder = binderOf(node);
          return binder === undefined ? undefined : underBinder(node, binder.names, binder.outside, bound);
        }
      }
    });

  const underBinder = (
    node: TreeNode,
    names: readonly Name[],
    outside: readonly string[],
    bound: ReadonlySet<string>,
  ): object => {
    const inner = new Set([...bound, ...names.map((name) => name.text)]);
    return Object.fromEntries(
      Object.entries(node).map(([key, child]: [string, unknown]) => [
        key,
        substitute(child, outside.includes(key) ? bound : inner),
      ]),
    );
  };

  const substituteWith = (statement: WithStatement, bound: ReadonlySet<string>): WithStatement => {
    const inner = new Set(bound);
    const bindings: WithBinding[] = [];
    for (const binding of statement.bindings) {
      bindings.push({ ...binding, name: copyTree(binding.name), value: substitute(binding.value, inner) });
      inner.add(binding.name.text);
    }
    return { ...statement, label: undefined, bindings, body: substitute(statement.body, inner) };
  };

  const notAssignable = (argument: Expression, use: Name): void => {
    diagnostics.push(
      errorAt(
        'MP404',
        argument.span,
        `Macro ${macro.name.text} assigns to its parameter ${use.text}, so this argument must be a variable.`,
        {
          related: [{ span: use.span, message: 'assigned here' }],
          hint: 'Pass a variable, optionally with indices or fields.',
        },
      ),
    );
  };

  const substituteTarget = (
    target: AssignmentTarget,
    bound: ReadonlySet<string>,
  ): AssignmentTarget | undefined => {
    const argument = argumentFor(target.name, bound);
    if (argument === undefined) return undefined;
    const path = substitute(target.path, bound);
    const variable = assignable(argument, call);
    if (variable === undefined) {
      notAssignable(argument, target.name);
      const result = { ...target, path };
      broken.add(result);
      return result;
    }
    const result = { ...target, name: variable.name, path: [...variable.path, ...path] };
    callsOfTargets.set(result, variable.call);
    return result;
  };

  const substituteRef = (ref: RefArgument, bound: ReadonlySet<string>): RefArgument | undefined => {
    const argument = argumentFor(ref.name, bound);
    if (argument === undefined) return undefined;
    const variable = assignable(argument, call);
    if (variable === undefined || variable.path.length > 0) {
      notAssignable(argument, ref.name);
      const result = { ...ref };
      broken.add(result);
      return result;
    }
    const result = { ...ref, name: variable.name };
    callsOfTargets.set(result, variable.call);
    return result;
  };

  return { body: substitute(macro.body, new Set()), callsOfTargets, broken, diagnostics };
}

/** Thirty macros that each call the previous one twice would expand to a billion statements. */
const maxExpandedNodes = 100_000;
const maxExpansionDepth = 100;

/** Limits the expansion of macros in one algorithm. */
export class ExpansionBudget {
  #nodes = 0;
  /** The calls that are being expanded, outermost first. */
  readonly #open: MacroCallStatement[] = [];
  /** True once a limit has been exceeded. No further call is expanded then. */
  isSpent = false;

  /** Begins an expansion, which `leave` ends. Returns an error if it exceeds the budget. */
  enter(call: MacroCallStatement, body: readonly Statement[]): Diagnostic | undefined {
    this.#open.push(call);
    walk(body, () => void this.#nodes++);
    const isDeep = this.#open.length > maxExpansionDepth;
    this.isSpent = isDeep || this.#nodes > maxExpandedNodes;
    if (!this.isSpent) return undefined;
    const message = isDeep
      ? `This call nests more than ${maxExpansionDepth} macros.`
      : `With this call, macros expand to more than ${grouped(maxExpandedNodes)} names and operations.`;
    return errorAt('MP109', (this.#open[0] ?? call).span, message, {
      hint: 'Use a procedure or an operator. Each call of a macro copies its body.',
    });
  }

  leave(): void {
    this.#open.pop();
  }
}

function wrap(inner: Expression, call: object): MacroArgument {
  return { kind: 'macroArgument', span: inner.span, inner: copyTree(inner), call };
}

interface AssignableArgument {
  readonly name: Name;
  readonly path: readonly PathStep[];
  readonly call: object;
}

/** An argument as the target of an assignment: `x`, `x[i].f`, `$variable`; undefined for anything else. */
function assignable(argument: Expression, call: object): AssignableArgument | undefined {
  switch (argument.kind) {
    case 'application':
      return argument.steps.length === 0 && argument.args.length === 0
        ? { name: copyTree(argument.name), path: [], call }
        : undefined;
    case 'mappingSpecial':
      return argument.name === 'variable'
        ? { name: { kind: 'name', text: '$variable', span: argument.span }, path: [], call }
        : undefined;
    case 'macroArgument':
      return assignable(argument.inner, argument.call);
    case 'parenthesized':
      return assignable(argument.inner, call);
    case 'functionApplication': {
      const base = assignable(argument.function, call);
      if (base === undefined) return undefined;
      const args = argument.args.map((index) => wrap(index, call));
      return { ...base, path: [...base.path, { kind: 'indexStep', span: argument.span, args }] };
    }
    case 'fieldAccess': {
      const base = assignable(argument.record, call);
      if (base === undefined) return undefined;
      const step: PathStep = { kind: 'fieldStep', span: argument.field.span, name: copyTree(argument.field) };
      return { ...base, path: [...base.path, step] };
    }
    default:
      return undefined;
  }
}

function isStatement(node: TreeNode): node is Statement {
  return 'label' in node && node.kind !== 'labelled';
}
