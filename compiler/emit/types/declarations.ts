/**
 * Writes a `SpecType` as the TypeScript type of its *plain form*, the ordinary JavaScript data that a host passes and
 * receives:
 *
 *     [id: Nat, tags: SUBSET STRING]  ->  { readonly id: number; readonly tags: ReadonlySet<string> }
 *     Seq(BOOLEAN)                    ->  readonly boolean[]
 *     {"get", "put"}                  ->  'get' | 'put'
 *
 * TypeScript cannot express a range or a filter, so the type may admit more than the set does. The schema tests the
 * rest (schemas.ts).
 */
import type { Doc } from '../../layout/index.ts';
import { group, indent, join, line, list } from '../../layout/index.ts';
import { quote } from '../text/names.ts';
import { primitiveOf } from './spec-type.ts';
import type { Literal, NamedType, SpecType } from './spec-type.ts';

/** The names that a type may mention. */
export interface TypeNames {
  /** The name of the alias for a named set. */
  named(type: NamedType): string;
  /** The local name of `Plain`, the type of any plain data. */
  plain(): string;
}

export function literalText(value: Literal): string {
  return typeof value === 'string' ? quote(value) : String(value);
}

/** The TypeScript type of the plain form of a set's elements. */
export function typeDoc(type: SpecType, names: TypeNames): Doc {
  const parts = alternativeDocs(type, names);
  return parts.length === 1 ? parts : group(indent(join(parts, [line, '| '])));
}

/** The alternatives of a union, each once. Any other type is its own only alternative. */
export function alternativeDocs(type: SpecType, names: TypeNames): readonly Doc[] {
  const of = (part: SpecType): Doc => typeDoc(part, names);
  switch (type.kind) {
    case 'any':
      return [names.plain()];
    case 'boolean':
    case 'string':
      return [type.kind];
    case 'integer':
    case 'natural':
    case 'range':
      return ['number'];
    case 'oneOf':
      return type.values.length === 0 ? ['never'] : type.values.map(literalText);
    case 'union':
      return [...new Set(type.parts.flatMap((part) => alternativeDocs(part, names)))];
    case 'named':
      return [names.named(type)];
    case 'narrowed':
      return alternativeDocs(type.base, names);
    case 'record':
      return [membersDoc(type.fields.map(([name, field]) => [`readonly ${keyText(name)}: `, of(field)]))];
    case 'tuple':
      return [list('readonly [', type.parts.map(of), ']')];
    case 'sequence': {
      const element = of(type.element);
      const [only, other] = alternativeDocs(type.element, names);
      const isWord = typeof only === 'string' && other === undefined;
      return [isWord ? ['readonly ', only, '[]'] : ['ReadonlyArray<', element, '>']];
    }
    case 'subset':
      return [['ReadonlySet<', of(type.element), '>']];
    case 'function':
      return primitiveOf(type.key) === 'string'
        ? [membersDoc([['readonly [key: string]: ', of(type.result)]])]
        : [list('ReadonlyMap<', [of(type.key), of(type.result)], '>')];
  }
}

/** The name of a member in a type. */
export function keyText(name: string): string {
  return /^[A-Za-z_]\w*$/.test(name) ? name : quote(name);
}

/**
 * The name of a property in an object literal. There, `__proto__` would set the prototype unless it is a computed key.
 */
export function propertyText(name: string): string {
  return name === '__proto__' ? `[${quote(name)}]` : keyText(name);
}

/** The members of an object or an object type in braces, on one line if they fit. */
export function membersDoc(members: readonly Doc[], separator = ';'): Doc {
  return members.length === 0
    ? '{}'
    : group('{', indent([line, join(members, [separator, line])]), line, '}');
}
