/**
 * In Modular PlusCal, archetypes, procedures and mapping macros cannot read global variables, even through operators.
 * Globals do not exist in a running program.
 */
import { errorAt, relatedAt } from '../../diagnostics/index.ts';
import type { Rule } from '../analysis.ts';
import { StateReads } from '../state-reads.ts';

export const operatorsHideNoGlobals: Rule = ({ algorithm, bodies, spec }) => {
  if (algorithm.dialect !== 'mpcal') return [];
  const reads = new StateReads(spec.bindings);
  if (spec.variables.length === 0 && !reads.isPossibleIn(algorithm)) return [];
  const modular = [
    ...bodies.flatMap(({ kind, variables, statements }) =>
      kind === 'archetype' || kind === 'procedure' ? [variables, statements] : [],
    ),
    ...algorithm.mappingMacros.flatMap(({ read, write }) => [read, write]),
  ];
  return reads.usesIn(modular).flatMap(({ operator, node, variables }) => {
    const global = [...variables].find(({ scope }) => scope === 'global');
    if (global === undefined || node.name === undefined) return [];
    const related = relatedAt(global.span, 'declared here');
    return [
      errorAt(
        'MP209',
        node.name.span,
        `${operator.name} reads ${global.name}, which archetypes, procedures and mapping macros cannot see.`,
        { related, hint: `Pass the value to ${operator.name} as an argument.` },
      ),
    ];
  });
};
