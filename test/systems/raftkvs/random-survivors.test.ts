/**
 * Changes the members of a cluster while some servers are down, and then loses a majority of its directories. The
 * survivors differ in their logs, their memberships and their configuration files. The recovery must keep every write that
 * one of them has.
 */
import type { SimulatedNode, World } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import { seededRandom } from '../../../runtime/testing/seeded-random.ts';
import { pick } from '../../../simulation/plan.ts';
import type { RaftkvsClient } from '../../../systems/raftkvs/index.ts';
import { campaign } from '../../simulation/hosts.ts';
import { play } from '../../simulation/play.ts';
import { silentLogger } from './cluster.ts';
import { addressesOf, Site } from './simulated-site.ts';
import { idsFrom } from './turmoil.ts';

const founders = 3;
const mostServers = 6;

class History {
  readonly site: Site;
  readonly members: Set<number>;
  readonly running: Set<number>;
  /** The number of writes that each directory has. */
  readonly writesOf = new Map<number, number>();
  /** The steps so far, for the message of a failure. */
  readonly steps: string[] = [];
  /** The servers for which a log has asked the operator to delete `ANCHOR`. */
  readonly nonMemberSurvivors = new Set<number>();
  private readonly random: () => number;
  private readonly operator: SimulatedNode<RaftkvsClient>;
  private writes = 0;

  constructor(world: World, random: () => number) {
    const logger = Object.assign(silentLogger(), {
      warn: ({ event, server }: { event: string; server: number }) => {
        if (event === 'nonMemberSurvivor') this.nonMemberSurvivors.add(server);
      },
    });
    const ids = idsFrom(1, founders);
    this.random = random;
    this.site = new Site(world, ids, { logger, settings: { snapshotEntries: pick(random, [10, 100]) } });
    this.members = new Set(ids);
    this.running = new Set(ids);
    this.operator = this.site.startClient('operator');
  }

  /** Makes a write, and waits until every running member votes and has it. */
  async write(): Promise<void> {
    const { site } = this;
    this.writes += 1;
    await this.operator.call((store) => store.put('writes', String(this.writes)));
    const { commitIndex } = await site.leader();
    for (const id of this.running) {
      await site.world.until(() =>
        site
          .server(id)
          .retry((server) => server.health().isReady && server.status().commitIndex >= commitIndex),
      );
      this.writesOf.set(id, this.writes);
    }
    // The leader needs two seconds to see who is running, and refuses a removal until then.
    await site.world.sleep(2_500);
  }

  /** Takes a random step that leaves a running majority. */
  async step(): Promise<void> {
    const { site, members, running } = this;
    const known = idsFrom(1, Math.min(mostServers, site.servers.size + 1));
    const keepsMajority = (id: number, size: number): boolean =>
      2 * running.difference(new Set([id])).size > size;
    const steps = known.flatMap((id) => {
      if (!members.has(id)) return [() => this.add(id), () => this.add(id)];
      const removal = keepsMajority(id, members.size - 1) ? [() => this.remove(id)] : [];
      if (!running.has(id)) return [...removal, () => this.start(id)];
      return keepsMajority(id, members.size) ? [...removal, () => this.stop(id)] : removal;
    });
    await pick(this.random, steps)?.();
    await this.write();
  }

  /** The server keeps the configuration file of this moment. */
  async stop(id: number): Promise<void> {
    this.steps.push(`stop ${id}`);
    this.running.delete(id);
    this.site.outdatedConfigs.set(id, this.site.config);
    await this.site.server(id).crash({ milliseconds: Infinity });
  }

  private start(id: number): void {
    this.steps.push(`start ${id}`);
    this.running.add(id);
    this.site.outdatedConfigs.delete(id);
    if (this.site.servers.has(id)) this.site.server(id).restart();
    else this.site.provide(id);
  }

  private async add(id: number): Promise<void> {
    this.start(id);
    this.steps.push(`add ${id}`);
    this.members.add(id);
    await this.operator.call((store) => store.addServer(id, addressesOf(id)));
  }

  private async remove(id: number): Promise<void> {
    this.steps.push(`remove ${id}`);
    this.members.delete(id);
    await this.operator.call((store) => store.removeServer(id));
    if (this.running.has(id)) await this.stop(id);
  }
}

async function recoverAfterChanges(world: World, random: () => number): Promise<void> {
  const history = new History(world, random);
  const { site, members, running, writesOf, steps } = history;
  await site.allVote();
  await history.write();
  for (let left = 3 + Math.floor(8 * random()); left > 0 || members.size < 3; left -= 1) await history.step();
  for (const id of running) await history.stop(id);

  // One server survives, and perhaps another, which is often the one that has missed most.
  const all = [...site.servers.keys()];
  const count = (id: number): number => writesOf.get(id) ?? 0;
  const oldest = all.toSorted((one, other) => count(one) - count(other))[0] as number;
  const anyOf = (ids: readonly number[]): number => pick(random, ids) as number;
  const first = anyOf(random() < 0.7 ? [...members] : all);
  const survivors = new Set([first, anyOf([oldest, oldest, oldest, first, anyOf(all)])]);
  const lost = all.filter((id) => !survivors.has(id));
  const keepsNotes = random() < 0.5;
  // The operator may have deleted the removed servers from `addedServers`.
  const isFileTidied = members.has(first) && random() < 0.5;
  for (const id of lost) {
    const listed = [...site.config.servers].filter(
      ([one]) => one <= founders || one === id || members.has(one),
    );
    site.outdatedConfigs.set(id, isFileTidied ? { ...site.config, servers: new Map(listed) } : site.config);
    await site.loseData(id, !keepsNotes);
  }

  const copies = [...survivors].filter(() => random() < 0.3);
  for (const id of copies) site.unanchor(id);

  // Without the notes, nobody can know of a member that was added again, unless it is running.
  const late = keepsNotes && survivors.size > 1 && members.has(first) ? [first] : [];
  steps.push(`survivors ${[...survivors].join(' ')}`, `late ${late.join(' ')}`, `notes ${keepsNotes}`);
  steps.push(`copies ${copies.join(' ')}`, `tidied ${isFileTidied}`);
  for (const id of survivors.difference(new Set(late))) {
    site.server(id).restart();
    await site.server(id).result();
  }
  for (const id of lost) site.server(id).restart();
  await world.sleep(8_000);
  for (const id of late) site.server(id).restart();

  await world.sleep(8_000);
  for (const id of history.nonMemberSurvivors) {
    steps.push(`unanchor ${id}`);
    site.unanchor(id);
    await site.server(id).crash({ milliseconds: 100 });
  }

  const reader = site.startClient('reader', undefined, 30_000);
  const read = await reader.call((store) => store.get('writes')).catch(String);
  expect(read, steps.join(', ')).toBe(String(Math.max(...[...survivors].map(count))));
}

for (const seed of campaign(2).seeds)
  it(`a recovery keeps the writes of all survivors, whatever they know of each other (seed ${seed})`, () =>
    play((world) => recoverAfterChanges(world, seededRandom(seed))));
