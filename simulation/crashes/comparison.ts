import { AssertionError } from 'node:assert';
import { loadValidation } from '../../checker/internals.ts';
import { mapIndex, Probe } from '../../checker/probe/index.ts';
import type { ProbeOutcome } from '../../checker/probe/index.ts';
import type { Resource } from '../../runtime/kernel/index.ts';
import { newHashMap, newIncrementalMap } from '../../runtime/resources/index.ts';
import { toTlaString } from '../../runtime/tla/index.ts';
import { inSandbox } from '../sandbox.ts';
import type { ResourceModel } from './api.ts';
import { CrashRun } from './crash-run.ts';
import type { Program, Schedule } from './crash-run.ts';
import type { Variant } from './variants.ts';

const places: Record<Variant['place'], Program['place']> = {
  alone: (resource) => resource,
  'in a hash map': (resource) => newHashMap([[mapIndex, resource]]),
  'in an incremental map': (resource: Resource) =>
    newIncrementalMap(() => resource, { mayVeto: resource.mayVeto }),
};

const mostShownOutcomes = 8;
/** All pairs of a backup and a crash would take minutes for a resource that syncs often. */
const mostRestoresOfBackup = 4;

/** Compares the real outcomes of crashes with those of the model. This file needs the checker, so it loads on demand. */
export class Comparison {
  private readonly model: ResourceModel;
  private readonly probe: Probe;
  /** Both kinds of map have the same model. */
  private readonly explored = new Map<string, ReadonlySet<string>>();

  constructor(model: ResourceModel) {
    this.model = model;
    this.probe = new Probe(
      model,
      model.spec === undefined ? undefined : loadValidation({ spec: model.spec }).texts,
    );
  }

  /** Crashes the program at each boundary. Rejects with an AssertionError at the first outcome that the model lacks. */
  async assertExplored({ stores, place, rollsBack }: Variant): Promise<void> {
    const variant = { stores, isInMap: place !== 'alone', rollsBack };
    const key = JSON.stringify(variant);
    const explored = this.explored.get(key) ?? new Set((await this.probe.outcomes(variant)).map(textOf));
    this.explored.set(key, explored);
    const program = { stores, archetypes: this.probe.archetypes(variant.isInMap), place: places[place] };
    await inSandbox(async () => {
      for (const isPaced of [true, false]) {
        const boundaries = await this.pass(program, { isPaced }, explored);
        const schedules = rollsBack ? rollbacksAmong(boundaries) : boundaries.map((_, crash) => ({ crash }));
        for (const schedule of schedules) await this.pass(program, { isPaced, ...schedule }, explored);
      }
    });
  }

  /** Resolves to the boundaries of the run. */
  private async pass(
    program: Program,
    schedule: Schedule,
    explored: ReadonlySet<string>,
  ): Promise<readonly string[]> {
    const run = new CrashRun(program, this.model.setUp(), schedule);
    const result = await run.execute();
    const { boundaries } = run;
    const story = storyOf(schedule, boundaries);
    if ('code' in result)
      throw Object.assign(new AssertionError({ message: `${story}, and the run fails. ${result.message}` }), {
        cause: result.cause,
      });
    if (schedule.crash !== undefined && boundaries.length <= schedule.crash)
      throw new AssertionError({ message: 'Two runs differ before the crash. Keep all state inside setUp.' });
    if (explored.has(textOf(result))) return boundaries;
    const { macro } = this.model;
    const shown = [...explored].sort().slice(0, mostShownOutcomes);
    const message = [
      `${story}. The checker does not explore this outcome:`,
      `  ${textOf(result)}`,
      `With ${macro}, it explores ${explored.size}:`,
      ...shown.map((text) => `  ${text}`),
      ...(shown.length < explored.size ? ['  ...'] : []),
      schedule.crash === undefined
        ? `Mend the resource, or ${macro} and the description of the steps.`
        : `Mend the resource, or let ${macro}_Restart and ${macro}_Unsent lose what it loses.`,
    ];
    throw new AssertionError({ message: message.join('\n') });
  }
}

/** A disk changes only with a sync. So each state of it is backed up once, and restored after later changes. */
function rollbacksAmong(boundaries: readonly string[]): readonly Pick<Schedule, 'backup' | 'crash'>[] {
  const last = boundaries.length - 1;
  const changes = [...boundaries.keys()].filter(
    (number) =>
      number === 0 || number === last || boundaries[number]?.startsWith('between the sync') === true,
  );
  return changes.flatMap((backup, index) => {
    const later = changes.slice(index + 1);
    const stride = Math.ceil(later.length / mostRestoresOfBackup);
    return later
      .filter((_, at) => (later.length - 1 - at) % stride === 0)
      .map((crash) => ({ backup, crash }));
  });
}

function storyOf({ isPaced, crash, backup }: Schedule, boundaries: readonly string[]): string {
  const pace = isPaced ? 'one at a time' : 'as fast as they can';
  if (crash === undefined) return `The steps run ${pace}, without a crash`;
  const restored = backup === undefined ? '' : `, and restores a backup that was taken ${boundaries[backup]}`;
  return `The steps run ${pace}. Node 1 crashes ${boundaries[crash] ?? 'never'}${restored}`;
}

function textOf({ nodes, outside }: ProbeOutcome): string {
  const texts = nodes.map(
    ({ label, history }, index) =>
      `node ${index + 1} ${label === 'Done' ? 'is done' : `waits at ${label}`} after ${toTlaString(history)}`,
  );
  return [...texts, ...(outside === true ? [] : [`outside: ${toTlaString(outside)}`])].join('; ');
}
