/**
 * All the emitters of one module share a `ModuleContext`. Code for one expression may need things elsewhere in the
 * file: an import, a site, a hoisted literal, or the lazy variant of an operator. The emitter asks the context, and
 * gets a name at once. The context records the request, and the declarations are written after all the code that uses
 * them.
 *
 * The context also selects the target. A program has `typed` code. A model has untyped code and a `state`. A standalone
 * expression has neither.
 *
 * Names are given out first come, first served. So exports must be declared before private names.
 */
import type { ConstantSymbol, OperatorDefinitionSymbol } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';
import type { CoreArgument, CoreDefinition, DefinitionSymbol } from '../../lower/index.ts';
import { definitionChildren } from '../../lower/index.ts';
import type { Definitions } from '../definitions.ts';
import { hasEffects, impureDefinitions } from '../impurity.ts';
import type { Doc } from '../../layout/index.ts';
import { functionNameFor, identifierFor, tagOf, uniqueName } from '../text/names.ts';
import { LineAnchors } from './line-anchors.ts';
import { SiteTable } from './site-table.ts';
import { standardFunctionsIn } from '../expressions/standard-operators.ts';
import type { StateEmitting } from '../expressions/state-emitting.ts';
import { LazyValues } from '../expressions/lazy-values.ts';
import { Strictness } from '../expressions/strictness.ts';
import { StaticTypes } from '../expressions/static-types.ts';

/** Names of the runtime that the emitter itself uses. */
const runtimeValues = [
  'BLOCKED', 'DONE', 'applyFunction', 'asBoolean', 'asSet', 'bigUnion', 'Bool', 'cartesianProduct', 'choose', 'countWhere',
  'defaultInitValue', 'difference', 'differenceWith', 'domain', 'elementAt', 'elementCount', 'elements', 'emptySet', 'emptyTuple', 'environmentVariable', 'equals',
  'evaluatedEarly', 'except', 'exceptPath', 'exists', 'fail', 'failAssertion', 'fieldOf', 'forAll', 'Frame', 'functionSet', 'inDomain',
  'inFiltered', 'inInterval',
  'intersection', 'LateReads', 'lazy', 'makeFunction', 'makeFunctionMany', 'makeRecord', 'makeRecordSet', 'makeRecursiveFunction', 'makeSet', 'mayOutlast',
  'makeTuple', 'memberOf', 'mergeWithPair', 'notEquals', 'notMemberOf', 'powerSet', 'recordMaker', 'recordShape', 'setFilter', 'setMap',
  'setMapMany', 'setOnDemand', 'site', 'Str', 'subsetOf', 'tupleComponents', 'union', 'unionOfMap', 'unionWith',
  'filterWithout', 'makeRestriction', 'narrowChoice', 'timedComparison', 'timedDivision', 'timedExists', 'timedFilter', 'timedForAll',
  'fromValue', 'plainOperators', 'schema', 'withConstants',
] as const; // prettier-ignore
const runtimeTypes = [
  'ArchetypeInterface', 'MPCalArchetype', 'MPCalJumpTable', 'MPCalModule', 'MPCalProcTable', 'Resource', 'Value',
] as const; // prettier-ignore

/** Types that only factories and exported types need. Their names are not reserved, so locals may use them. */
type BindingType =
  | 'Indexed'
  | 'MPCalContext'
  | 'MPCalContextConfig'
  | 'MPCalSystem'
  | 'MPCalVariable'
  | 'Plain'
  | 'Readable'
  | 'Schema'
  | 'Writable';

export type RuntimeValue = (typeof runtimeValues)[number];
export type RuntimeType = (typeof runtimeTypes)[number];

/** The generated names of a definition. */
export interface OperatorNames {
  readonly name: string;
  readonly lazyName: string;
}

export class ModuleContext {
  /** True for TypeScript, false for plain JavaScript. */
  readonly typed: boolean;
  readonly sites: SiteTable;
  readonly strictness: Strictness;
  readonly lazyValues: LazyValues;
  readonly types: StaticTypes;
  /** All definitions that the code may use, including those of LETs. */
  readonly definitions: Definitions;
  /** The constants without parameters, in the order of `iface.constants`. */
  readonly constants: readonly ConstantSymbol[];
  /** The constants with parameters, in the order of `iface.constantOperators`. */
  readonly constantOperators: readonly ConstantSymbol[];
  /** Maps each runtime export in use to its local name. */
  readonly imports = new Map<string, string>();
  readonly typeImports = new Map<string, string>();
  /** Emits variables, primes and the names of the translation. Without it they are unsupported. */
  state: StateEmitting | undefined;
  /** In a model, the expression that runs before each call of a recursive operator. */
  recursionCounter: string | undefined;
  /**
   * In a model, the parameters and locals whose values are tested against annotations, each with its name in the
   * annotation.
   */
  checked: ReadonlyMap<object, string> = new Map();
  /** The parameters that a mapping macro may apply to. */
  withMacros: ReadonlySet<object> = new Set();
  /** Hoisted values and record makers by key, in order of first use. */
  readonly hoisted = new Map<string, { readonly name: string; readonly initializer: Doc }>();
  readonly usedConstants = new Set<ConstantSymbol>();
  readonly usedLabels = new Set<string>();
  /** Operators whose lazy variant is called, in the order of first use. */
  readonly lazyOperators = new Set<OperatorDefinitionSymbol>();
  /**
   * The module-level names so far. `iface` and `frame` are taken from the start, because functions have them as
   * parameters.
   */
  private readonly names = new Set(['iface', 'frame']);
  /** The runtime's names that the module may come to import. No local may shadow them. */
  private readonly reserved: ReadonlySet<string>;
  private readonly operatorNames = new Map<DefinitionSymbol, OperatorNames>();
  private readonly constantNames = new Map<ConstantSymbol, string>();
  private readonly sectionNames = new Map<string, string>();
  private readonly nextNumbers = new Map<string, number>();
  /**
   * The caches of `hasEffects` and `isImpure`. They differ only in a model, where printing alone does not count as
   * impure.
   */
  private effectful: ReadonlySet<CoreDefinition> | undefined;
  private impure: ReadonlySet<CoreDefinition> | undefined;

  /** `cores` has every expression of the module outside its definitions. */
  constructor(
    definitions: Definitions,
    cores: readonly CoreArgument[],
    constants: readonly ConstantSymbol[],
    typed: boolean,
    anchors = new LineAnchors(),
  ) {
    this.typed = typed;
    const all = [...cores, ...[...definitions.values()].flatMap(definitionChildren)];
    this.reserved = new Set([...runtimeValues, ...runtimeTypes, ...standardFunctionsIn(all)]);
    this.sites = new SiteTable(anchors);
    this.definitions = definitions;
    this.strictness = new Strictness(definitions, all);
    this.lazyValues = new LazyValues(definitions, this.strictness);
    this.types = new StaticTypes(definitions);
    this.constants = constants.filter((constant) => constant.arity === 0);
    this.constantOperators = constants.filter((constant) => constant.arity > 0);
  }

  /** True if a constant definition must be evaluated at every use. In a model, as in TLC, one that only prints is evaluated once. */
  isImpure(definition: CoreDefinition): boolean {
    this.impure ??= impureDefinitions(this.definitions, this.state === undefined ? undefined : 'prints');
    return this.impure.has(definition);
  }

  /** True if evaluating the expression may print, draw at random or use a register. */
  hasEffects(core: CoreArgument): boolean {
    this.effectful ??= impureDefinitions(this.definitions);
    return hasEffects(core, this.definitions, this.effectful);
  }

  // --- names of the module ---

  /** Declares a fresh module-level name. Names that must stay unchanged are declared first. */
  declare(hint: string): string {
    const name = uniqueName(hint, (candidate) => this.names.has(candidate), this.nextNumbers);
    this.names.add(name);
    return name;
  }

  declareOperator(symbol: DefinitionSymbol): void {
    const name = this.declare(functionNameFor(symbol.name));
    this.operatorNames.set(symbol, { name, lazyName: `${name}$lazy` });
  }

  declareConstant(symbol: ConstantSymbol): void {
    this.constantNames.set(symbol, this.declare(functionNameFor(symbol.name)));
  }

  operator(symbol: DefinitionSymbol): OperatorNames {
    const names = this.operatorNames.get(symbol);
    if (names === undefined)
      throw new Error(`emitting: the operator ${symbol.name} is not part of the module`);
    return names;
  }

  /** The name of the function that reads a constant. Asking for it marks the constant as used. */
  constantAccessor(symbol: ConstantSymbol): string {
    const name = this.constantNames.get(symbol);
    if (name === undefined)
      throw new Error(`emitting: the constant ${symbol.name} is not part of the module`);
    this.usedConstants.add(symbol);
    return name;
  }

  /** True if a local name would shadow a module-level one. */
  readonly isTaken = (name: string): boolean => this.names.has(name) || this.reserved.has(name);

  // --- the runtime ---

  /** Imports a runtime export, and returns its local name. If the spec has taken the name, the import gets a `$`. */
  use(name: RuntimeValue): string {
    return this.useStandard(name);
  }

  /** Like `use`, for a name that is not in `runtimeValues`, such as the function of a standard operator. */
  useStandard(name: string): string {
    return this.import(this.imports, name);
  }

  useType(name: RuntimeType | BindingType): string {
    return this.import(this.typeImports, name);
  }

  private import(imports: Map<string, string>, name: string): string {
    const known = imports.get(name);
    if (known !== undefined) return known;
    const local = this.names.has(name) ? `${name}$` : name;
    imports.set(name, local);
    return local;
  }

  /** The name of the constant that gives this position of the spec to run-time errors. */
  site(span: Span): string {
    return this.sites.nameOf(span);
  }

  // --- types ---

  /** `: Value`, or nothing in plain JavaScript. */
  annotation(type: Doc): Doc {
    return this.typed ? [': ', type] : '';
  }

  valueAnnotation(): Doc {
    return this.typed ? `: ${this.useType('Value')}` : '';
  }

  /** ` as T`, or nothing in plain JavaScript. */
  assertion(type: string): Doc {
    return this.typed ? ` as ${type}` : '';
  }

  // --- hoisted constants ---

  /**
   * Moves a value to a module-level constant, and returns its name. Calls with the same `key` share one constant.
   * `kind` begins the name.
   */
  hoist(kind: string, key: string, initializer: Doc): string {
    const known = this.hoisted.get(key);
    if (known !== undefined) return known.name;
    const name = this.declare(`${kind}$${tagOf(key)}`);
    this.hoisted.set(key, { name, initializer });
    return name;
  }

  // --- sections ---

  /** Names the function of a section. */
  declareSection(owner: string, label: string): string {
    const name = this.declare(`${identifierFor(owner)}_${label}`);
    this.sectionNames.set(`${owner}.${label}`, name);
    return name;
  }

  /** The constant that holds a section's index in the jump table. */
  label(owner: string, label: string): string {
    const section = this.sectionNames.get(`${owner}.${label}`);
    if (section === undefined) throw new Error(`emitting: no section ${owner}.${label}`);
    return this.labelConstant(section);
  }

  /** The constant for the label of the section with this function name. */
  labelConstant(section: string): string {
    const name = `label$${section}`;
    this.usedLabels.add(name);
    return name;
  }
}
