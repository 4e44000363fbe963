/** A search keeps the model's values where the settings give others. Its verdict names them, and may doubt them. */
import type { ModelLayout } from '../../../compiler/internals.ts';
import type { ProgramSettings } from '../../config/index.ts';

/** The constants and value parameters that the settings give. */
export function replacedValues(
  { declarations }: ModelLayout,
  { constants, parameters }: ProgramSettings,
): readonly string[] {
  const values = declarations.flatMap(({ body }) =>
    body.params
      .filter(({ name, ref }) => !ref && parameters.some((one) => one.name === name && isFor(one, body.name)))
      .map(({ name }) => `${body.name}.${name}`),
  );
  return [...constants.map(({ name }) => name), ...values];
}

function isFor({ section, owner }: ProgramSettings['parameters'][number], archetype: string): boolean {
  return section === 'nodes' || owner === archetype;
}
