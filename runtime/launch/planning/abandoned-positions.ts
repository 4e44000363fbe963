/**
 * A durable archetype may have stored a value on which every start fails. Two flags let the operator move it past that
 * step, and keep all other data:
 *
 *     --resume-at 'A(1).take'    continue at this label, with the stored variables
 *     --start-anew 'A(1)'        begin at the first label, with the initial values
 *
 * This file parses them. Both drop the archetype's running tasks, so it refuses a label that could wait for one for
 * ever. That test ignores conditions, and may refuse a harmless label.
 */
import { shortName } from '../../kernel/setup/binding.ts';
import type { Flags } from '../flags.ts';
import { formatList, Refusal, requireAmong, shellWord } from '../refusal.ts';
import type { BoundProcess } from './parameters.ts';

/** A durable archetype that does not resume at its stored label. */
export interface AbandonedPosition {
  readonly title: string;
  /** It continues here, with its stored variables. Undefined if it begins with its initial values. */
  readonly label: string | undefined;
}

/**
 * Throws a Refusal.
 * @param processes Those of all nodes, also of the nodes that run elsewhere.
 */
export function abandonedPositions(
  processes: readonly BoundProcess[],
  flags: Flags,
): readonly AbandonedPosition[] {
  const { 'resume-at': target, 'start-anew': anew } = flags;
  // A similar name is probably that of a healthy process, which the flag would reset. So we suggest none.
  const processNamed = (title: string, flag: string): BoundProcess => {
    const process = processes.find((one) => one.title === title && one.durable !== false);
    if (process === undefined)
      throw new Refusal(
        `${flag}: ${title} is no durable archetype of this run. Copy the flag, with its quotes, from the message of the failure.`,
      );
    if (flags.node !== undefined && process.node !== flags.node)
      throw new Refusal(
        `${flag}: ${title} runs on another node, ${process.node}. Pass the flag to the command that starts that node.`,
      );
    return process;
  };
  const positions: AbandonedPosition[] = [];
  if (anew !== undefined)
    positions.push({ title: processNamed(anew, '--start-anew').title, label: undefined });
  if (target === undefined) return positions;
  const [, title, label] = /^(.+)\.(\w+)$/s.exec(target) ?? [];
  if (title === undefined || label === undefined)
    throw new Refusal(
      `--resume-at: expected a process and a label, such as 'A(1).serve', not "${target}".`,
      2,
    );
  requireResumable(processNamed(title, '--resume-at'), label);
  if (title === anew)
    throw new Refusal(`--start-anew and --resume-at both name ${title}. Remove one of them.`, 2);
  return [...positions, { title, label }];
}

function requireResumable(process: BoundProcess, label: string): void {
  requireAmong(label, labelsOf(process), `label of ${process.title}`, '--resume-at');
  const tasks = tasksAwaitedAt(label, process);
  if (tasks.length === 0) return;
  const problem = `--resume-at: from ${label}, ${process.title} may wait for ever for ${formatList(tasks)}, because the flag drops its running tasks. Use this instead:`;
  throw new Refusal([problem, ...recoveryAdvice(process)].join('\n  '));
}

/**
 * The lines of a message that offer the two flags for this process, with the labels that `--resume-at` would accept.
 */
export function recoveryAdvice(process: BoundProcess): readonly string[] {
  const { title } = process;
  const labels = labelsOf(process).filter((label) => tasksAwaitedAt(label, process).length === 0);
  const anew = `--start-anew ${shellWord(title)} gives its variables their initial values, and so loses their data.`;
  if (labels.length === 0)
    return [
      anew,
      'Each of its labels may wait for a task. To keep its variables, raise version and set the label in migrate.',
    ];
  return [
    `--resume-at ${shellWord(`${title}.LABEL`)} keeps its variables. LABEL is one of ${formatList(labels, Infinity)}. Prefer the top of its loop.`,
    anew,
  ];
}

/** The parameters whose task the archetype may read from this label on, before it has started that task. */
function tasksAwaitedAt(label: string, { references, archetype }: BoundProcess): readonly string[] {
  // A module of an earlier compiler lacks `awaitedAt`. There only the first label is known to be safe.
  const isLater = label !== shortName(archetype.label);
  return references
    .filter(({ mapping }) => mapping.awaitedAt?.includes(label) ?? (mapping.macro === 'Task' && isLater))
    .map(({ name }) => name);
}

/** The archetype's own labels. It cannot resume inside a procedure, which needs a caller to return to. */
function labelsOf({ archetype }: BoundProcess): readonly string[] {
  return archetype.jumpTable.flatMap(({ name }) =>
    name.startsWith(`${archetype.name}.`) ? shortName(name) : [],
  );
}
