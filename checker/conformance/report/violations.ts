import type { RestartRules } from '../../config/assumptions.ts';
import type { History } from '../logs/histories.ts';
import { splitName } from '../logs/log.ts';
import type { Violation } from './warnings.ts';

const plain = { place: undefined, condition: undefined, choices: [] };

/** The first context that an assertion or an expression of the spec ended. Failures of resources are like crashes. */
export function failureInSpec(histories: readonly History[], explained: number): Violation | undefined {
  for (const { context, stop } of histories) {
    if (stop?.reason !== 'failure') continue;
    const [, file, line, column] = /\(([^()\n]+\.tla):(\d+):(\d+)\)/.exec(stop.message) ?? [];
    const isAssertion = /\bassertion failed\b/.test(stop.message);
    if (!isAssertion && file === undefined) continue;
    const [, label = '', cause = stop.message] = /^\w+: (\S+) .*?failed: (.*)/.exec(stop.message) ?? [];
    const place = file === undefined ? undefined : { file, line: Number(line), column: Number(column) };
    return {
      ...stop.place,
      summary: `the program stopped at ${isAssertion ? 'a failed assertion' : 'an error in an expression'} of the spec`,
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
