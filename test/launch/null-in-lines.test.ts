/** The refusal of `null` names only remedies that the type accepts. */
import { expect, it } from 'vitest';
import { JsonReader } from '../../runtime/launch/json-reader.ts';
import { schema } from '../../runtime/generated.ts';
import { modelValue } from '../../runtime/tla/index.ts';

const nil = modelValue('Nil');
const reader = new JsonReader([nil, modelValue('Other')]);

it.each([
  ['its name', schema.union(schema.natural, schema.oneOf(nil)), /Instead of null, write "Nil"\.$/],
  [
    '#tla, if its name would be a string',
    schema.union(schema.string, schema.oneOf(nil)),
    /Instead of null, write {"#tla":"Nil"}\.$/,
  ],
  ['nothing, if the type has none', schema.string, /at .guest is null, but must be a string\.$/],
])('the marker for null is given by %s', (_, guest, message) => {
  expect(() => reader.line({ guest: null }, 'the call', schema.record({ guest }), {})).toThrow(message);
});

it('no marker is suggested for a line that is wrong apart from its null', () => {
  const type = schema.record({
    guest: schema.union(schema.natural, schema.oneOf(nil)),
    nights: schema.natural,
  });
  for (const guest of [null, 1])
    expect(() => reader.line({ guest, nights: -1 }, 'the call', type, {})).toThrow(/^(?!.*Instead of null)/s);
});
