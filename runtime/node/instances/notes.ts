/**
 * The runtime's notes on an instance are further fields of its stored state. So they need no column, and a release that
 * does not know them reads the row as before. It drops them at its next commit.
 */
import { TlaRecord } from '../../tla/functions/record.ts';
import type { RecordShape } from '../../tla/functions/record.ts';
import { isRecord, recordShape } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';

/** In Unix milliseconds. Undefined if a release without these times has committed a section of the instance. */
export interface Times {
  readonly startedAt: number | undefined;
  /** The last time that its label or variables changed, or that it was parked or retried. */
  readonly changedAt: number | undefined;
}

const names = ['started', 'changed', 'suspicion'] as const;
type Notes = readonly [
  started: number | undefined,
  changed: number | undefined,
  suspicion: Value | undefined,
];

interface Layout {
  readonly shape: RecordShape;
  /** For each field, its position in the state, or the complement of that in the notes. */
  readonly sources: readonly number[];
}

/** By the shape of a state, and a bit for each note that is set. */
const layouts = new WeakMap<RecordShape, Layout[]>();

export function noteOf(state: Value, name: (typeof names)[number]): Value | undefined {
  return isRecord(state) ? state.get(name) : undefined;
}

export function timesOf(state: Value): Times {
  const started = noteOf(state, 'started');
  const changed = noteOf(state, 'changed');
  return {
    startedAt: typeof started === 'number' ? started : undefined,
    changedAt: typeof changed === 'number' ? changed : undefined,
  };
}

/** Replaces the notes of a state. */
export function withNotes(state: Value, notes: Notes): Value {
  const { shape: own, fields } = state as TlaRecord;
  let known = layouts.get(own);
  if (known === undefined) layouts.set(own, (known = []));
  const bits = notes.reduce<number>((sum, note) => 2 * sum + (note === undefined ? 0 : 1), 0);
  const { shape, sources } = (known[bits] ??= layoutOf(own, notes));
  return new TlaRecord(
    shape,
    sources.map((at) => (at < 0 ? notes[~at] : fields[at]) as Value),
  );
}

function layoutOf(own: RecordShape, notes: Notes): Layout {
  const sources = new Map(own.names.map((name, at) => [name, at]));
  for (const [at, name] of names.entries())
    if (notes[at] === undefined) sources.delete(name);
    else sources.set(name, ~at);
  const shape = recordShape([...sources.keys()]);
  return { shape, sources: shape.names.map((name) => sources.get(name) as number) };
}
