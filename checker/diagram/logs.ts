import {
  accessName,
  differenceLines,
  fileNotes,
  historiesOf,
  isStepRun,
  loggedText,
  placeText,
  rotatedTogether,
  splitName,
  stepsOf,
  compareDecimals,
  timelineOf,
} from '../conformance/index.ts';
import type { ConformanceReport, Difference, Log, LoggedAccess, LoggedStep } from '../conformance/index.ts';
import { plainPainter } from '../trace/index.ts';
import type { Box, BoxChange, Detail, Diagram } from './diagram.ts';
import { loggedArrows, loggedMessage } from './logged-arrows.ts';
import { indexOfSpec } from './spec-index.ts';
import type { SpecFiles, SpecIndex } from './spec-index.ts';

type Drawing = Pick<Diagram, 'lanes' | 'nodes' | 'boxes' | 'arrows'>;

/** Longer runs make a page that browsers open too slowly. */
const mostBoxes = 100_000;
const boxesAfterFailure = 1000;
const mostReasons = 20;

/**
 * Draws logs. With the report of a failed validation, the page opens at the failure. With `spec`, it shows the source of
 * each event, and names messages as the spec does. Throws LogProblem.
 */
export function diagramOfLogs(
  title: string,
  logs: readonly Log[],
  report?: ConformanceReport,
  spec?: SpecFiles,
): Diagram {
  const index = indexOfSpec(spec);
  const { boxes, arrows, ...processes } = isStepRun(logs)
    ? drawSteps(logs, report?.differences[0], index)
    : drawEvents(logs, index);
  const problems = new Map(
    report?.differences.map((difference) => [
      placeText(difference),
      differenceLines(difference, mostReasons, plainPainter).join('\n'),
    ]),
  );
  const [failure] = problems.keys();
  const focus = boxes.findIndex(({ place }) => place === failure);
  const end = Math.min(boxes.length, Math.max(mostBoxes, focus + boxesAfterFailure));
  const start = Math.max(0, end - mostBoxes);
  return {
    title,
    verdict: report?.message ?? '',
    notes: [
      ...(end - start < boxes.length
        ? [`The page shows events ${start + 1} to ${end} of ${boxes.length}.`]
        : []),
      ...logs
        .filter(({ laterSteps }) => laterSteps !== undefined)
        .map(({ file }) => `The page shows only a part of ${file}.`),
      ...(report === undefined ? fileNotes(logs) : [...report.notes, ...report.warnings]),
      ...(report?.knownDifferences ?? []).map(
        ({ variable, count, reason }) => `Known difference in ${variable} (${count}): ${reason}`,
      ),
    ],
    ...processes,
    boxes: boxes.slice(start, end).map((box) => ({ ...box, problem: problems.get(box.place) })),
    arrows: arrows
      .filter(({ from, to }) => from >= start && to < end)
      .map((arrow) => ({ ...arrow, from: arrow.from - start, to: arrow.to - start })),
    focus: focus < 0 ? undefined : focus - start,
    sources: index.sourcesOf(boxes),
  };
}

function sortedNames(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

function nameOf({ variable, indices }: LoggedAccess): string {
  return accessName({ variable: splitName(variable)[1], indices });
}

function changeOf(write: LoggedAccess): BoxChange {
  const change = [nameOf(write), '=', loggedText(write.value)] as const;
  return write.old === undefined ? change : [...change, loggedText(write.old)];
}

function drawEvents(logs: readonly Log[], spec: SpecIndex): Drawing {
  const histories = historiesOf(logs);
  const lanes = sortedNames(histories.map(({ context }) => context.name));
  const timeline = timelineOf(histories, lanes.length, ({ context }) => lanes.indexOf(context.name));
  const origin = timeline[0]?.logged.time ?? 0;
  const { arrows, delivered } = loggedArrows(timeline, spec);
  const mailboxes = new Set([...delivered].map(({ variable }) => variable));
  const effectsOf = (accesses: readonly LoggedAccess[]): Pick<Box, 'changes' | 'unread'> => {
    const writes = accesses.filter((access) => access.kind === 'write' && !delivered.has(access));
    const unread = writes
      .filter(({ variable }) => mailboxes.has(variable))
      .map((write) => loggedMessage(write, spec));
    return {
      changes: writes.filter(({ variable }) => !mailboxes.has(variable)).map(changeOf),
      unread: unread.length === 0 ? undefined : unread.map(({ name, args }) => [name, args]),
    };
  };
  const latest = new Map(histories.map((history) => [history.context.name, history]));
  const killed = histories.filter((one) => one.stop === undefined && latest.get(one.context.name) !== one);
  const lastEvents = new Set(killed.map(({ events }) => events.at(-1)?.place));
  const stays = new Set(
    histories.flatMap(({ context, start }) => (start?.stay === undefined ? [] : context)),
  );
  const boxes = timeline.map(
    ({
      process,
      restarted,
      isRerun,
      logged: { context, label, next, isAborted, place, accesses, choices, time },
    }): Box => ({
      lane: process,
      // An instance that only returns to memory is no sign of a crash.
      label: isRerun && stays.has(context) ? '(resumes)' : splitName(label)[1],
      kind: restarted !== undefined ? 'marker' : isAborted ? 'aborted' : 'step',
      place: placeText(place),
      source: spec.placeOf(label),
      time: Math.round((time - origin) * 10) / 10,
      diesAfter: (restarted === undefined && lastEvents.has(place)) || undefined,
      ...effectsOf(isAborted ? [] : accesses),
      details: [
        ...accesses.map((access): Detail => [`${access.kind} ${nameOf(access)}`, loggedText(access.value)]),
        ...(choices.length === 0 ? [] : [['choices', choices.join(', ')] as const]),
        ...(next === undefined ? [] : [['next label', splitName(next)[1]] as const]),
        ['time', `${(time - origin).toFixed(3)} ms`],
      ],
    }),
  );
  const lives = lanes.map((name) => histories.find(({ context }) => context.name === name)?.context.boot);
  return { lanes, nodes: lives.map((life) => lives.indexOf(life)), boxes, arrows };
}

/** The steps in memory, or those around a failure that lies beyond them. */
function shownSteps(log: Log, failure: Difference | undefined): readonly LoggedStep[] {
  if (log.file !== failure?.file || failure.line <= (log.steps.at(-1)?.place.line ?? 0)) return log.steps;
  const steps: LoggedStep[] = [];
  for (const step of stepsOf(log)) {
    if (step.place.line > failure.line + boxesAfterFailure) break;
    if (step.place.line > failure.line - mostBoxes) steps.push(step);
  }
  return steps;
}

/** Step logs do not name their messages, so they have no arrows. */
function drawSteps(logs: readonly Log[], failure: Difference | undefined, spec: SpecIndex): Drawing {
  const lines = rotatedTogether(logs)
    .flatMap((parts) => {
      const steps = parts.flatMap((log) => shownSteps(log, failure));
      // A line without a sequence number stays after its predecessor. Files without any take turns.
      let sequence = steps.find((step) => step.sequence !== undefined)?.sequence;
      return steps.map((step, position) => {
        sequence = step.sequence ?? sequence;
        return { step, order: sequence ?? position };
      });
    })
    .sort((a, b) => compareDecimals(a.order, b.order))
    .map(({ step }) => {
      const { process = step.place.file } = step;
      return { ...step, name: typeof process === 'string' ? process : JSON.stringify(process) };
    });
  const lanes = sortedNames(lines.map(({ name }) => name));
  const boxes = lines.map(({ name, label = 'step', args, place, variables }): Box => ({
    lane: lanes.indexOf(name),
    label,
    kind: 'step',
    place: placeText(place),
    source: spec.placeOf(label),
    args: Object.entries(args ?? []).map(([key, value]) => [
      Array.isArray(args) ? '' : key,
      JSON.stringify(value),
    ]),
    changes: Object.entries(variables).map(([path, value]) => [path, '=', JSON.stringify(value)]),
    details: Object.entries({ ...(args && { arguments: args }), ...variables }).map(([variable, value]) => [
      variable,
      JSON.stringify(value),
    ]),
  }));
  return { lanes, boxes, arrows: [] };
}
