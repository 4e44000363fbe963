/**
 * The runtime keeps four facts about an instance that its spec knows nothing of: when it started, when it last changed,
 * whether it is suspected of crashing the process, and the turns of its fair branches. New columns would need a migration of
 * every table. So these are further fields of the stored state:
 *
 *     [version |-> 1, label |-> "take", variables |-> ..., started |-> 1700000000000, changed |-> 1700000005000]
 *
 * A release that does not know them reads the row as before, and drops them at its next commit. So any of them may be
 * missing.
 */
import { TlaRecord } from '../../tla/functions/record.ts';
import type { RecordShape } from '../../tla/functions/record.ts';
import { isRecord, recordShape } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';

/** In Unix milliseconds. Undefined if a release without these times has committed a section of the instance. */
export interface Times {
  /** The time of `start`, in Unix milliseconds. */
  readonly startedAt: number | undefined;
  /** The last time that its label or variables changed, or that it failed, was stopped or was retried. */
  readonly changedAt: number | undefined;
}

const names = ['started', 'changed', 'suspicion', 'turns'] as const;
type Metadata = readonly [
  started: number | undefined,
  changed: number | undefined,
  suspicion: Value | undefined,
  turns: Value | undefined,
];

/**
 * The way to build a state with metadata from one without. It is cached, because this happens at each write of a row.
 */
interface Layout {
  readonly shape: RecordShape;
  /**
   * For each field of `shape`: its position in the state, or if negative, the complement of its position in `Metadata`.
   */
  readonly sources: readonly number[];
}

/** Indexed by the shape of a state, and then by a number with one bit for each metadata field that is set. */
const layouts = new WeakMap<RecordShape, Layout[]>();

export function metadataField(state: Value, name: (typeof names)[number]): Value | undefined {
  return isRecord(state) ? state.get(name) : undefined;
}

export function timesOf(state: Value): Times {
  const started = metadataField(state, 'started');
  const changed = metadataField(state, 'changed');
  return {
    startedAt: typeof started === 'number' ? started : undefined,
    changedAt: typeof changed === 'number' ? changed : undefined,
  };
}

/** Replaces the metadata of a state. A field that is undefined is removed. */
export function withMetadata(state: Value, metadata: Metadata): Value {
  const { shape: own, fields } = state as TlaRecord;
  let known = layouts.get(own);
  if (known === undefined) {
    known = [];
    layouts.set(own, known);
  }
  const bits = metadata.reduce<number>((sum, field) => 2 * sum + (field === undefined ? 0 : 1), 0);
  known[bits] ??= layoutOf(own, metadata);
  const { shape, sources } = known[bits];
  return new TlaRecord(
    shape,
    sources.map((at) => (at < 0 ? metadata[~at] : fields[at]) as Value),
  );
}

function layoutOf(own: RecordShape, metadata: Metadata): Layout {
  const sources = new Map(own.names.map((name, at) => [name, at]));
  for (const [at, name] of names.entries())
    if (metadata[at] === undefined) sources.delete(name);
    else sources.set(name, ~at);
  const shape = recordShape([...sources.keys()]);
  return { shape, sources: shape.names.map((name) => sources.get(name) as number) };
}
