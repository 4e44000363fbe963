/** The constants of a model, as the program that `run` makes of it would have them. */
import type { Resumer } from '../../runtime/kernel/durable-state/migration.ts';
import { standInsOf } from '../../runtime/launch/planning/stand-ins.ts';
import * as builders from '../../runtime/schema/builders.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { ExecutableModel } from './executable-model.ts';
import { once } from './once.ts';

export function constantsOf(model: ExecutableModel): Readonly<Record<string, Value>> {
  return Object.fromEntries(Array.from(model.lowered.bound.values, ([{ name }, value]) => [name, value]));
}

/**
 * The names of the model values that become strings. The others are markers.
 * @param ids Those of the processes that run.
 */
export function standInsIn(model: ExecutableModel, ids: readonly Value[]): ReadonlySet<string> {
  const constantNames = model.lowered.bound.constants.map(({ name }) => name);
  const schemas = once(() => schemasOf(model, builders));
  return standInsOf(constantsOf(model), constantNames, ids, schemas);
}

/** The model's own schemas let model values pass as strings, and those of a program do not. */
export function schemasOf(model: ExecutableModel, own: typeof builders): Resumer['schemas'] {
  const annotations = model.parts.program.typeSets?.(model.engine.machine, own).annotations ?? [];
  return Object.fromEntries(
    annotations.flatMap(({ kind, name, schema }) => (kind === 'reference' ? [] : [[name, schema]])),
  );
}
