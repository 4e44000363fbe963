/** All that the host supplies in one run, and that outlives a crash: tasks, consumers, files and nested archetypes. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import * as rt from '../../../runtime/index.ts';
import type { ResourceMaker } from '../../../runtime/launch/types.ts';
import type { World } from '../../../simulation/index.ts';
import { nestedMacro } from '../grammar/kinds.ts';
import { isStamp } from '../grammar/stress.ts';
import type { Variable } from '../grammar/system.ts';
import { programOf } from './program.ts';
import type { Factory } from './program.ts';
import { logMilliseconds } from './syncs.ts';

const nested = programOf('nested', readFileSync(new URL('nested.tla', import.meta.url), 'utf8'));

/** This is longer than the default of a timer, and than the model's clock. */
const slowTaskMilliseconds = 700;

export interface Sighting {
  /** The name of the variable. A step that a crash has undone may have written the same stamp to another. */
  readonly name: string;
  readonly value: number;
  readonly milliseconds: number;
}

export class Outside {
  /** By their place in the model, such as `r0` or `r0[1]`. */
  readonly outputs = new Map<string, rt.Plain[]>();
  /** The stamps that consumers and tasks have got, in order. */
  readonly sightings: Sighting[] = [];
  private readonly world: World;
  private readonly files = new Map<string, string>();
  private readonly made = new WeakMap<object, Map<string, rt.Resource>>();
  private readonly areTasksSlow: boolean;
  private readonly failureChance: number;
  private nestedIds = 100;

  constructor(world: World) {
    this.world = world;
    this.areTasksSlow = world.random() < 0.35;
    this.failureChance = world.random() < 0.5 ? 0 : 0.4;
  }

  /** Any function can throw, whatever its model lists. It gives a stamp back, so that a result shows its task. */
  async work(variable: Variable, input: number): Promise<number> {
    const { world } = this;
    this.see(variable, input);
    await world.sleep(this.areTasksSlow ? slowTaskMilliseconds : 200 * world.random() ** 2);
    const luck = world.random();
    if (luck < this.failureChance) throw new Error(luck < this.failureChance / 2 ? 'refused' : 'unlisted');
    return isStamp(input) ? input : 1;
  }

  /** Some consumers are slow. Later outputs queue up behind theirs, where a crash loses them. */
  consumerOf(variable: Variable, self: number): (value: rt.Plain) => Promise<void> | undefined {
    const { world, outputs } = this;
    const place = placeOf(variable, self);
    const taken = outputs.get(place) ?? [];
    const isSlow = world.random() < 0.5;
    outputs.set(place, taken);
    return (value) => {
      taken.push(value);
      this.see(variable, value);
      return isSlow && taken.length <= 4 ? world.sleep(400 * world.random()) : undefined;
    };
  }

  /** The processes of a node share the resource of a global variable. */
  makerOf(variable: Variable): ResourceMaker {
    return {
      create: ({ node, self }) => {
        const place = placeOf(variable, self as number);
        const made = this.made.get(node) ?? new Map<string, rt.Resource>();
        const resource =
          made.get(place) ??
          (variable.kind === 'Nested' ? this.newNested(node, variable) : this.newFiles(node, variable.name));
        this.made.set(node, made.set(place, resource));
        return resource;
      },
    };
  }

  private see({ name }: Variable, value: unknown): void {
    if (isStamp(value)) this.sightings.push({ name, value, milliseconds: logMilliseconds() });
  }

  private newNested(node: rt.SystemNode, { variant }: Variable): rt.Resource {
    const model = nestedMacro(variant);
    const self = (this.nestedIds += 1);
    const params = { kept: rt.newLocalSharedVariable(0), jobs: rt.newChannel(8) };
    return node.nested(
      (requests, answers) => [
        (nested['newAFront'] as Factory)({ self, params: { requests, answers, model, ...params } }),
        (nested['newABack'] as Factory)({ self, params }),
      ],
      { satisfiedModels: [model] },
    );
  }

  private newFiles(node: rt.SystemNode, name: string): rt.Resource {
    const { files } = this;
    const keyOf = (path: string): string => `${name} ${basename(path)}`;
    const watchers = new Map<() => void, string>();
    const publish = (path: string, content: string): void => {
      files.set(keyOf(path), content);
      for (const [changed, watched] of watchers) if (watched === path) void node.sleep(1).then(changed);
    };
    return rt.newFileSystem(name, {
      // A write can overtake a read.
      async read(path) {
        const content = files.get(keyOf(path)) ?? '0';
        await node.sleep(10);
        return content;
      },
      stage: (path, content) =>
        node
          .sleep(1)
          .then(() => ({ publish: () => publish(path, content), discard: () => Promise.resolve() })),
      watch(path, changed) {
        watchers.set(changed, path);
        return () => void watchers.delete(changed);
      },
    });
  }
}

/** The part of a variable that a process uses. */
export function placeOf({ name, form }: Variable, self: number): string {
  return form === 'global' || form === 'table' ? name : `${name}[${self}]`;
}
