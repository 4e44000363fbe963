import { counted } from '../../checker/index.ts';
import type { ConformanceReport } from '../../checker/index.ts';
import type { SpecMutant } from '../specs/mutants/mutant.ts';
import type { Exploration } from './explorations.ts';

export interface DefectResult {
  readonly mutant: SpecMutant;
  readonly isRejected: boolean;
  readonly verdict: string;
}

export interface SystemResults {
  readonly name: string;
  readonly explorations: readonly Exploration[];
  readonly runs: ReadonlyMap<string, ConformanceReport>;
  readonly defects: readonly DefectResult[];
}

export function summary(results: readonly SystemResults[]): string {
  const runs = results.flatMap((system) => [...system.runs.values()]);
  const defects = results.flatMap((system) => system.defects);
  const accepted = runs.filter(({ result }) => result === 'conforms').length;
  const rejected = defects.filter(({ isRejected }) => isRejected).length;
  return `Validation accepted ${accepted} of ${runs.length} correct runs.\nIt rejected ${rejected} of ${defects.length} planted defects (${((100 * rejected) / defects.length).toFixed(1)} %).`;
}

/** docs/conformance-results.md */
export function resultsPage(results: readonly SystemResults[]): string {
  return `# Conformance results

\`make conformance\` writes this page. ${summary(results)}

A compiled mutant counts as rejected only if the real spec rejects a run that the mutant's own spec accepts. dqueue's defects are planted in its
bindings instead. Defective raftkvs servers run in the seeded simulation; the other systems run over TCP.
The column "also caught by" repeats the expectations of \`make check-mutants\` and \`make test\`.
This page checks only the quick models. \`make mc\` and \`make sim\` explore the larger ones.

${results.map(section).join('\n\n')}
`;
}

function section({ name, explorations, runs, defects }: SystemResults): string {
  const events = [...runs.values()].flatMap(({ coverage }) => coverage);
  const total = (counts: readonly number[]): string =>
    counts.reduce((sum, count) => sum + count, 0).toLocaleString('en-US');
  const steps = (command: string, label: string): string =>
    total(
      explorations
        .filter((exploration) => exploration.command === command)
        .flatMap(({ coverage }) =>
          coverage.filter((entry) => entry.label === label).map(({ taken }) => taken),
        ),
    );
  return [
    `## ${name}`,
    table(
      ['method', 'model or run', 'size', 'result'],
      [
        ...explorations.map(({ command, config, distinct, generated }) => [
          command,
          config,
          counted(command === 'check' ? distinct : generated, 'state'),
          'no violation',
        ]),
        ...[...runs].map(([run, { judged, unjudged, result }]) => [
          'validate',
          run,
          counted(judged, 'event') + (unjudged > 0 ? `, ${unjudged} more not judged` : ''),
          result,
        ]),
      ],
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
    table(
      ['planted defect', 'validation', 'also caught by'],
      defects.map(({ mutant, verdict }) => [
        `\`${mutant.name}\`: ${mutant.defect}`,
        verdict,
        mutant.isCaughtElsewhere === true ? 'simulation of the servers' : `check of ${mutant.model}`,
      ]),
    ),
  ].join('\n\n');
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
