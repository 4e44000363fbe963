/** Compiles the specs of a deployment other than the one that the last search runs on. */
import { Source, errorAt, hasErrors } from '../compiler/internals.ts';
import type { Diagnostic, FindModule, PhaseResult } from '../compiler/internals.ts';
import type { Config, ProgramSettings } from './config/index.ts';
import { parseConfig } from './config/index.ts';
import { earlierModel, earlierModelWithClaims } from './deployment/index.ts';
import type { Deployment, DeploymentOptions, EarlierOptions, EarlierSpec } from './deployment/index.ts';
import type { BuildModelOptions } from './model/build.ts';
import { optionSpan, settingsError } from './model/index.ts';
import { ModuleRecorder } from './parallel/recipe.ts';

export interface SpecFiles {
  readonly source: Source;
  readonly findModule: FindModule;
  readonly config: Source | undefined;
}

/** Without a `config`, an earlier spec takes that of the new one. */
type EarlierTexts = EarlierOptions & Pick<SpecFiles, 'source'> & Partial<SpecFiles>;

export interface DeploymentTexts extends DeploymentOptions, EarlierTexts {
  /** The releases before that of `source`, the oldest first. Every release then needs its version. */
  readonly before?: readonly EarlierTexts[] | undefined;
}

/** The options of a model whose behaviours end in a deployment, or begin with one. */
type OptionsFor = (side: 'ends' | 'begins') => Omit<BuildModelOptions, keyof SpecFiles>;

interface Prepared extends EarlierSpec {
  readonly spec: Pick<BuildModelOptions, keyof SpecFiles>;
  readonly sources: readonly Source[];
  readonly sharedModules: readonly string[];
}

/** Only the errors of the earlier specs are reported, since those can no longer be improved. */
export function prepareDeployment(
  texts: DeploymentTexts,
  later: SpecFiles & { readonly settings?: ProgramSettings | undefined },
  config: Config,
  optionsFor: OptionsFor,
): PhaseResult<Deployment | undefined> {
  const releases = [...(texts.before ?? []), texts];
  const { settings } = later;
  const version = texts.version ?? settings?.versions[0]?.version;
  const unclear = [
    ...releases.flatMap((each) => versionErrors(each, releases.length > 1)),
    ...(settings === undefined ? [] : otherVersions(settings, version)),
  ];
  if (unclear.length > 0) return { value: undefined, diagnostics: unclear };
  const earlier: Prepared[] = [];
  for (const [number, release] of releases.entries()) {
    const folder = release === texts ? 'earlier' : `earlier-${number + 1}`;
    const { value, diagnostics } = prepareEarlier(release, folder, later, config, optionsFor);
    if (value === undefined) return { value, diagnostics };
    earlier.push(value);
  }
  const isShared = ({ config: own = later.config }: EarlierTexts): boolean =>
    own?.name === later.config?.name && own?.text === later.config?.text;
  const { spec: replaced } = earlier.at(-1) as Prepared;
  const value: Deployment = {
    ...texts,
    ...(version !== undefined && { version }),
    earlier,
    sources: earlier.flatMap(({ sources }) => sources),
    sharedConfig: config.values.length > 0 && releases.some(isShared) ? later.config?.name : undefined,
    sharedModules: [...new Set(earlier.flatMap(({ sharedModules }) => sharedModules))],
    departingModel: () =>
      earlierModel({ source: later.source, findModule: later.findModule, config, ...optionsFor('ends') })
        .value,
    returningModel(hasClaims) {
      // The option `deadlock: false` holds for both specs.
      const checkDeadlock = config.checkDeadlock === false ? false : replaced.config.checkDeadlock;
      const options = { ...replaced, config: { ...replaced.config, checkDeadlock }, ...optionsFor('begins') };
      return hasClaims ? earlierModelWithClaims(options) : earlierModel(options).value;
    },
  };
  return { value, diagnostics: [] };
}

function otherVersions(settings: ProgramSettings, checked: number | undefined): Diagnostic[] {
  return settings.versions
    .filter(({ version }) => version !== checked)
    .map(({ version, place }) =>
      settingsError(
        settings,
        `${place}: this is version ${version}, but the deployment is that of version ${checked}.`,
        'Give the module and all durable archetypes one version.',
      ),
    );
}

function versionErrors({ source, fromVersion, fromModule }: EarlierTexts, isChain: boolean): Diagnostic[] {
  const span = optionSpan('--from', source.name);
  if (fromVersion !== undefined && fromModule !== undefined)
    return [
      errorAt('MP110', span, `The version of ${source.name} is given twice.`, {
        hint: 'Give either fromVersion or fromModule.',
      }),
    ];
  if (!isChain || (fromVersion ?? fromModule) !== undefined) return [];
  return [
    errorAt(
      'MP110',
      span,
      `The version of ${source.name} is not given, and a chain of releases needs each.`,
      {
        hint: 'Add fromModule, or fromVersion if that program has no migrate.',
      },
    ),
  ];
}

function prepareEarlier(
  release: EarlierTexts,
  folder: string,
  later: SpecFiles,
  config: Config,
  optionsFor: OptionsFor,
): PhaseResult<Prepared | undefined> {
  const parsed = release.config ? parseConfig(release.config) : { value: config, diagnostics: [] };
  if (hasErrors(parsed.diagnostics)) return { ...parsed, value: undefined };
  // A trace finds the file of a step by its name.
  const apart = (file: Source, other: Source | undefined): Source =>
    file.name === other?.name && file.text !== other.text
      ? new Source(`${folder}/${file.name}`, file.text)
      : file;
  const source = apart(release.source, later.source);
  const { findModule, found } = new ModuleRecorder((name) => {
    const file = release.findModule?.(name);
    return file && apart(file, later.findModule(name));
  });
  const spec = { source, findModule, config: parsed.value };
  const { value: model, diagnostics } = earlierModel({ ...spec, ...optionsFor('ends') });
  if (model === undefined)
    return {
      value: undefined,
      diagnostics: diagnostics
        .filter(({ severity }) => severity === 'error')
        .map((each) => ({ ...each, message: `In the earlier spec: ${each.message}` })),
    };
  const sharedModules = [
    [source, later.source] as const,
    ...[...found].map(([name, file]) => [file, later.findModule(name)] as const),
  ].flatMap(([file, other]) => (file.name === other?.name ? file.name : []));
  const { fromVersion, fromModule } = release;
  const value = {
    model,
    version: fromModule ? (fromModule.version ?? 1) : (fromVersion ?? undefined),
    migrate: fromModule?.migrate,
    spec,
    sources: [source, ...found.values()],
    sharedModules,
  };
  return { value, diagnostics: [] };
}
