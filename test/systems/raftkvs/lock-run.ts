/**
 * The real lock, leases and feed on the reference store, with a step log for specs/leaselock. A step is logged when the
 * store executes its request. What the contender does next is then added to that line, so the spec judges its decision.
 */
import { nodeEnvironment } from '../../../runtime/index.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { Feed } from '../../../systems/raftkvs/client/feed.ts';
import { LockLines } from '../../../systems/raftkvs/client/lock-lines.ts';
import { acquireLock } from '../../../systems/raftkvs/client/locks.ts';
import type { LockHost } from '../../../systems/raftkvs/client/locks.ts';
import { transact } from '../../../systems/raftkvs/client/transactions.ts';
import { RaftkvsError } from '../../../systems/raftkvs/errors.ts';
import type { Operation, Operations, Result } from '../../../systems/raftkvs/protocol/operations.ts';
import { pause } from '../../../systems/shared/pause.ts';
import { codeOf } from '../../../systems/shared/text.ts';
import { seededRandom } from '../../seeded-random.ts';
import { contains, emptyStore, execute, revisionsAfter } from './workload/reference-store.ts';

interface Line {
  readonly action: string;
  readonly args: readonly number[];
  readonly vars: Record<string, unknown>;
}

interface Contender {
  readonly id: number;
  lease?: string;
  /** The line of its last Enter or Look. */
  decision?: Line;
  hasLostAnswer?: boolean;
  /** The store has refused its last request, which ends the call. */
  isRefused?: boolean;
  /** The earliest time at which `waitMilliseconds` can be over. */
  deadline: number;
}

export class LockRun {
  readonly lines: Line[] = [];
  private readonly contenders: Contender[] = [];
  private readonly clock = new ManualClock();
  private readonly random: () => number;
  private store = emptyStore;

  constructor(seed: number) {
    this.random = seededRandom(seed);
  }

  /** Eight contenders share three connections. Rejects if one of them never ends. */
  async run(): Promise<void> {
    const hosts = [0, 1, 2].map(() => this.connect());
    const all = Promise.all(
      Array.from({ length: 8 }, (_, at) => this.contend(at + 1, hosts[at % 3] as LockHost)),
    );
    const turn = (): Promise<undefined> => new Promise((resolve) => setImmediate(() => resolve(undefined)));
    while ((await Promise.race([all, turn()])) === undefined) {
      if (this.clock.nowMilliseconds() > 60_000) throw new Error('a contender waits for ever');
      this.clock.advance(10);
    }
  }

  private delay(mostMilliseconds: number, signal?: AbortSignal): Promise<void> {
    return pause(this.clock, mostMilliseconds * this.random(), signal);
  }

  private log(action: string, { id }: Contender): Line {
    const line = { action, args: [id], vars: { revision: this.store.latest.number } };
    this.lines.push(line);
    return line;
  }

  private note({ id, decision }: Contender, variable: string, value: unknown): void {
    (decision as Line).vars[`${variable}[${id}]`] = value;
  }

  private connect(): LockHost {
    const { clock, random } = this;
    const changes: Operations['changes'] = async (range, start, signal) => {
      await this.delay(150, signal);
      const { latest } = this.store;
      const all = revisionsAfter(latest, start - 1)
        .reverse()
        .flatMap((one) => one.changes.map((change) => ({ ...change, offset: 0, revision: one.number })));
      return {
        kind: 'changes',
        revision: latest.number,
        changes: all.filter(({ pair }) => contains(range, pair.key)),
      };
    };
    const operations: Operations = { changes, execute: () => Promise.reject(new Error('no contender asks')) };
    const ended = new AbortController().signal;
    const environment = { ...nodeEnvironment(), clock, random };
    return {
      operations,
      ended,
      environment,
      feed: new Feed(operations, ended),
      lines: new LockLines(),
      waiters: new Set(),
    };
  }

  private async contend(id: number, shared: LockHost): Promise<void> {
    await this.delay(800);
    const waitMilliseconds = this.random() < 0.25 ? 500 * this.random() : Infinity;
    const self: Contender = { id, deadline: this.clock.nowMilliseconds() + waitMilliseconds };
    this.contenders.push(self);
    const operations: Operations = {
      ...shared.operations,
      execute: (operation) => this.send(self, operation),
    };
    const watch: Feed['watch'] = (range, start, ...rest) => {
      const owner = this.contenders.find(({ lease }) => range.key === `job/${lease}`);
      if (owner !== self) this.note(self, 'awaited', [owner?.id, start - 1]);
      return shared.feed.watch(range, start, ...rest);
    };
    const quit = new AbortController();
    if (this.random() < 0.15) void this.delay(600).then(() => quit.abort());
    if (this.random() < 0.3)
      void this.delay(900).then(() => this.apply(self, { op: 'revoke', id: self.lease ?? '' }));
    try {
      const host = { ...shared, operations, feed: { watch } as Feed };
      const lock = await acquireLock(host, 'job', { waitMilliseconds, signal: quit.signal });
      this.note(self, 'pc', 'hold');
      this.note(self, 'token', lock.revision);
      // A holder may ignore its signal.
      await this.delay(300);
      await transact(operations, { if: [lock.guard] });
      await lock.release();
    } catch (error) {
      const isForeseen = /LOCK_TAKEN|LOCK_LOST|LEASE_ENDED|NO_ANSWER/u.test(codeOf(error) ?? '');
      if (!isForeseen && error !== quit.signal.reason) throw error;
      // A request may still be on its way.
      await pause(this.clock, 100);
    }
    if (self.isRefused === true) this.note(self, 'pc', 'gone');
    else this.log('Leave', self);
  }

  private async send(self: Contender, operation: Operation): Promise<Result> {
    await this.delay(50);
    const isEntry = operation.op === 'txn' && operation.success[0]?.op === 'put';
    if (isEntry && self.hasLostAnswer !== true && this.random() < 0.3) {
      self.hasLostAnswer = true;
      this.log('LoseAnswer', self);
      void this.delay(this.random() < 0.5 ? 50 : 1_000).then(() => {
        [, this.store] = execute(this.store, operation);
        this.log('ArriveLate', self);
      });
      throw new RaftkvsError('RAFTKVS_NO_ANSWER', 'lost');
    }
    const result = this.apply(self, operation);
    await this.delay(50);
    return result;
  }

  private apply(self: Contender, operation: Operation): Result {
    const [result, after] = execute(this.store, operation);
    this.store = after;
    if (operation.op === 'grant') self.lease = operation.id;
    if (operation.op === 'revoke' && result.kind === 'done') this.log('EndLease', self);
    if (operation.op !== 'txn') return result;
    const first = operation.success[0];
    const isOk = result.kind === 'txn' && result.ok;
    if (first === undefined) {
      if (isOk) this.log('Write', self);
      return result;
    }
    if (self.decision?.action === 'Look')
      this.log(this.clock.nowMilliseconds() < self.deadline ? 'Wake' : 'TimeOut', self);
    self.decision = this.log(first.op === 'put' ? 'Enter' : 'Look', self);
    self.isRefused = first.op === 'put' ? result.kind === 'error' : !isOk;
    return result;
  }
}
