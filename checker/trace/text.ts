import { toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { callText, variableText } from './call-stack.ts';
import type { Change } from './difference.ts';
import { elementChange } from './difference.ts';
import { columns, folded, wrapped } from './fold.ts';
import type { Painter } from './painter.ts';
import { plainPainter } from './painter.ts';
import { deploymentProcesses } from './trace.ts';
import type { Trace, TraceChoice, TraceEnd, TraceFault, TraceState, TraceStep } from './trace.ts';

/** Formats a trace for people. The first state is shown in full, and later ones as a step and its changes. */
export function renderTrace(trace: Trace, painter: Painter = plainPainter): string {
  const blocks = trace.states.map((state, i) => stateBlock(trace, state, i, painter));
  if (trace.end !== undefined) blocks.push(endBlock(trace.end, trace.states.length, painter));
  return `${blocks.join('\n\n')}\n`;
}

function stateBlock(trace: Trace, state: TraceState, index: number, painter: Painter): string {
  const title = `State ${index + 1}:`;
  const heading = painter.heading(title);
  const before = trace.states[index - 1];
  const lines =
    state.step === undefined
      ? [`${heading} initial`]
      : [`${heading} ${stepLine(state.step, painter, title.length + 1)}`, ...aboutStep(state.step, painter)];
  if (state.step?.fault === undefined || state.changes.length > 0)
    lines.push(...shownLines(state, before, painter));
  for (const outcome of state.expressions) {
    const shown =
      'value' in outcome
        ? folded(toTlaString(outcome.value), outcome.name.length + 7)
        : painter.bad(`no value: ${oneLine(outcome.error)}`);
    lines.push(`  ${painter.faint('>')} ${outcome.name} = ${shown}`);
  }
  if (trace.end?.kind === 'lasso' && trace.end.backTo === index) {
    lines.push(`  ${painter.label('<- the loop goes back here')}`);
  }
  return lines.join('\n');
}

/** The variables or alias fields of a state: all of them at first, then only the changes. */
function shownLines(
  { values, changes, alias }: TraceState,
  before: TraceState | undefined,
  painter: Painter,
): readonly string[] {
  const inFull = (fields: ReadonlyMap<string, Value>): readonly string[] =>
    [...fields].map(([name, value]) => `  ${name} = ${folded(variableText(name, value), name.length + 5)}`);
  if (alias === undefined || 'error' in alias) {
    const reason =
      alias === undefined ? [] : [`  ${painter.bad(`the ALIAS has no value: ${oneLine(alias.error)}`)}`];
    return [...reason, ...(before === undefined ? inFull(values) : changeLines(changes, painter))];
  }
  const isFirst = before?.alias === undefined || 'error' in before.alias;
  return isFirst ? inFull(alias.values) : changeLines(alias.changes, painter);
}

/** `Client(2) at enterCriticalSection`, with its source position. `before` is the number of columns already used. */
function stepLine(step: TraceStep, painter: Painter, before: number): string {
  if (step.fault !== undefined) return faultLine(step, step.fault, painter);
  const { file, line, column } = step.place;
  const place = `${file}:${line}:${column}`;
  // A plain TLA+ action belongs to no process.
  const isOwn = step.self === undefined && step.label === step.process;
  const who = isOwn ? '' : `${stepName(step)} ${step.isWait ? 'waits ' : ''}at `;
  const owner = isOwn || step.owner === step.process ? '' : ` of ${step.owner}`;
  const width = before + who.length + step.label.length + owner.length + 2 + place.length;
  const gap = width <= columns ? '  ' : '\n  ';
  return `${who}${painter.label(step.label)}${owner}${gap}${painter.faint(place)}`;
}

const faultVerbs = { crash: 'crashes', backup: 'takes a backup', restore: 'crashes and restores a backup' };

function faultLine(step: TraceStep, { kind, processes }: TraceFault, painter: Painter): string {
  if (kind === 'deploy') return painter.bad(deploymentText(step));
  const node = processes.length > 1 ? `the node of ${stepName(step)}` : stepName(step);
  return `${node} ${painter.bad(faultVerbs[kind])}`;
}

function deploymentText({ process, place }: TraceStep): string {
  if (process === deploymentProcesses.rollback) return 'the earlier program takes over again';
  return `the deployment of ${process === deploymentProcesses.earlierSpec ? place.file : 'the new spec'}`;
}

/** Lists each crashed process with its label, and then the lost state. */
export function faultDetails({ kind, processes, lost }: TraceFault): readonly (readonly [string, string])[] {
  if (kind === 'backup' || processes.length === 0) return [];
  return [
    ...processes.map(({ label, nextLabel, isDurable, isMigrated, ...process }) => {
      const was = label === 'Done' ? 'had finished' : `was at ${label}`;
      const then =
        nextLabel === 'Done' ? 'stays finished' : `${isDurable ? 'resumes' : 'starts again'} at ${nextLabel}`;
      return [stepName(process), `${was}, ${isMigrated === true ? 'is migrated, ' : ''}and ${then}`] as const;
    }),
    ...(kind === 'deploy' && lost.length === 0 ? [] : [['lost', lost.join(', ') || 'nothing'] as const]),
  ];
}

/** Explains why a write of a step has not changed its variable. */
export function unsentDetails(unsent: TraceStep['unsent'] = []): readonly (readonly [string, string])[] {
  return unsent.map((name) => [
    'unsent',
    `the node crashes before this write to ${name}, or one that waits behind it, leaves it`,
  ]);
}

/** The process that takes a step: `Client(2)`, or the algorithm's name. */
export function stepName(step: Pick<TraceStep, 'process' | 'self'>): string {
  return step.self === undefined ? step.process : `${step.process}(${toTlaString(step.self)})`;
}

/** The source line of a step, and its choices. */
function aboutStep(
  { source, place, choices, fault, unsent }: TraceStep,
  painter: Painter,
): readonly string[] {
  if (fault !== undefined)
    return faultDetails(fault).flatMap(([name, text]) =>
      wrapped(name === 'lost' ? '  lost: ' : `  ${name} `, text),
    );
  const room = columns - 4;
  const line = source === undefined || source.length <= room ? source : `${source.slice(0, room - 1)}…`;
  return [
    ...(line === undefined ? [] : [`  ${painter.faint(`| ${line}`)}`]),
    ...choiceLines(choices, place.file, painter),
    ...unsentDetails(unsent).flatMap(([name, text]) => wrapped(`  ${name}: `, text)),
  ];
}

/** @param stepFile The file of the step's label. A mapping macro makes its choices elsewhere, such as in Resources.tla. */
function choiceLines(choices: readonly TraceChoice[], stepFile: string, painter: Painter): readonly string[] {
  if (choices.length === 0) return [];
  const lineOf = ({ place }: TraceChoice): string =>
    place.file === stepFile ? `line ${place.line}` : `line ${place.line} of ${place.file}`;
  const shown = choices.map((choice) =>
    choice.kind === 'with'
      ? `${choice.name ?? 'with'} = ${folded(toTlaString(choice.value), (choice.name ?? 'with').length + 14)}`
      : (choice.name ?? `branch ${Number(choice.value) + 1} of the either on ${lineOf(choice)}`),
  );
  const lines = shown.join(', ').length + 11 <= columns ? [shown.join(', ')] : shown;
  return lines.map((line) => `  ${painter.faint('choosing')} ${line}`);
}

function changeLines(changes: readonly Change[], painter: Painter): readonly string[] {
  if (changes.length === 0) return [`  ${painter.faint('nothing changes')}`];
  return changes.map((change) => `  ${changeText(change, painter)}`);
}

/** Sets up to this size are shown in full. */
const smallSet = 3;

function changeText(change: Change, painter: Painter): string {
  const { path, before, after } = change;
  const call = callText(change);
  if (call !== undefined) return `${path}: ${painter.after(call)}`;
  const old = (value: Value): string => painter.before(folded(toTlaString(value), path.length + 12));
  const current = (value: Value): string => painter.after(folded(toTlaString(value), path.length + 10));
  if (before === undefined) return `${path}: added ${after === undefined ? '' : current(after)}`;
  if (after === undefined) return `${path}: removed ${old(before)}`;
  const from = toTlaString(before);
  const to = toTlaString(after);
  const isShort = path.length + from.length + to.length + 8 <= columns;
  const { removed = [], added = [], indices } = elementChange(change) ?? {};
  const count = removed.length + added.length;
  const isFew =
    (indices === undefined && count < smallSet && sizeOf(before) > smallSet) ||
    (!isShort && count <= Math.max(sizeOf(before), sizeOf(after)) / 2);
  if (count > 0 && isFew) {
    const at = (index: number | undefined): string => (index === undefined ? '' : ` at ${index + 1}`);
    const parts = [
      ...removed.map((value, nth) => `without ${old(value)}${at(indices?.[0][nth])}`),
      ...added.map((value, nth) => `with ${current(value)}${at(indices?.[1][nth])}`),
    ];
    return `${path}: now ${parts.join(count < smallSet ? ', ' : ',\n    ')}`;
  }
  if (isShort) return `${path}: ${painter.before(from)} -> ${painter.after(to)}`;
  const oldText = painter.before(folded(from, path.length + 4));
  return `${path}: ${oldText}\n  -> ${painter.after(folded(to, 5))}`;
}

function sizeOf(value: Value): number {
  return typeof value === 'object' && 'size' in value ? Number(value.size) : 0;
}

function endBlock(end: TraceEnd, length: number, painter: Painter): string {
  switch (end.kind) {
    case 'lasso':
      return [
        `${painter.heading(`Back to state ${end.backTo + 1}:`)} ${stepLine(end.step, painter, 18)}`,
        ...aboutStep(end.step, painter),
        `  ${painter.faint(`states ${end.backTo + 1} to ${length} repeat for ever`)}`,
      ].join('\n');
    case 'stuttering':
      return `${painter.heading(`Stuttering:`)} the behaviour stays in this state, ${end.isStuck ? 'because no step can change it' : 'and no fairness condition forces a step'}`;
    case 'failure':
      return [
        end.step === undefined
          ? `${painter.heading('Failure')} in state ${length}`
          : `${painter.heading('Failure')} of ${stepLine(end.step, painter, 11)}`,
        ...(end.step === undefined ? [] : aboutStep(end.step, painter)),
        ...end.message.split('\n').map((line) => `  ${painter.bad(line)}`),
      ].join('\n');
  }
}

function oneLine(text: string): string {
  return text.split('\n')[0] ?? '';
}
