/**
 * Renders a report for a terminal. The verdict comes after the notes, followed by the reasons for the most likely
 * culprit.
 */
import { grouped } from '../../../compiler/internals.ts';
import { checkOptions } from '../../errors.ts';
import type { Painter } from '../../trace/index.ts';
import { placeText as inSpec, plainPainter, wrapped } from '../../trace/index.ts';
import { placeText } from '../logs/log.ts';
import type { ConformanceReport, Difference, Reason } from './report.ts';
import { counted } from './report.ts';

const mostReasons = 6;
const mostOthers = 4;

export interface ReportTextOptions {
  readonly coverage?: boolean;
  readonly painter?: Painter;
}

/** A report for people, wrapped to 80 columns. */
export function conformanceText(report: ConformanceReport, options: ReportTextOptions = {}): string {
  checkOptions('conformanceText', options, { coverage: true, painter: true });
  const { coverage = false, painter = plainPainter } = options;
  const [first, ...others] = report.differences;
  const covered = report.coverage.filter(({ events }) => events > 0).length;
  const lines = [
    ...(coverage ? [...coverageLines(report, painter), ''] : []),
    ...report.notes.flatMap((note) => wrapped('Note: ', note)),
    ...report.warnings.flatMap((warning) => wrapped('Warning: ', warning)),
    ...report.knownDifferences.flatMap(({ variable, count, first: place, reason }) =>
      wrapped(
        'Known: ',
        `${variable} differs in ${counted(count, 'event')}${place === undefined ? '' : `, first at ${placeText(place)}`}. ${reason}`,
      ),
    ),
    `${grouped(report.events)} of ${counted(report.judged, 'event')} explained, ${covered} of ${counted(report.coverage.length, 'label')} covered; ${report.seconds.toFixed(1)} s`,
    ...(first === undefined ? [] : ['']),
    ...wrapped('', report.message).map(report.result === 'conforms' ? painter.after : painter.bad),
  ];
  if (first !== undefined) {
    if (report.result === 'undecided') lines.push(`  ${placeText(first)}`);
    lines.push(...differenceLines(first, mostReasons, painter));
    if (report.result === 'differs') lines.push(...adviceLines(first));
  }
  if (others.length > 0) lines.push('', painter.heading('Also stuck at the furthest points of the search:'));
  for (const other of others.slice(0, mostOthers))
    lines.push(`  ${placeText(other)}`, ...differenceLines(other, 1, painter));
  if (others.length > mostOthers) lines.push(`  and ${others.length - mostOthers} more; --json lists all`);
  return `${lines.join('\n')}\n`;
}

/** The reasons for one stuck event. */
export function differenceLines(
  { process, label, reasons, explained }: Difference,
  most: number,
  painter: Painter,
): readonly string[] {
  return [
    `  ${process} at ${painter.label(label)}, after ${counted(explained, 'event')}:`,
    ...reasons.slice(0, most).flatMap((reason) => reasonLines(reason, painter)),
    ...(reasons.length > most
      ? [`  - and ${counted(reasons.length - most, 'other alternative')}; --json lists all`]
      : []),
  ];
}

function reasonLines(
  { message, place, choices, condition, macro }: Reason,
  painter: Painter,
): readonly string[] {
  const details = [
    ...(place === undefined ? [] : [`at ${inSpec(place)}`]),
    ...(macro === undefined ? [] : [`via mapping macro ${macro.name} (${inSpec(macro.place)})`]),
    ...(choices.length === 0 ? [] : [`choosing ${choices.join(', ')}`]),
    ...(condition === undefined ? [] : [`blocked by ${condition.text} (${inSpec(condition.place)})`]),
    ...(condition?.values ?? []).map(({ name, value }) => `where ${name} = ${value}`),
  ];
  return [
    ...wrapped('  - ', message),
    ...details.flatMap((detail) => wrapped('      ', detail)).map(painter.faint),
  ];
}

function adviceLines({ reasons: [closest] }: Difference): readonly string[] {
  const { input, macro } = closest ?? {};
  const advice = [
    input && `If ${input} comes from a user or the environment, pass --input ${input}.`,
    macro &&
      `${input === undefined ? 'The' : 'Otherwise the'} resource did something that ${macro.name} excludes. Fix the binding, or widen the macro and check the spec again.`,
  ].filter((text) => text !== undefined);
  return advice.length === 0 ? [] : wrapped('  ', advice.join(' '));
}

function coverageLines({ coverage }: ConformanceReport, painter: Painter): readonly string[] {
  return coverage.map(({ process, label, events }) => {
    const line = `${grouped(events).padStart(9)}  ${process === label ? '' : `${process}.`}${label}`;
    return events === 0 ? painter.bad(line) : line;
  });
}
