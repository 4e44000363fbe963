import type { ImpureUse } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { Hooks } from '../../runtime/tla/hooks.ts';
import { makeRecordFromObject } from '../../runtime/tla/index.ts';
import type { Model } from './model.ts';
import { recordOfSpec, traceValue } from './reflection.ts';

/** What TLCGet tells of an exploration. */
export interface TlcStatistics {
  readonly mode: 'bfs' | 'dfs' | 'simulate';
  /** The options of a simulation. */
  readonly settings?: { readonly walks: number; readonly depth: number; readonly seed: number };
  readonly distinct: number;
  readonly generated: number;
  readonly initial?: number;
  /** States that wait; 0 after a search that came to its end. */
  readonly queue: number;
  readonly diameter: number;
  /** Undefined where nobody has a clock. */
  readonly seconds: number | undefined;
  readonly workers: number;
  /** Walks of a simulation. */
  readonly traces: number;
  /** States on the path to the state that is being left, 0 before there is one; after the end, as the diameter. */
  readonly level: number;
  /** Their records, for `Trace`. */
  readonly path?: () => readonly Value[];
}

/** `TLCGet("revision")`: the TLC whose results are ours. Specs test it before they use a recent feature. */
const revision = {
  timestamp: 1_777_470_630,
  date: '2026-04-29T13:50:30.0Z',
  calver: '2026.04.29.135030',
  count: 0,
  tag: 'mpcal-ts',
};

/** The value that TLCGet has for a name; undefined if it is none of those that are known. */
export function statisticOf(model: Model, figures: TlcStatistics, name: string): Value | undefined {
  const { mode, distinct, generated, queue, diameter, traces, workers, level } = figures;
  const duration = figures.seconds === undefined ? undefined : Math.floor(figures.seconds);
  switch (name) {
    case 'distinct':
      return distinct;
    case 'generated':
      return generated;
    case 'queue':
      return queue;
    case 'diameter':
      return diameter;
    case 'duration':
      return duration;
    case 'level':
      return levelIn(model, level);
    case 'Trace':
      return figures.path && traceValue(model, figures.path());
    case 'spec':
      return recordOfSpec(model);
    case 'revision':
      return makeRecordFromObject(revision);
    case 'stats':
      return makeRecordFromObject({
        distinct,
        generated,
        queue,
        diameter,
        traces,
        worker: 0,
        ...(figures.initial === undefined ? {} : { initial: figures.initial }),
        ...(duration === undefined ? {} : { duration }),
      });
    case 'config':
      return makeRecordFromObject({
        mode,
        worker: workers,
        deadlock: model.checksDeadlock,
        ...settingsOf(figures),
      });
    default:
      return undefined;
  }
}

function settingsOf({ settings }: TlcStatistics): Readonly<Record<string, Value>> {
  if (settings === undefined) return {};
  const { depth, walks, seed } = settings;
  return { depth, traces: walks === Infinity ? -1 : walks, seed: String(seed) };
}

/** Takes a step of a known path again, from the state at `level`. TLCGet("level") is as it was the first time, and nothing is printed twice. */
export function retracing<T>(model: Model, level: number, evaluate: () => T): T {
  const source = (name: string): Value | undefined => (name === 'level' ? levelIn(model, level) : undefined);
  return withHooks(model, { statistics: source, output: () => undefined }, evaluate);
}

/** Evaluates with some hooks of the model's context replaced. */
export function withHooks<T>({ context }: Pick<Model, 'context'>, hooks: Hooks, evaluate: () => T): T {
  return context === undefined ? evaluate() : context.with(hooks, evaluate);
}

/** State predicates and primed expressions are about the successor of the state at `level`. */
function levelIn(model: Model, level: number): number {
  return model.isAboutState?.() === true ? level + 1 : level;
}

/** True after `TLCSet("exit", TRUE)`. */
export function isExitRequested({ context }: Model): boolean {
  return context?.registers.get('exit') === true;
}

/** True if any expression of the model uses this impure operator. */
export function uses({ impurities }: Model, name: string): boolean {
  return [...usesWhileExploring({ impurities }), ...(impurities?.once ?? [])].some(
    ({ operator }) => operator === name,
  );
}

export function setsRegisters(model: Model): boolean {
  return usesWhileExploring(model).some(({ operator }) => operator === 'TLCSet');
}

/** Whether a model asks TLCGet for anything while it is explored: a register, or one of these figures. */
export function readsStatistics(model: Pick<Model, 'impurities'>): boolean {
  return usesWhileExploring(model).some(
    ({ operator, impurity }) => impurity === 'remembers' && operator !== 'TLCSet',
  );
}

/** Whether some expression prints while a model is explored. */
export function prints(model: Model): boolean {
  return usesWhileExploring(model).some(({ impurity }) => impurity === 'prints');
}

function usesWhileExploring({ impurities }: Pick<Model, 'impurities'>): readonly ImpureUse[] {
  if (impurities === undefined) return [];
  const { initialValues, steps, formulas } = impurities;
  return [...initialValues, ...steps, ...formulas];
}
