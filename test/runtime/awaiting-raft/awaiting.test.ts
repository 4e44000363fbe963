/** Runs awaiting.tla on the real kernel, timers and mailboxes, over a simulated network in virtual time. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { HubWorld } from '../net/hub-world.ts';

type Spec = Record<
  'newAHandler' | 'newACandidate' | 'newAReplicator' | 'newAFront',
  (bindings: object, config: rt.MPCalContextConfig) => rt.MPCalContext
> & {
  readonly mpcalModule: rt.MPCalModule;
  readonly initial: (iface: rt.ArchetypeInterface) => rt.Value;
};

const spec = (await loadCompiled(
  'awaiting',
  readFileSync(new URL('awaiting.tla', import.meta.url), 'utf8'),
)) as Spec;
const ids = [1, 2, 3];
const servers = rt.defineConstantValue('Servers', rt.makeSet(ids));
const addressOf = (id: rt.Value): string => `10.0.0.${rt.asInteger(id)}:7000`;

interface Server {
  field(name: string): rt.Value;
  ask(request: Readonly<Record<string, string>>): rt.Value | undefined;
  crash(): Promise<void>;
}

async function startServer(world: HubWorld, self: number): Promise<Server> {
  const environment = { ...world.time.environment, print: (): void => undefined };
  const net = rt.newRelaxedMailboxes({ hub: await world.hub(addressOf(self)), local: [self], addressOf });
  const state = rt.newLocalSharedVariable(
    spec.initial(rt.newMPCalContextWithoutArchetype(spec.mpcalModule, servers)),
  );
  const leaderTimeout = rt.newElectionTimer(150, 150, environment);
  const heartbeat = rt.newCustomInChan(rt.newChannel(1), 20, { environment });
  const requests = rt.newInputChannel();
  const answered: rt.Value[] = [];
  const answers = rt.newOutputChannel({ consumer: (value) => void answered.push(value) });
  const config = rt.ensureMPCalContextConfigs(servers, rt.withScheduler(new rt.Scheduler(environment)));
  const contexts = [
    spec.newAHandler({ self, params: { net, state, leaderTimeout } }, config),
    spec.newACandidate({ self, params: { net, state, leaderTimeout } }, config),
    spec.newAReplicator({ self, params: { net, state, heartbeat } }, config),
    spec.newAFront({ self, params: { state, requests, answers } }, config),
  ];
  const runs = contexts.map((context) => context.run());
  return {
    field: (name) => rt.fieldOf(state.value, name),
    ask(request) {
      requests.push(rt.makeRecordFromObject(request));
      world.time.advance(100);
      return answered.shift();
    },
    async crash() {
      world.network.kill(addressOf(self));
      await Promise.all([...contexts.map((context) => context.stop()), ...runs]);
    },
  };
}

function leaderOf(world: HubWorld, running: readonly Server[]): Server {
  world.time.advance(2_000);
  const leaders = running.filter((server) => server.field('role') === 'leader');
  expect(leaders).toHaveLength(1);
  return leaders[0] as Server;
}

it.each([1, 2, 3, 4, 5])(
  'a Raft that only awaits its election timer serves requests and survives its leader (seed %i)',
  async (seed) => {
    const world = new HubWorld(seed);
    const all = await Promise.all(ids.map((id) => startServer(world, id)));
    const first = leaderOf(world, all);
    expect(first.ask({ type: 'get', key: 'a' })).toBe('none');
    expect(first.ask({ type: 'put', key: 'a', value: 'one' })).toBe('one');
    expect(first.ask({ type: 'get', key: 'a' })).toBe('one');

    await first.crash();
    const survivors = all.filter((server) => server !== first);
    const second = leaderOf(world, survivors);
    expect(second.ask({ type: 'get', key: 'a' })).toBe('one');
    expect(second.ask({ type: 'put', key: 'a', value: 'two' })).toBe('two');
    expect(second.ask({ type: 'get', key: 'a' })).toBe('two');
    expect(second.field('term')).toBeLessThan(10);

    await survivors.find((server) => server !== second)?.crash();
    expect(second.ask({ type: 'put', key: 'a', value: 'without a majority' })).toBeUndefined();
    await second.crash();
  },
);
