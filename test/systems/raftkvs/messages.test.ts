import { describe, expect, it } from 'vitest';
import { decodeValue, encodeValue, parseTlaValue, toValue } from '../../../runtime/tla/index.ts';
import type { Plain, Value } from '../../../runtime/tla/index.ts';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import {
  clientMessageSchema,
  serverMessageSchema,
  suitsServer,
} from '../../../systems/raftkvs/protocol/messages.ts';
import { plainPut, wholeRange } from '../../../systems/raftkvs/protocol/operations.ts';
import { requestLimitBytes } from '../../../systems/raftkvs/protocol/requests.ts';

const toServer = serverMessageSchema(2);
const toClient = clientMessageSchema();
const isForServer = (message: Value): boolean => toServer.accepts(message) && suitsServer(1, message);

const command = '[session |-> 5, idx |-> 1, type |-> "put", key |-> "k", value |-> "v"]';
const entry = `[term |-> 1, client |-> 13, cmd |-> ${command}]`;
const between = 'mterm |-> 3, msource |-> 2, mdest |-> 1';

const otherCommand = (type: string, more = ''): string =>
  `[session |-> -1, idx |-> 2, type |-> "${type}", key |-> "k", value |-> ""${more}]`;
const members =
  '[index |-> 1, cluster |-> "c", servers |-> <<"">>, incarnations |-> <<[name |-> "a", index |-> 1]>>, voters |-> {1}, leaving |-> {}]';
const ownEntry = `[term |-> 1, client |-> 0, cmd |-> ${otherCommand('members', `, members |-> ${members}`)}]`;
const sessions = '(13 :> [session |-> 5, idx |-> 1, nonce |-> 7, ok |-> TRUE])';
const content = `[data |-> [k |-> "v"], sessions |-> ${sessions}, last |-> <<"sessions", 13>>, isLast |-> TRUE]`;

const serverMessages = [
  `[mtype |-> "rvq", mlastLogTerm |-> 0, mlastLogIndex |-> 0, ${between}]`,
  `[mtype |-> "rvp", mvoteGranted |-> TRUE, ${between}]`,
  `[mtype |-> "apq", mprevLogIndex |-> 0, mprevLogTerm |-> 0, mentries |-> <<>>, mcommitIndex |-> 0, ${between}]`,
  `[mtype |-> "apq", mprevLogIndex |-> 0, mprevLogTerm |-> 0, mentries |-> <<${entry}, ${entry}>>, mcommitIndex |-> 0, ${between}]`,
  `[mtype |-> "app", msuccess |-> FALSE, mmatchIndex |-> 0, mprevLogIndex |-> 2, ${between}]`,
  `[mtype |-> "cpq", mcmd |-> ${command}, msource |-> 13, mdest |-> 1]`,
  `[mtype |-> "cgq", mcmd |-> ${command}, msource |-> 15, mdest |-> 1]`,
  // First-version servers support neither these messages nor guests, whose ids are not configured.
  `[mtype |-> "cgq", mcmd |-> ${command}, msource |-> 123456789, mdest |-> 1]`,
  `[mtype |-> "ccq", mcmd |-> ${otherCommand('delete')}, msource |-> 15, mdest |-> 1]`,
  `[mtype |-> "ccq", mcmd |-> ${otherCommand('cas', ', expected |-> <<"old">>')}, msource |-> 15, mdest |-> 1]`,
  `[mtype |-> "ccq", mcmd |-> ${otherCommand('list', ', from |-> "", limit |-> 10')}, msource |-> 15, mdest |-> 1]`,
  `[mtype |-> "apq", mprevLogIndex |-> 0, mprevLogTerm |-> 0, mentries |-> <<${ownEntry}>>, mcommitIndex |-> 0, ${between}]`,
  `[mtype |-> "isq", mindex |-> 5, mindexTerm |-> 2, mmembers |-> ${members}, mopened |-> 0, mpart |-> 1, mcontent |-> <<${content}>>, ${between}]`,
  `[mtype |-> "jnq", mcluster |-> "", mlearner |-> "a", ${between}]`,
];

const answer = '[session |-> 5, idx |-> 1, key |-> "k", value |-> "v", ok |-> TRUE]';
const clientMessage = `[mtype |-> "cpp", msuccess |-> TRUE, mresponse |-> ${answer}, mleaderHint |-> 1, msource |-> 1, mdest |-> 14]`;

/** Round-trips a value through the wire format. */
const received = (text: string) => decodeValue(encodeValue(parseTlaValue(text)));

const [, vote = '', , appendEntries = '', , put = ''] = serverMessages;

describe('a message to a server', () => {
  it.each(serverMessages)('may be %s', (text) => {
    expect(isForServer(received(text))).toBe(true);
  });

  it.each([
    ['no record', '5'],
    ['with a voter that is not a member', appendEntries.replace(entry, ownEntry.replace('{1}', '{2}'))],
    ['a record without type', '[term |-> 1]'],
    ['of an unknown type', vote.replace('"rvp"', '"rvx"')],
    ['of a type that is no string', vote.replace('"rvp"', '7')],
    ['with a field missing', vote.replace('mterm |-> 3, ', '')],
    ['with a field too many', vote.replace('mterm |-> 3', 'mterm |-> 3, mextra |-> 1')],
    ['with a negative term', vote.replace('mterm |-> 3', 'mterm |-> -3')],
    ['with a vote that is none', vote.replace('TRUE', '"yes"')],
    ['for another server', vote.replace('mdest |-> 1', 'mdest |-> 2')],
    ['from itself', appendEntries.replace('msource |-> 2', 'msource |-> 1')],
    ['from a server without a number', vote.replace('msource |-> 2', 'msource |-> 0')],
    ['from a client, but one of servers', vote.replace('msource |-> 2', 'msource |-> 13')],
    ['from a client without a number', put.replace('msource |-> 13', 'msource |-> -16')],
    ["from the holder of the cluster's level", put.replace('msource |-> 13', 'msource |-> 2147483647')],
    ['from a server, but one of clients', put.replace('msource |-> 13', 'msource |-> 2')],
    [
      'with a session that would overflow',
      put.replace('session |-> 5', `session |-> ${Number.MAX_SAFE_INTEGER}`),
    ],
    [
      'from a guest, with a session that would never expire',
      put.replace('msource |-> 13', `msource |-> ${2 ** 40}`),
    ],
    [
      'from a guest that opens such a session',
      `[mtype |-> "ccq", mcmd |-> ${otherCommand('open')}, msource |-> ${2 ** 40}, mdest |-> 1]`,
    ],
    ['with entries that are no sequence', appendEntries.replace(`<<${entry}, ${entry}>>`, '{}')],
    ['with an entry that is none', appendEntries.replace(`${entry}>>`, '7>>')],
    ['with an unknown command', appendEntries.replace('"put"', '"forget"')],
    ['with a key that is no string', put.replace('key |-> "k"', 'key |-> 1')],
    ['with a value that is a record', put.replace('value |-> "v"', 'value |-> [a |-> 1]')],
    ['for clients', clientMessage],
  ])('is refused if it is %s', (_what, text) => {
    expect(isForServer(received(text))).toBe(false);
  });

  it('is refused with the path of the wrong part', () => {
    const message = received(appendEntries.replace('key |-> "k"', 'key |-> 1'));
    expect(toServer.problemWith(message, 'message')?.path).toBe('.mentries[1].cmd.key');
  });

  it('is refused if its value is too large to replicate', () => {
    const withValue = (length: number) => received(put.replace('"v"', `"${'x'.repeat(length)}"`));
    expect(isForServer(withValue(requestLimitBytes - 1))).toBe(true);
    expect(isForServer(withValue(requestLimitBytes))).toBe(false);
    expect(isForServer(received(appendEntries.replace('"v"', `"${'x'.repeat(requestLimitBytes)}"`)))).toBe(
      false,
    );
  });
});

describe('a request with revisions', () => {
  const commandOf = (fields: object) => ({ session: 5, idx: 1, key: '', value: '', ...fields });
  const isTaken = (fields: object): boolean =>
    isForServer(toValue({ mtype: 'ccq', mcmd: commandOf(fields), msource: 13, mdest: 1 } as Plain));
  const batch = (...ops: readonly object[]) => ({ type: 'batch', ops });
  const watch = (key: string, ...end: string[]) => ({ type: 'watch', key, end, start: 1 });
  const times = (count: number, operation: object): object[] =>
    Array.from({ length: count }, () => operation);
  const grant = { op: 'grant', id: '00000000000000ab', ttl: 9e9, at: 0 };
  const largest = plainPut('', 'x'.repeat(requestLimitBytes));
  const binary = storedForm(Buffer.alloc(requestLimitBytes, 0xff));
  const transaction = (...success: readonly object[]) => ({ op: 'txn', compare: [], success, failure: [] });

  it.each([
    [
      '1,024 operations',
      batch(...times(1_024, plainPut('k', 'v'))),
      batch(...times(1_025, plainPut('k', 'v'))),
    ],
    [
      '1,024 reads',
      { ...batch(...times(1_024, { op: 'leases' })), type: 'query' },
      { ...batch(...times(1_025, { op: 'leases' })), type: 'query' },
    ],
    [
      'only reads in a query',
      { ...batch(transaction(wholeRange({ key: '', end: [] }))), type: 'query' },
      { ...batch(transaction(plainPut('k', ''))), type: 'query' },
    ],
    ['4 MB in all', batch(largest, largest), batch(largest, largest, largest)],
    ['the largest pair', batch(largest), batch({ ...largest, key: 'k' })],
    ['the largest pair of bytes', batch(plainPut('', binary)), batch(plainPut('k', binary))],
    [
      'stored forms in a batch',
      batch(plainPut(storedForm(Buffer.of(0xff)), '')),
      batch(plainPut('\ud800', '')),
    ],
    [
      'stored forms in a delete',
      { type: 'delete', key: storedForm(Buffer.of(0xff)) },
      { type: 'delete', key: '\ud800' },
    ],
    ['stored forms in a watch', watch('a', 'b'), watch('a', '\ud800')],
    ['the range of the longest key', watch(binary, `${binary}\0`), watch(binary, `${binary}\0\0`)],
    ['no pair beside the operations', batch(grant), { ...batch(grant), value: 'v' }],
    ["etcd's longest time to live", batch(grant), batch({ ...grant, ttl: 9e9 + 1 })],
    ['lease ids', batch(plainPut('k', '', grant.id)), batch(plainPut('k', '', 'x'.repeat(16)))],
    [
      'one write of each key',
      batch(transaction(plainPut('k', ''))),
      batch(transaction(...times(2, plainPut('k', '')))),
    ],
  ])('may have %s, and no more', (_what, allowed, refused) => {
    expect([isTaken(allowed), isTaken(refused)]).toEqual([true, false]);
  });

  it('is refused in an entry only if its deadline would overflow', () => {
    const isAppended = (fields: object): boolean => {
      const mentries = [{ term: 1, client: 13, cmd: commandOf(fields) }];
      const position = { mprevLogIndex: 0, mprevLogTerm: 0, mcommitIndex: 0 };
      return isForServer(
        toValue({ mtype: 'apq', mterm: 1, msource: 2, mdest: 1, ...position, mentries } as Plain),
      );
    };
    const commands = [batch(grant), watch(binary), batch({ ...grant, ttl: 2 ** 50 })];
    expect(commands.map(isAppended)).toEqual([true, true, false]);
  });
});

describe('a message to a client', () => {
  it('may be an answer', () => {
    expect(toClient.accepts(received(clientMessage))).toBe(true);
  });

  it.each([
    ['to a server', vote],
    [
      'with a hint at an id that no server can have',
      clientMessage.replace('mleaderHint |-> 1', 'mleaderHint |-> 595'),
    ],
    ['with an answer that is none', clientMessage.replace(answer, '"v"')],
    ['with a success that is none', clientMessage.replace('msuccess |-> TRUE', 'msuccess |-> 1')],
  ])('is refused if it is %s', (_what, text) => {
    expect(toClient.accepts(received(text))).toBe(false);
  });
});
