import type { Core, Levels } from '../../../compiler/internals.ts';
import { levelOf } from '../../../compiler/internals.ts';
import type { Unfolding } from './unfold.ts';

/** The conjuncts of a property that one state or one step decides. */
export interface SafetyParts {
  readonly parts: readonly { readonly kind: 'initially' | 'always' | 'step'; readonly core: Core }[];
  /** False if the property says more, as `<>P` or fairness do. */
  readonly isWhole: boolean;
}

/** Finds the conjuncts of the forms `P`, `[]P` and `[][A]_v`, also under definitions, `\A` and constant conditions. */
export function safetyParts(property: Core, levels: Levels, unfolding: Unfolding): SafetyParts {
  const nothing: SafetyParts = { parts: [], isWhole: false };
  const isConstant = (core: Core): boolean => levels.of(core) === levelOf.constant;
  const joined = (all: readonly SafetyParts[]): SafetyParts => ({
    parts: all.flatMap(({ parts }) => parts),
    isWhole: all.every(({ isWhole }) => isWhole),
  });
  const split = (core: Core, isBoxed: boolean): SafetyParts => {
    const within = (body: Core, wrap: (part: Core) => Core): SafetyParts => {
      const { parts, isWhole } = split(body, isBoxed);
      return { parts: parts.map(({ kind, core: part }) => ({ kind, core: wrap(part) })), isWhole };
    };
    const level = levels.of(core);
    const yes: Core = { kind: 'boolean', value: true, span: core.span };
    if (level <= levelOf.state)
      return { parts: [{ kind: isBoxed ? 'always' : 'initially', core }], isWhole: true };
    if (level === levelOf.action)
      return isBoxed ? { parts: [{ kind: 'step', core }], isWhole: true } : nothing;
    switch (core.kind) {
      case 'primitive': {
        const [left, right] = core.args as readonly [Core, Core];
        if (core.operator === '/\\') return joined(core.args.map((operand) => split(operand, isBoxed)));
        if (core.operator === '[]') return split(left, true);
        if (core.operator !== '=>' || !isConstant(left)) return nothing;
        return within(right, (part) => ({ ...core, args: [left, part] }));
      }
      case 'quantifier':
        if (core.quantifier !== '\\A' || !core.bounds.every(({ set }) => isConstant(set))) return nothing;
        return within(core.body, (body) => ({ ...core, body }));
      case 'if':
        if (!isConstant(core.condition)) return nothing;
        return joined([
          within(core.then, (then) => ({ ...core, then, else: yes })),
          within(core.else, (otherwise) => ({ ...core, then: yes, else: otherwise })),
        ]);
      case 'let': {
        const inlined = unfolding.withoutLet(core);
        return inlined.kind === 'let'
          ? within(inlined.body, (body) => ({ ...inlined, body }))
          : split(inlined, isBoxed);
      }
      default: {
        const unfolded = unfolding.once(core);
        return unfolded === undefined ? nothing : split(unfolded, isBoxed);
      }
    }
  };
  return split(property, false);
}
