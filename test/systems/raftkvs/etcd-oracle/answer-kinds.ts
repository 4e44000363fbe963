/** Counts the kinds of answer, so that a generator that no longer reaches one fails the test. */
import type { Call, Exchange } from './steps.ts';

/** Each kind is a call, and a pattern for the JSON of its answer. */
const kinds: readonly (readonly [Call, name: string, pattern: RegExp])[] = [
  ['Put', 'previous pair', /"prev_kv"/u],
  ['Put', 'empty key', /key is not provided/u],
  ['Put', 'no key', /key not found/u],
  ['Put', 'no lease', /lease not found/u],
  ['Put', 'needless value', /value is provided/u],
  ['Put', 'needless lease', /lease is provided/u],
  ['Range', 'nothing', /^\{"header":\{[^}]*\}\}$/u],
  ['Range', 'count alone', /\},"count"/u],
  ['Range', 'more', /"more"/u],
  ['Range', 'binary key', /"key":"[^"]*\xff/u],
  ['Range', 'negative lease', /"lease":"-/u],
  ['Range', 'compacted', /has been compacted/u],
  ['Range', 'future', /future revision/u],
  ['DeleteRange', 'nothing', /^\{"header":\{[^}]*\}\}$/u],
  ['DeleteRange', 'several previous pairs', /"prev_kvs".*\},\{/u],
  ['Txn', 'success', /^\{"header":\{[^}]*\},"succeeded"/u],
  ['Txn', 'failure', /^\{"header":\{[^}]*\},"responses"/u],
  ['Txn', 'nested write', /"response_txn":\{[^[]*\[\{"response_put"/u],
  ['Txn', 'duplicate key', /duplicate key/u],
  ['Txn', 'too many operations', /too many operations/u],
  ['Txn', 'empty key', /key is not provided/u],
  ['Txn', 'no key', /key not found/u],
  ['Txn', 'no lease', /lease not found/u],
  ['Txn', 'compacted', /has been compacted/u],
  ['Txn', 'future', /future revision/u],
  ['Compact', 'done', /"header"/u],
  ['Compact', 'compacted', /has been compacted/u],
  ['Compact', 'future', /future revision/u],
  ['LeaseGrant', 'negative id', /"ID":"-/u],
  ['LeaseGrant', 'chosen id', /"chosen"/u],
  ['LeaseGrant', 'exists', /already exists/u],
  ['LeaseGrant', 'too long', /too large lease TTL/u],
  ['LeaseRevoke', 'done', /"header"/u],
  ['LeaseRevoke', 'no lease', /lease not found/u],
  ['LeaseKeepAlive', 'renewed', /"TTL"/u],
  ['LeaseKeepAlive', 'no lease', /^(?!.*"TTL").*"header"/u],
  ['LeaseTimeToLive', 'keys', /"keys"/u],
  ['LeaseTimeToLive', 'no lease', /"TTL":"-1"/u],
  ['LeaseLeases', 'several', /"leases":\[[^\]]*,/u],
  ['WatchCreate', 'created', /"created":true\}/u],
  ['WatchCreate', 'empty range', /range is empty/u],
  ['WatchCreate', 'duplicate id', /duplicate watch ID/u],
  ['WatchCancel', 'cancelled', /"canceled"/u],
  ['WatchCancel', 'unknown id', /^(?!.*"canceled").*"watch_id":"-1"/u],
  ['WatchEvents', 'put with previous pair', /[[,]\{"kv":\{[^}]*\},"prev_kv"/u],
  ['WatchEvents', 'delete with previous pair', /"type":1,"kv":\{[^}]*\},"prev_kv"/u],
  ['WatchEvents', 'leased pair', /"lease"/u],
  ['WatchEvents', 'compacted', /"compact_revision"/u],
];

export class AnswerKinds {
  readonly counts = new Map(kinds.map(([call, name]) => [`${call}: ${name}`, 0]));

  add({ step, answer }: Exchange): void {
    const text = JSON.stringify(answer);
    for (const [call, name] of kinds.filter(([call, , pattern]) => call === step[0] && pattern.test(text)))
      this.counts.set(`${call}: ${name}`, (this.counts.get(`${call}: ${name}`) ?? 0) + 1);
  }

  missing(): string[] {
    return [...this.counts].filter(([, count]) => count === 0).map(([kind]) => kind);
  }
}
