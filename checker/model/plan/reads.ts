import type {
  Core,
  CoreArgument,
  CoreDefinition,
  DefinitionSymbol,
  LoweredOperator,
  ModelLayout,
} from '../../../compiler/internals.ts';
import {
  coreChildren,
  definitionChildren,
  definitionUsedBy,
  levelOf,
  translatedName,
} from '../../../compiler/internals.ts';

/** The TLA+ variables that an expression may read, primed or not. Undefined if they are not known statically. */
export type ReadVariables = ReadonlySet<string> | undefined;

/** Finds the variables that expressions read, looking through definitions. */
export class Reads {
  private readonly layout: ModelLayout;
  readonly definitions: ReadonlyMap<DefinitionSymbol, CoreDefinition>;

  constructor(layout: ModelLayout, operators: readonly LoweredOperator[]) {
    this.layout = layout;
    this.definitions = new Map(operators.map(({ symbol, definition }) => [symbol, definition]));
  }

  /** Leaves out the subscript of each action, because that of `[A]_vars` names every variable. */
  ofBody(core: Core): ReadVariables {
    return this.of(core, (node) => (node.kind === 'action' ? [node.action] : undefined));
  }

  /** The variables of v in `[A]_v`. A step that changes none of them needs no check. */
  ofSubscript(core: Core): ReadVariables {
    const innermost = core.kind === 'let' ? core.body : core;
    if (innermost.kind !== 'action' || !innermost.box) return undefined;
    const { subscript } = innermost;
    return this.of(core.kind === 'let' ? { ...core, body: subscript } : subscript);
  }

  /**
   * If `instead` has a result for a node, those expressions are read in its place. `isCalled` tells it that the node was
   * reached through a top-level definition.
   */
  of(
    core: CoreArgument,
    instead?: (node: CoreArgument, isCalled: boolean) => readonly Core[] | undefined,
  ): ReadVariables {
    const read = new Set<string>();
    const seen = new Set<DefinitionSymbol>();
    const pending: CoreArgument[] = [core];
    const called: CoreArgument[] = [];
    let isCalled = false;
    while (pending.length + called.length > 0) {
      isCalled ||= pending.length === 0;
      const next = (pending.pop() ?? called.pop()) as CoreArgument;
      const replacement = instead?.(next, isCalled);
      if (replacement !== undefined) {
        pending.push(...replacement);
        continue;
      }
      if (!this.readBy(next, read)) return undefined;
      const used = definitionUsedBy(next);
      if (used !== undefined && !seen.has(used)) {
        seen.add(used);
        const definition = this.definitions.get(used);
        if (definition !== undefined) called.push(...definitionChildren(definition));
      }
      pending.push(...coreChildren(next));
    }
    return read;
  }

  /** Adds the variables that the node itself reads. Returns false if they are unknown. */
  private readBy(node: CoreArgument, read: Set<string>): boolean {
    switch (node.kind) {
      case 'name': {
        const { symbol } = node;
        if (symbol.kind === 'translation') return addTranslation(symbol.name, read);
        if (symbol.kind === 'self') return false;
        if (symbol.kind !== 'variable' && symbol.kind !== 'archetypeParameter') return true;
        const variable = this.layout.bySymbol.get(symbol);
        if (variable !== undefined) read.add(variable.name);
        return variable !== undefined;
      }
      case 'apply':
      case 'operatorReference': {
        const { operator } = node;
        if (typeof operator === 'string') return true;
        return operator.kind !== 'translation' || addTranslation(operator.name, read);
      }
      // ENABLED depends on the action's guards. For an action of the algorithm, those may read any variable.
      case 'primitive':
        return node.operator !== 'ENABLED';
      case 'temporary':
      case 'special':
      case 'nestedRead':
      case 'fairness':
        return false;
      default:
        return true;
    }
  }
}

/** `Next`, `vars` and the actions of labels read everything. */
function addTranslation(name: string, read: Set<string>): boolean {
  const row = translatedName(name);
  if (row?.kind === 'variable') read.add(name);
  return row?.kind === 'variable' || row?.level === levelOf.constant;
}
