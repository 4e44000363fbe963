import { writeFileSync } from 'node:fs';
import { conformanceText, counted } from '../../checker/index.ts';
import type { ConformanceReport } from '../../checker/index.ts';
import { edited, wholeSpec } from '../specs/compiled-spec.ts';
import { systems as mutantsOf } from '../specs/mutants/files.ts';
import type { SpecMutant } from '../specs/mutants/mutant.ts';
import { explore } from './explorations.ts';
import { resultsPage, summary } from './results-page.ts';
import type { DefectResult, SystemResults } from './results-page.ts';
import { systems } from './systems.ts';
import type { System } from './systems.ts';

// `make conformance`: validation must accept every correct run and reject the planted defects.

function fail(text: string): void {
  console.log(`NOT EXPECTED  ${text}`);
  process.exitCode = 1;
}

async function judgeDefect(system: System, spec: string, mutant: SpecMutant): Promise<DefectResult> {
  const text = mutant.edits.reduce((result, [find, replace]) => edited(result, find, replace), spec);
  let runs = 0;
  for await (const recording of system.defectiveRuns(mutant.name, text)) {
    runs += 1;
    const { result, differences } = recording(spec);
    if (result !== 'differs') continue;
    // The control shows that the defect causes the rejection. Its run may end in a failed assertion.
    const control = system.hasDefectiveBindings === true ? undefined : recording(text);
    if (control === undefined || control.events === control.judged)
      return { mutant, isRejected: true, verdict: `run ${runs} rejected at \`${differences[0]?.label}\`` };
    fail(`${mutant.name} rejects its own run:\n${conformanceText(control)}`);
    break;
  }
  const reason = system.undetected[mutant.name];
  if (reason === undefined) fail(`${mutant.name} was not rejected`);
  return {
    mutant,
    isRejected: false,
    verdict: `**Not rejected.** ${reason ?? `The defect did not show in ${counted(runs, 'run')}.`}`,
  };
}

async function judge(system: System): Promise<SystemResults> {
  const { name } = system;
  const spec = wholeSpec(name);
  const runs = new Map<string, ConformanceReport>();
  for (const [description, record] of Object.entries(system.runs)) {
    const report = (await record())(spec);
    runs.set(description, report);
    console.log(
      `${name}, ${description}:\n  ${report.result}, ${counted(report.events, 'event')}, ${report.seconds.toFixed(1)} s`,
    );
    if (report.result !== 'conforms') fail(conformanceText(report));
  }
  const defects: DefectResult[] = [];
  for (const mutant of mutantsOf[name] ?? []) {
    const defect = await judgeDefect(system, spec, mutant);
    defects.push(defect);
    console.log(`${name} ${mutant.name}: ${defect.verdict.replace(/[*`]/g, '')}`);
  }
  return { name, runs, defects, explorations: await explore(name) };
}

const [only] = process.argv.slice(2);
const results: SystemResults[] = [];
for (const system of systems) if ((only ?? system.name) === system.name) results.push(await judge(system));
if (results.length === 0)
  fail(`There is no system ${only}. Use one of ${systems.map(({ name }) => name).join(', ')}.`);
else console.log(summary(results));
if (only === undefined)
  writeFileSync(new URL('../../docs/conformance-results.md', import.meta.url), resultsPage(results));
