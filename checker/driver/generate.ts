import { itfWith, toItf, traceOf, uniformWriters, withTextMeta } from '../trace/index.ts';
import { Coverage } from './coverage.ts';
import type { Run } from './driver.ts';
import type { TargetState, SpecState, Transition, TransitionGraph } from './graph.ts';
import { dataOfAll } from './plain-data.ts';
import type { PathOptions } from './plans.ts';
import { plansFor } from './plans.ts';

/** Each transition has one outcome. */
export interface GeneratedPath {
  readonly start: SpecState;
  readonly moves: readonly Transition[];
}

/** Chooses the paths that a test would take. The graph must split outcomes, since no program decides among them. */
export function generatePaths(
  graph: TransitionGraph,
  options: PathOptions,
): { readonly paths: readonly GeneratedPath[]; readonly summary: string } {
  const coverage = new Coverage(graph, options.walks === undefined);
  const paths: GeneratedPath[] = [];
  for (const plan of plansFor(graph, options)) {
    const steps: Run['steps'][number][] = [];
    let position = graph.positionOf([plan.start]);
    for (let move = plan.next(position); move !== undefined; move = plan.next(position)) {
      steps.push({ from: position, move });
      position = graph.positionOf(move.outcomes);
    }
    coverage.add({ steps, position });
    paths.push({ start: plan.start, moves: steps.map(({ move }) => move) });
  }
  return { paths, summary: coverage.report(undefined).summary };
}

/** Yields the text of each path as a step log. */
export function* stepLogFiles(graph: TransitionGraph, paths: readonly GeneratedPath[]): Generator<string> {
  const vars = (state: TargetState): unknown => dataOfAll(graph.variablesIn(state), 'json');
  for (const { start, moves } of paths) {
    const lines = moves.map((move) => ({
      action: move.call.action,
      args: dataOfAll(move.call.args, 'json'),
      ...outcomeCount(move),
      vars: vars(targetOf(move)),
    }));
    yield [{ action: graph.initialName, vars: vars(start) }, ...lines]
      .map((line) => `${JSON.stringify(line)}\n`)
      .join('');
  }
}

const actionTaken = 'mbt::actionTaken';
const nondetPicks = 'mbt::nondetPicks';

interface ItfForm {
  /** Each variable and each argument keeps one form in all paths. */
  readonly quint?: boolean | undefined;
  /** `#meta` keeps its numbers and nulls, which Quint's tools refuse. */
  readonly jsonMeta?: boolean | undefined;
}

/** Yields the text of each path in ITF. Actions and arguments are two more variables, as in `quint run --mbt`. */
export function* itfFiles(
  graph: TransitionGraph,
  paths: readonly GeneratedPath[],
  { quint: isUniform = false, jsonMeta = false }: ItfForm = {},
): Generator<string> {
  const { model } = graph;
  const allMoves = paths.flatMap(({ moves }) => moves);
  const allStates = new Set<TargetState>([...paths.map(({ start }) => start), ...allMoves.map(targetOf)]);
  const variables = isUniform
    ? uniformWriters([...allStates].map((state) => graph.variablesIn(state)))
    : undefined;
  const args = isUniform ? uniformWriters(allMoves.map(({ call }) => call.args)) : undefined;
  const names = new Set(allMoves.flatMap(({ call }) => [...call.args.keys()]));
  const picksOf = (move: Transition | undefined): unknown =>
    Object.fromEntries(
      [...names].sort().map((name) => {
        const value = move?.call.args.get(name);
        return [
          name,
          value === undefined
            ? { tag: 'None', value: { '#tup': [] } }
            : { tag: 'Some', value: (args?.get(name) ?? toItf)(value) },
        ];
      }),
    );
  for (const { start, moves } of paths) {
    const states = [start, ...moves.map(targetOf)].map(({ values }) => model.stateOf(values));
    const path = { states, steps: moves.map(({ step }) => step), end: undefined };
    const itf = itfWith(traceOf(model, path, { result: 'walk', violated: undefined }), variables);
    const withActions = itf.states.map((state, index) => {
      const move = moves[index - 1];
      return {
        ...state,
        '#meta': { index, ...(move && outcomeCount(move)) },
        [actionTaken]: move?.call.action ?? 'init',
        [nondetPicks]: picksOf(move),
      };
    });
    const vars = [...itf.vars, actionTaken, nondetPicks];
    const whole = { ...itf, vars, states: withActions };
    yield `${JSON.stringify(jsonMeta ? whole : withTextMeta(whole), modelValuesAsStrings)}\n`;
  }
}

/** Apalache writes its uninterpreted values as strings, and readers of ITF can do nothing with `#unserializable`. */
function modelValuesAsStrings(_key: string, json: unknown): unknown {
  const text =
    typeof json === 'object' && json !== null && '#unserializable' in json && json['#unserializable'];
  return typeof text === 'string' && /^\w+$/.test(text) ? text : json;
}

function targetOf({ outcomes }: Transition): TargetState {
  return outcomes[0] as TargetState;
}

/** Tells a test that a correct program may reach another state. */
function outcomeCount({ alternatives }: Transition): { readonly outcomes?: number } {
  return alternatives > 1 ? { outcomes: alternatives } : {};
}
