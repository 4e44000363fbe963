import { SimulationError } from 'mpcal-ts/testing';
import type { SimulatedNode } from 'mpcal-ts/testing';
import { pick as pickWith } from '../../../simulation/plan.ts';
import { RaftkvsError } from '../../../systems/raftkvs/index.ts';
import { addressesOf } from './simulated-site.ts';
import type { Site } from './simulated-site.ts';

/** A disturbance that is aimed at the protocol. Random faults alone seldom hit the right server at the right time. */
export type Incident = (site: Site) => Promise<void>;

export function pick<T>({ world }: Site, choices: readonly T[]): T {
  return pickWith(() => world.random(), choices) as T;
}

async function leaderAndOthers(site: Site): Promise<readonly [SimulatedNode, SimulatedNode[]]> {
  const leader = site.server((await site.leader()).id);
  return [leader, [...site.servers.values()].filter((server) => server !== leader)];
}

/** An operator may find that a node is down, or that the cluster refuses. */
function tolerate(error: unknown): void {
  const isRefusal = error instanceof RaftkvsError && /BAD_REQUEST|NO_ANSWER/u.test(error.code);
  if (!isRefusal && !(error instanceof SimulationError)) throw error;
}

/** A server crashes, often in the middle of a round, and soon returns. */
export const crash: Incident = async (site) => {
  const at = pick(site, [undefined, 'requestVoteLoop', 'appendEntriesLoop', 'applyLoop', 'askLoop']);
  const victim = at === undefined ? pick(site, [...site.servers.values()]) : (await leaderAndOthers(site))[0];
  void victim.crash({ ...(at !== undefined && { at }), milliseconds: 1_500 * site.world.random() ** 2 });
};

/** A follower is down while the leader sends it something, and returns before the leader misses it. */
export const blink: Incident = async (site) => {
  const follower = pick(site, (await leaderAndOthers(site))[1]);
  follower.fault('pause', { milliseconds: 300 });
  await site.world.sleep(290);
  await follower.crash({ milliseconds: 50 });
};

export const restartClient: Incident = (site) => pick(site, site.clients).crash({ milliseconds: 50 });

/** The leader keeps some of the clients, while the others find its successor. */
export const isolateLeader: Incident = async (site) => {
  const [leader, others] = await leaderAndOthers(site);
  const far = [...others, ...site.clients.filter(() => site.world.random() < 0.4)];
  site.world.partition([leader], far, { milliseconds: 500 + 2_000 * site.world.random() });
};

/** The leader hears no server, but they hear it. That lasts until the end, so they must elect another. */
export const deafenLeader: Incident = async (site) => {
  await site.allCaughtUp();
  const { id, term } = await site.leader();
  const others = [...site.servers].flatMap(([other, server]) => (other === id ? [] : [server]));
  site.world.partition(others, [site.server(id)], { oneWay: true, milliseconds: Infinity });
  await site.world.until(async () => (await site.leader()).term > term);
};

/** Messages take as long as an election timeout, so several candidates stand at once, and votes arrive late. */
export const splitVotes: Incident = async (site) => {
  for (const server of site.servers.values())
    server.fault('delay', { size: 400 * site.world.random(), milliseconds: 3_000 });
  await (await leaderAndOthers(site))[0].crash({ milliseconds: 800 });
};

/** A hand-over succeeds or is given up, while one follower lags. */
export const handOver: Incident = async (site) => {
  const { id } = await site.leader();
  pick(site, (await leaderAndOthers(site))[1]).fault('delay', { size: 100, milliseconds: 500 });
  await site.world.sleep(200 * site.world.random());
  await site
    .server(id)
    .call((server) => server.handOver())
    .catch(tolerate);
};

/** One server at a time loses its data. */
export const loseData: Incident = (site) =>
  site.inTurn(async () => {
    await site.allCaughtUp();
    const { voters } = await site.leader();
    if (voters.length < 2) return;
    const id = pick(site, voters);
    await site.loseData(id, site.world.random() < 0.5);
    await site.world.sleep(1_000 * site.world.random() ** 2);
    site.server(id).restart();
  });

/** Waits until all three servers have the same log, and gives their ids. */
async function leaderAndFollowers(site: Site): Promise<readonly [number, number, number]> {
  await site.world.sleep(500);
  await site.allCaughtUp();
  const { id, voters } = await site.leader();
  return [id, ...voters.filter((other) => other !== id)] as [number, number, number];
}

/** Both followers lose their data, while the leader stays in office and logs writes that it cannot commit. */
export const loseMajority: Incident = async (site) => {
  const [, ...followers] = await leaderAndFollowers(site);
  await Promise.all(followers.map((id) => site.loseData(id, false)));
  await site.world.sleep(200);
  for (const id of followers) site.server(id).restart();
};

/** One follower is down, and the other returns without its data. Gives the ids of the leader and of that learner. */
async function leaveOneLearner(site: Site): Promise<readonly [leader: number, learner: number]> {
  const [leader, learner, absent] = await leaderAndFollowers(site);
  await site.loseData(learner, false);
  await site.server(absent).crash({ milliseconds: Infinity });
  site.server(learner).restart();
  await site.world.sleep(1_000);
  return [leader, learner];
}

/** An operator trusts a learner, so that it makes a majority with the leader. */
export const trustLearner: Incident = async (site) => {
  const [, learner] = await leaveOneLearner(site);
  await site.trust(learner);
  await site.world.sleep(2_000);
};

/** An operator trusts the last server. It waits ten seconds for the others, and then continues alone. */
export const continueAlone: Incident = async (site) => {
  const [leader, learner] = await leaveOneLearner(site);
  // With its data, the leader would revive the old cluster once the run heals.
  await site.loseData(leader, false);
  await site.trust(learner);
  await site.world.sleep(12_000);
};

/** Adds or removes a server. Two voters stay, so that one of them may lose its data. */
export const changeServer: Incident = (site) =>
  site.inTurn(async () => {
    const { servers, voters } = await site.leader();
    const id = pick(
      site,
      [...site.servers.keys()].filter((one) => voters.length > 2 || !voters.includes(one)),
    );
    await site.clients[0]?.retry((store) =>
      (servers.includes(id) ? store.removeServer(id) : store.addServer(id, addressesOf(id))).catch(tolerate),
    );
  });

/** The leader logs a change that it cannot commit, and its successor removes that entry. */
export const changeInVain: Incident = async (site) => {
  await site.allCaughtUp();
  const [leader, others] = await leaderAndOthers(site);
  site.world.partition([leader], others, { milliseconds: 1_200 });
  await changeServer(site);
};

/** The leader wakes up to its clients' requests, and to the messages of its successor. */
export const pauseLeader: Incident = async (site) => {
  (await leaderAndOthers(site))[0].fault('pause', { milliseconds: 500 + 1_000 * site.world.random() });
};

/** The system's time jumps by up to an hour on every node, and later jumps back. */
export const jumpClocks: Incident = async (site) => {
  await site.leader();
  for (const node of [...site.servers.values(), ...site.clients])
    node.fault('clockJump', { size: pick(site, [-3_600_000, -900, 900, 3_600_000]), milliseconds: 1_500 });
};

/** A client stands still or is cut off, often for longer than its leases last. */
export const strandClient: Incident = async (site) => {
  await site.leader();
  const client = pick(site, site.clients);
  const milliseconds = 500 + 2_500 * site.world.random();
  if (site.world.random() < 0.5) client.fault('pause', { milliseconds });
  else site.world.partition([client], [...site.servers.values()], { milliseconds });
};

/** A follower falls behind the log and gets a snapshot. Then it has a chance to serve what that snapshot holds. */
export const promoteLaggard: Incident = async (site) => {
  await pick(site, (await leaderAndOthers(site))[1]).crash({ milliseconds: 2_000 });
  await site.world.sleep(2_500);
  await handOver(site);
};

/** The leader answers into the void, so a client repeats requests that have taken effect. */
export const muteLeader: Incident = async (site) => {
  const [leader] = await leaderAndOthers(site);
  const milliseconds = 600 * site.world.random();
  site.world.partition([leader], [pick(site, site.clients)], {
    oneWay: true,
    milliseconds: milliseconds + 50,
  });
  await site.world.sleep(milliseconds);
  await leader.crash({ milliseconds: 500 });
};
