import { readFileSync } from 'node:fs';
import { Source } from '../../compiler/index.ts';
import { prepareModel } from '../../checker/index.ts';
import type { CheckReport, PreparedModel } from '../../checker/index.ts';
import { parseConfig } from '../../checker/config/index.ts';
import { buildModel } from '../../checker/model/index.ts';
import type { BuiltModel } from '../../checker/model/index.ts';
import { ModuleRecorder, specRecipe } from '../../checker/parallel/index.ts';
import type { ModelRecipe } from '../../checker/parallel/index.ts';
import type { SearchOutcome } from '../../checker/search/index.ts';

/** TLC's result for a spec and a configuration (test/oracle/expected.json). */
export interface OracleEntry {
  readonly spec: string;
  readonly cfg: string;
  readonly result: string;
  readonly violated?: string;
  readonly exhaustive: boolean;
  /** Liveness violations only. */
  readonly counterexample?: 'lasso' | 'stuttering';
  readonly distinct?: number;
  readonly depth?: number;
  readonly initial?: number;
  readonly traceLength?: number;
  readonly seconds: number;
}

const root = new URL('../oracle/', import.meta.url);
const textOf = (name: string): string => readFileSync(new URL(name, root), 'utf8');

export const oracleEntries = JSON.parse(textOf('expected.json')) as readonly OracleEntry[];

/** False for a liveness violation, which does not stop TLC's search. Our search alone then reports `ok`. */
const isSafety = ({ result, exhaustive }: OracleEntry): boolean => result !== 'property' || !exhaustive;

/** Too slow for the default test run. Our time is roughly proportional to TLC's. */
export const isLarge = ({ distinct, seconds }: OracleEntry): boolean =>
  (distinct ?? 0) > 15_000 || seconds > 10;

export function modelOfEntry({ spec, cfg }: OracleEntry): {
  readonly model: BuiltModel;
  readonly recipe: ModelRecipe;
} {
  const source = new Source(spec, textOf(spec));
  const config = new Source(cfg, textOf(cfg));
  const recorder = new ModuleRecorder(() => undefined);
  const { value: model, diagnostics } = buildModel({
    source,
    findModule: recorder.findModule,
    config: parseConfig(config).value,
  });
  if (model === undefined) throw new Error(`${cfg}: ${diagnostics[0]?.message ?? 'no model'}`);
  return { model, recipe: specRecipe({ lowered: model.lowered, modules: recorder.found, config }) };
}

/** Prepares an entry through the checker's public interface. */
export function preparedEntry({ spec, cfg }: OracleEntry): PreparedModel {
  const { value, diagnostics } = prepareModel({
    source: new Source(spec, textOf(spec)),
    findModule: () => undefined,
    config: new Source(cfg, textOf(cfg)),
  });
  if (value === undefined) throw new Error(`${cfg}: ${diagnostics[0]?.message ?? 'no model'}`);
  return value;
}

/** The results that must match TLC's: the counts, the verdict, and the length of a shortest counterexample. */
export function expectedOf(entry: OracleEntry, isBreadthFirst: boolean): Record<string, unknown> {
  const result = isSafety(entry) ? entry.result : 'ok';
  const { distinct, depth, initial, traceLength, violated } = entry;
  return {
    result,
    violated: result === 'invariant' || result === 'property' ? violated : undefined,
    distinct: entry.exhaustive ? distinct : undefined,
    initial: entry.exhaustive ? initial : undefined,
    depth: entry.exhaustive && isBreadthFirst ? depth : undefined,
    traceLength: result !== 'ok' && isBreadthFirst ? traceLength : undefined,
  };
}

/** The fields of an outcome to compare with `expectedOf`. */
export function foundBy(
  entry: OracleEntry,
  { verdict, statistics }: SearchOutcome,
  isBreadthFirst: boolean,
): Record<string, unknown> {
  const { distinct, depth, initial } = statistics;
  const hasPath = 'path' in verdict;
  return {
    result: verdict.kind,
    violated: verdict.kind === 'invariant' || verdict.kind === 'property' ? verdict.name : undefined,
    distinct: entry.exhaustive ? distinct : undefined,
    initial: entry.exhaustive ? initial : undefined,
    depth: entry.exhaustive && isBreadthFirst ? depth : undefined,
    traceLength: hasPath && isBreadthFirst ? verdict.path.states.length : undefined,
  };
}

/**
 * The expected report of a full check. TLC's liveness counterexamples are not shortest, so their length is not
 * compared.
 */
export function expectedReport(entry: OracleEntry, isBreadthFirst: boolean): Record<string, unknown> {
  const { result, violated, exhaustive, distinct, initial, depth, traceLength, counterexample } = entry;
  return {
    result,
    violated,
    counterexample,
    distinct: exhaustive ? distinct : undefined,
    initial: exhaustive ? initial : undefined,
    depth: exhaustive && isBreadthFirst ? depth : undefined,
    traceLength: isBreadthFirst ? traceLength : undefined,
  };
}

/** The fields of a report to compare with `expectedReport`. */
export function reported(
  entry: OracleEntry,
  { result, violated, isLiveness, path, distinct, initial, depth }: CheckReport,
  isBreadthFirst: boolean,
): Record<string, unknown> {
  return {
    result,
    violated,
    counterexample: isLiveness ? path?.end?.kind : undefined,
    distinct: entry.exhaustive ? distinct : undefined,
    initial: entry.exhaustive ? initial : undefined,
    depth: entry.exhaustive && isBreadthFirst ? depth : undefined,
    traceLength: isBreadthFirst && !isLiveness ? path?.states.length : undefined,
  };
}
