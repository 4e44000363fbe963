/** The trial start of `check --settings`. runtime/launch/running/rehearsal.ts opens the nodes. */
import type { Rehearsal } from '../../checker/config/index.ts';
import { noStoredData } from '../../runtime/launch/planning/data-folder.ts';
import type { Deployment } from '../../runtime/launch/planning/deployment.ts';
import { leftOutIn } from '../../runtime/launch/planning/description.ts';
import { parameterWarnings } from '../../runtime/launch/planning/notes.ts';
import { Settings } from '../../runtime/launch/planning/settings.ts';
import type { Layer } from '../../runtime/launch/planning/settings.ts';
import { yamlLayer } from '../../runtime/launch/planning/sources.ts';
import { unseenModuleOf } from '../../runtime/launch/planning/unseen-module.ts';
import { Refusal } from '../../runtime/launch/refusal.ts';
import { rehearse } from '../../runtime/launch/running/rehearsal.ts';
import { setStandIns } from '../../runtime/tla/stand-ins.ts';
import type { TimeLimit } from '../checking/time-limit.ts';
import { deploymentOf } from './compiled-module.ts';
import { compiledFor, inputsOf, keptBoundWarnings } from './compiled-spec.ts';
import type { Configure } from './compiled-spec.ts';
import { realValuesOf } from './real-values.ts';
import { runConstants } from './run-constants.ts';

/**
 * Tells how `runSpec` would start with a file of settings. It loads no module, and neither reads nor creates stored data.
 * @param limit Planning evaluates the real constants, which may take any time.
 */
export async function rehearseSpec(
  spec: string,
  { name, text }: { readonly name: string; readonly text: string },
  configure: Configure,
  limit: Pick<TimeLimit, 'enforce' | 'requireTime'>,
): Promise<Omit<Rehearsal, 'constantsOfFlags'>> {
  const plan = (layer: Layer): { readonly deployment: Deployment; readonly warnings: readonly string[] } => {
    const ofFile = new Settings([layer]);
    const compiled = compiledFor(spec, ofFile, configure);
    const { configured, archetype } = compiled;
    const settings = new Settings([unseenModuleOf(archetype, leftOutIn(ofFile)), layer]);
    const folder = noStoredData(`${archetype.module.name}.data`);
    const constants = runConstants(configured, archetype, settings, folder, true);
    const sources = { flags: { settings: name }, yaml: text };
    const deployment = deploymentOf(inputsOf(compiled, sources, folder, constants), settings);
    const processes = deployment.nodes.flatMap((node) => node.processes);
    const warnings = [
      ...keptBoundWarnings(configured),
      ...constants.notesOnModel,
      ...new Set(processes.flatMap((process) => parameterWarnings(process, settings))),
    ];
    return { deployment, warnings };
  };
  try {
    const layer = await yamlLayer(name, text);
    const { deployment, warnings } = limit.enforce(() => plan(layer));
    const departures = await rehearse(deployment, limit.requireTime);
    const nodes = deployment.nodes.map(({ processes }) =>
      processes.map(({ declaration }) => declaration.name),
    );
    const values = limit.enforce(() => realValuesOf(deployment));
    return { refusal: undefined, departures, warnings, nodes, values };
  } catch (error) {
    if (error instanceof Refusal) return { refusal: error.message, departures: [], warnings: [] };
    throw error;
  } finally {
    // The check that follows has model values, and may share this copy of the runtime.
    setStandIns(undefined);
  }
}
