/** A step that is vetoed again and again lets its other branches go first, but not too early. */
import { expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { Decider } from '../../../runtime/kernel/contract/decider.ts';
import { archetypeOf, BLOCKED, DONE } from './archetypes.ts';
import type { Body } from './archetypes.ts';
import { makeWorld } from './world.ts';

/** Like a replica beside a nested archetype: three votes fail before each decision. */
class Reluctant extends Decider {
  refusalsLeft = 0;
  private votes = 0;

  override preCommit(): boolean {
    this.votes += 1;
    return this.votes % 4 === 0;
  }

  override decide(): Promise<boolean> {
    this.refusalsLeft -= 1;
    return Promise.resolve(this.refusalsLeft < 0);
  }

  protected override load(): rt.Value {
    return 0;
  }

  protected override store(): void {}
}

/** Returns the branch that commits. Only branch 0 uses the decider. */
async function branchTaken(refusalsLeft: number): Promise<number> {
  const { environment, scheduler } = makeWorld();
  const decider = Object.assign(new Reluctant(), { refusalsLeft });
  let branch = NaN;
  const body: Body = (iface) => {
    branch = iface.choose(0, 2, true);
    return branch === 1 || iface.write(decider, 1) ? DONE : BLOCKED;
  };
  const context = rt.newMPCalContext(1, archetypeOf('A', { body }), rt.withScheduler(scheduler));
  void context.run();
  for (let left = 100; left > 0; left -= 1) await environment.advance(1);
  expect(context.currentLabel).toBeUndefined();
  return branch;
}

it('a branch lasts for the three decisions that a long turn needs', async () => {
  expect(await branchTaken(3)).toBe(0);
});

it('a branch whose decider always refuses gives way', async () => {
  expect(await branchTaken(Infinity)).toBe(1);
});
