import { describe, expect, it } from 'vitest';
import type { KeyValueStore } from '../../../systems/raftkvs/command/commands.ts';
import { runSession } from '../../../systems/raftkvs/command/session.ts';
import type { SessionOptions, SessionSummary } from '../../../systems/raftkvs/command/session.ts';
import { RaftkvsError } from '../../../systems/raftkvs/errors.ts';
import { MapStore } from './map-store.ts';

async function* linesOf(text: string): AsyncGenerator<string> {
  yield* text.split('\n');
}

interface Outcome {
  readonly printed: readonly string[];
  readonly complaints: readonly string[];
  readonly summary: SessionSummary;
}

async function run(
  text: string,
  store: KeyValueStore,
  options: Partial<SessionOptions> = {},
): Promise<Outcome> {
  const printed: string[] = [];
  const complaints: string[] = [];
  const summary = await runSession(linesOf(text), store, {
    print: (line) => printed.push(line),
    complain: (line) => complaints.push(line),
    patienceMilliseconds: 3000,
    every: () => () => undefined,
    numberLines: true,
    ...options,
  });
  return { printed, complaints, summary };
}

describe('a client session', () => {
  it('runs puts and gets in input order', async () => {
    const { printed } = await run('put a 1\nget a\nput a 2\nget a\nget b', new MapStore());
    expect(printed).toEqual(['a 1', 'a 1', 'a 2', 'a 2', 'key not found']);
  });

  it('quotes results that are not a single word', async () => {
    const { printed } = await run('put "a key" "two\\nlines"\nget "a key"', new MapStore());
    expect(printed[1]).toBe('"a key" "two\\nlines"');
  });

  it('reports an invalid line and continues', async () => {
    const { printed, complaints, summary } = await run('fetch a\nput a 1', new MapStore());
    expect(complaints).toEqual(['line 1: no such command: fetch; type help for a list']);
    expect(printed).toEqual(['a 1']);
    expect(summary).toEqual({ answered: 1, unanswered: 0, unreadable: 1 });
  });

  it('supports every command', async () => {
    const { printed } = await run(
      [
        'cas a 1',
        'cas a 1',
        'cas a 1 2',
        'put "a b" ""',
        'list',
        'list a 1',
        'list "" 9 "a b"',
        'list c',
        'delete a',
        'delete a',
        'add-server 4 localhost:8004 localhost:9004',
        'remove-server 4',
      ].join('\n'),
      new MapStore(),
    );
    expect(printed).toEqual([
      'a 1',
      'value not as expected',
      'a 2',
      '"a b" ""',
      'a 2\n"a b" ""',
      'a 2',
      '"a b" ""',
      'no keys found',
      'key deleted',
      'key not found',
      'server 4 added',
      'server 4 removed',
    ]);
  });

  it('prints one line of JSON for each command, also for one that fails', async () => {
    const store = Object.assign(new MapStore(), {
      delete: () => Promise.reject(new RaftkvsError('RAFTKVS_NO_ANSWER', 'silence')),
    });
    const { printed } = await run('put a 1\nget a\nlist\nget b\ndelete a\nfetch', store, { isJson: true });
    expect(printed.map((line): unknown => JSON.parse(line))).toMatchObject([
      { key: 'a' },
      { key: 'a', value: '1' },
      { pairs: [{ key: 'a', value: '1' }] },
      { error: { code: 'RAFTKVS_KEY_NOT_FOUND', mayHaveTakenEffect: false } },
      { error: { code: 'RAFTKVS_NO_ANSWER', mayHaveTakenEffect: true } },
      { error: { code: 'RAFTKVS_BAD_REQUEST', mayHaveTakenEffect: false } },
    ]);
  });

  it('prints the status within 80 columns, with dashes for unknown figures', async () => {
    const figures = { isLearner: false, term: 12, commitIndex: 1234567890, keys: 1000000, lagEntries: 0 };
    const unknown = { isLearner: null, term: null, commitIndex: null, keys: null, lagEntries: 250 };
    const members = [
      { id: 1, mailboxAddr: '10.0.0.1:8001', role: 'leader', version: '0.2.0', ...figures },
      {
        id: 2,
        mailboxAddr: 'raftkvs-2.raftkvs.storage.svc.cluster.local:8001',
        role: 'unreachable',
        ...unknown,
      },
    ];
    const status = () => Promise.resolve({ cluster: 'c', leader: 1, members });
    const { printed } = await run('status', Object.assign(new MapStore(), { status }));
    expect(printed.join().split('\n')).toEqual([
      'cluster c, led by server 1',
      'ID  ROLE         TERM      COMMIT  LAG     KEYS  VERSION  ADDRESS',
      ' 1  leader         12  1234567890    0  1000000    0.2.0  10.0.0.1:8001',
      ' 2  unreachable     -           -  250        -        -',
      '    raftkvs-2.raftkvs.storage.svc.cluster.local:8001',
    ]);
  });

  it('ends at quit', async () => {
    const { printed } = await run('put a 1\nquit\nput a 2', new MapStore());
    expect(printed).toEqual(['a 1']);
  });

  it('counts a failed request and continues', async () => {
    const store = Object.assign(new MapStore(), {
      put: () => Promise.reject(new Error('no answer in 5 ms')),
    });
    const { complaints, summary } = await run('put a 1\nget a', store);
    expect(complaints).toEqual(['line 1: no answer in 5 ms']);
    expect(summary).toEqual({ answered: 1, unanswered: 1, unreadable: 0 });
  });

  it('reports an unreachable majority until the response arrives', async () => {
    let tick: (() => void) | undefined;
    const every = (_milliseconds: number, action: () => void): (() => void) => {
      tick = action;
      return () => (tick = undefined);
    };
    const store = Object.assign(new MapStore(), {
      get: () => {
        tick?.();
        tick?.();
        return Promise.resolve('1');
      },
    });
    const { complaints, printed } = await run('get a', store, { every, numberLines: false });
    expect(complaints).toEqual([
      'no answer for 3 s: a majority of the servers cannot be reached; still trying',
      'no answer for 6 s: a majority of the servers cannot be reached; still trying',
    ]);
    expect(printed).toEqual(['a 1']);
    expect(tick).toBeUndefined();
  });

  it('prompts before every line', async () => {
    let prompts = 0;
    await run('put a 1\n\nget a', new MapStore(), { prompt: () => (prompts += 1) });
    expect(prompts).toBe(4);
  });
});
