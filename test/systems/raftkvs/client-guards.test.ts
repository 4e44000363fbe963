import { describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../runtime/index.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { clientTransport } from '../../../systems/raftkvs/client/credentials.ts';
import { grantLease } from '../../../systems/raftkvs/client/leases.ts';
import { Packer } from '../../../systems/raftkvs/client/packer.ts';
import type { OperationOf, Operations } from '../../../systems/raftkvs/protocol/operations.ts';
import type { Answer, Request } from '../../../systems/raftkvs/protocol/requests.ts';
import { channelOptions, sendText } from '../../runtime/net/hub-world.ts';
import { newAuthority, party } from '../../runtime/net/tls/world.ts';
import { seededRandom } from '../../seeded-random.ts';
import { eventually, settle } from '../../waiting.ts';
import { stubConfig } from './server-stubs.ts';

describe('a client', () => {
  /** Returns the client's refusal of a listener with this name, or else the ids that it accepts for that listener. */
  async function dial(name: string): Promise<string | number[]> {
    const authority = newAuthority();
    const { address } = await party(authority.issue(name));
    const transport = clientTransport(stubConfig(1), { tls: authority.issue('app') }, nodeEnvironment());
    const { hub } = await party(undefined, { transport, listens: false });
    let ids: number[] | undefined;
    const channel = hub.openRelaxed(address, 1, {
      ...channelOptions,
      dialTimeoutMilliseconds: 60_000,
      writeTimeoutMilliseconds: 60_000,
      admits: (peer) => (ids = [1, 2].filter((id) => peer.mayActAs(id))).length > 0,
    });
    sendText(channel, 'hello');
    return eventually(() => ids ?? hub.refusalAt(address));
  }

  it('takes a peer only for the server that its certificate names', async () => {
    expect(await dial('server-2')).toEqual([2]);
    expect(await dial('client-2')).toContain(`"client-2" is not a server's`);
  });

  it('refuses calls other than renewals while 100,000 wait in packs', async () => {
    const pending: ((answer: Answer) => void)[] = [];
    const packer = new Packer({
      environment: nodeEnvironment(),
      hasRevisions: () => true,
      send: () => new Promise((resolve) => pending.push(resolve)),
    });
    const get = { type: 'get', key: 'a' } as const;
    const fateOf = (request: Request) =>
      Promise.race([packer.submit(request).catch(String), settle().then(() => 'waits')]);
    for (let count = 1; count < 100_000; count += 1) void packer.submit(get);
    expect(await fateOf(get)).toBe('waits');
    expect(await fateOf(get)).toContain('100000 requests are waiting');
    expect(await fateOf({ type: 'batch', key: '', ops: [{ op: 'renew', id: 'ab', at: 0 }] })).toBe('waits');
    pending[0]?.({ ok: true, value: '', found: [], results: [{ kind: 'done', revision: 1 }] });
    await settle();
    expect(await fateOf(get)).toBe('waits');
  });

  it('draws another id for a lease if the first is taken, and leaves that lease alone (seed 1)', async () => {
    const sent: OperationOf<'grant'>[] = [];
    const execute = (operation: OperationOf<'grant'>) =>
      Promise.resolve(
        sent.push(operation) === 1 ? { kind: 'error', error: 'lease exists' } : { kind: 'lease' },
      );
    const environment = { ...nodeEnvironment(), clock: new ManualClock(), random: seededRandom(1) };
    const host = {
      operations: { execute } as unknown as Operations,
      environment,
      ended: new AbortController().signal,
    };
    const id = await grantLease(host, 5).then((lease) => lease.id, String);
    expect(sent.map((operation) => `${operation.op} ${operation.id === id}`)).toEqual([
      'grant false',
      'grant true',
    ]);
  });
});
