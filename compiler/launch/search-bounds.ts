/**
 * Decides which replacements of a configuration only bound the search, and so must not reach a running program.
 *
 * A configuration often replaces an infinite set to keep the search finite, as `Nat <- Small` does. A program with that
 * replacement would be wrong: its types would refuse the number 4. But the program needs the replacement in two cases:
 *
 * - It lists the set's elements, as in `with (n \in Nat)`.
 * - The set is a definition of the spec, and a step decides by it. An example is `if (user \in Allowed)`, with
 *   `Allowed == STRING` and `Allowed <- Staff`.
 *
 * So each use of a name is classified. It is *tested* if only membership matters, and *computed* if the whole value
 * does.
 */
import { stepsWithin } from '../emit/index.ts';
import { coreChildren, definitionChildren, definitionUsedBy, operatorUsedBy } from '../lower/index.ts';
import type { Core, CoreArgument, LoweredSpec } from '../lower/index.ts';
import { nameOf, programExpressions } from './program-expressions.ts';

const infiniteSets = ['Nat', 'Int', 'Real', 'STRING', 'Seq'];
const memberships = ['\\in', '\\notin', '\\subseteq'];
/** Membership in the result of these operators depends only on membership in their operands. */
const setOperators = ['\\cup', '\\cap', '\\', 'SUBSET'];

export class SearchBounds {
  private readonly spec: LoweredSpec;
  /** The names whose whole value the program computes. */
  private readonly computed: ReadonlySet<string>;
  /** The names that the program uses outside of assertions, in either way. */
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

  /**
   * The names that the roots use, directly or through definitions. `areTested` is true if the roots are only tested.
   */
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

/** True if evaluating `parent` asks only whether values are members of `child`. */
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
