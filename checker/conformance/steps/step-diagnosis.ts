/**
 * Explains why a line of a step log is stuck.
 *
 * A line may stand for many steps, after many sequences of unlogged steps, and all of them have failed. Listing them
 * all would hide the cause. So each gets a distance from the line, and only the closest are reported. A step with a few
 * wrong values is closest, then one that is disabled, and last a process that is at another label.
 */
import type { Span } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { ModelProcess, ModelStep } from '../../model/index.ts';
import type { SlotValues } from '../../model/internals.ts';
import { Reasons } from '../../model/internals.ts';
import { placeOf } from '../../trace/index.ts';
import { choiceText, quoted, shortened } from '../report/reasons.ts';
import type { Difference, Reason } from '../report/report.ts';
import { counted } from '../report/report.ts';
import type { BoundStep, StepBinder } from './bind-steps.ts';
import { contradicted, processName } from './bind-steps.ts';
import { matchesJson } from './json-values.ts';
import type { Reached, StepProblem, StepSearchSettings, StuckPoint } from './step-search.ts';
import { StepSearch } from './step-search.ts';

/** A reason, computed only if it is among the closest. */
interface Candidate {
  readonly distance: number;
  reasons(): readonly Reason[];
}

type Base = Omit<Reason, 'message'>;

const mostAlternatives = 20;
/** The most steps that are tried for the explanation of one point. */
const mostAttempts = 50_000;
/** The distance of a step without successors: further than any wrong values. */
const disabled = 1000;

/** The place, process and label of a line, as a report shows them. */
export function lineOf(
  { model }: StepBinder,
  { logged, kind }: BoundStep,
): Omit<Difference, 'explained' | 'reasons'> {
  return {
    ...logged.place,
    process:
      kind.process === undefined ? model.name : processName(model.processes[kind.process] as ModelProcess),
    label: logged.label ?? 'any step',
  };
}

/** Explains why no line can follow a point. */
export class StepDiagnosis {
  private readonly problem: StepProblem;
  private readonly settings: StepSearchSettings;
  private readonly binder: StepBinder;
  private readonly waits: Reasons | undefined;

  constructor(problem: StepProblem, settings: StepSearchSettings) {
    this.problem = problem;
    this.settings = { ...settings, maxAttempts: mostAttempts };
    this.binder = problem.binder;
    this.waits = Reasons.of(problem.binder.model.spec);
  }

  stuckLines(point: StuckPoint): readonly Difference[] {
    const search = new StepSearch(this.problem, this.settings);
    const reachable = [...search.reachable(point)];
    const stuck = point.ready.flatMap((line) => {
      const closest = (line.kind.isInitial ? reachable.slice(0, 1) : reachable)
        .flatMap((reached) => this.candidates(search, line, reached, point.isInitial))
        .sort((a, b) => a.distance - b.distance)
        .slice(0, mostAlternatives);
      const distance = closest[0]?.distance ?? 0;
      return distance === 0 ? [] : [{ line, distance, reasons: closest.flatMap((each) => each.reasons()) }];
    });
    return stuck
      .sort((a, b) => a.distance - b.distance)
      .map(({ line, reasons }) => ({
        ...lineOf(this.binder, line),
        explained: point.count,
        reasons: reasons.filter(
          (reason, index) =>
            reasons.findIndex(
              (other) => other.message === reason.message && other.condition?.text === reason.condition?.text,
            ) === index,
        ),
      }));
  }

  private candidates(
    search: StepSearch,
    line: BoundStep,
    reached: Reached,
    isInitial: boolean,
  ): readonly Candidate[] {
    const { model } = this.binder;
    const { state, inferred } = reached;
    const before = inferred.length === 0 ? [] : [`${counted(inferred.length, 'unlogged step')} before`];
    if (line.kind.isInitial) {
      const base = {
        place: model.initialSpan && placeOf(model.initialSpan),
        condition: undefined,
        choices: [],
      };
      const late = { ...base, message: 'the behaviour has begun already. Validate each run by itself' };
      return [isInitial ? valuesAfter(line, state, base) : { distance: disabled, reasons: () => [late] }];
    }
    return line.kind.steps.flatMap((step) => {
      const base = {
        place: placeOf((model.steps[step] as ModelStep).span),
        condition: undefined,
        choices: before,
      };
      const found: Candidate[] = [];
      const branches = search.branches(state, step, ({ message }) =>
        found.push({ distance: 1, reasons: () => [{ ...base, message: message.split('\n')[0] ?? '' }] }),
      );
      for (const branch of branches) {
        const choices = [...before, ...branch.choices.map((choice) => choiceText(choice, choice.value))];
        if (this.binder.isAction(line, step, branch))
          found.push(valuesAfter(line, branch.state, { ...base, choices }));
        else
          for (const args of this.binder.argumentsIn(line, step, branch))
            found.push({
              distance: disabled + 1,
              reasons: () => [{ ...base, message: otherArguments(line, args) }],
            });
      }
      return found.length > 0 ? found : [this.whyDisabled(line, state, step, base)];
    });
  }

  /**
   * Explains a step without a matching branch: its process is at another label, an `await` blocks it, or a guard is
   * false.
   */
  private whyDisabled(line: BoundStep, state: SlotValues, step: number, base: Base): Candidate {
    const { model, values } = this.binder;
    const { process, label } = model.steps[step] as ModelStep;
    const at = state[model.slots.findIndex((slot) => slot.variable === 'pc' && slot.process === process)];
    if (at !== undefined && at !== label)
      return {
        distance: disabled + 3,
        reasons: () => [
          { ...base, message: `the process is at ${String(at)}; the log has a step of ${label}` },
        ],
      };
    const reasons = (): readonly Reason[] => {
      const conditions = this.waits?.waitingIn(state).find((waiting) => waiting.step === step)?.waits ?? [];
      if (conditions.length === 0) return [this.falseGuard(line, state, step, base)];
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
    const { args, place } = line.logged;
    const isLogged = (element: Value): boolean =>
      args === undefined || Object.values(args).some((json) => matchesJson(element, json, place));
    return { distance: disabled + (values.elementsOf(step).every(isLogged) ? 0 : 2), reasons };
  }

  private falseGuard({ logged, kind }: BoundStep, state: SlotValues, step: number, base: Base): Reason {
    const { model, values } = this.binder;
    const label = (kind.isInner ? logged.label : undefined) ?? model.steps[step]?.label;
    const body = model.spec.operators.find(({ symbol }) => symbol.name === label)?.definition.body.span;
    const isOwn = ({ source, start }: Span): boolean =>
      source === body?.source && start >= body.start && start < body.end;
    const guard =
      (kind.isInner ? values.falseGuard(state, step, isOwn) : undefined) ?? values.falseGuard(state, step);
    const condition = guard && { ...quoted(guard), values: [] };
    const mentioned = model.variables.filter((name) => condition?.text.split(/\W+/).includes(name));
    const variables = (mentioned.length > 0 ? mentioned : model.variables).map(
      (name) => `${name} = ${shortened(toTlaString(values.reader(name)(state)))}`,
    );
    const message = `${label} is not enabled where ${variables.join(', ')}`;
    return { ...base, place: condition?.place ?? base.place, condition, message };
  }
}

/** Compares a line with a state. The distance is the number of wrong values that no known difference excuses. */
function valuesAfter(line: BoundStep, state: SlotValues, base: Base): Candidate {
  const wrong = contradicted(line, state);
  const message = (): string =>
    wrong
      .map(({ name, json, valueIn }) => {
        const value = valueIn(state);
        const verb = line.kind.isInitial ? 'is' : 'becomes';
        const expected = value === undefined ? 'does not exist' : `${verb} ${shortened(toTlaString(value))}`;
        return `${name} ${expected} in the spec; the log has ${shortened(JSON.stringify(json))}`;
      })
      .join('; ');
  return {
    distance: wrong.filter(({ known }) => known === undefined).length,
    reasons: () => [{ ...base, message: message() }],
  };
}

function otherArguments({ logged }: BoundStep, args: ReadonlyMap<string, Value>): string {
  const given = [...args].map(([name, value]) => `${name} = ${shortened(toTlaString(value))}`).join(', ');
  return `${logged.label} is enabled with ${given || 'no arguments'}; the log has ${shortened(JSON.stringify(logged.args))}`;
}
