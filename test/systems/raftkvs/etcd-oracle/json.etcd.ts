import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { open, post, spellings } from '../etcd-json.ts';
import { startOurStore } from './in-process.ts';
import { startEtcdStore } from './stores.ts';

// cspell:disable
const requests = String.raw`
lease/grant {"TTL":"600","ID":9223372036854775806}
lease/grant {"TTL":600,"ID":"9223372036854775806"}
lease/grant {"TTL":900,"ttl":1,"ID":-3}
lease/keepalive {"ID":-3} {"ID":4}
lease/keepalive
kv/lease/leases
kv/lease/timetolive {"ID":4}
kv/lease/revoke {"ID":4}
kv/put {"key":"YQ==","value":"/wA=","lease":"-3","unknown":[{}]}
kv/put {"key":[97],"prevKv":true,"ignore_lease":true,"value":null}
kv/put {"key":"Yg\n==","value":"Yg=="} trailing
kv/range {"key":"AA==","range_end":"AA=="}
kv/range {"key":"AA==","rangeEnd":"AA==","sort_order":"DESCEND","sort_target":3,"limit":"1","keys_only":true}
kv/range {"key":"YQ==","revision":2}
kv/range {"key":"YQ==","revision":9223372036854775807}
kv/range {"key":"YQ==","revision":9223372036854775808}
kv/range {"key":"eA==","range_end":"eQ=="}
kv/range
kv/range []
kv/range {
kv/range {"key":"YQ"}
kv/range {"key":"-_8="}
kv/range {"key":1234567890123456}
kv/range {"key":"YQ==","limit":1.5}
kv/range {"key":"YQ==","keys_only":"true"}
kv/range {"key":"YQ==","sort_order":"descend"}
kv/txn {"compare":[{"key":"Yw==","target":"CREATE","create_revision":0}],"success":[{"requestPut":{"key":"Yw=="}},{"request_txn":{}}]}
kv/txn {"compare":[{"key":"YQ==","target":"LEASE","result":"NOT_EQUAL","lease":-3}],"failure":[{"request_range":{"key":"YQ=="}}]}
kv/deleterange {"key":"Yg==","prev_kv":true}
lease/revoke {"ID":-3}
watch {"create_request":{"key":"AA==","range_end":"AA==","start_revision":"2","prev_kv":true,"watch_id":7}}
watch {"createRequest":{"key":"YQ==","startRevision":2,"filters":["NOPUT"]}}
kv/compaction {"revision":4}
watch {"create_request":{"key":"YQ==","start_revision":2}}
auth/authenticate {"name":"a","password":"b"}`;
// cspell:enable

async function firstTwo(...parts: Parameters<typeof open>): Promise<unknown[]> {
  const response = await open(...parts);
  const found = [] as unknown[];
  const lines = createInterface(response).on('line', (line) => found.push(JSON.parse(line)));
  while (found.length < 2) await once(lines, 'line');
  lines.on('error', () => undefined);
  response.destroy();
  return found;
}

/** Each store has its own ids, and its own words for malformed JSON. */
function comparable(name: string, value: unknown): unknown {
  const isOwn =
    /^(?:cluster_id|member_id|raft_term|error|message)$/u.test(name) &&
    !String(value).startsWith('etcdserver:');
  return isOwn ? typeof value : value;
}

it("answers in JSON like etcd's gateway", async () => {
  const stores = await Promise.all([startEtcdStore(1), startOurStore()]);
  for (const store of stores) onTestFinished(() => store.stop());
  for (const line of requests.trim().split('\n')) {
    const [path, ...body] = line.split(' ');
    const ask = path === 'watch' ? firstTwo : post;
    const [theirs, ours] = await Promise.all(
      stores.map(({ addresses }) => ask(addresses[0] as string, `/v3/${path}`, body.join(' '))),
    );
    expect.soft(JSON.stringify(ours, comparable), line).toBe(JSON.stringify(theirs, comparable));
  }
});

it('has recorded the spellings that etcd takes', async () => {
  const etcd = await startEtcdStore(1);
  onTestFinished(() => etcd.stop());
  for (const { field, spelling, status } of spellings) {
    const [found] = await post(
      etcd.addresses[0] as string,
      '/v3/kv/range',
      `{"key":"YQ==","${field}":${spelling}}`,
    );
    expect.soft(found, `${field}: ${spelling.slice(0, 30)}`).toBe(status);
  }
});
