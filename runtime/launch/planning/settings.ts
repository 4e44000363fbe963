/** Checks the form of the settings from the program, the module and the file, and lays them over each other. */
import { resolve } from 'node:path';
import type { DurableStateOptions } from '../../kernel/index.ts';
import { isAddress } from '../../node/peers.ts';
import { isNames } from '../../option-faults.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import { Refusal, requireAmong } from '../refusal.ts';

export interface Layer {
  readonly data: unknown;
  readonly placeOf: (path: readonly string[]) => string;
  /** The folder of a YAML file. Its values are in the form of JSON, and its paths are relative to it. */
  readonly folder?: string;
}

export interface Setting<Data = unknown> {
  readonly value: Data;
  readonly place: string;
  readonly folder: string | undefined;
}

type Leaf = readonly [fits: (given: unknown) => boolean, description: string];
/** The key `*` stands for any name. */
type Form = Leaf | { readonly [key: string]: Form };

const path: Leaf = [(given) => typeof given === 'string' && given !== '', 'a path'];
const address: Leaf = [isAddress, 'host:port, such as 10.0.0.1:7400'];
const names: Leaf = [isNames, 'a list of names'];
const entries: Leaf = [isNames, "a list such as ['the variable disk of 1']"];
const values: Form = { '*': [(given) => given !== null, 'a value'] };
const tls: Form = { ca: path, cert: path, key: path };
const ids: Leaf = [(given) => Array.isArray(given) && given.length > 0, 'a list of ids'];
const flag: Leaf = [(given) => typeof given === 'boolean', 'true or false'];
const durable: Leaf = [(given) => typeof given === 'boolean' || isPlainObject(given), 'true or false'];
const claim: Leaf = [
  (given) => typeof (isPlainObject(given) ? given['via'] : given) === 'string',
  'a built-in macro such as TcpMailbox, or that and its options: { via: Timer, milliseconds: 2s }',
];
const whole: Form = {
  constants: values,
  archetypes: { '*': { durable, params: values } },
  nodes: {
    '*': { processes: ids, address, listen: address, monitor: address, mailboxes: ids, tls, params: values },
  },
  macros: { '*': claim },
  tls,
  data: path,
  module: path,
  waive: names,
  leaveOut: names,
  leaveBehind: { '*': entries },
  keepModelValues: flag,
  standIns: names,
  standInRecords: names,
  refuseAmbiguousTexts: flag,
  dataInProject: [(given) => typeof given === 'boolean' || path[0](given), 'true, false or a path'],
  needsSettings: flag,
};

export class Settings {
  /** True if one of the layers is a YAML file. */
  readonly hasFile: boolean;
  /** The `version` and `migrate` that the user's module exports. They apply to all durable archetypes. */
  readonly migration: DurableStateOptions;
  private readonly settings = new Map<string, Setting>();
  private readonly keys = new Map<string, Set<string>>();

  /** Later layers win. Throws a Refusal. */
  constructor(layers: readonly Layer[], migration: DurableStateOptions = {}) {
    this.migration = migration;
    this.hasFile = layers.some(({ folder }) => folder !== undefined);
    for (const layer of layers) this.add(layer, layer.data, whole, []);
  }

  get<Data = unknown>(...keys: readonly string[]): Setting<Data> | undefined {
    return this.settings.get(keys.join('\0')) as Setting<Data> | undefined;
  }

  entries(...keys: readonly string[]): (readonly [name: string, setting: Setting])[] {
    return Array.from(this.keys.get(keys.join('\0')) ?? [], (name) => [
      name,
      this.get(...keys, name) as Setting,
    ]);
  }

  private add(layer: Layer, given: unknown, form: Form, keys: readonly string[]): void {
    if (given === undefined) return;
    const place = layer.placeOf(keys);
    const key = keys.join('\0');
    const { folder } = layer;
    const [fits, description] = isLeaf(form) ? form : [() => isPlainObject(given ?? {}), 'keys with values'];
    if (!fits(given)) throw new Refusal(`${place}: ${keys.join('.') || 'the file'} needs ${description}.`);
    this.settings.set(key, {
      value: form === path ? resolve(folder ?? '', given as string) : given,
      place,
      folder,
    });
    if (isLeaf(form)) return;
    for (const [name, part] of Object.entries(given ?? {})) {
      if (!('*' in form))
        requireAmong(
          name,
          Object.keys(form),
          `key of ${keys.join('.') || 'the settings'}`,
          layer.placeOf([...keys, name]),
        );
      if (part !== undefined) this.keys.set(key, (this.keys.get(key) ?? new Set<string>()).add(name));
      this.add(layer, part, (form['*'] ?? form[name]) as Form, [...keys, name]);
    }
  }
}

function isLeaf(form: Form): form is Leaf {
  return Array.isArray(form);
}
