/** The hooks by which the kernel and a recording learn that a resource is special. */
import assert from 'node:assert/strict';
import { deciderAmong } from '../kernel/contract/decider.ts';
import type { Decider } from '../kernel/contract/decider.ts';
import { Interruptible } from '../kernel/durable-state/tasks.ts';
import type { Resource } from '../kernel/index.ts';
import { assertSame, until } from './assertions.ts';
import { Driver } from './driver.ts';
import type { DefineTest } from './driver.ts';
import type { ResourceCapabilities } from './subject.ts';
import type { TestAttempt } from './test-attempt.ts';

export function resultTests(it: DefineTest): void {
  it('blocks a read until its work has ended, and then wakes the section once', async (driver) => {
    await start(driver);
    const attempt = driver.attempt();
    assert.equal(driver.read(attempt), undefined);
    const parked = attempt.park();
    await driver.hook('finish')();
    await until(() => parked.woken);
    assert.equal(parked.wakeUps, 1);
  });
  it('is under way from the commit that starts the work to the commit that takes its result', async (driver) => {
    const task = interruptibleOf(driver);
    const writer = driver.attempt();
    assert.equal(driver.write(writer, driver.first), true);
    assert.equal(task.isUnderWay, false, '`isUnderWay` is true before the commit.');
    // The batch that stores `isUnderWay` is assembled before the work is released.
    driver.harness.domain.durable({ collect: () => undefined });
    assert.equal(await writer.commit(), true);
    assert.equal(task.isUnderWay, true, '`isUnderWay` is false while the work waits for the sync.');
    await finishWork(driver);
  });
  it('gives a result after `interrupt`, and does not start the work again', async (driver) => {
    const task = interruptibleOf(driver);
    task.interrupt();
    await takeResult(driver, task);
    await driver.assertNothingDelivered();
    await start(driver);
  });
}

async function start(driver: Driver): Promise<void> {
  await driver.commitWrite(driver.first);
  await driver.deliveries(1);
}

/** Ends the work of the first write, and takes its result. */
export async function finishWork(driver: Driver): Promise<void> {
  await driver.deliveries(1);
  await driver.hook('finish')();
  await takeResult(driver, interruptibleOf(driver));
}

/** The result must outlast an aborted read, and no more. */
async function takeResult(driver: Driver, task: Interruptible): Promise<void> {
  const result = await driver.readValue();
  assert.equal(task.isUnderWay, true, '`isUnderWay` is false although no section has taken the result.');
  const reader = driver.attempt();
  assertSame(driver.read(reader), result);
  assert.equal(await reader.commit(), true);
  assert.equal(task.isUnderWay, false, '`isUnderWay` is true after the result was taken.');
  const later = driver.attempt();
  assert.equal(driver.read(later), undefined, 'The result can be taken twice.');
  later.abort();
}

function interruptibleOf(driver: Driver): Interruptible {
  const { element } = driver;
  assert.ok(
    element instanceof Interruptible,
    'Extend `Interruptible`, or a crash loses the work in silence.',
  );
  return element;
}

export function deciderTests(it: DefineTest): void {
  it('makes nothing final before it decides', async (driver) => {
    const before = await driver.readValue();
    const attempt = driver.attempt();
    assert.equal(driver.write(attempt, driver.first), true);
    await vote(attempt);
    attempt.abort();
    assertSame(await driver.hook('changeElsewhere')(driver.second), before);
  });
  for (const [kind, afterRead] of [
    ['a write', (driver, attempt) => driver.write(attempt, driver.first)],
    ['a read', () => undefined],
    ['a section that threw', (driver) => driver.element?.abort()],
  ] satisfies [string, (driver: Driver, attempt: TestAttempt) => unknown][]) {
    it(`refuses ${kind} on an outdated value, and then shows the new one`, async (driver) => {
      const before = await driver.readValue();
      const attempt = driver.attempt();
      driver.read(attempt);
      afterRead(driver, attempt);
      const decider = await vote(attempt);
      await driver.hook('changeElsewhere')(driver.second);
      assert.equal(await decider.decide(), false);
      attempt.abort();
      assertSame(await driver.readValue(), driver.after(before, driver.second));
    });
  }
}

/** Takes an attempt to the point at which only its decider has not voted. */
async function vote(attempt: TestAttempt): Promise<Decider> {
  const decider = deciderAmong(attempt.touched);
  assert.ok(decider !== undefined, 'Extend `Decider`, or another resource may veto a decided section.');
  const verdicts = [...attempt.touched].map(async (resource) => resource.preCommit(attempt));
  attempt.lock();
  assert.ok((await Promise.all(verdicts)).every(Boolean), '`preCommit` vetoed.');
  return decider;
}

export function hostTests(capabilities: ResourceCapabilities, it: DefineTest): void {
  it('tells a recording that it reads from the host', async (driver) => {
    if (capabilities.reads === 'takes') await driver.offer(driver.arrivals[0]);
    const attempt = driver.attempt();
    driver.read(attempt);
    const read = [...attempt.touched].at(-1);
    attempt.abort();
    assert.equal(read?.readsFromHost, true, 'Set `readsFromHost` on the resource that a read touches.');
  });
}

export function reopeningTests(it: DefineTest): void {
  it('says whether it was opened with stored state, and has that state', async (driver) => {
    assert.equal(wasOnDisk(driver.resource), false, '`wasOnDisk` is true for a new resource.');
    await driver.commitWrite(driver.first);
    await driver.harness.domain.sync();
    const written = await driver.readValue();
    await driver.resource.close();
    const resource = await driver.hook('reopen')();
    try {
      assert.equal(wasOnDisk(resource), true, 'Set `wasOnDisk` if the resource has found stored state.');
      assertSame(await new Driver({ ...driver.subject, resource }).readValue(), written);
    } finally {
      await resource.close();
    }
  });
}

function wasOnDisk(resource: Resource): boolean {
  return resource.wasOnDisk === true || [...resource.innerResources()].some(wasOnDisk);
}
