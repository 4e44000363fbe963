import { afterEach, describe, expect, it } from 'vitest';
import { mailboxLength } from '../../../../runtime/resources/mailboxes/mailbox-length.ts';
import { newTcpMailboxes } from '../../../../runtime/resources/mailboxes/mailboxes.ts';
import { codeOf } from '../../../../runtime/testing/index.ts';
import { until } from '../../../waiting.ts';
import { closeAll, lengthOf, pair, receive, send } from './world.ts';

afterEach(closeAll);

describe('the length of a mailbox', () => {
  it('excludes the messages that the section has taken', async () => {
    const world = await pair(newTcpMailboxes);
    send(world, world.near, 2, 1, 2, 3);
    await until(() => lengthOf(world.far, 2, world.harness.attempt()) === 3);
    const attempt = world.harness.attempt();
    world.far.readAt(attempt, 2);
    expect(lengthOf(world.far, 2, attempt)).toBe(2);
    attempt.abort();
    expect(lengthOf(world.far, 2, world.harness.attempt())).toBe(3);
  });

  it('wakes a parked reader when a message arrives or is taken', async () => {
    const world = await pair(newTcpMailboxes);
    const length = mailboxLength(world.far);
    const first = world.harness.attempt();
    expect(length.readAt(first, 2)).toBe(0);
    const parked = first.park();
    send(world, world.near, 2, 'hello');
    await until(() => parked.woken);
    const second = world.harness.attempt();
    expect(length.readAt(second, 2)).toBe(1);
    const parkedAgain = second.park();
    await receive(world, world.far, 2);
    expect(parkedAgain.wakeUps).toBe(1);
  });

  it('blocks while another commit has locked the mailbox', async () => {
    const world = await pair(newTcpMailboxes);
    send(world, world.near, 1, 'hello');
    const owner = world.harness.attempt();
    world.near.readAt(owner, 1);
    owner.lock();
    const other = world.harness.attempt();
    expect(lengthOf(world.near, 1, other)).toBeUndefined();
    const parked = other.park();
    await owner.commit();
    expect(parked.wakeUps).toBe(1);
    expect(lengthOf(world.near, 1, world.harness.attempt())).toBe(0);
  });

  it('is read-only, and available only for local mailboxes', async () => {
    const world = await pair(newTcpMailboxes);
    const length = mailboxLength(world.near);
    const attempt = world.harness.attempt();
    expect(length.index(1, attempt).read(attempt)).toBe(0);
    expect(codeOf(() => length.readAt(attempt, 2))).toBe('RESOURCE_INDEX_OUTSIDE_DOMAIN');
    expect(codeOf(() => length.writeAt(attempt, 1, 0))).toBe('RESOURCE_UNSUPPORTED_OPERATION');
  });
});
