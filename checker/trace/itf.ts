import { toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { ItfValue } from './itf-values.ts';
import { fromItf, toItf } from './itf-values.ts';
import { jsonFault, readEnd, readStep } from './json.ts';
import type { JsonReader } from './json-reader.ts';
import type { RecordedState, RecordedTrace } from './recorded.ts';
import type { WritableTrace, TraceState, TraceStep } from './trace.ts';
import { violationKinds } from './trace.ts';

/** A trace in Apalache's Informal Trace Format (ADR 015). Our extra data goes in the free-form `#meta` fields. */
export interface ItfTrace {
  readonly '#meta': Readonly<Record<string, unknown>>;
  readonly vars: readonly string[];
  /** The zero-based index of the state at which the loop starts. */
  readonly loop?: number;
  readonly states: readonly Readonly<Record<string, unknown>>[];
}

export function traceToItf(trace: WritableTrace): ItfTrace {
  const { end } = trace;
  const last = trace.states.length - 1;
  const loop = end?.kind === 'lasso' ? end.backTo : end?.kind === 'stuttering' ? last : undefined;
  const isAliased = hasAliasThroughout(trace);
  return {
    '#meta': {
      format: 'ITF',
      'format-description': 'https://apalache-mc.org/docs/adr/015adr-trace.html',
      source: trace.spec,
      status: trace.result === 'walk' ? 'ok' : 'violation',
      result: trace.result,
      violated: trace.violated ?? null,
      end: end === undefined ? null : { ...end, step: 'step' in end ? metaOf(end.step) : null },
    },
    vars: isAliased ? aliasNames(trace.states[0]) : trace.variables,
    ...(loop === undefined ? {} : { loop }),
    states: trace.states.map((state, index) => {
      const alias = aliasValues(state);
      const step = metaOf(state.step);
      // Replay needs the real variables.
      if (isAliased && alias !== undefined)
        return { '#meta': { index, step, variables: itfValues(state.values) }, ...itfValues(alias) };
      const besides = alias === undefined ? {} : { alias: itfValues(alias) };
      return { '#meta': { index, step, ...besides }, ...itfValues(state.values) };
    }),
  };
}

function itfValues(values: ReadonlyMap<string, Value>): Readonly<Record<string, ItfValue>> {
  return Object.fromEntries([...values].map(([name, value]) => [name, toItf(value)]));
}

function aliasValues({ alias }: TraceState): ReadonlyMap<string, Value> | undefined {
  return alias === undefined || 'error' in alias ? undefined : alias.values;
}

function aliasNames(state: TraceState | undefined): readonly string[] {
  const alias = state && aliasValues(state);
  return alias === undefined ? [] : [...alias.keys()];
}

/**
 * ITF requires the same variables in every state. The alias can replace them only if it always evaluates to the same
 * fields.
 */
function hasAliasThroughout({ states }: WritableTrace): boolean {
  const names = aliasNames(states[0]).join();
  return names !== '' && states.every((state) => aliasNames(state).join() === names);
}

function metaOf(step: TraceStep | undefined): Readonly<Record<string, unknown>> | null {
  if (step === undefined) return null;
  const { process, self, label, place } = step;
  return { process, self: self === undefined ? null : toTlaString(self), label, place, ...jsonFault(step) };
}

/**
 * The inverse of traceToItf. Traces from other tools are rejected, because they name no steps and no violation. Throws
 * TraceFormatError.
 */
export function traceFromItf(root: JsonReader): RecordedTrace {
  const meta = root.field('#meta');
  const variables = root
    .field('vars')
    .items()
    .map((name) => name.text());
  const states = root
    .field('states')
    .items()
    .map((state) => readState(state, variables));
  if (states.length === 0) root.field('states').fail('at least one state');
  return {
    result: meta.field('result').oneOf(violationKinds),
    violated: meta.field('violated').textIfThere(),
    states,
    end: readEnd(meta.field('end'), states.length),
  };
}

function readState(state: JsonReader, variables: readonly string[]): RecordedState {
  const meta = state.field('#meta');
  const hidden = meta.isAbsent ? meta : meta.field('variables');
  return {
    step: meta.isAbsent ? undefined : readStep(meta.field('step')),
    values: new Map(
      hidden.isAbsent
        ? variables.map((name) => [name, fromItf(state.field(name))])
        : hidden.fields().map(([name, value]) => [name, fromItf(value)]),
    ),
  };
}
