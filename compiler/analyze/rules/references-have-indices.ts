/**
 * A read of a `ref` parameter of arity k has at least k indices, and any others apply to the value read. An assignment
 * has exactly k, because more would require a read too. A field counts as an index: `p.f` is `p["f"]`.
 */
import { errorAt, relatedAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { ArchetypeParameterSymbol } from '../../resolve/index.ts';
import { spanText } from '../../source/index.ts';
import type { AssignmentTarget } from '../../syntax/index.ts';
import type { Rule } from '../analysis.ts';
import { accessesOf, refTargetsOf, withPlaceholders } from '../references.ts';

export const referencesHaveIndices: Rule = ({ bodies, symbolOf }) =>
  bodies.flatMap((body) => {
    const reads = accessesOf(body, symbolOf)
      .filter(({ param, indices }) => indices.length < param.arity)
      .map(({ param, name, indices }) =>
        tooFew(name.span, param.name, param.arity, indices.length, param.span),
      );
    const writes = refTargetsOf(body, symbolOf).flatMap(({ param, target }) => {
      const given = target.path.length;
      if (given < param.arity) return [tooFew(target.span, param.name, param.arity, given, param.span)];
      return given === param.arity ? [] : [tooMany(target, param)];
    });
    return [...reads, ...writes];
  });

function tooFew(
  span: Diagnostic['span'],
  name: string,
  arity: number,
  given: number,
  declared: Diagnostic['span'] | undefined,
): Diagnostic {
  return errorAt(
    'MP601',
    span,
    `${name} is a reference with ${arity} ${arity === 1 ? 'index' : 'indices'}, but ${given === 0 ? 'none is' : given === 1 ? '1 is' : `${given} are`} given.`,
    {
      related: relatedAt(declared, 'the parameter'),
      hint: `Access it as ${name}${'[...]'.repeat(arity)}.`,
    },
  );
}

function tooMany(
  { span, path }: AssignmentTarget,
  { name, arity, span: declared }: ArchetypeParameterSymbol,
): Diagnostic {
  const steps = path.map((step) =>
    step.kind === 'fieldStep'
      ? `.${step.name.text}`
      : `[${step.args.map((index) => spanText(index.span)).join(', ')}]`,
  );
  const whole = name + steps.slice(0, arity).join('');
  const update = `${whole} := [${whole} EXCEPT !${steps.slice(arity).join('')} = ...]`;
  return errorAt(
    'MP602',
    span,
    `An assignment to ${withPlaceholders(name, arity)} cannot change part of its value, because a resource is written whole.`,
    {
      related: relatedAt(declared, 'the parameter'),
      hint: `Write \`${update}\` to read it and write it back. Or declare \`ref ${withPlaceholders(name, path.length)}\` to make each element a resource.`,
    },
  );
}
