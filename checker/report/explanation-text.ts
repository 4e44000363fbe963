import { columns, folded, wrapped } from '../trace/fold.ts';
import { placeText, plainPainter } from '../trace/index.ts';
import type { Painter } from '../trace/index.ts';
import type { ExplainedPart, ExplainedProcess, ExplainedWait, Explanation } from './explanation.ts';

/** Longer values are truncated. The last state shows them in full. */
const longest = 400;
/** Further groups are counted but not shown. */
const mostGroups = 12;
const mostValues = 6;

/** Formats the explanation of a trace's last state, which is printed below the verdict. */
export function explanationLines(explanation: Explanation, painter: Painter): readonly string[] {
  const { alsoViolated = [], falsePart, waiting } = explanation;
  const others =
    alsoViolated.length === 0 ? [] : wrapped('  also violated in this state: ', alsoViolated.join(', '));
  const reason =
    falsePart && partLines(`  because `, falsePart, ` is ${falsePart.value ? 'TRUE' : 'FALSE'}`, painter);
  return [...(reason ?? []), ...waitingLines(waiting, painter), ...others];
}

function waitingLines(waiting: Explanation['waiting'], painter: Painter): readonly string[] {
  const groups = [...alike(waiting).values()];
  const lines = groups.slice(0, mostGroups).flatMap((processes) => groupLines(processes, painter));
  const others = groups.slice(mostGroups).flat().length;
  return others === 0
    ? lines
    : [
        ...lines,
        `  and ${others} other ${waiting.every(isAction) ? 'actions are not enabled' : 'processes wait'}`,
      ];
}

/** A verdict with its explanation below it. */
export function explainedVerdict(verdict: string, explanation: Explanation | undefined): string {
  return [verdict, ...(explanation === undefined ? [] : explanationLines(explanation, plainPainter))].join(
    '\n',
  );
}

/** True for a step that is a TLA+ action, and not a label of a process. */
export function isAction(
  step: Pick<ExplainedProcess, 'process' | 'label'> & { readonly self: unknown },
): boolean {
  return typeof step.self !== 'string' && step.process === step.label;
}

/** Groups processes that are blocked at the same point. */
function alike(waiting: readonly ExplainedProcess[]): ReadonlyMap<string, readonly ExplainedProcess[]> {
  const groups = new Map<string, ExplainedProcess[]>();
  for (const process of waiting) {
    const places = process.waitsFor.map(({ place }) => placeText(place));
    const key = [process.process, process.label, ...places].join(' ');
    groups.set(key, [...(groups.get(key) ?? []), process]);
  }
  return groups;
}

function groupLines(processes: readonly ExplainedProcess[], painter: Painter): readonly string[] {
  const [first] = processes;
  if (first === undefined) return [];
  const names = processes.map(({ process, self }) => (self === null ? process : `${process}(${self})`));
  const shown = names.slice(0, 3).join(', ') + (names.length > 3 ? ` and ${names.length - 3} more` : '');
  const verb = names.length > 1 ? 'wait' : 'waits';
  const where = painter.faint(placeText(first.place));
  const at = painter.label(first.label);
  if (isAction(first)) {
    const [guard] = first.waitsFor;
    if (guard !== undefined) return partLines(`  ${first.label} needs `, guard, '', painter);
    return [`  ${first.label} is not enabled  ${where}`];
  }
  if (first.waitsFor.length === 0)
    return [
      `  ${shown} ${verb} at ${at}: the step is not possible, or not allowed by the specification  ${where}`,
    ];
  const differs = processes.some(({ waitsFor }) =>
    waitsFor.some(({ text }, n) => text !== first.waitsFor[n]?.text),
  );
  const heading = `  ${shown} ${verb} at ${at}${differs ? `; ${names[0]} waits` : ''} for`;
  return [
    heading + (first.waitsFor.length > 1 ? ' one of' : ''),
    ...first.waitsFor.flatMap((wait) => {
      const remark = remarkOn(wait);
      return [...waitLines(wait, painter), ...(remark === undefined ? [] : wrapped('      ', remark))];
    }),
  ];
}

function waitLines(wait: ExplainedWait, painter: Painter): readonly string[] {
  const times = wait.attempts > 1 ? `, for each of ${wait.attempts} choices, such as` : '';
  if (wait.access !== undefined) {
    const { verb, earlier } = wait.access;
    const what =
      verb === 'write' ? 'room for' : earlier.includes('read') ? 'another value from' : 'a value from';
    return partLines(`    ${what} `, wait, times, painter);
  }
  if (wait.kind === 'with') return partLines('    with: no element in ', wait, times, painter);
  // For `await ~locked`, the blocking subformula is `locked`.
  return wait.value
    ? partLines('    ', wait, ` to be FALSE${times}`, painter)
    : partLines('    await ', wait, times, painter);
}

/** Says why the state alone does not explain a wait. */
function remarkOn({ access, assigned }: ExplainedWait): string | undefined {
  if (assigned !== undefined)
    return `These values include the step's own assignments to ${assigned.join(', ')}, which no state shows until the step ends.`;
  if (access === undefined || access.earlier.length === 0) return undefined;
  const { verb, earlier } = access;
  const count = earlier.filter((one) => one === verb).length + 1;
  const times = count === 2 ? 'twice' : `${count} times`;
  if (verb === 'read' && count > 1)
    return `The step reads it ${times}, and each read takes a value. Read it once, in a \`with\`.`;
  const what = count > 1 ? `writes it ${times}` : `${verb === 'read' ? 'writes' : 'reads'} it first`;
  return `The step ${what}, and no other process can act in between. A label would allow that.`;
}

/** Formats a subformula, its position and the values it reads. Wraps the line if necessary. */
function partLines(
  before: string,
  { text, place, values }: ExplainedPart,
  after: string,
  painter: Painter,
): readonly string[] {
  const where = placeText(place);
  const room = columns - before.length - after.length;
  const part = text.length <= room ? text : `${text.slice(0, Math.max(20, room - 1))}…`;
  const margin = ' '.repeat(before.search(/\S|$/) + 2);
  const isShort = before.length + part.length + after.length + 2 + where.length <= columns;
  const told = values
    .slice(0, mostValues)
    .map(({ name, value }) => `${margin}${name} = ${folded(value, margin.length + name.length + 3)}`);
  return [
    `${before}${painter.heading(part)}${after}${isShort ? '  ' : `\n${margin}`}${painter.faint(where)}`,
    ...told.map((line) => (line.length <= longest ? line : `${line.slice(0, longest - 1)}…`)),
  ];
}
