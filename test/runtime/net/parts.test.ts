import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatAddress, parseAddress } from '../../../runtime/net/address.ts';
import { Deque } from '../../../runtime/deque.ts';
import { newCounters } from '../../../runtime/net/counters.ts';
import { Directory } from '../../../runtime/net/directory.ts';
import { NetworkError } from '../../../runtime/net/errors.ts';
import { makeTuple } from '../../../runtime/tla/index.ts';
import { codeOf } from '../../../runtime/testing/index.ts';
import { TextInbox } from './hub-world.ts';
import { ScriptedTime } from './scripted-network.ts';

describe('an address', () => {
  it.each([
    ['localhost:8001', 'localhost', 8001],
    ['127.0.0.1:0', '127.0.0.1', 0],
    [':80', '', 80],
    ['[::1]:8001', '::1', 8001],
    ['[fe80::1%eth0]:1', 'fe80::1%eth0', 1],
  ])('%s round-trips through parsing and formatting', (text, host, port) => {
    expect(parseAddress(text)).toEqual({ host, port });
    expect(formatAddress(parseAddress(text))).toBe(text);
  });

  it.each(['', 'localhost', '8001', 'a:b', '::1:80', 'host:65536', 'host:-1', 'http://host:80', 'a b:1'])(
    '%j is rejected',
    (text) => {
      expect(codeOf(() => parseAddress(text))).toBe('ADDRESS_INVALID');
      expect(() => parseAddress(text)).toThrow(NetworkError);
    },
  );
});

describe('a deque', () => {
  it('behaves like an array', async () => {
    const operation = fc.oneof(
      fc.record({ kind: fc.constant('push' as const), item: fc.nat() }),
      fc.record({ kind: fc.constant('shift' as const), item: fc.nat() }),
      fc.record({ kind: fc.constant('drop' as const), item: fc.nat({ max: 3 }) }),
      fc.record({ kind: fc.constant('get' as const), item: fc.nat({ max: 40 }) }),
    );
    await fc.assert(
      fc.property(fc.array(operation, { maxLength: 300 }), (operations) => {
        const deque = new Deque<number>();
        const model = [] as number[];
        for (const { kind, item } of operations) {
          if (kind === 'push') {
            deque.push(item);
            model.push(item);
          } else if (kind === 'shift') {
            expect(deque.shift()).toBe(model.shift());
          } else if (kind === 'drop') {
            deque.drop(item);
            model.splice(0, item);
          } else {
            expect(deque.at(item)).toBe(model[item]);
          }
          expect(deque.length).toBe(model.length);
        }
        deque.clear();
        expect(deque.length).toBe(0);
        expect(deque.at(0)).toBeUndefined();
      }),
      { seed: 4 },
    );
  });

  it('still works after growing large and emptying', () => {
    const deque = new Deque<number>();
    for (let round = 0; round < 3; round += 1) {
      for (let item = 0; item < 5_000; item += 1) deque.push(item);
      const items = Array.from({ length: 5_000 }, () => deque.shift());
      expect(items).toEqual(items.map((_, index) => index));
    }
  });
});

describe('the directory of a hub', () => {
  it('keeps an id only while it has a mailbox, a sender or an unread message', () => {
    const directory = new Directory(newCounters(), new ScriptedTime(1).environment);
    const deliverer = { inboxChanged: () => undefined };
    const slot = directory.register('a', new TextInbox());
    directory.attach('a', deliverer);
    const other = directory.attach(makeTuple('b'), deliverer);
    expect(directory.size).toBe(2);
    directory.detach(other, deliverer);
    slot.change(undefined);
    expect([directory.size, directory.has('a')]).toEqual([1, false]);
    slot.deliver(Buffer.from('letter'), { consumed: () => undefined });
    directory.detach(slot, deliverer);
    expect(directory.size).toBe(1);
    const inbox = new TextInbox();
    directory.register('a', inbox).change(undefined);
    expect([directory.size, inbox.texts]).toEqual([0, ['letter']]);
  });

  it('limits the bytes held for closed mailboxes, dropping the oldest first', () => {
    const directory = new Directory(newCounters(), new ScriptedTime(1).environment, 64_000);
    const letter = new Uint8Array(1_000);
    let consumed = 0;
    for (const id of [1, 2, 3]) {
      const slot = directory.attach(id, { inboxChanged: () => undefined });
      for (let count = 0; count < 30; count += 1) {
        slot.deliver(letter, { consumed: () => (consumed += 1) });
      }
    }
    const sizes = [1, 2, 3].map((id) => {
      let letters = 0;
      const accept = (): 'taken' => {
        letters += 1;
        return 'taken';
      };
      directory.register(id, { capacityMessages: 1, capacityBytes: 1, accept });
      return letters;
    });
    expect([consumed, ...sizes]).toEqual([30, 0, 30, 30]);
  });
});
