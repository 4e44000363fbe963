/**
 * Gives a meaning to each constant and variable of an instantiated module. There are two ways:
 *
 *     WITH K <- Max          an alias: inside the module, `K` is the symbol of `Max`
 *     WITH K <- Max + 1      a new definition `I!K == Max + 1`
 *
 * Without a WITH clause, the substitute is the same name in the outer scope. Aliases are preferred, because a variable
 * then stays a variable for later phases. Either way, the substitute is resolved outside the module.
 */
import { errorAt } from '../diagnostics/index.ts';
import type {
  Argument,
  Expression,
  Name,
  OperatorDefinition,
  OperatorParameter,
  Substitution,
} from '../syntax/index.ts';
import { arityOf } from './arity.ts';
import type { DefinitionContext, DefinitionResolver } from './definitions.ts';
import { applyArgument, useOfName } from './instance-copies.ts';
import type { Resolution } from './resolution.ts';
import { isSymbol, Scope } from './scope.ts';
import type { Slot } from './scope.ts';
import { languageOperators } from './standard-modules.ts';

/** One instantiation of a module, with the substitutions for its constants and variables. */
export interface Instance {
  /** The module's name in the INSTANCE statement. */
  readonly moduleName: Name;
  /** The start of the names of its definitions, such as `I!`. */
  readonly prefix: string;
  /** The parameters as written, for the substitutions. The module's own definitions use `privateParams`. */
  readonly params: readonly OperatorParameter[];
  readonly privateParams: readonly OperatorParameter[];
  readonly substitutions: ReadonlyMap<string, Substitution>;
  /** Names that have been substituted. */
  readonly used: Set<string>;
  /** The context of the INSTANCE statement. */
  readonly outer: { readonly scope: Scope; readonly context: DefinitionContext };
  /** The parameters of enclosing instances that a name takes in that context. */
  passedOutside(name: string): readonly OperatorParameter[];
}

export class Substituter {
  private readonly resolution: Resolution;
  private readonly definitions: DefinitionResolver;

  constructor(resolution: Resolution, definitions: DefinitionResolver) {
    this.resolution = resolution;
    this.definitions = definitions;
  }

  /** Defines `name` in the scope of the instantiated module. */
  substitute(
    declared: 'constant' | 'variable',
    name: Name,
    arity: number,
    instance: Instance,
    scope: Scope,
  ): void {
    instance.used.add(name.text);
    const explicit = instance.substitutions.get(name.text);
    const isParameter = instance.params.some((param) => param.name.text === name.text);
    if (explicit === undefined && !isParameter) {
      const slot = this.resolution.find(name.text, instance.moduleName.span, instance.outer.scope);
      if (slot === undefined || !isSymbol(slot.entry)) {
        this.missing(name, instance);
        scope.incomplete = true;
        return;
      }
      if (
        slot.instanceParams === 0 &&
        mayStandFor(declared, slot.entry) &&
        !this.isSharedSubstitute(declared, name, slot, instance)
      ) {
        scope.import(name.text, slot);
        return;
      }
    }
    const value: Argument = explicit?.value ?? useOfName({ ...name, span: instance.moduleName.span });
    const slot = this.slotOf(value, arity, instance);
    if (slot === undefined || !mayStandFor(declared, slot.entry))
      this.define(declared, name, arity, value, instance, scope);
    else if (!this.isSharedSubstitute(declared, name, slot, instance)) scope.import(name.text, slot);
    else {
      // In `WITH a <- v, b <- v`, ENABLED must be able to give a and b different next values. So the second is defined
      // as `IF TRUE THEN v ELSE v`, which later phases do not take for an alias.
      const { span } = value;
      const condition: Expression = { kind: 'boolean', value: true, span };
      const then = applyArgument(value, [], span);
      const other = applyArgument(value, [], span);
      this.define(
        declared,
        name,
        arity,
        { kind: 'ifExpression', condition, then, else: other, span },
        instance,
        scope,
      );
    }
  }

  /**
   * True if another variable of the instance has the same substitute. That matters only under ENABLED or fairness, so
   * this is false if the module's text has neither.
   */
  private isSharedSubstitute(
    declared: 'constant' | 'variable',
    name: Name,
    { entry }: Slot,
    instance: Instance,
  ): boolean {
    return (
      declared === 'variable' &&
      this.resolution.substitutions.some((other) => other.instance === instance && other.symbol === entry) &&
      /\b(?:ENABLED\b|[WS]F_)/.test(name.span.source.text)
    );
  }

  private missing(name: Name, instance: Instance): void {
    if (instance.outer.scope.isIncomplete()) return;
    this.resolution.report(
      errorAt(
        'MP201',
        instance.moduleName.span,
        `Module ${instance.moduleName.text} needs a substitution for ${name.text}, which is not defined here.`,
        {
          related: [{ span: name.span, message: 'declared here' }],
          hint: `Add \`WITH ${name.text} <- ...\`.`,
        },
      ),
    );
  }

  /** The slot of a value that is a bare name of the wanted arity, unless it is a parameter of the instance. */
  private slotOf(
    value: Argument,
    arity: number,
    { params, outer: { scope: outer } }: Instance,
  ): Slot | undefined {
    let slot: Slot | undefined;
    if (value.kind === 'application' && params.some((param) => param.name.text === value.name.text))
      return undefined;
    if (value.kind === 'application' && value.args.length === 0 && value.steps.length === 0) {
      slot = this.resolution.find(value.name.text, value.span, outer);
    } else if (value.kind === 'operatorSymbol' && !languageOperators.has(value.operator)) {
      slot = this.resolution.find(value.operator, value.span, outer);
    }
    if (slot === undefined || slot.instanceParams > 0 || !isSymbol(slot.entry)) return undefined;
    if (arityOf(slot.entry) !== arity) return undefined;
    this.resolution.references.set(value, slot.entry);
    return slot;
  }

  /**
   * Turns `WITH a <- e` into the definition `I!a == e`, in the scope of the instance. It takes the instance's
   * parameters before those of `a`.
   */
  private define(
    declared: 'constant' | 'variable',
    name: Name,
    arity: number,
    value: Argument,
    instance: Instance,
    scope: Scope,
  ): void {
    const { outer } = instance;
    if (!isOfArity(value, arity)) {
      this.definitions.expressions.argument(value, outer.scope, arity);
      scope.incomplete = true;
      return;
    }
    const formals = formalParameters(name, arity, value);
    const definition: OperatorDefinition = {
      kind: 'operatorDefinition',
      span: value.span,
      local: true,
      name: { ...name, text: `${instance.prefix}${name.text}` },
      fixity: 'name',
      params: [...instance.params.map((param) => ({ ...param, name: { ...param.name } })), ...formals],
      body: applyArgument(
        value,
        [...this.passedOn(name, value, instance), ...formals.map((formal) => useOfName(formal.name))],
        value.span,
      ),
      comment: undefined,
    };
    const symbol = this.definitions.operator(definition, {
      ...outer.context,
      scope: new Scope(outer.scope),
      prefix: '',
      pendingRecursive: new Map(),
      isVariableOfInstance: declared === 'variable' && !namesVariableOfInstance(value, instance),
    });
    scope.define(name.text, symbol, { instanceParams: instance.params.length });
  }

  /** The arguments for an implicit substitute that itself takes the parameters of an enclosing instance. */
  private passedOn(name: Name, value: Argument, instance: Instance): readonly Expression[] {
    if (instance.substitutions.has(name.text) || value.kind !== 'application') return [];
    if (instance.params.some((param) => param.name.text === name.text)) return [];
    return instance.passedOutside(name.text).map((param) => useOfName(param.name));
  }
}

/**
 * True if an outer entry can replace a constant or variable directly. A variable substituted by an expression needs its
 * own name.
 */
function mayStandFor(declared: 'constant' | 'variable', entry: Slot['entry']): boolean {
  return declared === 'constant' || (entry.kind !== 'operator' && entry.kind !== 'function');
}

/** True for `WITH v <- w` inside an instance that substitutes an expression for w. Both are then the same variable. */
function namesVariableOfInstance(value: Argument, { outer }: Instance): boolean {
  const entry = value.kind === 'application' ? outer.scope.find(value.name.text)?.entry : undefined;
  return entry?.kind === 'operator' && entry.isVariableOfInstance === true;
}

/** True if a value could be an operator of this arity. The arity of a bare name is checked where it is used. */
function isOfArity(value: Argument, arity: number): boolean {
  switch (value.kind) {
    case 'lambda':
      return value.params.length === arity;
    case 'operatorSymbol':
      return arity > 0;
    case 'application':
      return arity === 0 || value.args.length === 0;
    default:
      return arity === 0;
  }
}

function formalParameters(name: Name, arity: number, value: Argument): readonly OperatorParameter[] {
  return Array.from({ length: arity }, (_, index) => ({
    kind: 'operatorParameter',
    span: value.span,
    name:
      value.kind === 'lambda'
        ? (value.params[index] ?? name)
        : { kind: 'name', text: `${name.text}!argument${index + 1}`, span: value.span },
    arity: 0,
  }));
}
