/**
 * The warning for a durable archetype that changes a variable which is only in memory.
 *
 * Such an archetype resumes in the middle of its work, but a restart resets the variable. A transfer would keep its
 * label and lose its debit.
 */
import type { Mapping } from '../../../catalogue/resource-models.ts';
import { VolatileVariableWarning } from '../errors.ts';

export function volatileVariableWarning(
  archetype: string,
  parameter: string,
  { place, variable }: Mapping,
): VolatileVariableWarning {
  const subject = variable ?? `its parameter ${parameter}`;
  const setting =
    variable === undefined
      ? ''
      : ` Under run, you can instead add macros: { ${variable}: Persistent } to the settings.`;
  return new VolatileVariableWarning(
    `${place}: ${archetype} is durable, but it changes ${subject}, which is kept in memory. ` +
      `After a restart, the archetype resumes while the variable has its initial value again. ` +
      `Map it via Persistent, or bind ${parameter} to node.persistent.${setting} ` +
      `If the loss is intended, waive the parameter ${parameter}.`,
  );
}
