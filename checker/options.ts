/** The options of the checker's public functions. A verdict depends on them, so every near miss is refused. */
import { guarded, isFields, isNames, rule } from '../runtime/option-faults.ts';
import type { Rule, Rules } from '../runtime/option-faults.ts';
import type { CheckFilesOptions, CheckOptions, SimulateOptions } from './check-options.ts';
import { assumptionRules } from './config/assumptions.ts';
import type { ValidationOptions } from './conformance/index.ts';
import type { DeploymentOptions, EarlierOptions } from './deployment/index.ts';
import { CheckerError, checkOptions } from './errors.ts';
import type { ReadLogsOptions, Formulas, TraceSpec, ValidateTraceOptions } from './validate-options.ts';
import type { PreparedModel, SpecTexts } from './prepared-model.ts';
import { doubtKinds } from './report/notes.ts';

const { amount, callback, flag, required, text, texts } = rule;
const configAliases = ['cfg', 'configuration', 'configFile', 'configPath', 'cfgFile', 'cfgPath'];

export const specFileRules: Rules<Pick<ValidateTraceOptions, 'spec' | 'config' | 'constants'>> = {
  spec: required(text('the path of a .tla file')),
  config: text('the path of a .cfg file', ...configAliases),
  constants: texts('N = 3', 'const'),
};

export const traceSpecRules: Rules<TraceSpec> = {
  source: required(rule.source),
  findModule: callback,
  config: { ...rule.source, aliases: configAliases },
  constants: specFileRules.constants,
};

const version: Rule = { expected: 'a whole number', accepts: Number.isSafeInteger };
const earlierRules: Rules<EarlierOptions> = {
  fromVersion: version,
  fromModule: {
    expected: 'an object with the version and migrate of the earlier program, such as its imported module',
    accepts: (value) =>
      isFields(value) &&
      Number.isSafeInteger(value['version'] ?? 1) &&
      ['undefined', 'function'].includes(typeof value['migrate']),
  },
};
const earlierReleases = (fields: Rule['fields'] & object): Rule => ({
  expected: 'an array of the releases before the earlier one, the oldest first',
  accepts: (value) => Array.isArray(value) && value.every(isFields),
  aliases: ['chain', 'history', 'previous', 'releases'],
  fields: { ...earlierRules, ...fields },
});
const deploymentRules: Rules<DeploymentOptions> = {
  ...earlierRules,
  version,
  migrate: { ...callback, aliases: ['migration'] },
  single: texts('ABroker'),
};

const modelRules: Rules<Omit<SpecTexts, keyof TraceSpec>> = {
  invariants: texts('TypeOK', 'inv', 'invariantNames'),
  properties: texts('Termination', 'prop', 'propertyNames', 'liveness', 'temporalProperties'),
  deadlock: { ...flag, aliases: ['noDeadlock', 'checkDeadlock'] },
  restarts: {
    ...amount,
    expected: 'a number (their rules belong in assumptions)',
    aliases: ['maxRestarts', 'crashes'],
  },
  settings: {
    expected: 'the result of parseSettings',
    accepts: (value) =>
      isFields(value) && typeof value['file'] === 'string' && Array.isArray(value['claims']),
  },
  durable: texts('log'),
  assumptions: { ...rule.object('an object, as from parseAssumptions'), fields: assumptionRules },
  deployment: {
    ...rule.object('an object with the source of the earlier spec'),
    fields: {
      ...deploymentRules,
      ...traceSpecRules,
      from: true,
      before: earlierReleases({ ...traceSpecRules, from: true }),
    },
  },
  bigIntegers: flag,
  optimize: { ...flag, aliases: ['noOptimize'] },
  profile: flag,
  translation: flag,
  seed: { ...amount, resembles: (value) => typeof value === 'number' },
  surroundings: true,
};

const runRules: Rules<Pick<CheckOptions, keyof CheckOptions & keyof SimulateOptions>> = {
  workers: { ...amount, resembles: (value) => typeof value === 'number' },
  traceExpressions: texts('Len(queue)', 'traceExpr'),
  minimize: flag,
  onPrint: callback,
  onProgress: callback,
  signal: rule.signal,
  guard: true,
};

/** Only the command line passes these, so no user has meant them. */
const internal: Rule = { resembles: () => false };

export const searchRules: Rules<CheckOptions> = {
  ...runRules,
  order: {
    expected: "'breadth-first' or 'depth-first'",
    accepts: (value) => value === 'breadth-first' || value === 'depth-first',
    aliases: ['depthFirst'],
    resembles: (value) => value === true || /first/u.test(String(value)),
  },
  maximumDepth: { ...amount, aliases: ['depth'] },
  reduce: flag,
  requireCoverage: flag,
  accept: {
    expected: `an array of these kinds of note: ${doubtKinds.join(', ')}`,
    accepts: (value) => isNames(value) && value.every((name) => doubtKinds.some((kind) => kind === name)),
    resembles: isNames,
  },
  keepGraph: flag,
  firstLivenessCheck: amount,
  checkpoint: {
    ...rule.object('an object with save and resumed', 'resume'),
    fields: { save: callback, resumed: true, intervalSeconds: amount } satisfies Rules<
      NonNullable<CheckOptions['checkpoint']>
    >,
  },
  spill: true,
  workerSpill: true,
  pool: internal,
  crew: internal,
  guard: internal,
};

/** An option of `simulate`, which often gets the same object. */
const ofSimulate = { seeds: internal };

export const specTextRules: Rules<SpecTexts> = { ...traceSpecRules, ...modelRules, ...ofSimulate };

const earlierFileRules = { from: specFileRules.spec, config: specFileRules.config };

export const checkRules: Rules<CheckFilesOptions> = {
  ...specFileRules,
  ...modelRules,
  ...searchRules,
  ...ofSimulate,
  config: {
    expected: 'the path of a .cfg file, or false',
    accepts: (value) => value === false || typeof value === 'string',
    aliases: configAliases,
  },
  deployment: {
    ...rule.object("an object such as { from: 'old/orders.tla', version, migrate }", 'from', 'deploy'),
    resembles: (value) => /\.tla$/u.test(String(isFields(value) ? value['from'] : value)),
    fields: { ...deploymentRules, ...earlierFileRules, before: earlierReleases(earlierFileRules) },
  },
  settings: text('the path of a YAML file, as for run'),
  assumptions: {
    expected: 'the path of a JSON file, or an object',
    accepts: (value) => typeof value === 'string' || isFields(value),
    fields: assumptionRules,
  },
};

export const walkRules: Rules<SimulateOptions> = {
  ...runRules,
  ...ofSimulate,
  walks: { ...amount, aliases: ['num'] },
  depth: { ...amount, aliases: ['maximumDepth'] },
  seed: amount,
};

export const validationRules: Rules<ValidationOptions> = {
  ...assumptionRules,
  strict: { ...flag, aliases: ['isStrict', 'strictMode', 'strictly'] },
  partial: flag,
  claimed: internal,
  ids: { ...texts('ClientSet'), resembles: isNames },
  maxAttempts: amount,
  maxUnlogged: amount,
  unlogged: texts('retry'),
};

export const formulaRules: Rules<Formulas> = {
  invariants: modelRules.invariants,
  properties: modelRules.properties,
};

export const readerRules: Rules<Omit<ReadLogsOptions, 'nameOf'>> = {
  maxMegabytes: amount,
  toSteps: callback,
  ignoredKeys: texts('level', 'ignoreKey'),
  stepKey: text('the name of a key'),
};

export const traceRules: Rules<ValidateTraceOptions> = {
  ...specFileRules,
  ...validationRules,
  ...formulaRules,
  logs: required({
    expected: 'a path or an array of paths',
    accepts: (value) => isNames([value].flat()),
  }),
  assumptions: text('the path of a JSON file (pass inputs, restarts and the like as options)'),
  ...readerRules,
};

const searchPolicy = {
  ...guarded,
  strays: {
    migrate: 'Put it into the option deployment.',
    timeLimit: 'Pass signal: AbortSignal.timeout(milliseconds).',
    ...Object.fromEntries(
      ['constraint', 'constraints', 'symmetry', 'specification'].map((name) => [
        name,
        'Put it into the configuration.',
      ]),
    ),
  },
};

/** Beside `walks`, `depth` is meant for `simulateModel`. */
function ofSearch<Options>(options: Options): Options {
  return isFields(options) && 'walks' in options ? { ...options, depth: undefined } : options;
}

export function checkFileOptions(options: CheckFilesOptions): void {
  checkOptions('check', ofSearch(options), checkRules, searchPolicy);
}

/** Also refuses claims that come too late: the model has been built without them. */
export function checkRunOptions(
  owner: 'checkModel' | 'simulateModel',
  prepared: PreparedModel,
  options: CheckOptions | SimulateOptions,
): void {
  const refuse = (problem: string): never => {
    throw new CheckerError('OPTION_INVALID', `${owner}: ${problem}`);
  };
  if (!('model' in Object(prepared)))
    refuse(
      'expected a prepared model. Pass prepareModel(texts).value, and see its diagnostics if that is undefined.',
    );
  if (!isFields(options)) refuse('expected an object of options after the model.');
  const claims = {
    invariants: modelRules.invariants,
    properties: modelRules.properties,
    constants: true,
    restarts: true,
    settings: true,
  } as const;
  if (owner === 'checkModel')
    checkOptions<object>(owner, ofSearch(options), { ...searchRules, ...claims }, searchPolicy);
  else checkOptions<object>(owner, options, { ...walkRules, ...claims }, guarded);
  const given = options as Partial<SpecTexts>;
  const { overrides } = prepared.recipe.spec;
  if (prepared.deployment !== undefined) {
    if (owner === 'simulateModel') refuse('only checkModel can check a deployment.');
    const { reduce, checkpoint, requireCoverage } = options as CheckOptions;
    for (const [name, value] of Object.entries({
      reduce,
      checkpoint,
      requireCoverage,
      profile: prepared.model.profiler,
    }))
      if (value) refuse(`deployment cannot be combined with ${name}.`);
  } else if (isFields(given.deployment))
    refuse('the model was prepared without this deployment. Pass it to prepareModel.');
  for (const name of ['invariants', 'properties', 'constants'] as const)
    if (isNames(given[name]) && given[name].some((one) => overrides[name]?.includes(one) !== true))
      refuse(`the model was prepared without these ${name}. Pass them to prepareModel.`);
  if (given.settings !== undefined && overrides.settings === undefined)
    refuse('the model was prepared without these settings. Pass them to prepareModel.');
  if (typeof given.restarts === 'number' && given.restarts !== (overrides.restarts?.most ?? 0))
    refuse('the model was prepared without these restarts. Pass them to prepareModel.');
}
