/**
 * In TLA+ an action is just a formula, but a checker must compute successors from it. Like TLC, it reads some parts as
 * assignments, and all others as tests:
 *
 *     /\ x < 3          a test
 *     /\ x' = x + 1     determines x', unless x' already has a value
 *     /\ ~(y' = 0)      a test, because a negation never assigns
 *
 * This file decides from the syntax which parts may determine a next value. Whether one really does is known only at
 * run time. transitions.ts emits the code.
 */
import { isTranslation } from '../../lower/index.ts';
import type { Core, CorePrimitive, DefinitionSymbol } from '../../lower/index.ts';
import { levelOf, levelOfTranslated } from '../../resolve/index.ts';
import type { Definitions } from '../definitions.ts';
import type { ModelVariable } from './layout.ts';

/** Recognises the variables of an action. */
export interface ActionVariables {
  /** The variables in `vars`. */
  readonly ofAlgorithm: readonly ModelVariable[];
  /** The variable that an expression names. */
  variableOf(core: Core | undefined): ModelVariable | undefined;
  /** Within ENABLED: a key for the variable of an instance that an expression names, if an expression was substituted for it. */
  ofInstance(core: Core | undefined): Core | undefined;
}

export class Determination {
  private readonly definitions: Definitions;
  private readonly variables: ActionVariables;

  constructor(definitions: Definitions, variables: ActionVariables) {
    this.definitions = definitions;
    this.variables = variables;
  }

  /** True if the action may determine a next value. `entered` has the definitions that were already visited. */
  determines(core: Core, entered: Set<DefinitionSymbol> = new Set()): boolean {
    const some = (parts: readonly (Core | undefined)[]): boolean =>
      parts.some((part) => part !== undefined && this.determines(part, entered));
    switch (core.kind) {
      case 'primitive':
        if (core.operator === '/\\' || core.operator === '\\/') return some(core.args);
        return core.operator === '=>' ? some([core.args[1]]) : this.isAssignment(core);
      case 'quantifier':
      case 'let':
        return some([core.body]);
      case 'if':
        return some([core.then, core.else]);
      case 'case':
        return some([...core.arms.map(({ value }) => value), core.other]);
      case 'action':
        // In `ENABLED <<FALSE>>_v`, the action must be tested before v' is read.
        return true;
      case 'name':
        return core.symbol.kind === 'translation' && levelOfTranslated(core.symbol.name) === levelOf.action;
      case 'apply': {
        const { operator } = core;
        if (operator.kind === 'translation') return levelOfTranslated(operator.name) === levelOf.action;
        if (operator.kind !== 'operator' || entered.has(operator)) return false;
        entered.add(operator);
        return some([this.definitions.get(operator)?.body]);
      }
      default:
        return false;
    }
  }

  /** Flattens the operand of UNCHANGED into variables, which it determines, and other expressions, which it compares. */
  unchangedParts(core: Core): readonly (ModelVariable | Core)[] {
    const variable = this.variables.variableOf(core);
    if (variable !== undefined) return [variable];
    if (isTranslation(core, 'vars')) return this.variables.ofAlgorithm;
    if (core.kind === 'tuple') return core.elements.flatMap((element) => this.unchangedParts(element));
    if (core.kind !== 'apply' || core.args.length > 0 || core.operator.kind !== 'operator') return [core];
    const body = core.operator.recursive ? undefined : this.definitions.get(core.operator)?.body;
    return body === undefined ? [core] : this.unchangedParts(body);
  }

  /** The x of `x'`: a variable, or the key of a variable of an instance. */
  target(core: Core | undefined): ModelVariable | Core | undefined {
    if (core?.kind !== 'primitive' || core.operator !== "'") return undefined;
    return this.variables.variableOf(core.args[0]) ?? this.variables.ofInstance(core.args[0]);
  }

  private isAssignment({ operator, args: [left] }: CorePrimitive): boolean {
    switch (operator) {
      case '=':
      case '\\in':
      case '\\subseteq':
        return this.target(left) !== undefined;
      case "'":
        return isTranslation(left, 'Init');
      default:
        return operator === 'UNCHANGED' || operator === '\\cdot';
    }
  }
}

export function isVariable(part: ModelVariable | Core): part is ModelVariable {
  return 'place' in part;
}
