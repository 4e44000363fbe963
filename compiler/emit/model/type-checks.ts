/**
 * Emits the annotations of a spec for checker/model/machine/type-checks.ts, which tests values against them during a
 * search.
 *
 * The schemas come from the same emitter as a program's, so a value that passes in the model passes in the program. A
 * model builds them only after its configuration is applied, since a set may depend on constants or be overridden.
 */
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf, list } from '../../layout/index.ts';
import type { Core } from '../../lower/index.ts';
import { Block } from '../expressions/block.ts';
import type { ExpressionEmitter } from '../expressions/expressions.ts';
import { quote } from '../text/names.ts';
import { typesFunction } from '../types/checked-accesses.ts';
import { isReference } from '../types/derive.ts';
import type { SpecTypes } from '../types/derive.ts';
import { SchemaEmitter } from '../types/schemas.ts';
import { expressionsOf, primitiveOf, typesIn } from '../types/spec-type.ts';
import { arrayOf, quotedObjectOf } from './fragments.ts';
import type { ModelLayout } from './layout.ts';

/** The expressions that the checks evaluate. */
export function typeRoots({ annotations }: SpecTypes): readonly Core[] {
  const constants = annotations.flatMap(({ constant }) => constant ?? []);
  return [...constants, ...expressionsOf(annotations.map(({ type }) => type))];
}

/**
 * The symbols whose accesses are checked, with their names. These are the annotated parameters and locals, and all ref
 * parameters of procedures, because those may refer to an annotated one.
 */
export function checkedParameters(
  { annotations }: SpecTypes,
  layout: ModelLayout,
): ReadonlyMap<object, string> {
  const annotated = annotations.flatMap(({ target }) =>
    target.kind === 'parameter' || target.kind === 'local' ? [[target.symbol, target.name] as const] : [],
  );
  if (annotated.length === 0) return new Map();
  const passedOn = layout.procedures.flatMap(({ params }) => params.filter(({ ref }) => ref));
  return new Map<object, string>([...passedOn.map((symbol) => [symbol, symbol.name] as const), ...annotated]);
}

/** Declares `typesFunction`. See `TypeSets` in the checker for its result. */
export function emitTypeSets(types: SpecTypes, layout: ModelLayout, emitter: ExpressionEmitter): Doc {
  const { module } = emitter;
  const block = new Block(undefined, module.isTaken);
  const builders = block.declare('builders');
  const names = new Map(types.named.map((type) => [type, block.declare(type.name)]));
  const schemas = new SchemaEmitter(
    emitter,
    () => builders,
    (type) => names.get(type) as string,
  );
  for (const [{ type }, name] of names) block.add([`const ${name} = `, schemas.schema(type, block), ';']);
  const idsOf = (name: string): readonly Doc[] =>
    layout.declarations.flatMap(({ id, relation, body }) => {
      if (id === undefined || `${body.name}.self` !== name) return [];
      const value = ['(', schemas.lateValue(id, block), ')()'];
      return relation === '=' ? [value] : [['...', callOf(module.use('elements'), [value])]];
    });
  const annotations = types.annotations.map(({ target, roles, type, set, span, constant }) => {
    const given =
      constant === undefined ? idsOf(target.name) : [['(', schemas.lateValue(constant, block), ')()']];
    const primitives = new Set(typesIn([type]).flatMap((part) => primitiveOf(part) ?? []));
    return quotedObjectOf([
      ['name', quote(target.name)],
      ['kind', quote(isReference(target) ? 'reference' : target.kind)],
      ['roles', list('[', roles.map(quote), ']')],
      ['schema', schemas.schema(type, block)],
      ['site', module.site({ ...span, start: set.span.start })],
      ['primitives', list('[', [...primitives].map(quote), ']')],
      ['given', ['() => ', list('[', given, ']')]],
    ]);
  });
  const ids = layout.declarations.flatMap(({ id }) =>
    id === undefined ? [] : [schemas.lateValue(id, block)],
  );
  const result = quotedObjectOf([
    ['annotations', arrayOf(annotations)],
    ['ids', arrayOf(ids)],
    [
      'constantNames',
      list(
        '[',
        module.constants.map(({ name }) => quote(name)),
        ']',
      ),
    ],
  ]);
  return [
    `function ${typesFunction}(iface, ${builders}) `,
    blockOf([...block.statements, ['return ', result, ';']]),
  ];
}
