/** The operator's way out when a durable archetype has stored a value on which every start fails. */
import { shortName } from '../../kernel/binding.ts';
import type { Flags } from '../flags.ts';
import { listed, Refusal, requireAmong } from '../refusal.ts';
import type { BoundProcess } from './parameters.ts';

/** A durable archetype that does not resume at its stored label. */
export interface AbandonedPosition {
  readonly title: string;
  /** It continues here, with its stored variables. Undefined if it begins with its initial values. */
  readonly label: string | undefined;
}

/** Throws a Refusal. */
export function abandonedPositions(
  processes: readonly BoundProcess[],
  flags: Flags,
): readonly AbandonedPosition[] {
  const { 'resume-at': target, 'start-anew': anew } = flags;
  const durable = processes.filter((one) => one.durable !== false);
  const processNamed = (title: string, flag: string): BoundProcess => {
    requireAmong(
      title,
      durable.map((one) => one.title),
      'durable archetype of this run',
      flag,
    );
    return durable.find((one) => one.title === title) as BoundProcess;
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
  requireAmong(label, labelsOf(processNamed(title, '--resume-at')), `label of ${title}`, '--resume-at');
  if (title === anew)
    throw new Refusal(`--start-anew and --resume-at both name ${title}. Remove one of them.`, 2);
  return [...positions, { title, label }];
}

/** The lines of a failure's message that name the flags. */
export function waysOut(process: BoundProcess): string {
  const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;
  return [
    `    --resume-at ${quoted(`${process.title}.LABEL`)} keeps its variables. LABEL is one of ${listed(labelsOf(process), Infinity)}.`,
    `    --start-anew ${quoted(process.title)} also gives them their initial values.`,
  ].join('\n');
}

/** Leaves out those of procedures, which need a call. */
function labelsOf({ archetype }: BoundProcess): readonly string[] {
  return archetype.jumpTable.flatMap(({ name }) =>
    name.startsWith(`${archetype.name}.`) ? shortName(name) : [],
  );
}
