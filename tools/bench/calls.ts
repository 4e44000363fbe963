/**
 * 100 callers deposit into 1,000 accounts. Typed calls through an endpoint run beside untyped channels, and a durable
 * archetype beside a hand-written loop on LevelDB. Each pair takes turns, so that other load hits both.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Level } from 'level';
import type * as Runtime from '../../runtime/index.ts';
import { builtRuntime, compiledSpec } from './built-package.ts';
import { publish } from './page.ts';

interface Deposit {
  readonly account: string;
  readonly amount: number;
}

interface Receipt {
  readonly account: string;
  readonly balance: number;
}

interface Bank {
  deposit(deposit: Deposit): Promise<Receipt>;
  close(): Promise<void>;
}

const callers = 100;
const accounts = Array.from({ length: 1000 }, (_, number) => `account-${number}`);
const turnMilliseconds = 200;
const warmUpTurns = 5;
const turns = 21;

const rt = await builtRuntime('dist');
const spec = (await compiledSpec('dist', 'calls/bank.tla')) as {
  readonly Deposit: Runtime.Schema<Deposit>;
  readonly Receipt: Runtime.Schema<Receipt>;
  newABank(
    bindings: { self: string; params: object },
    ...configs: Runtime.MPCalContextConfig[]
  ): Runtime.MPCalContext;
};

async function typedCalls(directory?: string): Promise<Bank> {
  const node = await rt.openNode({ self: 'bank', directory });
  const api = node.endpoint(spec.Deposit, spec.Receipt);
  void node.run(spec.newABank, { durable: directory !== undefined, params: { calls: api, answers: api } });
  return { deposit: (deposit) => api.call(deposit), close: () => node.close() };
}

/** The fastest way without schemas: prepared record makers, a ring of callers, and no check beyond that of `push`. */
function untypedChannels(): Bank {
  const callRecord = rt.recordMaker(['id', 'request']);
  const depositRecord = rt.recordMaker(['account', 'amount']);
  const waiting: ((receipt: Receipt) => void)[] = [];
  let lastId = 0;
  const calls = rt.newInputChannel();
  const answers = rt.newOutputChannel({
    consumer: (answer) => {
      const id = rt.fieldOf(answer, 'id');
      const reply = rt.fieldOf(answer, 'reply');
      waiting[rt.asInteger(id) % calls.capacity]?.({
        account: rt.asString(rt.fieldOf(reply, 'account')),
        balance: rt.asInteger(rt.fieldOf(reply, 'balance')),
      });
    },
  });
  const context = spec.newABank({ self: 'bank', params: { calls, answers } });
  void context.run();
  return {
    deposit: ({ account, amount }) =>
      new Promise((resolve) => {
        waiting[(lastId += 1) % calls.capacity] = resolve;
        calls.push(callRecord([lastId, depositRecord([account, amount])]));
      }),
    close: () => context.close(),
  };
}

/** One synced batch is in flight at a time, and takes all deposits that have arrived since the last one. */
async function handWritten(directory: string): Promise<Bank> {
  const database = new Level(directory);
  await database.open();
  const balances = new Map<string, number>();
  let waiting: { readonly receipt: Receipt; readonly resolve: (receipt: Receipt) => void }[] = [];
  let isWriting = false;
  const write = async (): Promise<void> => {
    while (waiting.length > 0) {
      const batch = waiting;
      waiting = [];
      const puts = batch.map(({ receipt }) => ({
        type: 'put' as const,
        key: receipt.account,
        value: String(receipt.balance),
      }));
      await database.batch(puts, { sync: true });
      for (const { receipt, resolve } of batch) resolve(receipt);
    }
    isWriting = false;
  };
  return {
    deposit: ({ account, amount }) =>
      new Promise((resolve) => {
        const balance = (balances.get(account) ?? 0) + amount;
        balances.set(account, balance);
        waiting.push({ receipt: { account, balance }, resolve });
        if (!isWriting) setImmediate(() => void write());
        isWriting = true;
      }),
    close: () => database.close(),
  };
}

const deposited = new Map<Bank, number>();

async function callsPerSecond(bank: Bank): Promise<number> {
  const start = performance.now();
  let count = 0;
  let isOver = false;
  setTimeout(() => (isOver = true), turnMilliseconds);
  const caller = async (): Promise<void> => {
    while (!isOver)
      await bank.deposit({ account: accounts[((count += 1) * 389) % accounts.length] as string, amount: 1 });
  };
  await Promise.all(Array.from({ length: callers }, caller));
  deposited.set(bank, (deposited.get(bank) ?? 0) + count);
  return (1000 * count) / (performance.now() - start);
}

async function audit(bank: Bank): Promise<void> {
  const receipts = await Promise.all(accounts.map((account) => bank.deposit({ account, amount: 0 })));
  assert.equal(
    receipts.reduce((sum, { balance }) => sum + balance, 0),
    deposited.get(bank),
  );
  await bank.close();
}

async function rowOf(names: string, ours: Bank, peer: Bank): Promise<string> {
  const results: (readonly [ours: number, peer: number, ratio: number])[] = [];
  for (let turn = -warmUpTurns; turn < turns; turn += 1) {
    const ourRate = await callsPerSecond(ours);
    const peerRate = await callsPerSecond(peer);
    if (turn >= 0) results.push([ourRate, peerRate, ourRate / peerRate]);
  }
  await Promise.all([audit(ours), audit(peer)]);
  const median = (column: 0 | 1 | 2): number =>
    results.map((result) => result[column]).sort((a, b) => a - b)[turns >> 1] ?? NaN;
  const rate = (column: 0 | 1): string => Math.round(median(column)).toLocaleString('en');
  return `| ${names} | ${rate(0)} | ${rate(1)} | ${median(2).toFixed(2)} |`;
}

const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-calls-'));
try {
  const lines = [
    '| ours | peer | calls per second | of the peer | ratio |',
    '| --- | --- | --: | --: | --: |',
    await rowOf('a typed endpoint | untyped channels', await typedCalls(), untypedChannels()),
    await rowOf(
      'a durable archetype | a hand-written loop',
      await typedCalls(join(folder, 'archetype')),
      await handWritten(join(folder, 'loop')),
    ),
  ];
  console.log(lines.join('\n'));
  publish('calls', lines);
} finally {
  rmSync(folder, { recursive: true });
}
