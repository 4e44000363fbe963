/**
 * A recursive function, and a function or a filter on a large set, is *lazy*: its body runs when an element is needed. That
 * may be after later statements, or in a later step. The body must still see the state in which the value was built:
 *
 *     plan := Plan(Head(queue)); queue := Tail(queue);
 *
 * So generated code copies the variables that such a body may read. late-reads.ts handles a body that may read a resource.
 */
import type { Core, CoreArgument, CoreDefinition, CoreLet, DefinitionSymbol } from '../../lower/index.ts';
import {
  anyCore,
  coreChildren,
  coreNodes,
  definitionChildren,
  definitionUsedBy,
  hasNestedRead,
  isExpression,
  propagateReasons,
} from '../../lower/index.ts';
import type { Definitions } from '../definitions.ts';
import { standardUsedBy } from './standard-operators.ts';
import type { Strictness } from './strictness.ts';

/** The standard operators whose result may be a lazy function that calls their operator argument. */
const lazyOperators: ReadonlySet<string> = new Set(['pointwise', 'pointwiseWith']);

/** Tells which expressions of a module may build a lazy value. */
export class LazyValues {
  private readonly definitions: Definitions;
  private readonly strictness: Strictness;
  private builders: ReadonlyMap<DefinitionSymbol, unknown> | undefined;

  constructor(definitions: Definitions, strictness: Strictness) {
    this.definitions = definitions;
    this.strictness = strictness;
  }

  areBuiltBy(core: CoreArgument): boolean {
    this.builders ??= propagateReasons([...this.definitions.values()], new Map(), (body, known) =>
      buildsLazyValue(body, known) ? 'a lazy value' : undefined,
    );
    return buildsLazyValue(core, this.builders);
  }

  /** The names that a lazy value may read after the expression has been evaluated. */
  namesKeptBy(core: Core): ReadonlySet<object> {
    const names = new Set<object>();
    const visit = (node: CoreArgument, isInClosure: boolean): void => {
      if (node.kind === 'name' && isInClosure) names.add(node.symbol);
      const closures = isInClosure ? [] : this.closuresIn(node);
      for (const child of coreChildren(node)) visit(child, isInClosure || closures.includes(child));
    };
    visit(core, false);
    return names;
  }

  /** The operands that may become functions which a lazy value calls. */
  private closuresIn(node: CoreArgument): readonly CoreArgument[] {
    if (isLazyForm(node)) return coreChildren(node);
    if (node.kind === 'let') return this.areBuiltBy(node) ? node.definitions.flatMap(definitionChildren) : [];
    if (node.kind !== 'apply' || node.operator.kind !== 'operator' || !this.areBuiltBy(node)) return [];
    const { operator, args } = node;
    return args.filter(
      (argument, position) => !isExpression(argument) || !this.strictness.isStrict(operator, position),
    );
  }

  /** True if the value may still have to read a resource after its expression has been evaluated. */
  mayReadLate(core: Core): boolean {
    return hasNestedRead(core) && anyCore(core, (node) => this.closuresIn(node).some(hasNestedRead));
  }
}

/** True for a function of a LET that may be lazy, if the value of the LET may contain it, or a lazy row of it. */
export function mayOutlastLet(definition: CoreDefinition, around: CoreLet): boolean {
  const { kind, symbol, body } = definition;
  const isUse = (node: CoreArgument): boolean => definitionUsedBy(node) === symbol;
  const isLazy =
    kind === 'function' ? definition.onDemand === true || anyCore(body, isUse) : isOnDemandFunction(body);
  if (!isLazy) return false;
  if (kind === 'function' && anyCore(body, isOnDemandFunction)) return true;
  const nodes = coreNodes([around]);
  const applications = nodes.filter((node) => node.kind === 'functionApplication' && isUse(node.function));
  return nodes.filter(isUse).length > applications.length;
}

function isOnDemandFunction(node: CoreArgument): boolean {
  return node.kind === 'function' && node.onDemand === true;
}

function buildsLazyValue(core: CoreArgument, builders: ReadonlyMap<DefinitionSymbol, unknown>): boolean {
  return anyCore(core, (node) => {
    const used = definitionUsedBy(node);
    return isLazyForm(node) || (used !== undefined && builders.has(used));
  });
}

function isLazyForm(node: CoreArgument): boolean {
  if (node.kind === 'let') return node.definitions.some(({ kind }) => kind === 'function');
  if (node.kind === 'apply') return lazyOperators.has(standardUsedBy(node)?.function ?? '');
  return node.kind === 'function' || node.kind === 'setFilter';
}
