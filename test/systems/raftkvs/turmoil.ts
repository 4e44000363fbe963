import type { SimulatedNode, World } from 'mpcal-ts/testing';
import type { RaftkvsClient } from '../../../systems/raftkvs/index.ts';
import {
  blink,
  changeInVain,
  changeServer,
  continueAlone,
  crash,
  deafenLeader,
  handOver,
  isolateLeader,
  jumpClocks,
  loseData,
  loseMajority,
  muteLeader,
  pauseLeader,
  pick,
  promoteLaggard,
  restartClient,
  splitVotes,
  strandClient,
  trustLearner,
} from './incidents.ts';
import type { Incident } from './incidents.ts';
import { receiptsModel } from './random-requests.ts';
import type { Request } from './random-requests.ts';
import { useRevisions } from './simulated-workload.ts';
import { Site } from './simulated-site.ts';
import { receiptsPerGeneration } from './small-build.ts';
import { announcing, upgradeAt } from './simulated-upgrade.ts';

/** A cluster, and the incidents that happen to it. */
export interface Turmoil {
  readonly founders: number;
  readonly spares?: number;
  readonly incidents: readonly Incident[];
  /** The number of incidents in a run. Default: 6. */
  readonly count?: number;
  /** The clients have no ids, so their sessions expire. */
  readonly hasGuests?: boolean;
  /** The store is nearly full, and a client abandons slow requests. */
  readonly hasFailures?: boolean;
  /** Until this time, the servers speak the first version of the protocol. */
  readonly upgradeMilliseconds?: number;
  /** The clients use transactions, leases, watches and locks. */
  readonly usesRevisions?: boolean;
  /** The levels of features that the servers seem to announce, by id. */
  readonly levels?: readonly number[];
  /** Correct servers may lose writes, refuse requests or stay down. So only validation can judge a run. */
  readonly mayFail?: boolean;
  /** `make conformance` ends a run after this time. Default: 12 seconds. */
  readonly recordedMilliseconds?: number;
}

export const workloadTurmoil = 'transactions, leases, watches and locks';

const disaster = { founders: 3, count: 1, mayFail: true } as const;

export const turmoils = {
  'one server that crashes': { founders: 1, incidents: [crash, restartClient] },
  'two servers that crash': { founders: 2, incidents: [crash, blink] },
  'isolated leaders': { founders: 3, incidents: [isolateLeader, isolateLeader, crash, restartClient] },
  'paused leaders': { founders: 3, incidents: [pauseLeader] },
  'a deaf leader': { founders: 3, incidents: [deafenLeader], count: 1 },
  'split votes among four servers': { founders: 4, incidents: [splitVotes, isolateLeader] },
  'split votes among five servers': { founders: 5, incidents: [splitVotes, crash] },
  'an upgrade': { founders: 3, upgradeMilliseconds: 3_500, incidents: [isolateLeader, splitVotes, crash] },
  'hand-overs': { founders: 3, incidents: [handOver, handOver, crash] },
  'guests whose sessions expire': { founders: 3, hasGuests: true, incidents: [restartClient, crash] },
  'refused and abandoned requests': { founders: 3, hasFailures: true, incidents: [crash, isolateLeader] },
  'lost disks of two servers': { founders: 2, incidents: [loseData, crash] },
  'lost disks of three servers': { founders: 3, incidents: [loseData, isolateLeader, crash] },
  'changing members': { founders: 3, spares: 2, incidents: [changeServer, changeInVain, handOver] },
  'a growing cluster that loses disks': {
    founders: 1,
    spares: 2,
    incidents: [changeServer, loseData, crash],
  },
  'a majority that loses its disks': { ...disaster, incidents: [loseMajority] },
  'a majority of level 6 that loses its disks': { ...disaster, levels: [6, 6, 6], incidents: [loseMajority] },
  'a trusted learner': { ...disaster, incidents: [trustLearner] },
  'a server that continues alone': { ...disaster, incidents: [continueAlone], recordedMilliseconds: 18_000 },
  'a server that announces no level': { ...disaster, levels: [7, 7], incidents: [crash] },
  'transactions on servers of level 4': {
    ...disaster,
    levels: [4, 4, 4],
    usesRevisions: true,
    hasGuests: true,
    incidents: [crash],
  },
  [workloadTurmoil]: {
    founders: 3,
    usesRevisions: true,
    hasGuests: true,
    count: 3,
    incidents: [
      crash,
      isolateLeader,
      pauseLeader,
      muteLeader,
      promoteLaggard,
      jumpClocks,
      restartClient,
      strandClient,
    ],
  },
} as const satisfies Record<string, Turmoil>;

export type TurmoilName = keyof typeof turmoils;

const clientIds = [1, 2, 3];

export const idsFrom = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => first + index);

/** Clients work while incidents overlap. Afterwards every member must catch up. It needs the limits of small-build.ts. */
export async function runTurmoil(world: World, turmoil: Turmoil): Promise<void> {
  const {
    founders,
    spares = 0,
    incidents,
    count = 6,
    hasFailures = false,
    upgradeMilliseconds = 0,
    levels,
  } = turmoil;
  const site = new Site(world, idsFrom(1, founders), {
    ...(upgradeMilliseconds > 0 && upgradeAt(upgradeMilliseconds, idsFrom(1, founders))),
    ...(levels !== undefined && announcing(levels, idsFrom(1, founders))),
    spares: idsFrom(founders + 1, spares),
    settings: {
      numClients: clientIds.length,
      clients: Object.fromEntries(clientIds.map((id) => [id, { mailboxAddr: `client${id}:1` }])),
      ...(hasFailures && { quota: '200B' }),
    },
  });
  const disturb = async (): Promise<void> => {
    await site.leader();
    let milliseconds = 0;
    await Promise.all(
      idsFrom(1, count).map(async () => {
        await world.sleep((milliseconds += 2_000 * world.random() ** 2));
        await pick(site, incidents)(site);
      }),
    );
    await world.sleep(1_000);
    world.heal();
  };
  await (turmoil.usesRevisions === true ? useRevisions(site, disturb) : useKeys(site, turmoil, disturb));
  await site.allCaughtUp();
}

/** Two clients write and one reads. Afterwards every client must get its answer, and the answers must be linearizable. */
async function useKeys(site: Site, turmoil: Turmoil, disturb: () => Promise<void>): Promise<void> {
  const { world } = site;
  const { hasGuests = false, hasFailures = false, upgradeMilliseconds = 0 } = turmoil;
  let isOver = false;
  const keyed: Request[] = [];
  const nextRequest = (isReader: boolean): Request => {
    const request = site.newRequest();
    if (world.nowMilliseconds < upgradeMilliseconds)
      return { kind: isReader ? 'get' : 'put', key: 'linear/a', value: request.value };
    return isReader ? { kind: 'list', key: '', value: '' } : perhapsKeyed(site, request, keyed);
  };
  const use = async (client: SimulatedNode<RaftkvsClient>, isReader: boolean): Promise<void> => {
    for (let isAnswered = false; !isOver || !isAnswered; await world.sleep(400 * world.random() ** 2))
      isAnswered = await site.submit(client, nextRequest(isReader));
  };
  const users = clientIds.map((id) => {
    const timeoutMilliseconds = hasFailures && id === 2 ? 700 : undefined;
    return use(site.startClient(`client${id}`, hasGuests ? undefined : id, timeoutMilliseconds), id === 3);
  });
  await Promise.all([disturb().then(() => (isOver = true)), ...users]);
  site.history.assertLinearizable(receiptsModel(receiptsPerGeneration));
}

/** Half of the writes get an idempotency key. Some of those repeat a recent write, or reuse its key. */
function perhapsKeyed(site: Site, request: Request, keyed: Request[]): Request {
  const dice = site.world.random();
  if (request.kind === 'get' || request.kind === 'list' || dice < 0.5) return request;
  const earlier: Request | undefined = pick(site, keyed.slice(-2 * receiptsPerGeneration));
  if (earlier !== undefined && dice < 0.75) return dice < 0.65 ? earlier : { ...earlier, ...request };
  const fresh = { ...request, idempotencyKey: `write${keyed.length}` };
  keyed.push(fresh);
  return fresh;
}
