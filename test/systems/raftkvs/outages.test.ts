/** Compares what servers say of their health with what clients get, while members are down or have lost their data. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { IncarnationGuard } from '../../../systems/raftkvs/server/incarnation-guard.ts';
import { campaign } from '../../simulation/hosts.ts';
import { play } from '../../simulation/play.ts';
import { Site } from './simulated-site.ts';

const fates = ['running', 'emptied', 'down'] as const;
type Fate = (typeof fates)[number];

/** Gives each follower a fate. The cluster must then either serve, or report that it cannot and keep its log short. */
function expectHonestLeader(followerFates: readonly Fate[]): Promise<void> {
  return play(async (world) => {
    const ids = Array.from({ length: followerFates.length + 1 }, (_, index) => index + 1);
    const site = new Site(world, ids);
    const client = site.startClient('guest', undefined, 2_000);
    const isServed = (): Promise<boolean> => site.submit(client, { kind: 'put', key: 'key', value: 'value' });
    await site.allVote();
    await world.until(isServed);

    const leaderId = (await site.leader()).id;
    const leader = site.server(leaderId);
    const followersThatAre = (fate: Fate): number[] =>
      ids.filter((id) => id !== leaderId).filter((_, index) => followerFates[index] === fate);
    for (const id of followersThatAre('down')) await site.server(id).crash({ milliseconds: Infinity });
    for (const id of followersThatAre('emptied')) {
      await site.loseData(id, false);
      site.server(id).restart();
    }
    await world.sleep(4_000);

    const logLength = (): Promise<number> => leader.call((server) => server.status().logLength);
    const lengthBefore = await logLength();
    const serves = await isServed();
    expect({
      ...(await leader.call((server) => server.health())),
      hoardsWrites: !serves && (await logLength()) > lengthBefore,
    }).toMatchObject({ isHealthy: serves, isReady: serves, hoardsWrites: false });
    for (const id of followersThatAre('running')) {
      const health = await site.server(id).call((server) => server.health());
      expect(health, `follower ${id}`).toMatchObject({ isHealthy: serves, isReady: serves });
    }
    const status = await client.call((store) => store.status());
    expect(status.leader !== null, 'the status names a leader').toBe(serves);

    for (const id of followersThatAre('down')) site.server(id).restart();
    await world.until(isServed);
    for (const id of ids) await world.until(() => site.server(id).retry((server) => server.health().isReady));
  });
}

it('a leader whose majority needs a learner is unhealthy and logs no writes, until a voter returns', () =>
  expectHonestLeader(['emptied', 'down']));

it('a voter is unhealthy while its leader can commit nothing', () =>
  expectHonestLeader(['running', 'emptied', 'down']));

it('removing a failed voter ends the wait for a learner whose snapshot does not arrive', () => {
  const admits = vi.spyOn(IncarnationGuard.prototype, 'admits');
  onTestFinished(() => admits.mockRestore());
  return play(async (world) => {
    admits.mockReset();
    const ids = [1, 2, 3, 4];
    const site = new Site(world, ids);
    const client = site.startClient('guest', undefined, 4_000);
    const isServed = (): Promise<boolean> => site.submit(client, { kind: 'put', key: 'key', value: 'value' });
    await site.allVote();
    for (let writes = 0; writes < 40; writes += 1) await isServed();

    const leaderId = (await site.leader()).id;
    const [learner, failed] = ids.filter((id) => id !== leaderId) as [number, number];
    admits.mockImplementation(
      (message) => message.get('mtype') !== 'isq' || message.get('mdest') !== learner,
    );
    await site.loseData(learner, false);
    site.server(learner).restart();
    await world.sleep(2_000);
    await site.server(failed).crash({ milliseconds: Infinity });
    await world.until(() => site.server(leaderId).call((server) => !server.health().isHealthy));

    await client.call((store) => store.removeServer(failed));
    expect(await isServed()).toBe(true);
  });
});

/** The digits of a seed choose the fates. Seeds 1 to 120 cover all clusters of two to five servers. */
function fatesOf(seed: number): Fate[] {
  const chosen: Fate[] = [];
  for (let rest = seed % 121; rest > 0; rest = Math.floor((rest - 1) / fates.length))
    chosen.push(fates[(rest - 1) % fates.length] as Fate);
  return chosen;
}

// SEED and COUNT choose other outages.
for (const seed of campaign(2).seeds)
  it(`a leader is healthy exactly when it serves, with followers that are ${fatesOf(seed).join(', ')} (seed ${seed})`, () =>
    expectHonestLeader(fatesOf(seed)));
