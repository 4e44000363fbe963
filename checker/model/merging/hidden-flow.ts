import type {
  Core,
  CoreArgument,
  CoreDefinition,
  LoweredArchetype,
  ModelVariable,
  Step,
} from '../../../compiler/internals.ts';
import {
  anyCore,
  boundSymbols,
  definitionChildren,
  levelOf,
  levelOfTranslated,
  operatorUsedBy,
} from '../../../compiler/internals.ts';
import type { ModelParts } from '../model-parts.ts';
import type { Mentions } from '../reduction/mentions.ts';

type Variables = readonly ModelVariable[];

/** Follows the variables that a VIEW hides through the code of steps. They should only flow into each other. */
export class HiddenFlow {
  /** A hidden variable that a guard reads, or from which a step computes a variable of the view. */
  influential: ModelVariable | undefined;
  /** False if hidden variables are used in any other way than to update hidden variables. */
  isConfined = true;
  private readonly parts: ModelParts;
  private readonly mentions: Mentions;
  private readonly hidden: ReadonlySet<ModelVariable>;
  private readonly listed: ReadonlySet<ModelVariable>;
  /** The hidden variable that each local name is computed from. */
  private readonly sources = new Map<object, ModelVariable>();
  /** False once the current step has an update that may or may not change its hidden variable. */
  private isSteady = true;

  /** The view lists some variables as they are. Those that it uses in another way are in neither set. */
  constructor(
    parts: ModelParts,
    mentions: Mentions,
    hidden: ReadonlySet<ModelVariable>,
    listed: ReadonlySet<ModelVariable>,
  ) {
    this.parts = parts;
    this.mentions = mentions;
    this.hidden = hidden;
    this.listed = listed;
  }

  /**
   * Follows an unfolded action. Returns true if it is *steady*: whether it changes the hidden variables does not depend on
   * their values. So `h' = h + 1` and `UNCHANGED h` are steady, and `h' = 0` is not.
   */
  followAction(core: Core): boolean {
    this.isSteady = true;
    this.action(core);
    return this.isSteady;
  }

  /** Like `followAction`, for the statements of a label. */
  followLabel(steps: readonly Step[], body: LoweredArchetype): boolean {
    this.isSteady = true;
    this.statements(steps, body);
    return this.isSteady;
  }

  /** A hidden variable on which an expression may depend. */
  readBy(core: Core, body?: LoweredArchetype): ModelVariable | undefined {
    let found = this.mentions.in(core, body).find(({ variable }) => this.hidden.has(variable))?.variable;
    anyCore(core, (node) => (found ??= this.sources.get(localOf(node) ?? node)) !== undefined);
    return found;
  }

  /** Returns the hidden variables that the action may determine. */
  private action(core: Core): Variables {
    switch (core.kind) {
      case 'primitive':
        return this.primitive(core);
      case 'let':
        this.define(core.definitions);
        return this.action(core.body);
      case 'quantifier':
        if (core.quantifier !== '\\E' || !this.parts.analysis.determination.determines(core)) break;
        for (const bound of core.bounds) {
          this.choosesFrom(bound.set, undefined);
          for (const symbol of boundSymbols([bound])) this.name(symbol, bound.set, undefined);
        }
        return this.action(core.body);
      case 'if':
        return this.conditional([core.condition], [core.then, core.else]);
      case 'case':
        return this.conditional(
          core.arms.map(({ condition }) => condition),
          [...core.arms.map(({ value }) => value), ...(core.other === undefined ? [] : [core.other])],
        );
      case 'action':
        if (!core.box) break;
        return [...this.action(core.action), ...this.unchanged(core.subscript)];
      default:
    }
    return this.other(core);
  }

  private primitive(core: Extract<Core, { kind: 'primitive' }>): Variables {
    const { operator, args } = core;
    if (operator === '\\/') return args.flatMap((part) => this.action(part));
    if (operator === '=>') {
      this.decides(args[0] as Core, undefined);
      // The right side is often a test of a variable that another conjunct has determined.
      if (this.action(args[1] as Core).length > 0) this.isConfined = false;
      return [];
    }
    if (operator === 'UNCHANGED') return this.unchanged(args[0] as Core);
    if (operator === '/\\') {
      const determined = args.flatMap((part) => [...new Set(this.action(part))]);
      // A second update of one variable is a test of its value.
      if (new Set(determined).size < determined.length) this.isConfined = false;
      return determined;
    }
    const target = this.targetOf(core);
    if (target === undefined) return this.other(core);
    const value = args[1] as Core;
    if (operator === '=' || this.listed.has(target)) this.update(target, value, undefined);
    else if (!this.hidden.has(target) || !isNonEmptyLiteral(value)) this.forbid(value);
    if (!this.hidden.has(target)) return [];
    if (operator !== '=') this.isSteady = false;
    return [target];
  }

  /** The x of `x' = e` or `x' \in S`. */
  private targetOf(core: Core): ModelVariable | undefined {
    if (core.kind !== 'primitive' || (core.operator !== '=' && core.operator !== '\\in')) return undefined;
    const target = this.parts.analysis.determination.target(core.args[0]);
    return target !== undefined && 'place' in target ? target : undefined;
  }

  private unchanged(core: Core): Variables {
    return this.parts.analysis.determination.unchangedParts(core).flatMap((part) => {
      if ('place' in part) return this.hidden.has(part) ? [part] : [];
      this.forbid(part);
      return [];
    });
  }

  private conditional(conditions: readonly Core[], branches: readonly Core[]): Variables {
    if (branches.every((branch) => this.onlyUpdatesHidden(branch)))
      this.isSteady &&= conditions.every((condition) => this.readBy(condition) === undefined);
    else for (const condition of conditions) this.decides(condition, undefined);
    return branches.flatMap((branch) => this.action(branch));
  }

  private onlyUpdatesHidden(core: Core): boolean {
    if (core.kind === 'if') return this.onlyUpdatesHidden(core.then) && this.onlyUpdatesHidden(core.else);
    if (core.kind !== 'primitive') return false;
    if (core.operator === '/\\') return core.args.every((part) => this.onlyUpdatesHidden(part));
    const targets =
      core.operator === 'UNCHANGED'
        ? this.parts.analysis.determination.unchangedParts(core.args[0] as Core)
        : [core.operator === '=' ? this.targetOf(core) : undefined];
    return targets.every((target) => target !== undefined && 'place' in target && this.hidden.has(target));
  }

  /** A step of the algorithm, a guard, or an action whose form is unknown. */
  private other(core: Core): Variables {
    const symbol = core.kind === 'name' ? core.symbol : operatorUsedBy(core);
    if (symbol?.kind === 'translation' && levelOfTranslated(symbol.name) === levelOf.action) {
      if (core.kind === 'apply') for (const argument of core.args) this.forbid(argument as Core);
      return [...this.hidden].filter(({ isBeside }) => !isBeside);
    }
    // ENABLED mentions every variable that its action determines, but depends only on the guards.
    const asksEnabled = anyCore(core, (node) => node.kind === 'primitive' && node.operator === 'ENABLED');
    const isRecursion = core.kind === 'apply' && core.operator.kind === 'operator' && core.operator.recursive;
    if (asksEnabled || isRecursion || this.parts.analysis.determination.determines(core)) this.forbid(core);
    else this.decides(core, undefined);
    return [];
  }

  private define(definitions: readonly CoreDefinition[]): void {
    // A recursive definition may use later ones, so each pass can find a further one.
    for (let known = -1; known !== this.sources.size;) {
      known = this.sources.size;
      for (const definition of definitions)
        for (const child of definitionChildren(definition)) this.name(definition.symbol, child, undefined);
    }
  }

  private name(local: object, value: Core, body: LoweredArchetype | undefined): void {
    const source = this.readBy(value, body);
    if (source !== undefined) this.sources.set(local, source);
  }

  private statements(steps: readonly Step[], body: LoweredArchetype): void {
    for (const step of steps) this.statement(step, body);
  }

  private statement(step: Step, body: LoweredArchetype): void {
    switch (step.kind) {
      case 'set': {
        const target = this.parts.layout.bySymbol.get(step.target);
        return target === undefined ? this.forbid(step.value, body) : this.update(target, step.value, body);
      }
      case 'evaluate':
        return this.name(step.temporary, step.value, body);
      case 'bind':
        this.name(step.symbol, step.value, body);
        return this.statements(step.body, body);
      case 'choose':
        this.choosesFrom(step.set, body);
        this.name(step.symbol, step.set, body);
        return this.statements(step.body, body);
      case 'if':
        if (this.onlySetsHidden(step)) this.isSteady &&= this.readBy(step.condition, body) === undefined;
        else this.decides(step.condition, body);
        return this.statements([...step.then, ...step.else], body);
      case 'either':
        return this.statements(step.branches.flat(), body);
      case 'await':
        return this.decides(step.condition, body);
      case 'read':
        return step.indices.forEach((index) => this.forbid(index, body));
      case 'write':
        return [...step.indices, step.value].forEach((core) => this.forbid(core, body));
      case 'call':
        for (const argument of step.args) {
          if (argument.kind === 'value') this.forbid(argument.value, body);
          else if (argument.kind === 'variable') this.forbidAlias(argument.variable);
        }
        return;
      // An assertion is a claim about safety, and the others read nothing that matters.
      default:
    }
  }

  /** Notes that code can reach a variable by another name. */
  forbidAlias(symbol: object): void {
    const variable = this.parts.layout.bySymbol.get(symbol);
    if (variable !== undefined && this.hidden.has(variable)) this.isConfined = false;
  }

  private onlySetsHidden(step: Step): boolean {
    if (step.kind === 'if') return [...step.then, ...step.else].every((each) => this.onlySetsHidden(each));
    if (step.kind === 'assert' || step.kind === 'print' || step.kind === 'evaluate') return true;
    const target = step.kind === 'set' ? this.parts.layout.bySymbol.get(step.target) : undefined;
    return target !== undefined && this.hidden.has(target);
  }

  private update(target: ModelVariable, value: Core, body: LoweredArchetype | undefined): void {
    if (this.listed.has(target)) this.decides(value, body);
    else if (!this.hidden.has(target)) this.forbid(value, body);
    else {
      const isOld = (core: CoreArgument): boolean =>
        core.kind === 'name' && this.parts.layout.bySymbol.get(core.symbol) === target;
      this.isSteady &&= isOld(value) || advances(value, isOld);
    }
  }

  /** A choice is a guard too, because its set may be empty. */
  private choosesFrom(set: Core, body: LoweredArchetype | undefined): void {
    if (!isNonEmptyLiteral(set)) this.decides(set, body);
  }

  private decides(core: Core, body: LoweredArchetype | undefined): void {
    this.influential ??= this.readBy(core, body);
    this.isConfined &&= this.influential === undefined;
  }

  /** Notes that the steps may depend on the expression. */
  forbid(core: Core, body?: LoweredArchetype): void {
    this.isConfined &&= this.readBy(core, body) === undefined;
  }
}

/** The local name that a node refers to, if it may be one. */
function localOf(node: CoreArgument): object | undefined {
  if (node.kind === 'temporary') return node.temporary;
  return node.kind === 'name' ? node.symbol : operatorUsedBy(node);
}

function isNonEmptyLiteral(core: Core): boolean {
  return core.kind === 'set' && core.elements.length > 0;
}

/** True for `old + 1`, `Append(old, e)` and `[old EXCEPT ![i] = @ + 1]`, which always differ from the old value. */
function advances(value: Core, isOld: (core: CoreArgument) => boolean): boolean {
  if (value.kind === 'except')
    return (
      isOld(value.base) &&
      value.updates.every((update) => advances(update.value, ({ kind }) => kind === 'atSign'))
    );
  if (value.kind !== 'apply' || value.operator.kind !== 'standard') return false;
  const [first, second] = value.args;
  if (first === undefined || !isOld(first)) return false;
  const { name } = value.operator;
  return name === 'Append' || (name === '+' && second?.kind === 'integer' && second.value > 0n);
}
