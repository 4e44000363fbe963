/**
 * The faults that the headers and last lines of logs reveal. They can fail a run even if the spec explains all its
 * events.
 */
import type { RestartRules } from '../../config/assumptions.ts';
import type { History } from '../logs/history.ts';
import { splitName } from '../logs/log.ts';
import type { LoggedContext } from '../logs/log.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { Violation } from './report.ts';

const plain = { place: undefined, condition: undefined, choices: [] };

const failureTexts = {
  assertion: 'a failed assertion of the spec',
  expression: 'an error in an expression of the spec',
  refusal: 'a step that broke a type or a rule of a resource',
};

/** The first context that failed through the spec's fault. Other failures, such as a full disk, are like crashes. */
export function failureInSpec(histories: readonly History[], explained: number): Violation | undefined {
  for (const { context, stop } of histories) {
    const failure = stop?.failure;
    if (stop === undefined || failure === undefined || !('cause' in failure)) continue;
    const { kind, label, cause, place } = failure;
    return {
      ...stop.place,
      summary: `the program stopped at ${failureTexts[kind]}`,
      process: context.name,
      label: splitName(label)[1],
      explained,
      reasons: [{ ...plain, place, message: cause }],
    };
  }
  return undefined;
}

/** The first context that was not durable, although the assumptions say so. */
export function missingDurability(
  histories: readonly History[],
  rules: RestartRules | undefined,
): Violation | undefined {
  const start = histories.find(
    ({ context, start }) =>
      start?.isDurable === false && rules?.durable?.includes(context.archetype) === true,
  )?.start;
  if (start === undefined) return undefined;
  const { archetype, name } = start.context;
  const message = `a restart loses its label and its variables. Run it with durable: true, or remove ${archetype} from restarts.durable`;
  return {
    ...start.place,
    summary: `the assumptions call ${archetype} durable, but the program did not run it so`,
    process: name,
    label: '(start)',
    explained: 0,
    reasons: [{ ...plain, message }],
  };
}

/** The first write to a resource in memory, for a variable that the assumptions call durable. */
export function volatileWrite(
  { lives, timeline }: BoundLogs,
  isDurable: (process: number, variable: string) => boolean,
): Violation | undefined {
  const unsafe = new Map<LoggedContext, readonly string[]>();
  for (const [process, histories] of lives)
    for (const { context, start } of histories)
      unsafe.set(context, start?.volatile?.filter((variable) => isDurable(process, variable)) ?? []);
  for (const { logged, shared } of timeline) {
    const variables = unsafe.get(logged.context);
    const write = shared.find(({ kind, variable }) => kind === 'write' && variables?.includes(variable));
    if (write === undefined) continue;
    const message =
      'a restart loses its value. Bind a persistent variable, or remove it from restarts.durable';
    return {
      ...logged.place,
      summary: `the assumptions call ${write.variable} durable, but the program keeps it in memory`,
      process: logged.context.name,
      label: '(start)',
      explained: 0,
      reasons: [{ ...plain, message }],
    };
  }
  return undefined;
}
