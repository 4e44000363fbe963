/** The archetypes of slow.tla, and slow resources in manual time. */
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import * as rt from 'mpcal-ts/runtime';
import { Random } from '../../../checker/model/index.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { settle } from '../node/fixtures.ts';
import { register, registers } from '../resources/nested/hosts.ts';
import { archetypeOf, Shared } from './archetypes.ts';
import type { Body } from './archetypes.ts';

type Name =
  'Spoiler' | 'Copy' | 'Renew' | 'Write' | 'Watch' | 'Till' | 'Turns' | 'Count' | 'Echo' | 'Knock' | 'Look';
type Factory = typeof registers.newASet;

export const path = fileURLToPath(new URL('slow.tla', import.meta.url));
export const spec = (await loadCompiled('slow', readFileSync(path, 'utf8'))) as Record<
  `newA${Name}`,
  Factory
>;

/** Contexts in manual time. `start` returns a record of how the run has ended. */
export function setUp() {
  const time = new ManualClock();
  const random = new Random(1);
  const warnings: Error[] = [];
  const environment = {
    ...rt.nodeEnvironment(),
    clock: time,
    random: () => random.fraction(),
    warn: (warning: Error) => void warnings.push(warning),
  };
  const scheduler = new rt.Scheduler(environment);
  const sleep = (milliseconds: number) =>
    new Promise<void>((resolve) => time.setTimer(milliseconds, resolve));
  const follow = (promise: Promise<unknown>) => {
    const run = { outcome: 'open' };
    promise.then(
      () => (run.outcome = 'done'),
      (error: unknown) => (run.outcome = String(error)),
    );
    return run;
  };
  return {
    time,
    environment,
    scheduler,
    warnings,
    sleep,
    follow,
    start: (factory: Factory, params: object) =>
      follow(factory({ self: 1, params }, rt.withScheduler(scheduler)).run()),
    startBody: (body: Body) =>
      follow(rt.newMPCalContext(1, archetypeOf('A', { body }), rt.withScheduler(scheduler)).run()),
    async pass(milliseconds: number): Promise<void> {
      await settle();
      for (let left = milliseconds; left > 0; left -= 10) {
        time.advance(10);
        await settle();
      }
    },
    slowFiles: (milliseconds: number) =>
      rt.newFileSystem(tmpdir(), {
        read: () => sleep(milliseconds).then(() => 'text'),
        stage: () => Promise.reject(new Error('these files are only read')),
        watch: () => () => {},
      }),
    slowVariable: (milliseconds: number, verdict = true) =>
      Object.assign(new Shared(true), { preCommit: () => sleep(milliseconds).then(() => verdict) }),
    slowRegister(milliseconds: number | (() => number), stored: rt.Resource = new Shared(0)): rt.Resource {
      const late = rt.newInputChannel();
      const consumer = (answer: rt.Value) =>
        sleep(typeof milliseconds === 'number' ? milliseconds : milliseconds()).then(
          () => void late.push(answer),
        );
      return rt.newNestedArchetype(
        (requests, to) => [
          register(stored)(requests, rt.newOutputChannel({ consumer })),
          registers.newAForward({ self: 1, params: { from: late, to } }),
        ],
        { scheduler },
      );
    },
  };
}
