import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import type { SimulationOptions, World } from 'mpcal-ts/testing';
import { keyValueModel } from './random-requests.ts';
import { faults, Site } from './simulated-site.ts';

const specFile = (name: string): string =>
  fileURLToPath(new URL(`../../../specs/raftkvs/${name}`, import.meta.url));

export type Trial = readonly [options: SimulationOptions, scenario: (world: World) => Promise<void>];

/** Three servers and two clients. The spec must explain every event. */
export const steadyCluster: Trial = [
  { spec: specFile('recorded.tla'), assumptions: specFile('recorded.json'), faults },
  async (world) => {
    const site = new Site(world, [1, 2, 3]);
    const first = site.startClient('client1', 1);
    const second = site.startClient('client2', 2);
    await Promise.all([site.work(first, 10), site.work(second, 10)]);
    await site.requireFailover(first);
    site.history.assertLinearizable(keyValueModel);
  },
];

/** Servers are restarted in any order. No request waits as long as an election timeout, and the spec explains all. */
export const rollingRestart: Trial = [
  { spec: specFile('recorded.tla'), assumptions: specFile('recorded.json'), faults: [] },
  async (world) => {
    const site = new Site(world, [1, 2, 3]);
    const clients = [site.startClient('client1', 1), site.startClient('client2', 2)];
    await Promise.all([site.allVote(), ...clients.map((client) => site.work(client, 1))]);
    site.longestMilliseconds = 0;
    let isRestarting = true;
    const restartAll = async (): Promise<void> => {
      for (let round = 0; round < 6; round += 1)
        await site.restart(1 + Math.floor(3 * world.random()), 200 + 3_000 * world.random() ** 3);
      isRestarting = false;
    };
    const load = clients.map(async (client, position) => {
      // The second client pauses, and so misses redirects.
      for (; isRestarting; await world.sleep(position * 1_000 * world.random())) await site.work(client, 1);
    });
    await Promise.all([restartAll(), ...load]);
    site.history.assertLinearizable(keyValueModel);
    const { longestMilliseconds, config } = site;
    assert.ok(
      longestMilliseconds < config.leaderElection.timeout,
      `a request waited ${longestMilliseconds} ms`,
    );
  },
];

/**
 * One server grows to three. After a blackout, one of them has lost its data, and they return in any order. In the end,
 * one stays down. No single model explains such a run, because the constant `AddedServers` changes with the file.
 */
export const growingCluster: Trial = [
  { spec: false, faults },
  async (world) => {
    const site = new Site(world, [1]);
    const anyOrder = (): number[] =>
      [1, 2, 3]
        .map((id) => ({ id, rank: world.random() }))
        .sort((a, b) => a.rank - b.rank)
        .map(({ id }) => id);
    const veteran = site.startClient('veteran');
    const operator = site.startClient('operator');
    const grow = async (): Promise<void> => {
      for (const id of [2, 3]) await site.add(id, operator);
    };
    await Promise.all([site.work(veteran, 8), grow()]);

    for (const id of [1, 2, 3]) await site.server(id).crash({ milliseconds: Infinity });
    await site.loseData(anyOrder()[0] as number, world.random() < 0.5);
    const comeBack = async (): Promise<void> => {
      for (const id of anyOrder()) {
        site.server(id).restart();
        await world.sleep(5_000 * world.random());
      }
    };
    await Promise.all([
      site.work(site.startClient('newcomer'), 6),
      comeBack().then(() => site.requireOneCluster()),
    ]);
    site.history.assertLinearizable(keyValueModel);

    await site.allVote();
    await site.server(anyOrder()[0] as number).crash({ milliseconds: Infinity });
    await site.work(veteran, 3);
    site.history.assertLinearizable(keyValueModel);
  },
];
