import type { MPCalArchetype } from '../../kernel/archetype.ts';
import type { PlainOperator } from '../../kernel/config.ts';
import { withConstants } from '../../kernel/typed-bindings.ts';
import { isTuple, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { JsonReader } from '../json.ts';
import { at, Refusal, requireAmong } from '../refusal.ts';
import type { Settings } from './settings.ts';
import { keptAmong } from './stand-ins.ts';

export type Constants = Readonly<Record<string, Value | PlainOperator>>;

export function valuesAmong(constants: Constants): Record<string, Value> {
  return Object.fromEntries(
    Object.entries(constants).filter(([, one]) => typeof one !== 'function'),
  ) as never;
}

/** The constants that the settings give. `model` has the values that they replace, which tell how to read JSON. */
export function constantsOf(
  archetype: MPCalArchetype,
  settings: Settings,
  model: Constants,
  keepsModelValues = false,
): Constants {
  const { module, schemas } = archetype;
  const { constantNames, constantOperatorNames } = module;
  const values = valuesAmong(model);
  const reader = new JsonReader(Object.values(values), {
    kept: keptAmong(values, archetype, keepsModelValues),
  });
  const own: Record<string, Value | PlainOperator> = {};
  for (const [name, { value, place, folder }] of settings.entries('constants')) {
    requireAmong(name, [...constantNames, ...constantOperatorNames], `constant of ${module.name}`, place);
    if (constantOperatorNames.includes(name)) {
      if (typeof value !== 'function')
        throw new Refusal(
          `${place}: ${name} has parameters. Give it a function, in the export constants of --module.`,
        );
      own[name] = value as PlainOperator;
      continue;
    }
    own[name] = at(place, () => {
      const schema = schemas?.(withConstants(module, { ...model, ...own }))[name];
      if (folder === undefined) return schema?.toValue(value, name) ?? toValue(value as Plain, name);
      const isSet = Array.isArray(value) && schema === undefined && !isTuple((model[name] ?? false) as Value);
      return reader.setting(isSet ? new Set(value) : value, name, schema);
    });
  }
  return own;
}
