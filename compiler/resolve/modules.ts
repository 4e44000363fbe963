/**
 * Elaborates modules: resolves their units in order, and collects the names that each module exports.
 *
 *     form                   definitions of M        its constants, variables   visible as   exported
 *     EXTENDS M              resolved once, shared   join the spec's            Op           yes
 *     INSTANCE M             copied                  substituted                Op           unless LOCAL
 *     I == INSTANCE M        copied                  substituted                I!Op         unless LOCAL
 *     LET I == INSTANCE M    copied into the LET     substituted                I!Op         no
 *
 * Suppose M has `CONSTANT K` and `Plus(x) == x + K`. Then `By(n) == INSTANCE M WITH K <- n` in effect defines
 * `By!Plus(n, x) == x + n`, and `By(5)!Plus(2)` applies that operator to 5 and 2. Later phases see no instances.
 *
 * The modules that an instantiated module extends are copied with it. Standard operators are never copied. A module
 * from a file starts with a fresh scope, while a nested module sees the definitions above it.
 */
import { errorAt } from '../diagnostics/index.ts';
import { isSamePlace, spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type {
  Algorithm,
  ConstantDeclaration,
  Definition,
  Expression,
  InstanceDefinition,
  InstanceUnit,
  MappingMacroDefinition,
  Module,
  Name,
  OperatorDefinition,
  OperatorParameter,
  ProcedureDefinition,
  RecursiveDeclaration,
  Substitution,
  Unit,
  VariableDeclaration,
} from '../syntax/index.ts';
import { arityOf } from './arity.ts';
import { isDefinitionOf } from './definitions.ts';
import type { DefinitionContext, DefinitionResolver } from './definitions.ts';
import { isSameDeclaration, markOrigin, mergeImports } from './imports.ts';
import type { Exports } from './imports.ts';
import { copyUnit, instanceParameters } from './instance-copies.ts';
import { ModuleLoader } from './module-loader.ts';
import type { FindModule } from './module-loader.ts';
import { declare } from './names.ts';
import { OutlineBuilder } from './outline.ts';
import type { Resolution } from './resolution.ts';
import { isSymbol, Scope } from './scope.ts';
import type { InstanceEntry, Slot } from './scope.ts';
import { isCoreModule } from './standard-modules.ts';
import { StandardSymbols } from './standard-symbols.ts';
import { Substituter } from './substitutions.ts';
import type { Instance } from './substitutions.ts';
import type { ConstantSymbol, DefinitionSymbol, TranslationSymbol, VariableSymbol } from './symbols.ts';
import { definitionOf, Theorems } from './theorems.ts';
import type { AssumptionOrTheorem } from './theorems.ts';

/** Resolves an algorithm at its position in the module. Returns the scope for the units after it. */
export type ResolveAlgorithm = (algorithm: Algorithm, scope: Scope, define: ResolveDefine) => Scope;

/** Resolves the definitions of a `define` section into a scope. */
export type ResolveDefine = (definitions: readonly Definition[], scope: Scope) => void;

/** The mapping macros of the extended built-in modules, by name. Each comes with the scope of its module. */
export type OfferedMacros = Map<string, { readonly macro: MappingMacroDefinition; readonly scope: Scope }>;

/** Their procedures, each with the scope of its module. */
export type OfferedProcedures = Map<ProcedureDefinition, Scope>;

/** A module declared inside another. */
interface NestedModule {
  readonly module: Module;
  /** The module that contains it. */
  readonly home: Elaboration;
  /** The definitions above it. */
  readonly scope: Scope;
}

type NestedModules = Map<string, NestedModule>;

/** Everything that EXTENDS imports: exports, nested modules, and the names that the enclosing instance substitutes. */
interface Extended {
  readonly exports: Exports;
  readonly substituted: Exports;
  readonly nested: NestedModules;
}

/** An instance, with its own copies of the extended modules. */
interface ModuleInstance extends Instance {
  /** The module or LET that has the INSTANCE statement. */
  readonly outer: Elaboration;
  readonly extended: Map<string, Extended>;
}

/** The state of a module while its units are resolved. A module has one for each instance of it. */
interface Elaboration {
  readonly module: Module;
  readonly scope: Scope;
  readonly exports: Exports;
  /**
   * The constants and variables that the instance substitutes. Extending modules see them, but they are not members of
   * the instance.
   */
  readonly substituted: Exports;
  readonly nested: NestedModules;
  /** For a nested module, the module that contains it. */
  readonly parent: Elaboration | undefined;
  /** Undefined for the root module, and for the modules that it extends. */
  readonly instance: ModuleInstance | undefined;
  readonly context: DefinitionContext;
  /**
   * Set if this is no module, but a LET inside the module `around`. An instance in a LET sees the parameters of the
   * enclosing instance as ordinary names, so its definitions do not take them.
   */
  readonly around?: Elaboration;
}

/** Turns modules into scopes, and collects the constants, variables, operators and assumptions of the whole spec. */
export class ModuleElaborator {
  readonly constants: ConstantSymbol[] = [];
  readonly variables: VariableSymbol[] = [];
  private readonly operators: DefinitionSymbol[] = [];
  /** The operators that represent assumptions and theorems. */
  private readonly assumptionsAndTheorems = new Set<DefinitionSymbol>();
  private readonly theorems: Theorems;
  readonly assumptions: Expression[] = [];
  readonly outline = new OutlineBuilder();
  readonly offeredMacros: OfferedMacros = new Map();
  readonly offeredProcedures: OfferedProcedures = new Map();
  readonly definitions: DefinitionResolver;
  private readonly resolution: Resolution;
  private readonly resolveAlgorithm: ResolveAlgorithm;
  private readonly loader: ModuleLoader;
  private readonly substituter: Substituter;
  private readonly standard = new StandardSymbols();
  /** The modules that have been extended outside any instance, by name. Each is resolved only once. */
  private readonly extended = new Map<string, Extended>();
  /** The scopes of the root module and of those that it extends, by the module's span. The root comes last. */
  private readonly scopes = new Map<Span, Scope>();
  /** The module whose unit is being resolved: instances inside LET see its nested modules. */
  private current: Elaboration | undefined;

  constructor(
    resolution: Resolution,
    definitions: DefinitionResolver,
    findModule: FindModule,
    resolveAlgorithm: ResolveAlgorithm,
  ) {
    this.resolution = resolution;
    this.definitions = definitions;
    this.theorems = new Theorems(resolution, definitions);
    definitions.instantiate = (unit, context) => {
      this.instanceInLet(unit, context);
    };
    this.resolveAlgorithm = resolveAlgorithm;
    this.loader = new ModuleLoader(resolution, findModule);
    this.substituter = new Substituter(resolution, definitions);
  }

  /** Resolves the root module, and so the whole spec. `implicit` lists modules that are in scope without EXTENDS. */
  root(module: Module, implicit: readonly string[]): void {
    const base = outermostScope();
    for (const name of implicit) {
      for (const [operator, slot] of this.standard.slotsOf(name) ?? [])
        if (base.own(operator) === undefined)
          base.import(operator, { ...slot, shadowable: true, origin: undefined });
    }
    const { scope } = this.elaborate(module, base, undefined, undefined);
    for (const name of scope.names()) {
      const entry = scope.find(name)?.entry;
      if (entry !== undefined && isSymbol(entry)) this.outline.visible.set(name, entry);
    }
    this.qualifyHidden();
    this.theorems.reportUsed();
  }

  /**
   * Renames a built-in definition that the spec redefines, such as `Path` to `Graphs!Path`. A configuration that names
   * `Path` then finds the spec's own.
   */
  private qualifyHidden(): void {
    const own = this.operators.filter((symbol) => !this.outline.libraries.has(symbol));
    const taken = new Set([...this.constants, ...this.variables, ...own].map(({ name }) => name));
    for (const [symbol, module] of this.outline.libraries)
      if (taken.has(symbol.name)) Object.assign(symbol, { name: `${module}!${symbol.name}` });
  }

  /** All top-level definitions, in order. Named assumptions and theorems are included only if they are used. */
  definedOperators(): readonly DefinitionSymbol[] {
    const used = new Set<unknown>(this.resolution.references.values());
    return this.operators.filter((symbol) => !this.assumptionsAndTheorems.has(symbol) || used.has(symbol));
  }

  /**
   * The scope for a module's annotations: its own names, and then those of the root module. Undefined if the module is
   * only instantiated.
   */
  scopeOfComments(module: Span): Scope | undefined {
    const own = this.scopes.get(module);
    if (own === undefined) return undefined;
    const scope = new Scope([...this.scopes.values()].at(-1));
    for (const name of own.ownNames()) scope.import(name, own.own(name) as Slot);
    return scope;
  }

  /** The scope of a module that extends these standard modules. */
  standardScope(names: readonly Name[]): Scope {
    const scope = outermostScope();
    for (const name of names) {
      const slots = this.standard.slotsOf(name.text);
      if (slots === undefined) this.loader.notFound(name, scope);
      else mergeImports(slots, name, scope, new Map(), this.resolution);
    }
    return scope;
  }

  /** Resolves a module's EXTENDS and units, in a new scope on top of `base`. */
  private elaborate(
    module: Module,
    base: Scope,
    parent: Elaboration | undefined,
    instance: ModuleInstance | undefined,
  ): Elaboration {
    this.outline.enter(module);
    const scope = new Scope(base);
    const elaboration: Elaboration = {
      module,
      scope,
      exports: new Map(),
      substituted: new Map(),
      nested: new Map(),
      parent,
      instance,
      context: {
        scope,
        level: instance?.outer.context.level ?? 'top',
        prefix: instance?.prefix ?? '',
        instanceParams: instance?.params.length ?? 0,
        pendingRecursive: new Map(),
        defined: instance?.outer.context.defined ?? ((symbol) => this.operators.push(symbol)),
        derived: instance?.outer.context.derived ?? ((_, symbol) => this.operators.push(symbol)),
      },
    };
    const previous = this.current;
    this.resolution.observer?.entered(module, scope);
    this.loader.during(module, () => {
      this.current = elaboration;
      this.resolution.module = module;
      for (const name of module.extends) {
        this.extend(name, elaboration);
        this.outline.import(module, name.text, elaboration.exports.keys(), 'extends');
      }
      const part = this.loader.partOf(module);
      const isLibrary = part?.isBuiltIn === true && !isCoreModule(module.name.text);
      if (isLibrary) markOrigin(scope, elaboration.exports, 'passedOn');
      for (const name of part?.operators ?? []) this.standardOperator(name, elaboration);
      const before = this.operators.length;
      const copy = instance === undefined ? (unit: Unit): Unit => unit : this.copier(elaboration, instance);
      module.units.forEach((unit, index) => {
        const following = (declaration: RecursiveDeclaration): readonly Unit[] =>
          module.units
            .slice(index + 1)
            .filter((other) => declaration.operators.some(({ name }) => isDefinitionOf(other, name.text)))
            .map(copy);
        const isAssumptionOrTheorem = unit.kind === 'assume' || unit.kind === 'skipped';
        if (isAssumptionOrTheorem) this.assumptionOrTheorem(unit, copy, elaboration);
        else this.unit(copy(unit), following, elaboration);
      });
      if (!isLibrary) return;
      markOrigin(scope, elaboration.exports, 'library');
      if (instance === undefined) {
        for (const macro of part.mappingMacros) this.offeredMacros.set(macro.name.text, { macro, scope });
        for (const procedure of part.procedures) this.offeredProcedures.set(procedure, scope);
      }
      for (const symbol of this.operators.slice(before)) this.outline.libraries.set(symbol, module.name.text);
    });
    this.current = previous;
    this.resolution.module = previous?.module;
    if (instance === undefined) this.scopes.set(module.span, scope);
    return elaboration;
  }

  /** Adds a standard operator to its module. If an extended module has it too, that one's meaning stays. */
  private standardOperator(name: string, to: Elaboration): void {
    const slot = this.standard.slot(to.module.name.text, name);
    const inherited = to.exports.get(name);
    to.scope.import(name, inherited === undefined ? slot : { ...inherited, origin: slot.origin });
    this.export(name, false, to);
  }

  /**
   * Returns a function that copies each unit once, on demand. Copying must wait, because an earlier unnamed INSTANCE
   * adds names that take this instance's parameters.
   */
  private copier(elaboration: Elaboration, instance: Instance): (unit: Unit) => Unit {
    const { module, scope } = elaboration;
    const params = instance.privateParams;
    const own = new Map<string, number>();
    for (const each of module.units) {
      const unit = definitionOf(each) ?? each;
      if (unit.kind === 'operatorDefinition') own.set(unit.name.text, unit.params.length);
      if (unit.kind === 'functionDefinition' || unit.kind === 'instanceDefinition')
        own.set(unit.name.text, 0);
    }
    const takes = (name: string): number | undefined => {
      const arity = own.get(name);
      if (arity !== undefined) return params.length > 0 ? arity : undefined;
      const slot = scope.find(name);
      if (slot === undefined || slot.instanceParams === 0) return undefined;
      return isSymbol(slot.entry) ? arityOf(slot.entry) - slot.instanceParams : 0;
    };
    const passed = (name: string): readonly OperatorParameter[] =>
      own.has(name) ? params : passedTo(name, elaboration);
    const copies = new Map<Unit, Unit>();
    return (unit) => {
      const copy = copies.get(unit) ?? copyUnit(unit, params, takes, passed);
      copies.set(unit, copy);
      return copy;
    };
  }

  /** `following` returns the later units that define the names of a RECURSIVE. */
  private unit(
    unit: Unit,
    following: (declaration: RecursiveDeclaration) => readonly Unit[],
    to: Elaboration,
  ): void {
    switch (unit.kind) {
      case 'operatorDefinition':
        this.definitions.operator(unit, to.context);
        this.export(unit.name.text, unit.local, to);
        return;
      case 'functionDefinition':
        this.definitions.function(unit, to.context);
        this.export(unit.name.text, unit.local, to);
        return;
      case 'recursive':
        this.definitions.declareRecursive(unit, following(unit), to.context);
        return;
      case 'constants':
        this.constantsUnit(unit, to);
        return;
      case 'variables':
        this.variablesUnit(unit, to);
        return;
      case 'instanceDefinition':
        this.namedInstance(unit, to);
        return;
      case 'instance':
        this.unnamedInstance(unit, to);
        return;
      case 'nestedModule':
        to.nested.set(unit.module.name.text, {
          module: unit.module,
          home: to,
          scope: to.scope.snapshot(),
        });
        return;
      case 'algorithmUnit':
        this.algorithmUnit(unit.algorithm, to);
        return;
      case 'assume':
      case 'skipped':
        this.assumptionOrTheorem(unit, (same) => same, to);
        return;
    }
  }

  /**
   * Resolves an assumption or theorem, defining its name as an operator. `copy` copies it for the current instance. As in
   * TLC, an AXIOM is not evaluated.
   */
  private assumptionOrTheorem(unit: AssumptionOrTheorem, copy: (unit: Unit) => Unit, to: Elaboration): void {
    const definition = definitionOf(unit);
    if (unit.kind === 'skipped') this.resolution.observer?.skipped(unit.span, to.scope);
    if (definition === undefined) {
      if (unit.kind === 'skipped') this.theorems.withoutFormula(unit, to.scope);
      return;
    }
    const copied = copy(definition) as OperatorDefinition;
    const symbol =
      unit.kind === 'skipped'
        ? this.theorems.define(copied, to.context)
        : this.definitions.operator(copied, to.context);
    if (symbol === undefined) return;
    this.assumptionsAndTheorems.add(symbol);
    this.export(definition.name.text, false, to);
    if (unit.kind !== 'assume' || to.instance !== undefined || spanText(unit.span).startsWith('AXIOM'))
      return;
    this.assumptions.push(unit.body);
    this.outline.assumptionNames.push(unit.name?.text);
  }

  /** Resolves the algorithm, and adds the names of its translation to the module. */
  private algorithmUnit(algorithm: Algorithm, to: Elaboration): void {
    const after = this.resolveAlgorithm(algorithm, to.scope, (definitions, scope) => {
      const inner: Elaboration = {
        ...to,
        scope,
        context: { ...to.context, scope, pendingRecursive: new Map() },
      };
      definitions.forEach((definition, index) => {
        this.unit(definition, () => definitions.slice(index + 1), inner);
      });
    });
    for (const name of after.ownNames()) {
      const slot = after.own(name);
      if (slot === undefined) continue;
      to.scope.import(name, slot);
      to.exports.set(name, slot);
    }
  }

  private export(name: string, local: boolean, to: Elaboration): void {
    const slot = to.scope.own(name);
    if (!local && slot !== undefined) to.exports.set(name, slot);
  }

  private constantsUnit(unit: ConstantDeclaration, to: Elaboration): void {
    for (const { name, arity } of unit.constants) {
      if (to.instance !== undefined) {
        this.substitute('constant', name, arity, to.instance, to);
        continue;
      }
      const symbol: ConstantSymbol = { kind: 'constant', name: name.text, span: name.span, arity };
      declare(name, symbol, to.scope, this.resolution);
      this.constants.push(symbol);
      this.export(name.text, false, to);
    }
  }

  private variablesUnit(unit: VariableDeclaration, to: Elaboration): void {
    for (const name of unit.names) {
      if (to.instance !== undefined) {
        this.substitute('variable', name, 0, to.instance, to);
        continue;
      }
      const symbol: VariableSymbol = {
        kind: 'variable',
        name: name.text,
        span: name.span,
        scope: 'module',
        declaration: undefined,
      };
      declare(name, symbol, to.scope, this.resolution);
      this.variables.push(symbol);
      this.export(name.text, false, to);
    }
  }

  /** Binds a constant or variable of an instantiated module, and records that for later checks and overrides. */
  private substitute(
    declared: 'constant' | 'variable',
    name: Name,
    arity: number,
    instance: Instance,
    to: Elaboration,
  ): void {
    this.substituter.substitute(declared, name, arity, instance, to.scope);
    const substitute = to.scope.own(name.text);
    if (substitute === undefined) return;
    // A configuration may override a standard operator under one alias but not under another, so each alias gets a
    // symbol of its own.
    const outer = substitute.entry;
    const slot = {
      ...substitute,
      entry: outer.kind === 'standard' ? { ...outer } : outer,
      declared: name.span,
    };
    to.scope.import(name.text, slot);
    to.substituted.set(name.text, slot);
    const explicit = instance.substitutions.get(name.text);
    this.resolution.find(name.text, (explicit?.name ?? instance.moduleName).span, to.scope);
    if (!isSymbol(slot.entry)) return;
    if (!isSamePlace(slot.entry.span, name.span) || slot.entry.kind === 'operator')
      this.outline.rebindings.push({ prefix: instance.prefix, declaration: name.span });
    const at = (explicit?.value ?? instance.moduleName).span;
    const written = explicit === undefined ? name.text : spanText(at);
    if (isSymbol(outer)) this.outline.aliases.push({ inner: slot.entry, outer, name: written, at });
    const instanceParams = instance.params.length;
    this.resolution.substitutions.push({ declared, name, symbol: slot.entry, at, instance, instanceParams });
  }

  private extend(name: Name, to: Elaboration): void {
    const nested = findNested(name.text, to.parent);
    const cache = to.instance?.extended ?? this.extended;
    let extended = cache.get(name.text);
    if (extended === undefined) {
      if (nested !== undefined && this.loader.isInItself(nested.module, name, to.scope)) return;
      const module = nested?.module ?? this.loader.load(name, to.scope);
      if (module === undefined) return;
      const base = baseScope(nested, to.instance);
      extended = this.elaborate(module, base, nested?.home, to.instance);
      cache.set(name.text, extended);
    }
    // A nested module may extend a module that the enclosing one extends too. Its own copy has the instance's
    // substitutions, so that copy hides the outer one.
    for (const [text, slot] of [...extended.exports, ...extended.substituted]) {
      const outer = to.scope.own(text) === undefined ? to.scope.find(text) : undefined;
      if (outer !== undefined && isSameDeclaration(outer, slot)) to.scope.import(text, slot);
    }
    mergeImports(extended.exports, name, to.scope, to.exports, this.resolution);
    mergeImports(extended.substituted, name, to.scope, to.substituted, this.resolution);
    for (const [text, inner] of extended.nested) if (!to.nested.has(text)) to.nested.set(text, inner);
  }

  private namedInstance(unit: InstanceDefinition, to: Elaboration): void {
    const prefix = `${to.context.prefix}${unit.name.text}!`;
    const members = this.instantiate(unit.module, unit.substitutions, unit.params, prefix, to);
    const entry: InstanceEntry = {
      kind: 'instance',
      name: unit.name.text,
      span: unit.name.span,
      params: unit.params.map((param) => param.arity),
      members: members ?? new Map<string, Slot>(),
    };
    if (members === undefined) to.scope.incomplete = true;
    this.outline.import(to.module, unit.module.text, [unit.name.text], 'named instance');
    declare(unit.name, entry, to.scope, this.resolution, { instanceParams: to.context.instanceParams });
    this.export(unit.name.text, unit.local, to);
  }

  /** The definitions of an instance inside a LET belong to that LET, since its substitutions may use local names. */
  private instanceInLet(unit: InstanceDefinition, context: DefinitionContext): void {
    const { current } = this;
    if (current === undefined) {
      context.scope.incomplete = true;
      this.loader.notFound(unit.module, context.scope);
      return;
    }
    this.namedInstance(unit, {
      ...current,
      scope: context.scope,
      context,
      exports: new Map(),
      around: current,
    });
  }

  private unnamedInstance(unit: InstanceUnit, to: Elaboration): void {
    const params = to.instance?.privateParams ?? [];
    const members = this.instantiate(unit.module, unit.substitutions, params, to.context.prefix, to);
    if (members === undefined) return;
    this.outline.import(
      to.module,
      unit.module.text,
      members.keys(),
      unit.local ? 'local instance' : 'instance',
    );
    mergeImports(
      members,
      unit.module,
      to.scope,
      unit.local ? new Map<string, Slot>() : to.exports,
      this.resolution,
    );
  }

  /**
   * Returns a module's definitions for one instance, copying all but standard operators. Returns undefined if the
   * module is missing.
   */
  private instantiate(
    name: Name,
    substitutions: readonly Substitution[],
    params: readonly OperatorParameter[],
    prefix: string,
    to: Elaboration,
  ): Exports | undefined {
    const nested = findNested(name.text, to);
    if (nested !== undefined && this.loader.isInItself(nested.module, name, to.scope)) return undefined;
    const loaded = nested?.module ?? this.loader.load(name, to.scope);
    const module = loaded === undefined ? undefined : this.withoutAlgorithm(loaded, name);
    if (module === undefined || !this.loader.mayCopy(module, name, to.scope)) return undefined;
    const instance: ModuleInstance = {
      moduleName: name,
      prefix,
      params,
      privateParams: instanceParameters(params, prefix),
      substitutions: new Map(substitutions.map((substitution) => [substitution.name.text, substitution])),
      used: new Set(),
      outer: to,
      passedOutside: (text) => passedTo(text, to.around ?? to),
      extended: new Map(),
    };
    const base = baseScope(nested, instance);
    const result = this.elaborate(module, base, nested?.home, instance).exports;
    for (const substitution of substitutions) {
      if (!instance.used.has(substitution.name.text)) this.nothingToSubstitute(substitution, name);
    }
    return result;
  }

  /** Instantiating a module with an algorithm instantiates its TLA+ translation. */
  private withoutAlgorithm(module: Module, at: Name): Module | undefined {
    if (!module.units.some(({ kind }) => kind === 'algorithmUnit')) return module;
    const translated = this.loader.translated(module);
    if (translated === undefined) {
      this.resolution.report(
        errorAt(
          'MP801',
          at.span,
          `Module ${at.text} contains an algorithm without a translation, so there is nothing to instantiate.`,
          { hint: 'Translate it to TLA+ with pcal.trans, or extend it instead.' },
        ),
      );
    }
    return translated;
  }

  private nothingToSubstitute(substitution: Substitution, module: Name): void {
    this.resolution.report(
      errorAt(
        'MP201',
        substitution.name.span,
        `Module ${module.text} has no constant or variable ${substitution.name.text}.`,
        { hint: `Remove the substitution, or use a name that ${module.text} declares.` },
      ),
    );
  }
}

/** The root scope of every module. It has `defaultInitValue`, which pcal.trans declares for uninitialised variables. */
function outermostScope(): Scope {
  const scope = new Scope(undefined);
  scope.define('defaultInitValue', defaultInitValue, { shadowable: true });
  return scope;
}

const defaultInitValue: TranslationSymbol = {
  kind: 'translation',
  name: 'defaultInitValue',
  span: undefined,
  arity: 0,
};

/** The names that a module sees before its own. For a nested one, they include the instance parameters around a LET. */
function baseScope(nested: NestedModule | undefined, instance: ModuleInstance | undefined): Scope {
  if (nested === undefined) return outermostScope();
  const scope = new Scope(nested.scope);
  for (let outer = instance?.outer; outer !== undefined; outer = outer.instance?.outer)
    for (const { name } of outer.around?.instance?.privateParams ?? []) {
      const slot = outer.scope.find(name.text);
      if (slot !== undefined) scope.import(name.text, slot);
    }
  return scope;
}

/**
 * The instance parameters that a name takes, under the names that they have in `from`. The parameters of an inner
 * instance begin with those of the instance around it, so the result is a prefix of one such list.
 */
function passedTo(name: string, from: Elaboration): readonly OperatorParameter[] {
  const slot = from.scope.find(name);
  let home = from;
  while (home.parent !== undefined && home.scope.own(name) !== slot) home = home.parent;
  let holder = from.instance;
  for (let inner = holder; inner !== undefined && inner !== home.instance; inner = inner.outer.instance)
    if (inner.outer.around !== undefined) holder = inner.outer.instance;
  return holder?.privateParams.slice(0, slot?.instanceParams ?? 0) ?? [];
}

function findNested(name: string, from: Elaboration | undefined): NestedModule | undefined {
  return from === undefined ? undefined : (from.nested.get(name) ?? findNested(name, from.parent));
}
