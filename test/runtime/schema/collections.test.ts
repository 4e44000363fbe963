import { expect, it } from 'vitest';
import { schema } from '../../../runtime/generated.ts';
import { TlaValueError, toValue } from '../../../runtime/index.ts';
import type { Plain, Schema } from '../../../runtime/index.ts';

const { natural, string } = schema;

it.each<[string, Schema<unknown>, Plain[]]>([
  ['sequence', schema.sequence(string), ['ab', new Set(['a']), { a: 'b' }, ['a', 1]]],
  ['tuple', schema.tuple(natural, string), [[1], [1, 'a', 'b'], [1, 1], new Set([1, 2])]],
  ['set', schema.subset(natural), [1, { a: 1 }, new Set([-1, 1])]],
  ['function', schema.map(natural, natural), [1, new Set([1]), new Map([[-1, 1]]), new Map([[0, -1]])]],
  ['record', schema.record({ a: natural }), [[1], new Map([[0, 1]]), { a: 1, b: 1 }]],
])(
  'the type of a %s refuses other shapes and wrong parts, as plain data and as values',
  (_, type, inputs) => {
    for (const input of inputs) {
      expect(() => type.toValue(input)).toThrow(TlaValueError);
      expect(() => type.fromValue(toValue(input))).toThrow(TlaValueError);
    }
  },
);
