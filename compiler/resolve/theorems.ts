/**
 * Assumptions and theorems can have names, and expressions may use those. So each becomes an ordinary definition.
 *
 * Provers accept more than this compiler does, and a spec should not fail because of a theorem that nothing checks. So
 * a theorem's errors are set aside, and reported only if a formula uses it.
 */
import type { Diagnostic } from '../diagnostics/index.ts';
import { plainDefinition } from '../syntax/index.ts';
import type { OperatorDefinition, Unit } from '../syntax/index.ts';
import type { DefinitionContext, DefinitionResolver } from './definitions.ts';
import type { Resolution } from './resolution.ts';
import type { Scope } from './scope.ts';
import type { OperatorDefinitionSymbol } from './symbols.ts';

/** An assumption, or a theorem or other unit whose proof the parser skipped. */
export type AssumptionOrTheorem = Extract<Unit, { readonly kind: 'assume' | 'skipped' }>;

/**
 * Converts an assumption or theorem to a definition, so that expressions can use its name. An unnamed assumption gets
 * an internal name. Returns undefined for units that define nothing.
 */
export function definitionOf(unit: Unit): OperatorDefinition | undefined {
  if (unit.kind === 'assume') {
    const { span } = unit;
    return plainDefinition(
      unit.name ?? { kind: 'name', text: `ASSUME!${span.start}`, span },
      unit.body,
      span,
    );
  }
  const theorem = unit.kind === 'skipped' ? unit.theorem : undefined;
  return theorem?.body === undefined ? undefined : plainDefinition(theorem.name, theorem.body, unit.span);
}

interface UsableTheorem {
  readonly symbol: OperatorDefinitionSymbol;
  readonly problems: readonly Diagnostic[];
  /** The operators that were derived from its subexpressions, as by `Thm!1`. Each counts as a use. */
  readonly usedParts: readonly unknown[];
}

/** The named theorems of a spec, with the errors that were set aside. */
export class Theorems {
  private readonly resolution: Resolution;
  private readonly definitions: DefinitionResolver;
  private readonly defined: UsableTheorem[] = [];

  constructor(resolution: Resolution, definitions: DefinitionResolver) {
    this.resolution = resolution;
    this.definitions = definitions;
  }

  /** Returns undefined if the name is already defined. The earlier definition stays. */
  define(definition: OperatorDefinition, context: DefinitionContext): OperatorDefinitionSymbol | undefined {
    const { text } = definition.name;
    if (isTaken(text, context.scope)) return undefined;
    const before = this.resolution.diagnostics.length;
    const usedParts: unknown[] = [];
    const symbol = this.definitions.operator(definition, {
      ...context,
      derived: (base, part) => {
        usedParts.push(part);
        context.derived(base, part);
      },
    });
    this.defined.push({ symbol, problems: this.resolution.diagnostics.splice(before), usedParts });
    const slot = context.scope.own(text);
    if (slot !== undefined) context.scope.import(text, { ...slot, shadowable: true });
    return symbol;
  }

  /** Declares a theorem that is not a plain formula, so that using its name reports why it cannot be used. */
  withoutFormula(
    { theorem }: Extract<AssumptionOrTheorem, { readonly kind: 'skipped' }>,
    scope: Scope,
  ): void {
    if (theorem === undefined || isTaken(theorem.name.text, scope)) return;
    const { text, span } = theorem.name;
    scope.define(text, {
      kind: 'hidden',
      name: text,
      span,
      message: `Theorem ${text} does not state a plain formula, so its name cannot be used in an expression.`,
      hint: 'Define the part that you need as an operator.',
    });
  }

  /** Reports the errors of the theorems that are used. Call it after the whole spec is resolved. */
  reportUsed(): void {
    const references = new Set<unknown>(this.resolution.references.values());
    for (const { symbol, problems, usedParts } of this.defined)
      if (usedParts.length > 0 || references.has(symbol)) this.resolution.report(...problems);
  }
}

function isTaken(name: string, scope: Scope): boolean {
  const slot = scope.find(name);
  return slot !== undefined && !slot.shadowable && slot.entry.kind !== 'hidden';
}
