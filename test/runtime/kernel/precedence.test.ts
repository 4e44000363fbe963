/** A step must run although slow commits on its variables overlap, and must not stall their loops in turn. */
import { expect, it } from 'vitest';
import {
  fieldOf,
  newMPCalContext,
  newNestedArchetype,
  toValue,
  withScheduler,
} from '../../../runtime/index.ts';
import type { MPCalArchetype, MPCalContext, Resource } from '../../../runtime/index.ts';
import { Precedence } from '../../../runtime/kernel/scheduling/precedence.ts';
import { archetypeOf, BLOCKED, DONE, Shared } from './archetypes.ts';
import type { Body } from './archetypes.ts';
import { slowResource } from './slow-resource.ts';
import { makeWorld } from './world.ts';

const writing =
  (resources: readonly Resource[], next: number): Body =>
  (iface) =>
    resources.every((resource) => iface.write(resource, 1)) ? next : BLOCKED;

/** Two shared variables, and the contexts that compete for them. */
class Scene {
  readonly x = new Shared(0);
  readonly y = new Shared(0);
  private readonly world = makeWorld();

  start(archetype: MPCalArchetype): MPCalContext {
    const context = newMPCalContext(1, archetype, withScheduler(this.world.scheduler));
    void context.run();
    return context;
  }

  slow(milliseconds: number): Resource {
    return slowResource(this.world.environment, milliseconds);
  }

  nested(loopOf: (requests: Resource, answers: Resource) => Body): Resource {
    const { scheduler } = this.world;
    return newNestedArchetype(
      (requests, answers) => newMPCalContext(1, archetypeOf('AInner', { loop: loopOf(requests, answers) })),
      { scheduler },
    );
  }

  /** Starts a loop through the bodies. Returns the times of its commits, which grow as the scene runs. */
  loop(...bodies: readonly Body[]): readonly number[] {
    const labels = Object.fromEntries(bodies.map((body, label) => [`l${label}`, body]));
    const context = this.start(archetypeOf('A', labels));
    const times: number[] = [];
    const noteCommit = (): void => {
      times.push(this.world.environment.clock.nowMilliseconds());
      context.afterSection(noteCommit);
    };
    context.afterSection(noteCommit);
    return times;
  }

  worker(variable: Resource, milliseconds: number): readonly number[] {
    return this.loop(writing([variable, this.slow(milliseconds)], 0));
  }

  /** A loop that either writes both variables, or rests for a millisecond. */
  poller(): void {
    const branches = [writing([this.x, this.y], 0), writing([this.slow(1)], 0)];
    this.loop((iface, frame) => (branches[iface.choose(0, 2)] as Body)(iface, frame));
  }

  /** Starts a worker for each variable. Each commit of one ends in the middle of the other's. */
  async startWorkers(milliseconds: number): Promise<readonly number[]> {
    const times = this.worker(this.x, milliseconds);
    await this.run(milliseconds / 2);
    this.worker(this.y, milliseconds);
    return times;
  }

  async run(milliseconds: number, isEnough: () => boolean = () => false): Promise<void> {
    const { environment } = this.world;
    await environment.runUntilIdle();
    for (let time = 0; time < milliseconds && !isEnough(); time += 1) await environment.advance(1);
  }

  async finishes(archetype: MPCalArchetype, milliseconds: number): Promise<boolean> {
    await this.run(0);
    const context = this.start(archetype);
    const isDone = (): boolean => context.currentLabel === undefined;
    await this.run(milliseconds, isDone);
    return isDone();
  }
}

const stopperOf = ({ x, y }: Scene): MPCalArchetype => archetypeOf('A', { stop: writing([x, y], DONE) });
const gapsOf = (times: readonly number[]): readonly number[] =>
  times.slice(1).map((time, index) => time - (times[index] as number));

it.each([
  ['short commits', 20, 1],
  ['long commits', 300, 1],
  ['the commits of two pools', 20, 12],
])('a step runs between %s that overlap', async (_, milliseconds, workers) => {
  const scene = new Scene();
  for (let worker = 0; worker < workers; worker += 1) await scene.startWorkers(milliseconds);
  expect(await scene.finishes(stopperOf(scene), 200 * milliseconds)).toBe(true);
});

it('a step runs although the commit that it awaits always outlasts its first precedence', async () => {
  const scene = new Scene();
  await scene.startWorkers(600);
  expect(await scene.finishes(stopperOf(scene), 60_000)).toBe(true);
});

it('a step runs although each commit comes from a new context', async () => {
  const scene = new Scene();
  for (const variable of [scene.x, scene.y]) {
    const job = archetypeOf('AJob', { work: writing([variable, scene.slow(20)], DONE) });
    const startJob = (): void => scene.start(job).afterSection(startJob);
    startJob();
    await scene.run(1);
  }
  expect(await scene.finishes(stopperOf(scene), 4000)).toBe(true);
});

it('a step runs although its enabled branch keeps changing', async () => {
  const scene = new Scene();
  const times = await scene.startWorkers(20);
  const write = writing([scene.x, scene.y], DONE);
  const stop: Body = (iface, frame) =>
    iface.choose(0, 2) === times.length % 2 ? write(iface, frame) : BLOCKED;
  expect(await scene.finishes(archetypeOf('AStopper', { stop }), 4000)).toBe(true);
});

it('a step that gives way leaves its variables unchanged', async () => {
  const scene = new Scene();
  const write = writing([scene.x, scene.slow(47)], 0);
  const seen: number[] = [];
  const times = scene.loop((iface, frame) => {
    if (write(iface, frame) === BLOCKED) return BLOCKED;
    seen.push((frame['counter'] as number)++);
    return 0;
  });
  scene.worker(scene.y, 53);
  scene.loop(writing([scene.x, scene.y], BLOCKED));
  await scene.run(10_000);
  expect(seen.length).toBeGreaterThan(times.length + 1);
  expect(seen.at(-1)).toBe(times.length);
});

it('a nested archetype does not pause while the awaited commit needs its answer', async () => {
  const scene = new Scene();
  const own = new Shared(0);
  const save = writing([own, scene.slow(10)], 0);
  const nested = scene.nested((requests, answers) => (iface, frame) => {
    const request = iface.read(requests);
    if (request === undefined || save(iface, frame) === BLOCKED) return BLOCKED;
    const tpe = (fieldOf(request, 'tpe') as string).replace('req', 'ack');
    return iface.write(answers, toValue({ tpe })) ? 0 : BLOCKED;
  });
  const times = scene.loop(writing([scene.x, nested], 0));
  scene.worker(scene.y, 47);
  scene.loop(writing([own, scene.x, scene.y], BLOCKED));
  await scene.run(10_000);
  expect(times.length).toBeGreaterThan(200);
  expect(Math.max(...gapsOf(times))).toBeLessThan(100);
});

it('the pauses do not grow if one commit needs the steps of the other loop', async () => {
  const scene = new Scene();
  const server = scene.start(archetypeOf('AServer', { serve: writing([scene.x, scene.slow(10)], 0) }));
  const served = (): Promise<void> => new Promise((resolve) => server.afterSection(resolve));
  const service = scene.slow(3);
  const delay = service.preCommit.bind(service);
  service.preCommit = (attempt) =>
    served()
      .then(served)
      .then(served)
      .then(() => delay(attempt));
  const times = scene.loop(writing([scene.y, service], 0));
  const third = new Shared(0);
  scene.worker(third, 47);
  scene.loop(writing([scene.x, scene.y, third], BLOCKED));
  await scene.run(30_000);
  expect(Math.max(...gapsOf([...times, 30_000]))).toBeLessThan(300);
});

it('a quick loop does not pause for the whole of a long commit', async () => {
  const scene = new Scene();
  const times = scene.worker(scene.x, 7);
  scene.worker(scene.y, 500);
  scene.poller();
  await scene.run(15_000);
  expect(Math.max(...gapsOf(times))).toBeLessThan(120);
});

it('a branch inside a nested archetype runs between commits that overlap', async () => {
  const scene = new Scene();
  await scene.startWorkers(20);
  const rest = writing([scene.slow(5)], 0);
  let hasRun = false;
  scene.nested(() => (iface, frame) => {
    if (iface.choose(0, 2, true) === 0) return rest(iface, frame);
    const next = writing([scene.x, scene.y], 0)(iface, frame);
    hasRun ||= next !== BLOCKED;
    return next;
  });
  await scene.run(10_000, () => hasRun);
  expect(hasRun).toBe(true);
});

it('initial values are read between commits that overlap', async () => {
  const scene = new Scene();
  await scene.startWorkers(20);
  const archetype: MPCalArchetype = {
    ...archetypeOf('A', { stop: () => DONE }),
    preAmble: (iface) => [scene.x, scene.y].forEach((variable) => iface.readNested(variable, [])),
  };
  expect(await scene.finishes(archetype, 4000)).toBe(true);
});

it('a step whose guard is false lets the loops go on at once', async () => {
  const scene = new Scene();
  const times = await scene.startWorkers(20);
  scene.loop(writing([scene.x, scene.y], BLOCKED));
  await scene.run(5000);
  expect(Math.max(...gapsOf(times))).toBeLessThanOrEqual(40);
});

it('a commit that hangs causes one pause, however many steps wait for it', async () => {
  const scene = new Scene();
  const times = scene.worker(scene.x, 10);
  scene.worker(scene.y, Infinity);
  for (let poller = 0; poller < 5; poller += 1) scene.poller();
  await scene.run(10_000);
  const pauses = gapsOf(times).filter((gap) => gap > 10);
  expect(pauses).toHaveLength(1);
  expect(pauses[0]).toBeLessThanOrEqual(200);
});

it('a loop that gives way still runs its other labels', async () => {
  const scene = new Scene();
  const times = scene.loop(writing([scene.x, scene.slow(47)], 1), writing([scene.x], 0));
  scene.worker(scene.y, 53);
  scene.loop(writing([scene.x, scene.y], BLOCKED));
  await scene.run(10_000);
  const gaps = gapsOf(times);
  expect(Math.max(...gaps)).toBeGreaterThan(47);
  expect(new Set(gaps.filter((_, index) => index % 2 === 0))).toEqual(new Set([0]));
});

it('a context has precedence for at most a quarter of the time', async () => {
  const scene = new Scene();
  const times = scene.worker(scene.x, 1);
  scene.worker(scene.y, 90);
  // Each way that starves could ask for precedence.
  const rest = writing([scene.slow(1)], 0);
  const look = writing([scene.x, scene.y], 0);
  scene.loop((iface, frame) => (iface.choose(0, 20) === 0 ? rest : look)(iface, frame));
  await scene.run(10_000);
  expect(times.length).toBeGreaterThan(7400);
});

it('a precedence that begins during a rest adds its own rest to that one', () => {
  const { clock } = makeWorld().environment;
  const way = { choices: [1], rivalCount: 1, timeouts: 0, lateLocks: new Map() };
  const precedence = new Precedence(way, clock, 500);
  clock.advance(10);
  precedence.end();
  expect(precedence.restsUntilMilliseconds - clock.nowMilliseconds()).toBe(500 + 30);
});
