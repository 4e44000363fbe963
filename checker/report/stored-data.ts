import { hasBehaviour } from '../../compiler/internals.ts';
import type { ProgramSettings } from '../config/index.ts';
import type { ProgramParameter } from '../model/plan/program-plan.ts';
import { callsInInitialValues } from '../model/plan/time-uses.ts';
import type { Spec } from '../model/plan/time-uses.ts';

type Parameter = Pick<ProgramParameter, 'model'>;

/** True if a program with these settings keeps TLA+ values for its next start, in its locals or behind the parameters. */
export function storesData(
  spec: Spec,
  { durable }: ProgramSettings,
  parameters: readonly Parameter[],
): boolean {
  const isStored = ({ model }: Parameter): boolean =>
    hasBehaviour(model, 'storesValues') ||
    (model === 'Crdt' && callsInInitialValues(spec, 'DurableCrdt').length > 0);
  return durable.length > 0 || parameters.some(isStored);
}
