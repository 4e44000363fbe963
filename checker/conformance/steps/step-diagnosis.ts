import { toTlaString } from '../../../runtime/tla/index.ts';
import type { Model, ModelProcess, ModelStep, State } from '../../model/index.ts';
import type { Reasons } from '../../model/internals.ts';
import { placeOf } from '../../trace/index.ts';
import { choiceText, quoted, shortened } from '../report/reasons.ts';
import type { Difference, Reason } from '../report/report.ts';
import { counted } from '../report/report.ts';
import type { BoundStep } from './bind-steps.ts';
import { contradicted, processName } from './bind-steps.ts';
import type { Point, StepSearch } from './step-search.ts';

/** A reason, computed only if it is among the closest. */
interface Candidate {
  readonly distance: number;
  reasons(): readonly Reason[];
}

const mostAlternatives = 20;
/** The distance of a step without successors: further than any wrong values. */
const disabled = 1000;

/** Explains why no line can follow a stuck prefix. `search` must be unused. */
export function stuckLines(
  model: Model,
  waits: Reasons | undefined,
  search: StepSearch,
  point: Point,
): readonly Difference[] {
  const reachable = [...search.reachable(point)];
  const stuck = search.ready(point).flatMap(([, line]) => {
    const candidates = reachable.flatMap(({ state, depth }) =>
      line.steps.flatMap((step) => {
        const before = depth === 0 ? [] : [`${counted(depth, 'unlogged step')} before`];
        const base = {
          place: placeOf((model.steps[step] as ModelStep).span),
          condition: undefined,
          choices: before,
        };
        const found: Candidate[] = [];
        const successors = search.successors(state, step, ({ message }) =>
          found.push({ distance: 1, reasons: () => [{ ...base, message: message.split('\n')[0] ?? '' }] }),
        );
        for (const after of successors)
          found.push({
            distance: contradicted(line, after).filter(({ known }) => known === undefined).length,
            reasons: () => {
              const choices = model
                .choicesOf(state, step, after)
                .map((choice) => choiceText(choice, choice.value));
              return [{ ...base, message: wrongValues(line, after), choices: [...before, ...choices] }];
            },
          });
        return found.length > 0 ? found : [whyDisabled(model, waits, state, step, base)];
      }),
    );
    const closest = candidates.sort((a, b) => a.distance - b.distance).slice(0, mostAlternatives);
    const distance = closest[0]?.distance ?? 0;
    return distance === 0
      ? []
      : [{ line, distance, reasons: closest.flatMap((candidate) => candidate.reasons()) }];
  });
  return stuck
    .sort((a, b) => a.distance - b.distance)
    .map(({ line: { logged, process }, reasons }) => ({
      ...logged.place,
      process: process === undefined ? model.name : processName(model.processes[process] as ModelProcess),
      label: logged.label ?? 'any step',
      explained: point.count,
      reasons: reasons.filter(
        (reason, index) =>
          reasons.findIndex(
            (other) => other.message === reason.message && other.condition?.text === reason.condition?.text,
          ) === index,
      ),
    }));
}

function wrongValues(line: BoundStep, state: State): string {
  return contradicted(line, state)
    .map((observation) => {
      const value = observation.valueIn(state);
      const expected = value === undefined ? 'does not exist' : `becomes ${shortened(toTlaString(value))}`;
      return `${observation.name} ${expected} in the spec; the log has ${shortened(JSON.stringify(observation.json))}`;
    })
    .join('; ');
}

function whyDisabled(
  model: Model,
  waits: Reasons | undefined,
  state: State,
  step: number,
  base: Omit<Reason, 'message'>,
): Candidate {
  const { process, label } = model.steps[step] as ModelStep;
  const values = model.valuesOf(state);
  const at = values[model.slots.findIndex((slot) => slot.variable === 'pc' && slot.process === process)];
  if (at !== undefined && at !== label)
    return {
      distance: disabled + 1,
      reasons: () => [
        { ...base, message: `the process is at ${String(at)}; the log has a step of ${label}` },
      ],
    };
  const reasons = (): readonly Reason[] => {
    const conditions = waits?.waitingIn(values).find((waiting) => waiting.step === step)?.waits ?? [];
    if (conditions.length === 0) {
      const variables = model.variables.map(
        (name) => `${name} = ${shortened(toTlaString(model.variableValue(state, name)))}`,
      );
      return [{ ...base, message: `${label} is not enabled where ${variables.join(', ')}` }];
    }
    return conditions.map(({ span, value: isTrue, values: read }) => {
      const { text, place } = quoted(span);
      const shown = read.map(({ name, value }) => ({ name, value: shortened(toTlaString(value)) }));
      return {
        ...base,
        message: 'the step is blocked',
        condition: { text: isTrue ? `~(${text})` : text, place, values: shown },
      };
    });
  };
  return { distance: disabled, reasons };
}
