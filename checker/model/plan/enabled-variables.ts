import type { Levels, Core, CoreArgument, DefinitionSymbol, Replace } from '../../../compiler/internals.ts';
import { anyCore, definitionUsedBy, levelOf, mapCore } from '../../../compiler/internals.ts';

/** Lookups into the spec's definitions. */
export interface Definitions {
  /** Unfolds an application of a definition once. */
  once(core: Core): Core | undefined;
  bodyOf(symbol: DefinitionSymbol): Core | undefined;
  /** The variable that an application is an alias for. */
  variableNamed(core: Core): Core | undefined;
}

/**
 * Prepares ENABLED in an instance that substitutes an expression e for its variable v. ENABLED A quantifies over the
 * next value of v, not over the variables in e (Specifying Systems, section 17.8). So v' must remain a name: `(v + 1)'`
 * becomes `v' + 1`, and `UNCHANGED v` becomes `v' = v`. The code emitted for ENABLED treats the primed application that
 * represents v as that name.
 */
export class EnabledVariables {
  private readonly definitions: Definitions;
  private readonly levels: Levels;
  private readonly known = new Map<DefinitionSymbol, boolean>();

  constructor(definitions: Definitions, levels: Levels) {
    this.definitions = definitions;
    this.levels = levels;
  }

  /** Rewrites every ENABLED in an expression. */
  prepare(core: Core): Core {
    const replace: Replace = (node) => {
      if (node.kind !== 'primitive' || node.operator !== 'ENABLED') return undefined;
      const action = mapCore(node.args[0] as Core, replace);
      return { ...node, args: [this.mentionsInstance(action) ? mapCore(action, this.inAction) : action] };
    };
    return mapCore(core, replace);
  }

  /** True if the expression mentions an instance variable that was substituted by an expression. */
  mentionsInstance(core: CoreArgument): boolean {
    return anyCore(core, (node) => {
      const operator = definitionUsedBy(node);
      if (operator?.kind !== 'operator') return false;
      return operator.isVariableOfInstance === true || this.definitionMentionsInstance(operator);
    });
  }

  private definitionMentionsInstance(symbol: DefinitionSymbol): boolean {
    const known = this.known.get(symbol);
    if (known !== undefined) return known;
    // A recursive call adds nothing that the other branches do not find.
    this.known.set(symbol, false);
    const body = this.definitions.bodyOf(symbol);
    const speaks = body !== undefined && this.mentionsInstance(body);
    this.known.set(symbol, speaks);
    return speaks;
  }

  private readonly inAction: Replace = (node) => {
    if (node.kind === 'primitive') {
      const [operand] = node.args;
      if (operand === undefined || !this.mentionsInstance(operand)) return undefined;
      if (node.operator === "'") return this.primed(operand);
      return node.operator === 'UNCHANGED' ? this.unchanged(operand) : undefined;
    }
    if (node.kind !== 'action' || !this.mentionsInstance(node.subscript)) return undefined;
    const { box, span } = node;
    const action = mapCore(node.action, this.inAction);
    const stays = this.unchanged(node.subscript);
    const changes: Core = { kind: 'primitive', operator: '~', args: [stays], span };
    return box
      ? { kind: 'primitive', operator: '\\/', args: [action, stays], span }
      : { kind: 'primitive', operator: '/\\', args: [action, changes], span };
  };

  private unchanged(core: Core): Core {
    const { span } = core;
    if (core.kind === 'tuple') {
      const args = core.elements.map((element) => this.unchanged(element));
      return { kind: 'primitive', operator: '/\\', args, span };
    }
    if (!this.mentionsInstance(core)) return { kind: 'primitive', operator: 'UNCHANGED', args: [core], span };
    const unfolded = isVariable(core) ? undefined : this.definitions.once(core);
    if (unfolded !== undefined) return this.unchanged(unfolded);
    return { kind: 'primitive', operator: '=', args: [this.primed(core), core], span };
  }

  /** Primes an expression, pushing the prime down to the parts that need it. */
  private primed(core: Core): Core {
    return mapCore(core, (node) => {
      if (node.kind === 'lambda') return undefined;
      if (!this.mentionsInstance(node))
        return node.kind !== 'operatorReference' && this.levels.of(node) > levelOf.constant
          ? { kind: 'primitive', operator: "'", args: [node], span: node.span }
          : node;
      if (node.kind === 'operatorReference' || node.kind !== 'apply') return undefined;
      const variable = this.definitions.variableNamed(node) ?? (isVariable(node) ? node : undefined);
      if (variable !== undefined)
        return { kind: 'primitive', operator: "'", args: [variable], span: node.span };
      const unfolded = this.definitions.once(node);
      if (unfolded !== undefined) return this.primed(unfolded);
      const isRecursive = node.operator.kind === 'operator' && node.operator.recursive;
      return isRecursive ? { kind: 'primitive', operator: "'", args: [node], span: node.span } : undefined;
    });
  }
}

function isVariable(core: CoreArgument): boolean {
  return (
    core.kind === 'apply' && core.operator.kind === 'operator' && core.operator.isVariableOfInstance === true
  );
}
