/** The parts of `run`, `compile --program` and `state --spec` that execute a compiled spec. */
import { transform } from 'sucrase';
import { reasonOf } from '../../runtime/kernel/errors.ts';
import type { Flags } from '../../runtime/launch/flags.ts';
import { constantsOf, valuesAmong } from '../../runtime/launch/planning/constants.ts';
import { archetypesIn } from '../../runtime/launch/planning/deployment.ts';
import { readSources } from '../../runtime/launch/planning/sources.ts';
import { at, Refusal, reportRefusal, say } from '../../runtime/launch/refusal.ts';
import { supervise } from '../../runtime/launch/running/supervisor.ts';
import type { Outcome } from '../../runtime/launch/running/supervisor.ts';
import { isPlainObject } from '../../runtime/tla/host/plain.ts';
import { encodeValue, toTlaString } from '../../runtime/tla/index.ts';
import { decoded, deploymentOf, entryPath, exportsOf, settingsFrom } from './compiled-module.ts';
import type { ConfiguredSpec } from './configured-spec.ts';
import type { MigrationModule } from './migration-module.ts';
import { programText } from './program-text.ts';
import { judgeOf } from './stored-state-judge.ts';
import type { Judge } from './stored-state-judge.ts';

export { loadMigration } from './migration-module.ts';

/** `constants` are those of the settings, in the form of `--const`. */
export async function runSpec(
  spec: string,
  flags: Flags,
  configure: (leaveOut: readonly string[]) => ConfiguredSpec,
): Promise<Outcome & { readonly constants: readonly string[] }> {
  try {
    const sources = readSources(flags);
    const settings = await settingsFrom(sources);
    const { typescript, config, overridden, removed, values, constantsWith } = configure(
      settings.get<readonly string[]>('leaveOut')?.value ?? [],
    );
    const commonJs = commonJsOf(typescript);
    const [archetype] = archetypesIn(exportsOf(commonJs), spec);
    for (const [name, { place }] of settings.entries('constants'))
      if (overridden.includes(name) && !(name in values))
        throw new Refusal(`${place}: ${config ?? '--const'} replaces ${name} too. Remove one of the two.`);
    const own = Object.entries(valuesAmong(constantsOf(archetype, settings, decoded(values))));
    const constants = constantsWith(
      Object.fromEntries(own.map(([name, value]) => [name, at(name, () => encodeValue(value))])),
    );
    const inputs = { ...sources, spec, commonJs, constants, removed };
    const deployment = deploymentOf(inputs, settings);
    if (config !== undefined)
      say(
        `Using ${config}${overridden.length > 0 ? `, with replacements for ${overridden.join(', ')}` : ''}.`,
      );
    const outcome = await supervise(deployment, flags, entryPath('node'), inputs);
    const final = decoded(constants);
    return {
      ...outcome,
      constants: own.map(([name, value]) => `${name} = ${toTlaString(final[name] ?? value)}`),
    };
  } catch (error) {
    return { exitCode: reportRefusal(error), hasRun: false, constants: [] };
  }
}

/** The program for the module `typescript`, which it imports as `specifier`. */
export function programFor(
  spec: string,
  typescript: string,
  specifier: string,
  { constantsWith }: ConfiguredSpec,
): { readonly text: string } | { readonly problem: string } {
  const constants = decoded(constantsWith({}));
  try {
    return {
      text: at(spec, () => programText(spec, exportsOf(commonJsOf(typescript)), specifier, constants)),
    };
  } catch (error) {
    return { problem: (error as Refusal).message };
  }
}

/** Tries stored states on a spec. The constants of `--const` replace those of the module. */
export function judgeFor(
  { typescript, constantsWith }: ConfiguredSpec,
  { exports: { constants: own = {} }, ...options }: MigrationModule,
  archetype: string | undefined,
): Judge | { readonly problem: string } {
  if (!isPlainObject(own))
    return { problem: '--module: constants is no object. Write: export const constants = { N: 3 }' };
  const constants = { ...own, ...decoded(constantsWith({})) };
  try {
    return judgeOf(exportsOf(commonJsOf(typescript)), { ...options, constants, archetype });
  } catch (error) {
    return { problem: reasonOf(error) };
  }
}

/** ts-morph would take longer to load than a short run takes. */
function commonJsOf(typescript: string): string {
  return transform(typescript, { transforms: ['typescript', 'imports'] }).code;
}
