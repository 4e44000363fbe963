/**
 * Binds the names in definitions, at top level and in LET. The order of events decides what a body can see:
 *
 *     F(n) == F(n - 1)              an error: an operator is declared after its body
 *     f[n \in Nat] == f[n - 1]      a function is declared before its body
 *     RECURSIVE G(_)                declares G at once
 *
 * RECURSIVE looks ahead for the definition and creates its symbol, so earlier and later uses share that symbol.
 */
import { errorAt } from '../diagnostics/index.ts';
import type {
  Definition,
  FunctionDefinition,
  InstanceDefinition,
  LetExpression,
  Name,
  OperatorDefinition,
  RecursiveDeclaration,
} from '../syntax/index.ts';
import { arityOf, describeArity, operatorSignature } from './arity.ts';
import { ExpressionResolver, parameterSymbol } from './expressions.ts';
import type { ResolveLet } from './expressions.ts';
import { declare } from './names.ts';
import type { Resolution } from './resolution.ts';
import { Scope } from './scope.ts';
import { SubexpressionNames } from './subexpressions.ts';
import type { DefinitionSite } from './subexpressions.ts';
import type { DefinitionSymbol, FunctionDefinitionSymbol, OperatorDefinitionSymbol } from './symbols.ts';

/** The context in which definitions are declared. */
export interface DefinitionContext {
  readonly scope: Scope;
  readonly level: 'top' | 'let';
  /** The prefix of every symbol's name: `I!` in instance I. */
  readonly prefix: string;
  /** The number of parameters that each definition takes from the enclosing instance, or 0 outside one. */
  readonly instanceParams: number;
  /** The symbols that RECURSIVE has declared and that are not yet defined. */
  readonly pendingRecursive: Map<string, DefinitionSymbol>;
  /** Called for every definition, when its body is resolved. */
  readonly defined: (symbol: DefinitionSymbol) => void;
  /** Called for every operator derived from a subexpression of a definition in this context. */
  readonly derived: DefinitionSite['derived'];
  /** True while defining the substitute in `WITH v <- e` for a variable v. The symbol inherits this flag. */
  readonly isVariableOfInstance?: boolean;
}

export class DefinitionResolver {
  readonly expressions: ExpressionResolver;
  /** Instantiates a module inside a LET. The module elaborator supplies this. */
  instantiate: (unit: InstanceDefinition, context: DefinitionContext) => void = () => undefined;
  private readonly resolution: Resolution;
  private readonly subexpressions: SubexpressionNames;

  constructor(resolution: Resolution) {
    this.resolution = resolution;
    const resolveLet: ResolveLet = (expression, scope) => this.let(expression, scope);
    this.expressions = new ExpressionResolver(resolution, resolveLet, (base, at, path) =>
      this.subexpressions.select(base, at, path),
    );
    this.subexpressions = new SubexpressionNames(resolution, this.expressions, resolveLet);
  }

  operator(definition: OperatorDefinition, context: DefinitionContext): OperatorDefinitionSymbol {
    const declared = this.takeRecursive(definition.name, context);
    const symbol = declared?.kind === 'operator' ? declared : operatorSymbol(definition, context, false);
    const inner = new Scope(context.scope);
    definition.params.forEach((param, index) => {
      declare(
        param.name,
        symbol.params[index] ?? parameterSymbol(param.name, param.arity),
        inner,
        this.resolution,
      );
    });
    this.expressions.expression(definition.body, inner);
    this.declareDefinition(definition.name, symbol, declared !== undefined, context);
    return symbol;
  }

  /** The name of a function is visible in its own body. */
  function(definition: FunctionDefinition, context: DefinitionContext): FunctionDefinitionSymbol {
    const declared = this.takeRecursive(definition.name, context);
    const symbol: FunctionDefinitionSymbol =
      declared?.kind === 'function' ? declared : functionSymbol(definition, context);
    this.declareDefinition(definition.name, symbol, declared !== undefined, context, () => {
      const inner = this.expressions.bounds(definition.bounds, context.scope);
      this.expressions.expression(definition.body, inner);
    });
    return symbol;
  }

  /** Declares the names of a RECURSIVE. Their definitions must be in `following`. */
  declareRecursive(
    declaration: RecursiveDeclaration,
    following: readonly { readonly kind: string }[],
    context: DefinitionContext,
  ): void {
    for (const { name, arity } of declaration.operators) {
      const definition = following.find((unit) => isDefinitionOf(unit, name.text));
      if (definition === undefined) {
        this.resolution.report(
          errorAt('MP206', name.span, `${name.text} is declared RECURSIVE but not defined.`, {
            hint: `Define ${name.text} after this declaration, in the same ${context.level === 'let' ? 'LET' : 'module'}.`,
          }),
        );
        declare(name, parameterSymbol(name, arity), context.scope, this.resolution);
        continue;
      }
      const symbol =
        definition.kind === 'operatorDefinition'
          ? operatorSymbol(definition, context, true)
          : functionSymbol(definition, context);
      if (arityOf(symbol) !== arity) {
        this.resolution.report(
          errorAt(
            'MP202',
            definition.name.span,
            `${name.text} is declared RECURSIVE with ${describeArity(arity)}, but defined with ${arityOf(symbol)}.`,
            {
              related: [{ span: name.span, message: 'declared here' }],
              hint: `Write RECURSIVE ${operatorSignature(name.text, arityOf(symbol))}.`,
            },
          ),
        );
      }
      declare(name, symbol, context.scope, this.resolution, { instanceParams: context.instanceParams });
      context.pendingRecursive.set(name.text, symbol);
    }
  }

  /** Resolves the definitions of a LET, and returns the scope for its body. */
  private let(expression: LetExpression, scope: Scope): Scope {
    const inner = new Scope(scope);
    const context: DefinitionContext = {
      scope: inner,
      level: 'let',
      prefix: '',
      instanceParams: 0,
      pendingRecursive: new Map(),
      defined: () => undefined,
      derived: ({ definition }, symbol) => {
        const known = this.resolution.derived.get(definition);
        if (known === undefined) this.resolution.derived.set(definition, [symbol]);
        else known.push(symbol);
      },
    };
    expression.definitions.forEach((definition, index) => {
      switch (definition.kind) {
        case 'operatorDefinition':
          this.operator(definition, context);
          return;
        case 'functionDefinition':
          this.function(definition, context);
          return;
        case 'recursive':
          this.declareRecursive(definition, expression.definitions.slice(index + 1), context);
          return;
        case 'instanceDefinition': {
          const members: DefinitionSymbol[] = [];
          this.instantiate(definition, {
            ...context,
            defined: (symbol) => members.push(symbol),
            derived: (_, symbol) => members.push(symbol),
          });
          this.resolution.letInstances.set(definition, members);
          return;
        }
      }
    });
    return inner;
  }

  /** Returns the symbol that RECURSIVE created for this name, if any. It then no longer counts as pending. */
  private takeRecursive(name: Name, context: DefinitionContext): DefinitionSymbol | undefined {
    const symbol = context.pendingRecursive.get(name.text);
    context.pendingRecursive.delete(name.text);
    return symbol;
  }

  private declareDefinition(
    name: Name,
    symbol: DefinitionSymbol,
    isDeclared: boolean,
    context: DefinitionContext,
    resolveBody: () => void = () => undefined,
  ): void {
    if (isDeclared) this.resolution.declarations.set(name, symbol);
    else declare(name, symbol, context.scope, this.resolution, { instanceParams: context.instanceParams });
    resolveBody();
    this.subexpressions.completed(symbol, context);
    context.defined(symbol);
  }
}

/** True if a unit defines an operator or function of that name. */
export function isDefinitionOf(
  unit: { readonly kind: string },
  name: string,
): unit is OperatorDefinition | FunctionDefinition {
  const definition = unit as Definition;
  return (
    (definition.kind === 'operatorDefinition' || definition.kind === 'functionDefinition') &&
    definition.name.text === name
  );
}

function operatorSymbol(
  definition: OperatorDefinition,
  context: DefinitionContext,
  recursive: boolean,
): OperatorDefinitionSymbol {
  return {
    kind: 'operator',
    name: context.prefix + definition.name.text,
    span: definition.name.span,
    definition,
    params: definition.params.map((param) => parameterSymbol(param.name, param.arity)),
    level: context.level,
    recursive,
    isVariableOfInstance: context.isVariableOfInstance ?? false,
  };
}

function functionSymbol(
  definition: FunctionDefinition,
  context: DefinitionContext,
): FunctionDefinitionSymbol {
  return {
    kind: 'function',
    name: context.prefix + definition.name.text,
    span: definition.name.span,
    definition,
    level: context.level,
  };
}
