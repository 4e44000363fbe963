/**
 * TLA+ reads a module from top to bottom, which surprises newcomers:
 *
 *     A == B + 1      B is not defined until line 2.
 *     B == 2
 *
 * When a name is unknown, this file searches the rest of the text for it, to give a better error than "not defined".
 */
import { errorAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { startsIn } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { nodesIn } from '../syntax/index.ts';
import type { Expression, Module, Name, Unit } from '../syntax/index.ts';
import { operatorSignature } from './arity.ts';

/** Reports a name that its module introduces only further down, or in the very definition that uses it. */
export function forwardReference(
  text: string,
  use: Span,
  module: Module | undefined,
): Diagnostic | undefined {
  if (module === undefined) return undefined;
  if (!startsIn(use, module.span)) return belowTheEnd(text, use, module);
  const around = module.units.filter(({ span }) => startsIn(use, span));
  const lets = (nodesIn(around) as readonly Expression[]).flatMap((node) =>
    node.kind === 'let' && startsIn(use, node.span) ? node.definitions : [],
  );
  const defined = module.units.flatMap((unit) =>
    unit.kind === 'algorithmUnit' ? unit.algorithm.define : [],
  );
  for (const unit of [...lets, ...defined, ...module.units]) {
    const name = namesOf(unit).find((one) => one.text === text);
    if (name === undefined) continue;
    if (unit.kind === 'operatorDefinition' && startsIn(use, unit.span)) {
      return errorAt('MP201', use, `${text} is not defined inside its own definition.`, {
        hint: `Write RECURSIVE ${operatorSignature(text, unit.params.length)} above the definition.`,
      });
    }
    if (name.span.start < use.start) continue;
    const { line } = name.span.source.positionAt(name.span.start);
    return errorAt('MP201', use, `${text} is not defined until line ${line}.`, {
      related: [{ span: name.span, message: 'defined here' }],
      hint:
        unit.kind === 'algorithmUnit'
          ? 'Move this use below the variables of the algorithm, for example into its `define` section.'
          : `Move ${text} above its first use. TLA+ reads a module from top to bottom.`,
    });
  }
  return belowTheEnd(text, use, module);
}

/** Reports a name that is defined after the `====` of the module. */
function belowTheEnd(text: string, use: Span, { span: { source, end } }: Module): Diagnostic | undefined {
  const [rest = ''] = source.text.slice(end).split('----', 1);
  const found = [...rest.matchAll(/^[ \t]*(\w+)(?:\(.*?\))? *==(?!=)/gm)].find(([, name]) => name === text);
  if (found === undefined) return undefined;
  const { line } = source.positionAt(end + found.index);
  return errorAt(
    'MP201',
    use,
    `${text} is defined in line ${line} of ${source.name}, after the module ends.`,
    {
      hint: 'Move the definition above the line `====`.',
    },
  );
}

function namesOf(unit: Unit): readonly Name[] {
  if (unit.kind === 'variables') return unit.names;
  if (unit.kind === 'constants') return unit.constants.map(({ name }) => name);
  if (unit.kind === 'algorithmUnit') return unit.algorithm.variables.map(({ name }) => name);
  return 'name' in unit && unit.name !== undefined ? [unit.name] : [];
}
