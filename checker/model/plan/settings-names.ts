/** Refuses settings that name something which the spec lacks, in the words of the launcher. */
import type { Diagnostic, LoweredSpec } from '../../../compiler/internals.ts';
import { claimSubjects, errorAt } from '../../../compiler/internals.ts';
import { requireClaimable } from '../../../runtime/launch/planning/description.ts';
import { Refusal, requireAmong } from '../../../runtime/launch/refusal.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { optionSpan } from './restart-plan.ts';

/** The message begins with the line of the mistake. */
export function settingsError({ file }: ProgramSettings, message: string, hint?: string): Diagnostic {
  return errorAt('MP110', optionSpan('--settings', file), message, hint === undefined ? {} : { hint });
}

/** @param spec The spec as written, before the configuration has replaced any constant. */
export function settingsErrors(settings: ProgramSettings, spec: LoweredSpec): readonly Diagnostic[] {
  const { algorithm, moduleName } = spec;
  if (algorithm === undefined || algorithm.instances.length === 0)
    return [
      settingsError(
        settings,
        `Settings describe how archetypes run, but ${moduleName} has no instance of one.`,
        'Leave out --settings.',
      ),
    ];
  if (settings.isOfLaterSpec === true) return [];
  const { archetypes, instances, processes } = algorithm;
  const errors: Diagnostic[] = [];
  const collect = (test: () => void): void => {
    try {
      test();
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      errors.push(settingsError(settings, error.message));
    }
  };
  const expectAmong = (
    name: string,
    known: readonly { name: string }[],
    what: string,
    place: string,
  ): void => {
    const names = known.map((one) => one.name);
    collect(() => requireAmong(name, names, what, place));
  };
  for (const { name, place } of settings.archetypes)
    expectAmong(name, archetypes, `archetype of ${moduleName}`, place);
  for (const { name, place } of settings.leaveOut)
    expectAmong(name, [...instances, ...processes], 'name of a process declaration', place);
  const definitions = spec.operators.map(({ symbol }) => symbol);
  for (const { name, place } of settings.constants)
    if (definitions.every((one) => one.name !== name))
      expectAmong(name, spec.constants, `constant of ${moduleName}`, place);
  const subjects = claimSubjects(spec);
  for (const claim of settings.claims) collect(() => requireClaimable([claim], subjects));
  for (const { name, place, section, owner } of settings.parameters) {
    const owners = archetypes.filter((one) => section === 'nodes' || one.name === owner);
    const params = owners.flatMap((one) => one.params);
    if (owners.length > 0) expectAmong(name, params, `parameter of ${owner}`, place);
  }
  return errors;
}
