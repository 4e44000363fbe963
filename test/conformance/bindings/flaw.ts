import { nodeEnvironment, Resource } from '../../../runtime/index.ts';
import type { Environment, Storage, SystemNode } from '../../../runtime/index.ts';
import { linkedArchetypes } from '../../../runtime/kernel/setup/typed-bindings.ts';
import { SystemNode as NodeClass } from '../../../runtime/node/node.ts';
import type { World } from '../../../simulation/index.ts';

/** A change to the bindings of a correct host. It applies anew after each crash. */
export interface Flaw {
  /** The start of the names of the machines that have it. */
  readonly on: string;
  readonly directory?: (given: string) => string;
  /** Changes the storage in place. */
  readonly storage?: (storage: Storage) => void;
  /** By parameter. A function returns a replacement, or changes the resource in place. */
  readonly params?: Readonly<Record<string, (given: never, node: SystemNode) => unknown>>;
  readonly durable?: false;
  /** The host runs code that was compiled from the spec with this edit. */
  readonly build?: readonly [find: string, replace: string];
}

type Method = (...args: never[]) => unknown;

/** Replaces a method of one object. */
export function patch<Key extends string, Target extends Record<Key, Method>>(
  target: Target,
  key: Key,
  replacement: (original: Target[Key], ...args: Parameters<Target[Key]>) => ReturnType<Target[Key]>,
): void {
  const original = target[key].bind(target) as Target[Key];
  Object.assign(target, { [key]: (...args: Parameters<Target[Key]>) => replacement(original, ...args) });
}

/** Each life of a simulated machine has its own environment. */
const flaws = new WeakMap<Environment, Flaw>();

/** The same world, in which the machines of the flaw start with it. */
export function flawedWorld(world: World, flaw: Flaw | undefined): World {
  const start: World['start'] = (name, host, options) =>
    world.start(
      name,
      () => {
        if (flaw !== undefined && name.startsWith(flaw.on)) infect(nodeEnvironment(), flaw);
        return host();
      },
      options,
    );
  return Object.assign(Object.create(world) as World, { start });
}

function infect(environment: Environment, flaw: Flaw): void {
  flaws.set(environment, flaw);
  if (environment.simulation === undefined) throw new Error('a flaw needs a simulated machine');
  patch(environment.simulation, 'openStorage', async (open, directory) => {
    const storage = await open(flaw.directory?.(directory) ?? directory);
    flaw.storage?.(storage);
    return storage;
  });
}

/** The archetypes that share a resource also share its replacement. */
const replacements = new WeakMap<Resource, unknown>();

/** Applies a flaw to one parameter. */
function flawed(flaw: Flaw | undefined, name: string, given: unknown, node: SystemNode): unknown {
  const change = flaw?.params?.[name];
  if (change === undefined) return given;
  if (!(given instanceof Resource)) return change(given as never, node) ?? given;
  if (!replacements.has(given)) replacements.set(given, change(given as never, node) ?? given);
  return replacements.get(given);
}

/**
 * Applies the flaws to each `node.run` and `node.start` while `work` runs, so that the real hosts need no hook.
 * @param build A compiled module, whose factories replace those of the flawed machines.
 */
export async function withFlawedNodes<Result>(build: unknown, work: () => Promise<Result>): Promise<Result> {
  type Bindings = { readonly params?: object };
  type Factory = (bindings: Bindings, ...configs: unknown[]) => unknown;
  type Launch = (this: SystemNode, factory: Factory, bindings: Bindings, ...configs: unknown[]) => unknown;
  const prototype = NodeClass.prototype as unknown as { run: Launch; start: Launch };
  const { run, start } = prototype;
  const withFlaw = (launch: Launch): Launch =>
    function (factory, bindings, ...configs) {
      const flaw = flaws.get(this.environment);
      const compiled = (flaw && (build as Record<string, Factory> | undefined)?.[factory.name]) ?? factory;
      // Only the factory sees the resources that the node creates itself.
      const flawedFactory: Factory = (complete, ...all) => {
        const params = Object.entries(complete.params ?? {}).map(([name, given]) => [
          name,
          flawed(flaw, name, given, this),
        ]);
        return compiled({ ...complete, params: Object.fromEntries(params) as object }, ...all);
      };
      const archetype = linkedArchetypes.get(compiled);
      if (archetype !== undefined) linkedArchetypes.set(flawedFactory, archetype);
      const durability = flaw?.durable === false && { durable: false };
      return launch.call(this, flawedFactory, { ...bindings, ...durability }, ...configs);
    };
  Object.assign(prototype, { run: withFlaw(run), start: withFlaw(start) });
  try {
    return await work();
  } finally {
    Object.assign(prototype, { run, start });
  }
}
