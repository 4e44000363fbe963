/** Finds what the formulas of a configuration can see of a state. A reduction must leave that alone. */
import type { Core, CoreArgument, CoreDefinition } from '../../../compiler/internals.ts';
import { definitionChildren, isTranslation } from '../../../compiler/internals.ts';
import type { ModelParts } from '../model-parts.ts';
import type { Role } from '../plan/plan.ts';
import type { ReadVariables, Reads } from '../plan/reads.ts';

export interface Watcher {
  /** Such as "invariant TypeOK". */
  readonly name: string;
  /** `pc` is not among them if the formula only compares it with fixed labels. */
  readonly variables: ReadVariables;
}

export interface Sight {
  readonly watchers: readonly Watcher[];
  /** True if no formula can tell the two labels apart, provided that none has `pc` among its variables. */
  areAlike(label: string, other: string): boolean;
}

const watchingRoles: Partial<Record<Role, string>> = {
  invariant: 'invariant',
  property: 'property',
  constraint: 'constraint',
  actionConstraint: 'action constraint',
  possible: 'possibility',
  recovery: 'recovery',
};

export function sightOf({ lowered, spec }: ModelParts, reads: Reads): Sight {
  const tests = new LabelTests(reads);
  const watchers = lowered.roles.flatMap(({ role, expression }, index): Watcher[] => {
    const definition = spec.bound.added[index]?.definition;
    const kind = watchingRoles[role];
    if (kind === undefined || definition === undefined) return [];
    const [core] = definitionChildren(definition) as [Core];
    return [{ name: `${kind} ${expression.name}`, variables: reads.of(core, (node) => tests.rest(node)) }];
  });
  return {
    watchers,
    areAlike: (label, other) => tests.sets.every((set) => set.includes(label) === set.includes(other)),
  };
}

/** Recognises the uses of `pc` that only ask whether a label is in a fixed set, and collects those sets. */
class LabelTests {
  readonly sets: (readonly string[])[] = [];
  private readonly reads: Reads;
  private readonly local = new Map<object, CoreDefinition>();

  constructor(reads: Reads) {
    this.reads = reads;
  }

  /** If the node is such a use, the expressions in it that are still to be read. */
  rest(node: CoreArgument): readonly Core[] | undefined {
    if (node.kind === 'let') for (const each of node.definitions) this.local.set(each.symbol, each);
    if (node.kind !== 'primitive') return undefined;
    const [left, right] = node.args.map((argument) => this.unfolded(argument));
    if (node.operator === 'DOMAIN') return isPc(left) ? [] : undefined;
    if (left === undefined || right === undefined) return undefined;
    if (node.operator === '=' || node.operator === '/=')
      return this.test(left, [right]) ?? this.test(right, [left]);
    if (node.operator !== '\\in' && node.operator !== '\\notin') return undefined;
    if (right.kind !== 'functionSet' || !isPc(left)) return this.test(left, this.elementsOf(right));
    return this.test(left, this.elementsOf(right.range)) && [right.domain];
  }

  private test(subject: Core, candidates: readonly Core[] | undefined): readonly Core[] | undefined {
    const indices = indicesOfPc(subject);
    const labels = candidates?.map((each) => this.unfolded(each));
    if (indices === undefined || labels?.every((each) => each.kind === 'string') !== true) return undefined;
    this.sets.push(labels.map(({ value }) => value));
    return indices;
  }

  private elementsOf(set: Core): readonly Core[] | undefined {
    const core = this.unfolded(set);
    if (core.kind === 'set') return core.elements;
    if (core.kind !== 'primitive' || core.operator !== '\\cup') return undefined;
    const parts = core.args.map((part) => this.elementsOf(part));
    return parts.every((part) => part !== undefined) ? parts.flat() : undefined;
  }

  /** The body of a definition without parameters. One that refers to itself stays. */
  private unfolded(core: Core): Core {
    if (core.kind !== 'apply' || core.operator.kind !== 'operator') return core;
    const definition = this.local.get(core.operator) ?? this.reads.definitions.get(core.operator);
    const isPlain = definition?.kind === 'operator' && definition.params.length === 0;
    return isPlain && !core.operator.recursive ? this.unfolded(definition.body) : core;
  }
}

function unprimed(core: Core | undefined): Core | undefined {
  return core?.kind === 'primitive' && core.operator === "'" ? core.args[0] : core;
}

function isPc(core: Core | undefined): boolean {
  return isTranslation(unprimed(core), 'pc');
}

/** The indices of `pc`, `pc[i]`, `pc'[i]` or `pc[i]'`. Undefined for any other expression. */
function indicesOfPc(subject: Core): readonly Core[] | undefined {
  const core = unprimed(subject);
  if (core?.kind === 'functionApplication' && isPc(core.function)) return core.args;
  return isPc(core) ? [] : undefined;
}
