import { placeText, renderTrace } from '../../checker/index.ts';
import { counted, firstDoubt } from '../../checker/internals.ts';
import type { CheckReport, Note, Painter } from '../../checker/index.ts';
import { checkedText } from '../../checker/report/checked.ts';
import { explanationLines, isAction } from '../../checker/report/explanation-text.ts';
import { unreachedText } from '../../checker/report/unreached/index.ts';
import { columns, wrapped } from '../../checker/trace/fold.ts';
import { duration, grouped } from './amounts.ts';
import { painterFor } from './painter.ts';
import { profileLines } from './profile-text.ts';

export interface ReportTextOptions {
  readonly color: boolean;
  readonly coverage: boolean;
  /** Print all statistics instead of a one-line summary. */
  readonly statistics: boolean;
}

/** Formats a report as text. The verdict comes last, next to the prompt. */
export function reportText(report: CheckReport, options: ReportTextOptions): string {
  const painter = painterFor(options.color);
  const blocks: string[] = [];
  const trace = shownTrace(report);
  if (trace !== undefined) blocks.push(renderTrace(trace, painter).trimEnd(), '');
  if (options.coverage) blocks.push(...coverageLines(report), '');
  if (report.profile !== undefined) blocks.push(...profileLines(report.profile, report.workers, painter), '');
  // The verdict already includes this note, and those that are further lines of its message.
  const isUnclaimed = ({ kind }: Note): boolean => report.result === 'ok' && kind === 'no-claim';
  const notes = report.noteDetails.filter(
    (note) => !isUnclaimed(note) && !report.message.includes(note.text),
  );
  blocks.push(...notes.map(({ text }) => `${painter.heading('Note:')} ${text}`));
  blocks.push(
    ...deploymentLines(report, painter),
    ...restartLines(report, painter),
    ...assumptionLines(report),
  );
  if (report.checked !== undefined) blocks.push(checkedText(report.checked));
  blocks.push(...statisticsLines(report, options.statistics));
  if (report.result !== 'ok' && report.result !== 'incomplete') blocks.push('');
  const doubt = report.result === 'ok' ? firstDoubt(report.noteDetails, []) : undefined;
  const scope = [
    doubt === undefined ? '' : `, but ${doubt.problem}`,
    report.noteDetails.some(isUnclaimed) ? '; no invariant or property was given' : '',
  ].join('');
  blocks.push(verdictText(report, scope, painter));
  const { explanation } = report;
  if (explanation !== undefined) blocks.push(...explanationLines(explanation, painter));
  // Such a step is probably a mistake, which --no-deadlock would hide.
  const readsAgain = explanation?.waiting.some(({ waitsFor }) =>
    waitsFor.some(({ access }) => access?.verb === 'read' && access.earlier.includes('read')),
  );
  if (report.result === 'deadlock' && readsAgain !== true) {
    const isPlain = report.coverage.length > 0 && report.coverage.every(isAction);
    blocks.push(
      `If ${isPlain ? 'behaviours may end here' : 'processes may wait for ever'}, check with --no-deadlock.`,
    );
  }
  return `${blocks.join('\n')}\n`;
}

/** Removes the failure message from the end of the trace, because the verdict repeats it. */
function shownTrace({ trace, message }: CheckReport): CheckReport['trace'] {
  const end = trace?.end;
  if (trace === undefined || end?.kind !== 'failure' || !message.includes(end.message)) return trace;
  return { ...trace, end: { ...end, message: '' } };
}

function verdictText({ result, message, trace }: CheckReport, scope: string, painter: Painter): string {
  const [told = '', ...others] = message.split('\n');
  const failed = /^(An assertion failed in .+?|The evaluation failed in .+?): (?:assertion failed: )?(?=\S)/;
  const inOne = told.replace(failed, '$1: ');
  // After a trace, the cause moves to its own line if it does not fit beside the verdict.
  const isFolded = trace !== undefined && inOne.length > columns;
  const [first = '', ...cause] = isFolded ? told.replace(failed, '$1:\n  ').split('\n') : [inOne];
  const paint = result === 'ok' ? painter.after : result === 'incomplete' ? painter.label : painter.bad;
  return [painter.heading(paint(first)) + scope, ...cause, ...others].join('\n');
}

function deploymentLines({ deployment }: CheckReport, painter: Painter): readonly string[] {
  if (deployment === undefined) return [];
  const { from, states, stored, migrated, assumptions } = deployment;
  return [
    `${painter.heading('Deployment:')} from ${counted(states, 'state')} of ${from}; ${counted(stored, 'stored state')} resumed, ${grouped(migrated)} migrated`,
    ...assumptions.flatMap((sentence) => wrapped('  - ', sentence)),
  ];
}

function restartLines({ restarts }: CheckReport, painter: Painter): readonly string[] {
  if (restarts === undefined) return [];
  const { most, explored, assumptions } = restarts;
  return [
    `${painter.heading('Restarts:')} up to ${grouped(most)} in a behaviour; ${grouped(explored)} explored`,
    ...assumptions.flatMap((sentence) => wrapped('  - ', sentence)),
  ];
}

function assumptionLines({ assumptions = [] }: CheckReport): readonly string[] {
  return assumptions.length === 0 ? [] : wrapped('Assumed: ', assumptions.join('; '));
}

function statisticsLines(report: CheckReport, all: boolean): readonly string[] {
  const { generated, seconds, workers, statistics } = report;
  const speed = `${grouped(seconds > 0 ? generated / seconds : 0)} states per second`;
  const effort = `${duration(seconds)}${workers === 1 ? '' : `, ${workers} workers`}`;
  if (report.walks !== undefined)
    return [...walksLines(report, report.walks, effort), ...(all ? [speed] : [])];
  const { distinct, depth, initial } = report;
  const line =
    `${counted(generated, 'state')} generated (${grouped(initial)} initial), ${grouped(distinct)} distinct, ` +
    `depth ${grouped(depth)}; ${effort}`;
  if (!all) return [line];
  const lines = [line, speed];
  if (statistics === undefined) return lines;
  const { outDegree, collisionProbability } = statistics;
  if (outDegree !== undefined) {
    const { minimum, maximum, average, percentile95 } = outDegree;
    lines.push(
      `New states per state: ${average.toFixed(2)} on average (${minimum} to ${maximum}, 95th percentile ${percentile95})`,
    );
  }
  if (report.result === 'ok') {
    const { calculated, actual } = collisionProbability;
    const estimates = [calculated, ...(actual === undefined ? [] : [actual])].map((p) => p.toExponential(1));
    lines.push(
      'Probability that a state was missed because fingerprints collided:',
      `  ${estimates.join(', based on actual fingerprints ')}`,
    );
  }
  return lines;
}

function walksLines(
  { generated, depth, seed }: CheckReport,
  { count, violating }: NonNullable<CheckReport['walks']>,
  effort: string,
): readonly string[] {
  const which = violating === undefined ? '' : `, walk ${grouped(violating + 1)} found it`;
  return [
    `${counted(count, 'walk')}${which}; ${counted(generated, 'state')} visited, ${grouped(depth)} on the longest walk; ${effort}`,
    `Seed ${seed ?? 0} reproduces these walks.`,
  ];
}

/** Lists how often each label of each process was taken, and points out those never taken. */
function coverageLines({ coverage, walks, unreached }: CheckReport): readonly string[] {
  const rows = coverage.map(({ process, self, label, place, taken, newStates }) => ({
    name: isAction({ process, self, label })
      ? label
      : `${process}${self === undefined ? '' : `(${self})`} ${label}`,
    taken,
    text: takenText(taken, newStates, walks === undefined),
    place: placeText(place),
  }));
  const width = Math.max(0, ...rows.map(({ name }) => name.length));
  const textWidth = Math.max(0, ...rows.map(({ text }) => text.length));
  const lines = rows.map(
    ({ name, text, place }) => `  ${name.padEnd(width)}  ${text.padEnd(textWidth)}  ${place}`,
  );
  const never = rows.filter(({ taken }) => taken === 0).length;
  const [heading, each] =
    coverage.length > 0 && coverage.every(isAction) ? ['Actions:', 'action'] : ['Labels:', 'label'];
  const summary = never === 0 ? `every ${each} was taken` : `${never} never taken`;
  if (unreached === undefined)
    return [heading, ...lines, `  ${summary}; branches are not counted, so some may never have run`];
  return [
    heading,
    ...lines,
    `  ${summary}${each === 'action' ? '; branches are not counted' : ''}`,
    ...unreached.map((code) => `  never ran: ${unreachedText(code)}`),
  ];
}

function takenText(taken: number, newStates: number, withStates: boolean): string {
  if (taken === 0) return 'never taken';
  return withStates ? `${grouped(taken)} taken, ${grouped(newStates)} new states` : `${grouped(taken)} taken`;
}
