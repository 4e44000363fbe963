/** Finds what the formulas of a configuration can see of a state. */
import type { Core, CoreArgument, ModelLayout } from '../../../compiler/internals.ts';
import { boundSymbols, definitionChildren, isExpression } from '../../../compiler/internals.ts';
import type { ModelParts } from '../model-parts.ts';
import type { Role } from '../plan/plan.ts';
import type { Reads } from '../plan/reads.ts';
import { LabelTests } from './label-tests.ts';

/**
 * A formula, or one conjunct of an invariant. `\A i \in S : x[i] <= y` has an *instance* for each `i`, which reads the
 * whole of `y` and one element of `x`.
 */
export interface Watcher {
  /** Such as "invariant TypeOK". */
  readonly name: string;
  /** True if the reduction may hide a state from it, after checking the invariants there. */
  readonly isCheckable: boolean;
  /** True if it may read any variable. */
  readonly seesAll: boolean;
  readonly whole: ReadonlySet<string>;
  readonly indexed: ReadonlySet<string>;
  /** The sets in which it looks labels up. Undefined if it does more with `pc`. */
  readonly labelSets: readonly (readonly string[])[] | undefined;
}

export function isReadBy({ whole, indexed }: Watcher, variable: string): boolean {
  return whole.has(variable) || indexed.has(variable);
}

const watchingRoles: Partial<Record<Role, string>> = {
  invariant: 'invariant',
  property: 'property',
  constraint: 'constraint',
  actionConstraint: 'action constraint',
  possible: 'possibility',
  recovery: 'recovery',
};

export function watchersOf(
  { lowered, spec, layout, impurities }: ModelParts,
  reads: Reads,
): readonly Watcher[] {
  const scanner = new Scanner(reads, layout);
  // Checking evaluates the invariants and the initial values once more.
  const isPure = impurities.formulas.length + impurities.initialValues.length === 0;
  return lowered.roles.flatMap(({ role, expression }, index): Watcher[] => {
    const definition = spec.bound.added[index]?.definition;
    const kind = watchingRoles[role];
    if (kind === undefined || definition === undefined) return [];
    const [core] = definitionChildren(definition) as [Core];
    const isCheckable = role === 'invariant' && isPure;
    const conjuncts = isCheckable ? scanner.conjuncts(core, noNames, []) : [scanner.uses(core, noNames)];
    return conjuncts.map((uses) => ({ name: `${kind} ${expression.name}`, isCheckable, ...summaryOf(uses) }));
  });
}

interface Use {
  /** Undefined if it may be any. */
  readonly variable: string | undefined;
  /** Present if only the element at this bound name is read, or only the domain. */
  readonly index?: object | 'domain' | undefined;
  /** Present if a label is only looked up in this set. */
  readonly labels?: readonly string[];
}

/** The bound names around a conjunct, and the parameters that stand for them. */
type Scope = ReadonlyMap<object, object>;
const noNames: Scope = new Map();

function summaryOf(uses: readonly Use[]): Omit<Watcher, 'name' | 'isCheckable'> {
  const first = uses.find(({ index }) => typeof index === 'object')?.index;
  const isIndexed = ({ index }: Use): boolean =>
    index === 'domain' || (index !== undefined && index === first);
  const names = (some: readonly Use[]): Set<string> =>
    new Set(some.flatMap(({ variable }) => variable ?? []));
  const labelSets = uses.filter(({ variable }) => variable === 'pc').map(({ labels }) => labels);
  return {
    seesAll: uses.some(({ variable }) => variable === undefined),
    whole: names(uses.filter((use) => !isIndexed(use))),
    indexed: names(uses.filter(isIndexed)),
    labelSets: labelSets.every((set) => set !== undefined) ? labelSets : undefined,
  };
}

class Scanner {
  private readonly reads: Reads;
  private readonly tests: LabelTests;
  /** The variables that are functions of process ids. Their domains never change. */
  private readonly owned: readonly string[];

  constructor(reads: Reads, { variables }: ModelLayout) {
    this.owned = variables.filter(({ place }) => place.kind !== 'shared').map(({ name }) => name);
    this.reads = reads;
    this.tests = new LabelTests(reads);
  }

  /** Splits at `/\`, also under `\A` and in definitions. `around` are the uses in their bounds and arguments. */
  conjuncts(core: Core, scope: Scope, around: readonly Use[]): readonly (readonly Use[])[] {
    const within = (cores: readonly CoreArgument[]): readonly Use[] => [
      ...around,
      ...cores.flatMap((each) => this.uses(each, scope)),
    ];
    if (core.kind === 'primitive' && core.operator === '/\\')
      return core.args.flatMap((each) => this.conjuncts(each, scope, around));
    if (core.kind === 'quantifier' && core.quantifier === '\\A') {
      const names = boundSymbols(core.bounds).map((symbol) => [symbol, symbol] as const);
      const sets = core.bounds.map(({ set }) => set);
      return this.conjuncts(core.body, new Map([...scope, ...names]), within(sets));
    }
    if (core.kind === 'apply' && core.operator.kind === 'operator' && !core.operator.recursive) {
      const definition = this.reads.definitions.get(core.operator);
      if (definition?.kind === 'operator' && core.args.every(isExpression)) {
        const names = definition.params.flatMap((param, position) => {
          const name = nameIn(scope, core.args.slice(position, position + 1));
          return name === undefined ? [] : [[param, name] as const];
        });
        return this.conjuncts(definition.body, new Map(names), within(core.args));
      }
    }
    if (core.kind === 'primitive' && core.operator === '\\in') {
      // `f \in [S -> T]` is about one element at a time.
      const [left, right] = core.args.map((each) => this.tests.unfolded(each));
      const variable = this.variableIn(left);
      if (variable !== undefined && right?.kind === 'functionSet') {
        const labels = this.tests.of(core)?.labels;
        return [[{ variable, index: core, ...(labels && { labels }) }, ...within([right])]];
      }
    }
    return [within([core])];
  }

  uses(core: CoreArgument, around: Scope): readonly Use[] {
    const uses: Use[] = [];
    const whole = this.reads.of(core, (node, isCalled) => {
      // A recursion may enter the definition around `core` again, and bind its names to other values.
      const scope = isCalled ? noNames : around;
      const test = this.tests.of(node);
      if (test !== undefined) {
        uses.push({ variable: 'pc', index: nameIn(scope, test.indices), labels: test.labels });
        return [...test.indices, ...test.others];
      }
      const use = this.partialUse(node, scope);
      if (use?.variable === undefined || use.index === undefined) return undefined;
      if (use.index !== 'domain' || !this.owned.includes(use.variable)) uses.push(use);
      return [];
    });
    return [...uses, ...[...(whole ?? [undefined])].map((variable) => ({ variable }))];
  }

  private partialUse(node: CoreArgument, scope: Scope): Use | undefined {
    if (node.kind === 'functionApplication')
      return { variable: this.variableIn(node.function), index: nameIn(scope, node.args) };
    const isDomain = node.kind === 'primitive' && node.operator === 'DOMAIN';
    return isDomain ? { variable: this.variableIn(node.args[0]), index: 'domain' } : undefined;
  }

  private variableIn(core: Core | undefined): string | undefined {
    const [variable] = (core?.kind === 'name' ? this.reads.of(core) : undefined) ?? [];
    return variable;
  }
}

/** The bound name that is the only argument. */
function nameIn(scope: Scope, [only, ...others]: readonly CoreArgument[]): object | undefined {
  return only?.kind === 'name' && others.length === 0 ? scope.get(only.symbol) : undefined;
}
