/**
 * Loads the layers of the settings (settings.ts). From the weakest to the strongest, they are the program's own
 * settings, the user's module, the YAML file, and the flags.
 *
 * The other three layers say which module to load, so they are combined once without it, and then again with it. Every
 * node imports the module for itself, so its top-level code runs once in each process.
 */
import { Console } from 'node:console';
import { readFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Pair, Scalar } from 'yaml';
import { reasonOf } from '../../kernel/errors.ts';
import type { DurableStateOptions } from '../../kernel/index.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import type { Flags } from '../flags.ts';
import { orRefuse, Refusal } from '../refusal.ts';
import { migrationIn, migrationNames } from './migration.ts';
import { Settings } from './settings.ts';
import type { Layer } from './settings.ts';

/**
 * Plain data for the nodes. The supervisor reads the file once, so all nodes get the same text even if it is edited.
 */
export interface Sources {
  readonly flags: Flags;
  readonly yaml: string | undefined;
}

export function readSources(flags: Flags): Sources {
  const { settings } = flags;
  const read = (path: string): string =>
    orRefuse('--settings', () => readFileSync(path, 'utf8'), 'Name a YAML file.');
  return { flags, yaml: settings === undefined ? undefined : read(settings) };
}

/**
 * Rejects with a Refusal.
 * @param beforeModule Runs only if there is a module to import. `run` installs its loader of TypeScript there.
 */
export async function loadSettings(
  { flags, yaml }: Sources,
  ofProgram: object,
  beforeModule?: () => void,
): Promise<Settings> {
  const program = { data: ofProgram, placeOf: (keys: readonly string[]) => `launch, at ${keys.join('.')}` };
  const later: Layer[] = [
    ...(yaml === undefined ? [] : [await yamlLayer(flags.settings ?? '', yaml)]),
    { data: { module: flags.module, data: flags.data }, placeOf: ([name]) => `--${name}` },
  ];
  const settings = new Settings([program, ...later]);
  const module = settings.get<string>('module');
  if (module === undefined) return settings;
  orRefuse(module.place, () => readFileSync(module.value), 'Name the file of your module.');
  beforeModule?.();
  const { layer, migration } = await loadModule(module.value, beforeModule !== undefined);
  return new Settings([program, layer, ...later], migration);
}

/**
 * Parses a file of settings. The tag in `!tla '{1, 2}'` is short for `{ '#tla': '{1, 2}' }`. Rejects with a Refusal.
 */
export async function yamlLayer(path: string, text: string): Promise<Layer> {
  const { isMap, LineCounter, parseDocument } = await import('yaml');
  const lineCounter = new LineCounter();
  const customTags = [{ tag: '!tla', resolve: (value: string) => ({ '#tla': value }) }];
  const document = parseDocument(text, { lineCounter, customTags, prettyErrors: false, merge: true });
  const placeAt = (offset: number): string => `${path}:${lineCounter.linePos(offset).line}`;
  const [fault] = [...document.errors, ...document.warnings];
  if (fault !== undefined) throw new Refusal(`${placeAt(fault.pos[0])}: ${fault.message}. Correct the YAML.`);
  // The line of the deepest of these keys that the document spells out.
  const placeOf = (keys: readonly string[]): string => {
    let node: unknown = document.contents;
    let offset: number = 0;
    for (const name of keys) {
      const pair: Pair | undefined = isMap(node)
        ? node.items.find(({ key }) => String(key) === name)
        : undefined;
      node = pair?.value;
      offset = (pair?.key as Scalar | undefined)?.range?.[0] ?? offset;
    }
    return placeAt(offset);
  };
  return { data: orRefuse(path, () => document.toJS() as unknown), placeOf, folder: dirname(resolve(path)) };
}

const typeScriptRemedy =
  'Unlike mpcal-ts run, a program does not translate TypeScript. Build the module, and pass its JavaScript file with --module. Or start the program with a loader, as in node --import tsx.';

/**
 * Imports a user's module. Apart from `constants`, `version` and `migrate`, each export has the `params` of one
 * archetype.
 */
async function loadModule(
  path: string,
  hasLoader: boolean,
): Promise<{ readonly layer: Layer; readonly migration: DurableStateOptions }> {
  const place = relative('', path);
  // stdout is reserved for lines of JSON, so the module's `console.log` must go to stderr.
  globalThis.console = new Console(process.stderr);
  const loaded = (await import(pathToFileURL(path).href).catch((error: unknown) => {
    // Node reads no TypeScript, or only some. Its own errors have such a code, unlike one that the module throws.
    const isOfNode = String((error as NodeJS.ErrnoException | undefined)?.code).startsWith('ERR_');
    const remedy = isOfNode && !hasLoader && /\.[cm]?ts$/.test(path) ? `\n  ${typeScriptRemedy}` : '';
    throw new Refusal(`${place}: the module does not load: ${reasonOf(error)}${remedy}`);
  })) as Record<string, object | undefined>;
  // A CommonJS module has its exports under `default`, and newer versions of Node repeat them as `module.exports`.
  const {
    constants,
    default: _,
    'module.exports': _all,
    ...exported
  } = { ...loaded['default'], ...loaded } as typeof loaded;
  const archetypes: Record<string, { readonly params: object }> = {};
  const others: Record<string, unknown> = {};
  for (const [name, given] of Object.entries(exported)) {
    if (isPlainObject(given)) archetypes[name] = { params: given };
    else if (migrationNames.includes(name)) others[name] = given;
    else
      throw new Refusal(
        `${place}: the export ${name} is no object. Export the parameters of each archetype, as in: export const AWorker = { work }`,
      );
  }
  const layer: Layer = { data: { constants, archetypes }, placeOf: () => place };
  return { layer, migration: migrationIn(others, place) };
}
