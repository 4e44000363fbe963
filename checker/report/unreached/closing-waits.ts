/**
 * Finds waits that the end of a clock keeps open. `await clock < 10` always passes if the clock ends at 5, but a real
 * process can come too late. A short random search tries its steps at much later times.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { DID_NOT_RUN } from '../../model/branches.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import { Random } from '../../model/index.ts';
import { clocksOf, pastEnd } from '../../model/machine/clocks.ts';
import type { RunnerProcess, SectionRunner } from '../../model/machine/section-runner.ts';
import type { ModelStep, SlotValues } from '../../model/model.ts';
import { isFailureOfSpec } from '../../model/reduction/visibility.ts';
import { placeOf, placeText } from '../../trace/index.ts';
import type { Effort } from './scout.ts';

const MOST_STATES = 300;
const MOST_TRIES_OF_STEP = 12;
const MOST_MILLISECONDS = 1000;
/** A span that comes again, such as an hour of each day, is open at one of these. */
const LATE_TIMES = 256;

export function closingWaitNotes(
  model: ExecutableModel,
  { depth, endsWithin }: Pick<Effort, 'depth' | 'endsWithin'>,
): readonly string[] {
  const { spec, program, population, layout } = model.parts;
  const hasClock = layout.declarations.some(({ instance }) => instance?.mappings.includes('Clock'));
  if (!hasClock || !(model.checksDeadlock || model.properties.length > 0)) return [];
  const runner = spec.newRunner({ program, population }, spec.newMachine(model.parts));
  const found = new Set<string>();
  endsWithin(MOST_MILLISECONDS, () => {
    for (const { label, span } of closingSteps(runner, 2 * depth))
      found.add(`${label} (${placeText(placeOf(span))})`);
  });
  if (found.size === 0) return [];
  return [
    `Not checked: a process that comes too late blocks at ${[...found].join(', ')}, but the clock ends before that. Raise its end`,
  ];
}

function* closingSteps(runner: SectionRunner, length: number): Generator<ModelStep> {
  const random = new Random(0);
  const starts: SlotValues[] = [];
  runner.initialStates((state) => void (starts.length < MOST_STATES && starts.push(state.slice())));
  const tries = runner.steps.map(() => 0);
  let state: SlotValues | undefined;
  for (let count = 0; count < MOST_STATES && starts.length > 0; count += 1) {
    if (state === undefined || count % length === 0)
      state = starts[random.below(starts.length)] as SlotValues;
    const successors: SlotValues[] = [];
    for (const process of runner.processes) {
      const step = process.steps.get(state[process.pcSlot] as Value)?.number;
      const own = step === undefined ? [] : (successorsOf(runner, state, step) ?? []);
      if (step === undefined || own.length === 0) continue;
      successors.push(own[random.below(own.length)] as SlotValues);
      if ((tries[step] as number)++ >= MOST_TRIES_OF_STEP || !closes(runner, process, state, step, random))
        continue;
      tries[step] = MOST_TRIES_OF_STEP;
      yield runner.steps[step] as ModelStep;
    }
    state = successors[random.below(successors.length)];
  }
}

function closes(
  runner: SectionRunner,
  process: RunnerProcess,
  state: SlotValues,
  step: number,
  random: Random,
): boolean {
  const clocks = clocksOf(process).map(({ slot }) => slot);
  const blocksAfter = (delay: number): boolean =>
    successorsOf(
      runner,
      state.map((value, slot) => (clocks.includes(slot) ? pastEnd(value, delay) : value)),
      step,
    )?.length === 0;
  if (clocks.length === 0) return false;
  for (let count = 0; count < LATE_TIMES; count += 1)
    if (!blocksAfter(2 ** 29 + random.below(2 ** 29))) return false;
  return !blocksAfter(0);
}

/** Undefined if the step fails, which says nothing about the spec outside its model. */
function successorsOf(
  runner: SectionRunner,
  state: SlotValues,
  step: number,
): readonly SlotValues[] | undefined {
  const found: SlotValues[] = [];
  try {
    runner.successorsOf(
      state,
      step,
      (next, _, branches) => void (branches !== DID_NOT_RUN && found.push(next.slice())),
    );
    return found;
  } catch (error) {
    if (isFailureOfSpec(error) || error instanceof RangeError) return undefined;
    throw error;
  }
}
