import { TlaRecord, recordShape } from './record.ts';
import type { RecordShape } from './record.ts';
import type { Value } from '../value.ts';

/** A plan for merging records of one shape with those of another. */
interface MergePlan {
  readonly right: RecordShape;
  readonly shape: RecordShape;
  /** For each field of the result, its position in the left record, or the complement of its position in the right one. */
  readonly sources: readonly number[];
}

/** The most recently used plan for each left shape. */
const plans = new WeakMap<RecordShape, MergePlan>();

function planOf(left: RecordShape, right: RecordShape): MergePlan {
  const known = plans.get(left);
  if (known?.right === right) return known;
  const shape = recordShape([...new Set([...left.names, ...right.names])]);
  const sources = shape.names.map((name) =>
    left.indexOf(name) >= 0 ? left.indexOf(name) : ~right.indexOf(name),
  );
  const plan = { right, shape, sources };
  plans.set(left, plan);
  return plan;
}

/** `left @@ right`, for records whose fields fit into one record together. */
export function mergeRecords(left: TlaRecord, right: TlaRecord): TlaRecord {
  const { shape, sources } = planOf(left.shape, right.shape);
  return new TlaRecord(
    shape,
    sources.map((source) => (source >= 0 ? left.fields[source] : right.fields[~source]) as Value),
  );
}
