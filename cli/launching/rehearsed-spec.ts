/** The trial start of `check --settings`. runtime/launch/running/rehearsal.ts opens the nodes. */
import type { ComparedValue, Rehearsal } from '../../checker/config/index.ts';
import { noStoredData } from '../../runtime/launch/planning/data-folder.ts';
import type { Deployment } from '../../runtime/launch/planning/deployment.ts';
import { leftOutIn } from '../../runtime/launch/planning/description.ts';
import { Settings } from '../../runtime/launch/planning/settings.ts';
import type { Layer } from '../../runtime/launch/planning/settings.ts';
import { yamlLayer } from '../../runtime/launch/planning/sources.ts';
import { unseenModuleOf } from '../../runtime/launch/planning/unseen-module.ts';
import { Refusal } from '../../runtime/launch/refusal.ts';
import { rehearse } from '../../runtime/launch/running/rehearsal.ts';
import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import { setStandIns } from '../../runtime/tla/stand-ins.ts';
import type { TimeLimit } from '../checking/time-limit.ts';
import { comparedValuesOf, givenValuesOf } from './compared-values.ts';
import { decoded, deploymentOf } from './compiled-module.ts';
import { compilationFor, compiledFor, inputsOf, keptBoundWarnings } from './compiled-spec.ts';
import type { Configure } from './compiled-spec.ts';
import { realValuesOf } from './real-values.ts';
import { runConstants } from './run-constants.ts';
import { uncheckedConstants } from './unchecked-constants.ts';
import type { CheckFlags, ConstantsOfBoth } from './unchecked-constants.ts';

interface Configurations {
  readonly program: Configure;
  /** Undefined if the model has the same flags. */
  readonly model: Configure | undefined;
  readonly flags: CheckFlags;
}

interface Comparison {
  readonly unchecked: readonly string[];
  readonly comparedValues: readonly ComparedValue[];
}

interface Planned extends Comparison {
  readonly deployment: Deployment;
  readonly warnings: readonly string[];
}

/**
 * Tells how `runSpec` would start with a file of settings. It loads no module, and neither reads nor creates stored data.
 * @param limit Planning evaluates the real constants, which may take any time.
 */
export async function rehearseSpec(
  spec: string,
  { name, text }: { readonly name: string; readonly text: string },
  configurations: Configurations,
  limit: Pick<TimeLimit, 'enforce' | 'requireTime'>,
): Promise<Omit<Rehearsal, 'constantsOfFlags'>> {
  const plan = (layer: Layer): Planned => {
    const ofFile = new Settings([layer]);
    const compiled = compiledFor(spec, ofFile, configurations.program);
    const { configured, archetype } = compiled;
    const settings = new Settings([unseenModuleOf(archetype, leftOutIn(ofFile)), layer]);
    const folder = noStoredData(`${archetype.module.name}.data`);
    const constants = runConstants(configured, archetype, settings, folder, true);
    const sources = { flags: { settings: name }, yaml: text };
    const deployment = deploymentOf(inputsOf(compiled, sources, folder, constants), settings);
    const warnings = [...keptBoundWarnings(configured), ...constants.notesForChecks];
    const ofModel = configurations.model?.(compilationFor(ofFile)) ?? configured;
    const model = decoded(ofModel.constantsWith({}, { skipsFailures: true }));
    const given = givenValuesOf(deployment, ofFile, model);
    const omitted = configured.namesUsedBeside(constants.ofSettings);
    const both = { file: name, flags: configurations.flags, omitted, given, program: constants, model };
    return { deployment, warnings, ...comparisonOf(both, deployment) };
  };
  try {
    const layer = await yamlLayer(name, text);
    const { deployment, unchecked, warnings, comparedValues } = limit.enforce(() => plan(layer));
    const departures = [...unchecked, ...(await rehearse(deployment, limit.requireTime))];
    const nodes = deployment.nodes.map(({ processes }) =>
      processes.map(({ declaration }) => declaration.name),
    );
    const values = limit.enforce(() => realValuesOf(deployment));
    return { refusal: undefined, departures, warnings, comparedValues, nodes, values };
  } catch (error) {
    if (error instanceof Refusal) return { refusal: error.message, departures: [], warnings: [] };
    throw error;
  } finally {
    // The check that follows has model values, and may share this copy of the runtime.
    setStandIns(undefined);
  }
}

function comparisonOf(both: ConstantsOfBoth, deployment: Deployment): Comparison {
  try {
    return { unchecked: uncheckedConstants(both), comparedValues: comparedValuesOf(both.given, deployment) };
  } catch (error) {
    // A model may have a set that it never lists, such as `(1..100000000) \ {5}`.
    if (!(error instanceof TlaEvaluationError)) throw error;
    const [cause] = error.message.split('\n');
    const text = `The values of ${both.file} could not be compared with the model's: ${cause}. Check with smaller values.`;
    return { unchecked: [text], comparedValues: [] };
  }
}
