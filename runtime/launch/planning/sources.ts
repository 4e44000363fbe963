/** Reads the settings from a YAML file and from a user's module. */
import { Console } from 'node:console';
import { readFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Pair, Scalar } from 'yaml';
import { reasonOf } from '../../kernel/errors.ts';
import type { DurableStateOptions } from '../../kernel/index.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import type { Flags } from '../flags.ts';
import { at, Refusal } from '../refusal.ts';
import { migrationIn, migrationNames } from './migration.ts';
import { Settings } from './settings.ts';
import type { Layer } from './settings.ts';

/** The supervisor reads the file once, so all nodes get the same. */
export interface Sources {
  readonly flags: Flags;
  readonly yaml: string | undefined;
}

export function readSources(flags: Flags): Sources {
  const { settings } = flags;
  const read = (path: string): string =>
    at('--settings', () => readFileSync(path, 'utf8'), 'Name a YAML file.');
  return { flags, yaml: settings === undefined ? undefined : read(settings) };
}

/** `beforeModule` runs only if there is a module to import. */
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
  at(module.place, () => readFileSync(module.value), 'Name the file of your module.');
  beforeModule?.();
  const { layer, migration } = await loadModule(module.value);
  return new Settings([program, layer, ...later], migration);
}

export async function yamlLayer(path: string, text: string): Promise<Layer> {
  const { isMap, LineCounter, parseDocument } = await import('yaml');
  const lineCounter = new LineCounter();
  const customTags = [{ tag: '!tla', resolve: (value: string) => ({ '#tla': value }) }];
  const document = parseDocument(text, { lineCounter, customTags, prettyErrors: false, merge: true });
  const placeAt = (offset: number): string => `${path}:${lineCounter.linePos(offset).line}`;
  const [fault] = [...document.errors, ...document.warnings];
  if (fault !== undefined) throw new Refusal(`${placeAt(fault.pos[0])}: ${fault.message}. Correct the YAML.`);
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
  return { data: at(path, () => document.toJS() as unknown), placeOf, folder: dirname(resolve(path)) };
}

/** Each export has the `params` of the archetype of its name, except `constants`, `version` and `migrate`. */
async function loadModule(
  path: string,
): Promise<{ readonly layer: Layer; readonly migration: DurableStateOptions }> {
  const place = relative('', path);
  // The standard output has only lines of JSON.
  globalThis.console = new Console(process.stderr);
  const loaded = (await import(pathToFileURL(path).href).catch((error: unknown) => {
    throw new Refusal(`${place}: the module does not load: ${reasonOf(error)}`);
  })) as Record<string, object | undefined>;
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
