import { counted } from '../../checker/index.ts';
import type { SpecMutant } from '../specs/mutants/mutant.ts';
import type { Exploration } from './explorations.ts';
import { assumptionsText, eventsText, rejectionOf, share, table, total } from './page.ts';
import type { Validation } from './recording.ts';

export interface DefectResult {
  readonly mutant: SpecMutant;
  /** The rejection of one of its runs, or the reason why there is none. */
  readonly verdict: Validation | string;
}

export interface SystemResults {
  readonly name: string;
  readonly explorations: readonly Exploration[];
  readonly runs: ReadonlyMap<string, Validation>;
  readonly defects: readonly DefectResult[];
}

export function editedSpecsPart(results: readonly SystemResults[]): string {
  const runs = results.flatMap((system) => [...system.runs.values()]);
  const defects = results.flatMap((system) => system.defects);
  const accepted = runs.filter(({ result }) => result === 'conforms').length;
  const rejected = defects.filter(({ verdict }) => typeof verdict !== 'string').length;
  return `## Edited specs

Validation rejected ${share(rejected, defects.length)} programs that were compiled from an edited spec. It accepted ${accepted} of ${runs.length} correct runs.

An edit counts as rejected only if the real spec rejects a run that the edited spec explains. This is the easier test,
because the log shows each value that the code reads or computes. A run needs only to reach the edit, and no harm needs
to follow. The mutants of dqueue are left out: they edit only mapping macros and fairness, which no program runs.

The edited programs run on their real hosts, in a seeded [simulation](../../docs/testing/simulation.md). For raftkvs, its faults
suit the edit. An edit gets one seed after the other until a run is rejected, or only a few if it is known to pass.
Every simulated run of raftkvs, and the spec that judges it, has small limits: a batch has two entries, a snapshot has
two parts, and a generation of receipts has two keys. In the runs that name a level, the servers are current ones, and
the simulation supplies the levels that they seem to announce.

Validation checks the invariant \`ElectionSafety\` of raftkvs. If a program skips a read of an input, the validator takes
the spec's own value. That decides three edits. \`successor_outdated\` and \`level_unchecked\` are rejected because they never
read \`versions\`, whatever the servers of the run announce. \`leaving_leader_appends\` passes because it never reads
\`isHandingOver\` for a request. \`HandOverOK\` depends on that input too, so only the models check it.

The READMEs of [raftkvs](../../specs/raftkvs/README.md#mutants) and [locksvc](../../specs/locksvc/README.md#mutants)
describe each edit, and what else catches it. The tables below name the label of the first event in a rejection's report.
That may be the receipt of a message that the edit has caused, rather than the edited step.

${results.map(section).join('\n\n')}`;
}

export function verdictText(verdict: DefectResult['verdict']): string {
  if (typeof verdict === 'string') return `**Not caught.** ${verdict}`;
  return `${rejectionOf(verdict)} at \`${verdict.differences[0]?.label}\``;
}

function section({ name, explorations, runs, defects }: SystemResults): string {
  const events = [...runs.values()].flatMap(({ coverage }) => coverage);
  const steps = (command: string, label: string): string =>
    total(
      explorations
        .filter((exploration) => exploration.command === command)
        .flatMap(({ coverage }) =>
          coverage.filter((entry) => entry.label === label).map(({ taken }) => taken),
        ),
    );
  const explored = explorations.map(
    ({ command, config, distinct, generated }) =>
      `\`${command}\` of ${config} (${counted(command === 'check' ? distinct : generated, 'state')})`,
  );
  const [usual] = [...runs.values()].map(({ assumptions }) => assumptionsText(assumptions));
  const unusual = ({ assumptions }: Validation): string[] =>
    [assumptionsText(assumptions)].filter((text) => text !== usual).map((text) => `assuming ${text}`);
  const tables = [
    `No violation: ${explored.join(', ')}.`,
    `Assumptions of the runs: ${usual}.`,
    table(
      ['validated run', 'events', 'result'],
      [...runs].map(([description, run]) => [
        description,
        eventsText([run]),
        [run.result, ...unusual(run)].join(', '),
      ]),
    ),
    table(
      ['label', 'steps checked', 'steps simulated', 'events validated'],
      [...new Set(events.map(({ label }) => label))].map((label) => [
        `\`${label}\``,
        steps('check', label),
        steps('simulate', label),
        total(events.filter((entry) => entry.label === label).map((entry) => entry.events)),
      ]),
    ),
  ];
  const edits = new Map<string, string[]>();
  for (const { mutant, verdict } of defects) {
    const limits =
      typeof verdict === 'string'
        ? []
        : [...(verdict.unjudged > 0 ? [`${total([verdict.unjudged])} unjudged`] : []), ...unusual(verdict)];
    const text = [verdictText(verdict), ...limits].join(', ');
    edits.set(text, [...(edits.get(text) ?? []), `\`${mutant.name}\``]);
  }
  const rows = [...edits].map(([text, names]) => [text, names.join(', ')]);
  if (rows.length > 0) tables.push(table(['caught by', 'edits'], rows));
  return [`### ${name}`, ...tables].join('\n\n');
}
