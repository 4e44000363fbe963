import type { ConstantSymbol, OperatorDefinitionSymbol } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';
import type { CoreArgument, CoreDefinition, DefinitionSymbol } from '../../lower/index.ts';
import { definitionChildren } from '../../lower/index.ts';
import type { Definitions } from '../definitions.ts';
import { hasEffects, impureDefinitions } from '../impurity.ts';
import type { Doc } from '../../layout/index.ts';
import { functionNameFor, identifierFor, tagOf, uniqueName } from '../text/names.ts';
import { Landmarks } from './landmarks.ts';
import { SiteTable } from './site-table.ts';
import { standardFunctionsIn } from '../expressions/standard-operators.ts';
import type { StateEmitting } from '../expressions/state-emitting.ts';
import { Strictness } from '../expressions/strictness.ts';
import { StaticTypes } from '../expressions/types.ts';

/** Names of the runtime that the emitter itself uses. */
const runtimeValues = [
  'BLOCKED', 'DONE', 'applyFunction', 'asBoolean', 'asSet', 'bigUnion', 'Bool', 'cartesianProduct', 'choose', 'countWhere',
  'defaultInitValue', 'difference', 'differenceWith', 'domain', 'elementAt', 'elementCount', 'elements', 'emptySet', 'emptyTuple', 'environmentVariable', 'equals',
  'except', 'exceptPath', 'exists', 'fail', 'failAssertion', 'fieldOf', 'forAll', 'Frame', 'functionSet', 'inDomain',
  'inFiltered', 'inInterval',
  'intersection', 'lazy', 'makeFunction', 'makeFunctionMany', 'makeRecord', 'makeRecordSet', 'makeRecursiveFunction', 'makeSet',
  'makeTuple', 'memberOf', 'mergeWithPair', 'notEquals', 'notMemberOf', 'powerSet', 'recordMaker', 'recordShape', 'setFilter', 'setMap',
  'setMapMany', 'setOnDemand', 'site', 'Str', 'subsetOf', 'tupleComponents', 'union', 'unionOfMap', 'unionWith',
  'filterWithout', 'makeRestriction', 'narrowChoice', 'timedComparison', 'timedDivision', 'timedExists', 'timedFilter', 'timedForAll',
  'fromValue', 'plainOperators', 'schema', 'withConstants',
] as const; // prettier-ignore
const runtimeTypes = [
  'ArchetypeInterface', 'MPCalArchetype', 'MPCalJumpTable', 'MPCalModule', 'MPCalProcTable', 'Resource', 'Value',
] as const; // prettier-ignore

/** Only factories and types need these, so other code may use their names. */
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

/** The shared state of one generated module: its names, imports, sites and hoisted constants. */
export class ModuleContext {
  /** True for TypeScript, false for plain JavaScript. */
  readonly typed: boolean;
  readonly sites: SiteTable;
  readonly strictness: Strictness;
  readonly types: StaticTypes;
  readonly definitions: Definitions;
  readonly constants: readonly ConstantSymbol[];
  readonly constantOperators: readonly ConstantSymbol[];
  /** Maps each runtime export in use to its local name. */
  readonly imports = new Map<string, string>();
  readonly typeImports = new Map<string, string>();
  /** Emits variables, primes and the names of the translation. Without it they are unsupported. */
  state: StateEmitting | undefined;
  /** In a model, the expression that runs before each call of a recursive operator. */
  recursionCounter: string | undefined;
  /** In a model, the parameters and locals whose values are tested against annotations, with their names there. */
  checked: ReadonlyMap<object, string> = new Map();
  /** Hoisted values and record makers by key, in order of first use. */
  readonly hoisted = new Map<string, { readonly name: string; readonly initializer: Doc }>();
  readonly usedConstants = new Set<ConstantSymbol>();
  readonly usedLabels = new Set<string>();
  /** Operators whose lazy variant is called, in the order of first use. */
  readonly lazyOperators = new Set<OperatorDefinitionSymbol>();
  /** Functions of the module have these as parameters. */
  private readonly names = new Set(['iface', 'frame']);
  /** Runtime names that the module may need. */
  private readonly reserved: ReadonlySet<string>;
  private readonly operatorNames = new Map<DefinitionSymbol, OperatorNames>();
  private readonly constantNames = new Map<ConstantSymbol, string>();
  private readonly sectionNames = new Map<string, string>();
  private readonly nextNumbers = new Map<string, number>();
  private effectful: ReadonlySet<CoreDefinition> | undefined;
  private impure: ReadonlySet<CoreDefinition> | undefined;

  /** `cores` has every expression of the module outside its definitions. */
  constructor(
    definitions: Definitions,
    cores: readonly CoreArgument[],
    constants: readonly ConstantSymbol[],
    typed: boolean,
    landmarks = new Landmarks(),
  ) {
    this.typed = typed;
    const all = [...cores, ...[...definitions.values()].flatMap(definitionChildren)];
    this.reserved = new Set([...runtimeValues, ...runtimeTypes, ...standardFunctionsIn(all)]);
    this.sites = new SiteTable(landmarks);
    this.definitions = definitions;
    this.strictness = new Strictness(definitions, all);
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

  /** The local name of a runtime export. TLA+ names have no `$`, so an import can always be renamed to avoid a clash. */
  use(name: RuntimeValue): string {
    return this.useStandard(name);
  }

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

  /** The module-level constant with this initializer. `key` identifies it. */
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
