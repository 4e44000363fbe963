/**
 * `@reads` stands at a parameter that is read, and `@writes` at one that is written (MP912). The other way round, the
 * annotation would check nothing.
 */
import { warningAt } from '../../diagnostics/index.ts';
import type { ArchetypeParameterSymbol } from '../../resolve/index.ts';
import type { Analysis, Rule } from '../analysis.ts';
import { accessesOf, callsIn, refTargetsOf } from '../references.ts';

export const annotationsHaveEffect: Rule = (analysis) =>
  analysis.spec.annotations.flatMap(({ target, roles: [role, ...others], span }) => {
    if (target.kind !== 'parameter' || others.length > 0 || role === undefined || role === 'indices')
      return [];
    if (isAccessed(target.symbol, role, analysis, new Set())) return [];
    const [verb, opposite] = role === 'reads' ? ['read', 'writes'] : ['written', 'reads'];
    return [
      warningAt('MP912', span, `${target.name} is never ${verb}, so @${role} has no effect.`, {
        hint: `Write @${opposite}, or remove the annotation.`,
      }),
    ];
  });

/** Accesses by the procedures that get the parameter count too. */
function isAccessed(
  parameter: ArchetypeParameterSymbol,
  role: 'reads' | 'writes',
  analysis: Analysis,
  seen: Set<object>,
): boolean {
  if (seen.has(parameter)) return false;
  seen.add(parameter);
  const { bodies, spec, symbolOf } = analysis;
  const { declarations } = spec.bindings;
  const body = bodies.find(({ params }) => params.some(({ name }) => declarations.get(name) === parameter));
  if (body === undefined) return true;
  const accesses = role === 'reads' ? accessesOf(body, symbolOf) : refTargetsOf(body, symbolOf);
  if (accesses.some(({ param }) => param === parameter)) return true;
  return callsIn(body).some((call) => {
    const callee = bodies.find(({ kind, name }) => kind === 'procedure' && name === call.procedure.text);
    return call.args.some((argument, position) => {
      const name = callee?.params[position]?.name;
      const inner = name && declarations.get(name);
      return (
        symbolOf(argument) === parameter &&
        (inner?.kind !== 'archetypeParameter' || isAccessed(inner, role, analysis, seen))
      );
    });
  });
}
