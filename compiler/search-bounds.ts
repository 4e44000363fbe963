/**
 * A configuration often replaces an infinite set only to keep the search finite, as `Nat <- Small` does. A program must
 * not have that replacement: its types would refuse the number 4. But it needs one if it lists the set's elements, as
 * in `with (n \in Nat)`. And replacing a definition of the spec is no mere bound if a step decides by it, as with
 * `Allowed == STRING`, `Allowed <- Staff` and `if (user \in Allowed)`.
 */
import { stepsWithin } from './emit/index.ts';
import { coreChildren, definitionChildren, definitionUsedBy, operatorUsedBy } from './lower/index.ts';
import type { Core, CoreArgument, LoweredSpec } from './lower/index.ts';
import { programExpressions } from './program-expressions.ts';

const infiniteSets = ['Nat', 'Int', 'Real', 'STRING', 'Seq'];
const memberships = ['\\in', '\\notin', '\\subseteq'];
/** A test for an element of the result needs only such tests of the operands. */
const setOperators = ['\\cup', '\\cap', '\\', 'SUBSET'];

export class SearchBounds {
  private readonly spec: LoweredSpec;
  /** The names whose whole value the program computes. */
  private readonly computed: ReadonlySet<string>;
  /** The names that it uses outside of assertions. */
  private readonly deciding: ReadonlySet<string>;

  constructor(spec: LoweredSpec) {
    this.spec = spec;
    const expressions = programExpressions(spec).evaluated;
    this.computed = this.usesIn(expressions, false).computed;
    const assertions = assertionsIn(spec);
    const { tested, computed } = this.usesIn(
      expressions.filter((core) => !assertions.has(core)),
      false,
    );
    this.deciding = new Set([...tested, ...computed]);
  }

  /** True if the name stands for an infinite set, or for one that is built from such sets. */
  isInfinite(name: string): boolean {
    if (infiniteSets.includes(name)) return true;
    const { definition } = this.spec.operators.find(({ symbol }) => symbol.name === name) ?? {};
    if (definition === undefined) return false;
    const { tested, computed } = this.usesIn(definitionChildren(definition), true);
    return infiniteSets.some((set) => tested.has(set)) && !infiniteSets.some((set) => computed.has(set));
  }

  /** True if the program would not do what was checked without the name's replacement. */
  isNeeded(name: string): boolean {
    return this.computed.has(name) || (!infiniteSets.includes(name) && this.deciding.has(name));
  }

  /** Follows the definitions. `areTested` says how the roots themselves are used. */
  private usesIn(
    roots: readonly CoreArgument[],
    areTested: boolean,
  ): Record<'tested' | 'computed', Set<string>> {
    const uses = { tested: new Set<string>(), computed: new Set<string>() };
    const pending = roots.map((node) => ({ node, isTested: areTested }));
    for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
      const { node, isTested } = next;
      const known = isTested ? uses.tested : uses.computed;
      const name = nameOf(node);
      const used = definitionUsedBy(node);
      if (used !== undefined && !known.has(used.name)) {
        const { definition } = this.spec.operators.find(({ symbol }) => symbol === used) ?? {};
        for (const part of definition ? definitionChildren(definition) : [])
          pending.push({ node: part, isTested });
      }
      if (name !== undefined) known.add(name);
      for (const child of coreChildren(node))
        pending.push({ node: child, isTested: isOnlyTested(child, node, isTested) });
    }
    return uses;
  }
}

function assertionsIn({ algorithm }: LoweredSpec): ReadonlySet<Core> {
  const bodies = [...(algorithm?.archetypes ?? []), ...(algorithm?.procedures ?? [])];
  const steps = bodies.flatMap(({ sections }) => sections.flatMap(({ body }) => stepsWithin(body)));
  return new Set(steps.flatMap((step) => (step.kind === 'assert' ? step.condition : [])));
}

function nameOf(node: CoreArgument): string | undefined {
  if (node.kind === 'name') return node.symbol.name;
  return node.kind === 'builtinSet' ? node.name : operatorUsedBy(node)?.name;
}

function isOnlyTested(child: CoreArgument, parent: CoreArgument, isParentTested: boolean): boolean {
  if (parent.kind === 'primitive' && memberships.includes(parent.operator)) return child === parent.args[1];
  if (!isParentTested) return false;
  switch (parent.kind) {
    case 'primitive':
      return setOperators.includes(parent.operator);
    case 'functionSet':
      return child === parent.range;
    case 'setFilter':
      return child === parent.set;
    case 'recordSet':
    case 'product':
      return true;
    default:
      return operatorUsedBy(parent)?.name === 'Seq';
  }
}
