/** The outcome of one subject as text. */
import type { Outcome, Series } from './harness.ts';
import type { Measure } from './rule.ts';

const isSize = (measure: Measure): boolean => measure === 'disk' || measure === 'heap';

function show(measure: Measure, amount: number): string {
  return isSize(measure) ? (amount / 1e6).toFixed(2) : String(amount);
}

const unitOf = (measure: Measure): string => (isSize(measure) ? ' MB' : '');

function rangeOf({ measure, place, readings }: Series): string {
  const late = readings.slice(readings.length / 2);
  const range = `${show(measure, Math.min(...late))} to ${show(measure, Math.max(...late))}`;
  return `  ${measure} of ${place}: ${range}${unitOf(measure)}`;
}

/** Ends with the failures, since a soak shows only the last lines. `command` repeats the run. */
export function report(subject: string, outcome: Outcome, command: string): string {
  const { choices, turnovers, series, growing, growsByDesign } = outcome;
  const lines = [`${[subject, ...choices].join(', ')}. The second half of ${turnovers} turnovers had:`];
  lines.push(...series.map(rangeOf));
  for (const { measure, place, perTurnover, cause } of growsByDesign) {
    const amount = isSize(measure) ? `${perTurnover / 1e3} KB` : perTurnover;
    lines.push(`By design, each turnover may add ${amount} to the ${measure} of ${place}: ${cause}.`);
  }
  for (const { measure, place, readings } of growing) {
    lines.push(`FAILED: ${subject} does not level off in the ${measure} of ${place}. After each turnover:`);
    lines.push(`  ${readings.map((amount) => show(measure, amount)).join(' ')}${unitOf(measure)}`);
  }
  if (growing.length > 0) lines.push(`To repeat it: ${command}`);
  else lines.push(`${subject} levels off${growsByDesign.length > 0 ? ', apart from that' : ''}.`);
  return lines.join('\n');
}
