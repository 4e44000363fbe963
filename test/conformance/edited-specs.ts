import { conformanceText, counted } from '../../checker/index.ts';
import { edited, wholeSpec } from '../specs/compiled-spec.ts';
import { systems as mutantsOf } from '../specs/mutants/files.ts';
import type { SpecMutant } from '../specs/mutants/mutant.ts';
import { editedSpecsPart, verdictText } from './edited-specs-page.ts';
import type { DefectResult, SystemResults } from './edited-specs-page.ts';
import { explore } from './explorations.ts';
import { unexpected } from './page.ts';
import type { Validation } from './recording.ts';
import { systems } from './systems.ts';
import type { System } from './systems.ts';

/** A mutant that is known to pass gets only this many runs. */
const runsOfUndetected = 3;

/** Validation must accept every correct run, and reject the runs of the mutants. Returns that part of the page. */
export async function judgeEditedSpecs(isWanted: (system: string) => boolean): Promise<string> {
  const results: SystemResults[] = [];
  for (const system of systems) if (isWanted(system.name)) results.push(await judge(system));
  return editedSpecsPart(results);
}

async function judge(system: System): Promise<SystemResults> {
  const { name } = system;
  const spec = wholeSpec(name);
  const runs = new Map<string, Validation>();
  for (const [description, record] of Object.entries(system.runs)) {
    const report = (await record())(spec);
    runs.set(description, report);
    console.log(
      `${name}, ${description}:\n  ${report.result}, ${counted(report.events, 'event')}, ${report.seconds.toFixed(1)} s`,
    );
    if (report.result !== 'conforms') unexpected(conformanceText(report));
  }
  const defects: DefectResult[] = [];
  for (const mutant of system.defectiveRuns === undefined ? [] : (mutantsOf[name] ?? [])) {
    const verdict = await verdictOn(system, spec, mutant);
    defects.push({ mutant, verdict });
    console.log(`${name} ${mutant.name}: ${verdictText(verdict).replace(/[*`]/g, '')}`);
  }
  return { name, runs, defects, explorations: await explore(name) };
}

async function verdictOn(system: System, spec: string, mutant: SpecMutant): Promise<Validation | string> {
  const text = mutant.edits.reduce((result, [find, replace]) => edited(result, find, replace), spec);
  const reason = system.undetected?.[mutant.name];
  let runs = 0;
  for await (const recording of system.defectiveRuns?.(mutant.name, text) ?? []) {
    runs += 1;
    const report = recording(spec);
    if (report.result !== 'differs') {
      if (reason !== undefined && runs === runsOfUndetected) break;
      continue;
    }
    // The control shows that the defect causes the rejection. Its run may end in a failed assertion.
    const control = recording(text);
    if (control.events === control.judged) return report;
    unexpected(`${mutant.name} rejects its own run:\n${conformanceText(control)}`);
    break;
  }
  if (reason === undefined) unexpected(`${mutant.name} was not rejected`);
  return `${reason ?? 'The defect did not show.'} It got ${counted(runs, 'run')}.`;
}
