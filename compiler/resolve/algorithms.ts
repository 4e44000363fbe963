/**
 * Resolves an algorithm. The hard part is that each of its sections sees different names:
 *
 *     part                            sees, besides the module's earlier names
 *     define                          all globals, `pc` and `stack`
 *     a global's initial value        earlier globals, and `define`
 *     PlusCal process or procedure    globals, `define`, and the locals of every body
 *     MPCal process                   globals, `define`, and its own locals
 *     archetype, MPCal procedure      `define`, and its own parameters and locals
 *     mapping macro                   `define`, `$variable`, and `$value` in its write body
 *     the rest of the module          the names that the TLA+ translation would declare
 *
 * PlusCal bodies see each other's locals because pcal.trans makes them all variables of the module. MPCal forbids
 * globals in archetypes, so that all shared state passes through `ref` parameters. Procedures that serve only plain
 * processes are exempt (`isPlusCalProcedure`).
 *
 * `AlgorithmResolver` builds a scope for each row. A name that is out of reach gets a hidden entry, which explains the
 * rule. The targets of `goto` and `call` are not bound here. `compiler/analyze` checks them.
 */
import { errorAt, relatedAt, warningAt } from '../diagnostics/index.ts';
import { spanText } from '../source/index.ts';
import { innerStatements } from '../syntax/index.ts';
import type {
  Algorithm,
  ArchetypeDefinition,
  InstanceDeclaration,
  MappingMacroDefinition,
  Name,
  Parameter,
  ProcedureDefinition,
  ProcessDefinition,
  Statement,
  StateVariable,
} from '../syntax/index.ts';
import { withAddedLabels } from './added-labels.ts';
import type { ExpressionResolver } from './expressions.ts';
import { checkMacroDefinitions } from './macro-checks.ts';
import type { OfferedMacros, OfferedProcedures, ResolveDefine } from './modules.ts';
import { isPlusCalProcedure, mpcalNames, shownName, variablesPassedTo } from './mpcal-names.ts';
import { declare } from './names.ts';
import { pluscalNames, renameLabels } from './pluscal-names.ts';
import type { PlusCalNames } from './pluscal-names.ts';
import type { Resolution } from './resolution.ts';
import { Scope } from './scope.ts';
import { StatementResolver } from './statements.ts';
import type { ArchetypeParameterSymbol, SelfSymbol, VariableSymbol } from './symbols.ts';
import { defineControlVariables, defineForBodies, defineForModule, isFree } from './translation-scope.ts';
import { reservedNames } from './translation-table.ts';

/** Resolves an algorithm. Returns it with macros expanded, and the scope that its translation provides to later units. */
export function resolveAlgorithm(
  algorithm: Algorithm,
  scope: Scope,
  define: ResolveDefine,
  expressions: ExpressionResolver,
  resolution: Resolution,
  offers: BuiltInOffers,
): { readonly algorithm: Algorithm; readonly after: Scope } {
  const whole = withCalledProcedures(algorithm, offers.offeredProcedures);
  return new AlgorithmResolver(whole, scope, expressions, resolution).resolve(define, offers);
}

/** What the extended built-in modules offer to an algorithm. */
interface BuiltInOffers {
  readonly offeredMacros: OfferedMacros;
  readonly offeredProcedures: OfferedProcedures;
}

/** Adds the offered procedures that a Modular PlusCal algorithm calls and does not define itself. */
function withCalledProcedures(algorithm: Algorithm, offered: OfferedProcedures): Algorithm {
  if (offered.size === 0 || algorithm.dialect !== 'mpcal') return algorithm;
  const { macros, procedures, archetypes, processes } = algorithm;
  const calledIn = (statements: readonly Statement[]): string[] =>
    statements.flatMap((one) =>
      one.kind === 'call' ? [one.procedure.text] : calledIn(innerStatements(one)),
    );
  const called = new Set(
    [...macros, ...procedures, ...archetypes, ...processes].flatMap(({ body }) => calledIn(body)),
  );
  for (const { name } of procedures) called.delete(name.text);
  const added = [...offered.keys()].filter(({ name }) => called.has(name.text));
  return added.length === 0 ? algorithm : { ...algorithm, procedures: [...procedures, ...added] };
}

class AlgorithmResolver {
  private readonly algorithm: Algorithm;
  /** The module's scope at the place of the algorithm. */
  private readonly outer: Scope;
  private readonly expressions: ExpressionResolver;
  private readonly resolution: Resolution;
  private readonly statements: StatementResolver;
  private readonly isMpcal: boolean;
  /** The global variables, the `define` operators, `pc` and `stack`. */
  private readonly globals: Scope;
  /** The scope of archetypes, MPCal procedures and mapping macros, in which global variables are hidden. */
  private readonly withoutGlobals: Scope;
  /** Variables and parameters of processes, procedures and archetypes, by declaration. */
  private readonly locals = new Map<object, VariableSymbol | ArchetypeParameterSymbol>();
  /** The module-level names of PlusCal locals and labels. Undefined in MPCal, where each body has its own namespace. */
  private readonly pluscalNames: PlusCalNames | undefined;
  /** The module-level names of MPCal locals. */
  private mpcalNames: ReadonlyMap<object, string> = new Map();

  constructor(algorithm: Algorithm, outer: Scope, expressions: ExpressionResolver, resolution: Resolution) {
    this.algorithm = algorithm;
    this.outer = outer;
    this.expressions = expressions;
    this.resolution = resolution;
    this.isMpcal = algorithm.dialect === 'mpcal';
    this.pluscalNames = this.isMpcal ? undefined : pluscalNames(algorithm);
    this.globals = new Scope(this.withoutLocals());
    this.withoutGlobals = new Scope(outer);
    const macros = new Map(algorithm.macros.map((macro) => [macro.name.text, macro]));
    this.statements = new StatementResolver(expressions, resolution, macros, this.isMpcal);
  }

  resolve(
    define: ResolveDefine,
    { offeredMacros, offeredProcedures }: BuiltInOffers,
  ): { readonly algorithm: Algorithm; readonly after: Scope } {
    const { algorithm } = this;
    this.reportDuplicates();
    this.resolution.report(...checkMacroDefinitions(algorithm.macros, !this.isMpcal));
    this.declareGlobals();
    define(algorithm.define, this.globals);
    this.initialiseGlobals();
    this.hideGlobals();

    this.makeLocals();
    const sharedByProcesses = this.sharedByProcesses();
    const withOtherLocals = this.withOtherBodiesLocals(sharedByProcesses);
    for (const macro of algorithm.macros)
      this.resolution.observer?.deferred(macro, this.withSelf(withOtherLocals));
    const procedureBase = (procedure: ProcedureDefinition): Scope =>
      offeredProcedures.get(procedure) ??
      (this.isMpcal && !isPlusCalProcedure(procedure, algorithm) ? this.withoutGlobals : withOtherLocals);
    const archetypes = algorithm.archetypes.map((archetype) =>
      this.body(archetype, this.withSelf(this.withoutGlobals)),
    );
    // The procedures of a single-process PlusCal algorithm have no `self`.
    const hasSelf = this.isMpcal || algorithm.processes.length > 0;
    const procedures = algorithm.procedures.map((procedure) => {
      const base = procedureBase(procedure);
      return this.body(procedure, hasSelf ? this.withSelf(base) : base);
    });
    const mappingMacros = [
      ...algorithm.mappingMacros.map((macro) => this.mappingMacro(macro, this.withoutGlobals)),
      ...this.usedMacros(offeredMacros),
    ];
    const processBase = this.isMpcal ? sharedByProcesses : withOtherLocals;
    const processes = algorithm.processes.map((process) => this.process(process, processBase));
    const instances = algorithm.instances.map((instance) => this.instance(instance));
    const body = algorithm.body === undefined ? undefined : this.statements.all(algorithm.body, processBase);

    const resolved: Algorithm = {
      ...algorithm,
      archetypes,
      procedures,
      mappingMacros,
      processes,
      instances,
      body,
    };
    const labelled = withAddedLabels(resolved, this.resolution);
    return { algorithm: labelled, after: this.after(labelled) };
  }

  /**
   * The scope around the algorithm. It has hidden entries for locals, to explain why definitions and globals cannot use
   * them.
   */
  private withoutLocals(): Scope {
    const scope = new Scope(this.outer);
    const { processes, procedures, archetypes } = this.algorithm;
    for (const [kind, bodies] of [
      ['process', processes],
      ['archetype', archetypes],
      ['procedure', procedures],
    ] as const)
      for (const { name: owner, variables, ...rest } of bodies)
        for (const { name } of ['params' in rest ? rest.params : [], variables].flat()) {
          if (scope.find(name.text) !== undefined) continue;
          scope.define(name.text, {
            kind: 'hidden',
            name: name.text,
            span: name.span,
            message: `${name.text} is a local of ${kind} ${owner.text} and is not visible here.`,
            hint: 'Move the definition below the algorithm, or make the variable global.',
          });
        }
    for (const name of reservedNames('abbreviation', this.algorithm))
      if (scope.find(name) === undefined)
        scope.define(name, {
          kind: 'hidden',
          name,
          span: undefined,
          message: `The translation defines ${name} after the define section, so it is not visible here.`,
          hint: 'Move the definition below the algorithm.',
        });
    return scope;
  }

  /** Reports macros, procedures, archetypes, mapping macros and processes with duplicate names. */
  private reportDuplicates(): void {
    const { macros, procedures, archetypes, mappingMacros, processes, instances } = this.algorithm;
    const groups: readonly (readonly [string, readonly { readonly name: Name }[]])[] = [
      ['Macro', macros],
      ['Procedure', procedures],
      ['Archetype', archetypes],
      ['Mapping macro', mappingMacros],
      ['Process', [...processes, ...instances]],
    ];
    for (const [what, definitions] of groups) {
      reportRepeated(
        definitions.map((definition) => definition.name),
        what,
        this.resolution,
      );
    }
    for (const macro of macros) {
      reportRepeated(
        macro.params.map((param) => param.name),
        'Parameter',
        this.resolution,
      );
    }
  }

  private declareGlobals(): void {
    for (const variable of this.algorithm.variables) {
      declare(variable.name, variableSymbol(variable, 'global'), this.globals, this.resolution);
    }
    defineControlVariables(this.algorithm, this.globals);
  }

  /**
   * `define` operators may use any global. An initialiser may use those operators, but only the globals declared before
   * it.
   */
  private initialiseGlobals(): void {
    const { variables } = this.algorithm;
    const scope = new Scope(this.globals);
    defineForBodies(this.algorithm, scope);
    this.hideUntilDeclared(variables, scope);
    for (const { name, initial } of variables) {
      this.initialValue(initial, scope);
      const declared = this.globals.own(name.text);
      if (declared !== undefined) scope.import(name.text, declared);
    }
  }

  /** A local is visible after its declaration, so an initialiser may use only earlier ones. */
  private localVariables(variables: readonly StateVariable[], scope: Scope): void {
    this.hideUntilDeclared(variables, scope);
    variables.forEach((variable) => {
      this.initialValue(variable.initial, scope);
      this.warnOfGlobal(variable.name);
      const symbol = this.locals.get(variable);
      if (symbol !== undefined) {
        declare(variable.name, symbol, scope, this.resolution, this.localOptions(variable.name));
      }
    });
  }

  private initialValue(initial: StateVariable['initial'], scope: Scope): void {
    if (initial !== undefined) this.expressions.expression(initial.value, scope);
  }

  /** Hides each variable until its declaration replaces the hidden entry. */
  private hideUntilDeclared(variables: readonly { readonly name: Name }[], scope: Scope): void {
    for (const { name } of variables) {
      if (scope.own(name.text) !== undefined) continue;
      scope.define(name.text, {
        kind: 'hidden',
        name: name.text,
        span: name.span,
        message: `${name.text} is declared later.`,
        hint: 'Reorder the declarations. An initial value can only use variables declared before it.',
      });
    }
  }

  /** MPCal locals have their own namespace. PlusCal locals become module variables, so they may shadow only variables. */
  private localOptions(name: Name): { readonly shadowable: boolean; readonly hides: boolean } {
    const isGlobal = this.globals.own(name.text)?.entry.kind === 'variable';
    return { shadowable: this.isMpcal, hides: this.isMpcal || isGlobal };
  }

  /** Warns if a plain PlusCal local shadows a global variable. */
  private warnOfGlobal(name: Name): void {
    const hidden = this.globals.own(name.text)?.entry;
    if (this.isMpcal || hidden?.kind !== 'variable') return;
    const related = relatedAt(hidden.span, 'the variable');
    const message = `${name.text} is a variable of the algorithm, so pcal.trans rejects a local of this name.`;
    this.resolution.report(warningAt('MP908', name.span, message, { related, hint: 'Choose another name.' }));
  }

  /** Fills `withoutGlobals`: it shares the operators of `define`, and hides the variables. */
  private hideGlobals(): void {
    for (const name of this.globals.ownNames()) {
      const slot = this.globals.own(name);
      if (slot === undefined) continue;
      if (slot.entry.kind !== 'variable' && slot.entry.kind !== 'translation') {
        this.withoutGlobals.import(name, slot);
        continue;
      }
      const isVariable = slot.entry.kind === 'variable';
      this.withoutGlobals.define(name, {
        kind: 'hidden',
        name,
        span: slot.entry.span,
        message: isVariable
          ? `${name} is a global variable, which archetypes, procedures and mapping macros cannot see.`
          : `${name} belongs to the translation, which archetypes, procedures and mapping macros cannot see.`,
        hint: isVariable
          ? `Pass it as a parameter: ref ${name} in the parameters of the archetype and in the arguments of its instances.`
          : undefined,
      });
    }
  }

  /** The scope that processes share, without their own locals. */
  private sharedByProcesses(): Scope {
    const scope = new Scope(this.globals);
    defineForBodies(this.algorithm, scope);
    return scope;
  }

  /**
   * Adds the locals of other bodies, which PlusCal makes visible to processes and procedures. They may be shadowed.
   * Archetype locals stay private.
   */
  private withOtherBodiesLocals(base: Scope): Scope {
    const scope = new Scope(base);
    for (const symbol of this.locals.values()) {
      if (this.isMpcal && (symbol.kind !== 'variable' || symbol.scope !== 'process')) continue;
      if (isFree(symbol.name, scope)) scope.define(symbol.name, symbol, { shadowable: true });
    }
    return scope;
  }

  /** Creates the symbols of all locals up front, because PlusCal bodies can see each other's. */
  private makeLocals(): void {
    if (this.isMpcal) this.mpcalNames = mpcalNames(this.algorithm, (name) => !isFree(name, this.globals));
    const { processes, procedures, archetypes } = this.algorithm;
    for (const process of processes) this.makeVariables(process.variables, 'process');
    for (const [owner, definitions] of [
      ['procedure', procedures],
      ['archetype', archetypes],
    ] as const) {
      for (const { params, variables } of definitions) {
        for (const param of params)
          this.locals.set(
            param,
            bodyParameterSymbol(param, owner, this.pluscalNames?.of(param), this.mpcalNames.get(param)),
          );
        this.makeVariables(variables, owner);
      }
    }
  }

  private makeVariables(variables: readonly StateVariable[], scopeKind: VariableSymbol['scope']): void {
    for (const variable of variables)
      this.locals.set(
        variable,
        variableSymbol(variable, scopeKind, this.pluscalNames?.of(variable), this.mpcalNames.get(variable)),
      );
  }

  /** A new scope with a symbol of its own for `self`. */
  private withSelf(base: Scope, name = 'self'): Scope {
    const scope = new Scope(base);
    scope.define(name, selfSymbol(name));
    return scope;
  }

  private body<T extends ArchetypeDefinition | ProcedureDefinition>(definition: T, base: Scope): T {
    const scope = new Scope(base);
    reportRepeated(
      [...definition.params, ...(this.isMpcal ? definition.variables : [])].map(({ name }) => name),
      'Name',
      this.resolution,
    );
    for (const param of definition.params) this.parameter(param, scope);
    this.localVariables(definition.variables, scope);
    return { ...definition, body: this.statementsOf(definition.body, scope) };
  }

  private parameter(param: Parameter, scope: Scope): void {
    this.initialValue(param.initial, scope);
    this.warnOfGlobal(param.name);
    const symbol = this.locals.get(param);
    if (symbol === undefined) return;
    scope.define(param.name.text, symbol, { shadowable: this.isMpcal });
    this.resolution.declarations.set(param.name, symbol);
  }

  /** Resolves the offered macros that a clause names and that the algorithm does not define itself. */
  private usedMacros(offered: OfferedMacros): readonly MappingMacroDefinition[] {
    const { instances, mappingMacros } = this.algorithm;
    const used = new Set(instances.flatMap(({ mappings }) => mappings.map(({ macro }) => macro.text)));
    for (const { name } of mappingMacros) used.delete(name.text);
    return [...offered].flatMap(([name, { macro, scope }]) =>
      used.has(name) ? [this.mappingMacro(macro, scope)] : [],
    );
  }

  private mappingMacro(macro: MappingMacroDefinition, base: Scope): MappingMacroDefinition {
    const read = this.withSelf(base);
    read.define('$variable', { kind: 'special', name: '$variable', span: undefined });
    const write = new Scope(read);
    write.define('$value', { kind: 'special', name: '$value', span: undefined });
    return {
      ...macro,
      read: this.statements.all(macro.read, read),
      write: this.statements.all(macro.write, write),
    };
  }

  private process(process: ProcessDefinition, base: Scope): ProcessDefinition {
    this.expressions.expression(process.id, this.globals);
    const scope = new Scope(base);
    if (process.relation === '\\in' || this.isMpcal) scope.define('self', selfSymbol('self'));
    else {
      scope.define('self', {
        kind: 'hidden',
        name: 'self',
        span: process.name.span,
        message: `A process with a single identity, such as ${process.name.text}, has no self.`,
        hint: `Use a singleton set to get self: ${this.processHead(process)}.`,
      });
    }
    const inner = new Scope(scope);
    if (this.isMpcal) {
      reportRepeated(
        process.variables.map(({ name }) => name),
        'Variable',
        this.resolution,
      );
    }
    this.localVariables(process.variables, inner);
    return { ...process, body: this.statementsOf(process.body, inner) };
  }

  /** Returns `process (P \in {9})` for `process (P = 9)`, in the algorithm's syntax. */
  private processHead({ name, id }: ProcessDefinition): string {
    const head = `${name.text} \\in {${spanText(id.span)}}`;
    return this.algorithm.syntax === 'c' ? `process (${head})` : `process ${head}`;
  }

  /** Resolves a body, expanding its macros and giving its labels their module-level names. */
  private statementsOf(body: readonly Statement[], scope: Scope): readonly Statement[] {
    return renameLabels(
      this.statements.all(body, scope),
      this.pluscalNames?.labelsOf(body) ?? new Map<string, string>(),
    );
  }

  /** In the arguments of an instance the process name denotes `self`. */
  private instance(instance: InstanceDeclaration): InstanceDeclaration {
    this.expressions.expression(instance.id, this.globals);
    const scope = this.withSelf(this.globals);
    scope.define(instance.name.text, selfSymbol(instance.name.text), { declared: instance.name.span });
    for (const argument of instance.args) this.statements.callArgument(argument, scope);
    return instance;
  }

  /** The scope that the translation provides to the rest of the module. */
  private after(algorithm: Algorithm): Scope {
    const scope = new Scope(this.outer);
    for (const name of this.globals.ownNames()) {
      const slot = this.globals.own(name);
      if (slot !== undefined && !slot.shadowable) scope.import(name, slot);
    }
    const unnamed: (VariableSymbol | ArchetypeParameterSymbol)[] = [];
    for (const [declaration, symbol] of this.locals) {
      if (this.isMpcal && !this.mpcalNames.has(declaration)) unnamed.push(symbol);
      else if (scope.claimed(shownName(symbol)) === undefined)
        scope.define(shownName(symbol), symbol, { shadowable: this.isMpcal });
    }
    defineForModule(algorithm, scope, this.resolution);
    for (const symbol of unnamed) this.hideFromFormulas(symbol, scope);
    return scope;
  }

  /** Hides a parameter that always refers to a global, or a local of an archetype without instances. */
  private hideFromFormulas(symbol: VariableSymbol | ArchetypeParameterSymbol, scope: Scope): void {
    const { name, span } = symbol;
    if (scope.find(name) !== undefined) return;
    const given = symbol.kind === 'variable' ? [] : variablesPassedTo(symbol.declaration, this.algorithm);
    scope.define(name, {
      kind: 'hidden',
      name,
      span,
      message:
        given.length > 0
          ? `${name} is a ref parameter, which formulas cannot refer to.`
          : `${name} is a local of an archetype that has no instance.`,
      hint:
        given.length > 0
          ? `Write ${given.join(' or ')}, the variable that it refers to.`
          : 'Instantiate the archetype: `process (P = 1) == instance A();`.',
    });
  }
}

function variableSymbol(
  declaration: StateVariable,
  scope: VariableSymbol['scope'],
  visible?: string,
  shown?: string,
): VariableSymbol {
  const { name } = declaration;
  return {
    kind: 'variable',
    name: visible ?? name.text,
    ...shownAs(shown),
    span: name.span,
    scope,
    declaration,
  };
}

function bodyParameterSymbol(
  declaration: Parameter,
  owner: 'archetype' | 'procedure',
  visible?: string,
  shown?: string,
): ArchetypeParameterSymbol {
  const { name, ref, arity } = declaration;
  return {
    kind: 'archetypeParameter',
    name: visible ?? name.text,
    ...shownAs(shown),
    span: name.span,
    owner,
    ref,
    arity,
    declaration,
  };
}

function shownAs(shown: string | undefined): { readonly shown?: string } {
  return shown === undefined ? {} : { shown };
}

function selfSymbol(name: string): SelfSymbol {
  return { kind: 'self', name, span: undefined };
}

/** Reports MP203 for every repeated name in the list. */
function reportRepeated(names: readonly Name[], what: string, resolution: Resolution): void {
  const seen = new Map<string, Name>();
  for (const name of names) {
    const earlier = seen.get(name.text);
    if (earlier === undefined) seen.set(name.text, name);
    else {
      resolution.report(
        errorAt('MP203', name.span, `${what} ${name.text} is already declared.`, {
          related: [{ span: earlier.span, message: 'declared here' }],
          hint: 'Choose another name.',
        }),
      );
    }
  }
}
