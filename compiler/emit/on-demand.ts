import type { LoweredOperator, LoweredSpec } from '../lower/index.ts';
import { withValuesOnDemand } from '../lower/index.ts';
import { hasEffects, impureDefinitions } from './impurity.ts';

/** Prepares a spec for any emitter. Call it last, after the constants have been bound. */
export function readyToEmit(
  spec: LoweredSpec,
  added: readonly LoweredOperator[] = [],
): ReturnType<typeof withValuesOnDemand> {
  const definitions = new Map(spec.operators.map(({ symbol, definition }) => [symbol, definition]));
  const impure = impureDefinitions(definitions);
  return withValuesOnDemand(spec, added, (core) => hasEffects(core, definitions, impure));
}
