import { describe, expect, it } from 'vitest';
import { toValue } from '../../../runtime/index.ts';
import { serverAddressesText } from '../../../systems/raftkvs/config/server-addresses.ts';
import { Contacts } from '../../../systems/raftkvs/server/contacts.ts';
import { countExchanges } from '../../../systems/raftkvs/server/directory-note.ts';
import { foundingMilliseconds } from '../../../systems/raftkvs/server/founding.ts';
import { MemberNote } from '../../../systems/raftkvs/server/member-note.ts';
import type { NoteFiles } from '../../../systems/raftkvs/server/note-files.ts';
import type { ServerStorage } from '../../../systems/raftkvs/server/storage.ts';
import { addressesOf, logEndingAt, stubConfig } from './server-stubs.ts';

const secondServer = `2 ${serverAddressesText(addressesOf(2))}\n`;
const founderAlone = toValue({ servers: [''] });

function noteWith(text?: string): NoteFiles {
  return { read: () => text, write: (_path, written) => void (text = written) };
}

function contactsOf({
  servers = 1,
  exchanges = 1,
  entries = 0,
  isLearner = true,
  note = noteWith(),
}): Contacts {
  const storage = {
    exchanges,
    recovered: logEndingAt(entries),
    isLearner: { value: isLearner },
    memberNote: new MemberNote(note, 'server-1'),
  };
  return new Contacts(stubConfig(servers), storage as unknown as ServerStorage);
}

function waitOf(situation: Parameters<typeof contactsOf>[0], isVouchedFor = false, timeout = 400): number {
  return foundingMilliseconds(
    { timeout, timeoutOffset: 100 },
    { ...contactsOf(situation).circumstances, isVouchedFor },
  );
}

describe('a learner', () => {
  it('proceeds without silent servers only if it never had another directory', () => {
    expect(waitOf({ servers: 3, exchanges: 0 })).toBe(4_000);
    expect(waitOf({ servers: 3, note: noteWith('') })).toBe(Infinity);
    expect(waitOf({ note: noteWith(secondServer) })).toBe(Infinity);
  });

  it('that is alone listens for a call, and does so for ever if it has lost its members', () => {
    for (const situation of [{ exchanges: 0 }, { note: noteWith('') }, { entries: 1 }])
      expect(waitOf(situation)).toBe(2_000);
    for (const note of [noteWith(), noteWith('damaged')]) expect(waitOf({ note })).toBe(Infinity);
  });

  it('with trusted data waits ten seconds, or ten election timeouts if that is longer', () => {
    expect([400, 2_000].map((timeout) => waitOf({ servers: 3 }, true, timeout))).toEqual([10_000, 20_000]);
  });

  it('neither forgets the noted members nor invents a lost note', () => {
    const noteAfter = (text: string | undefined, isLearner: boolean): string | undefined => {
      const note = noteWith(text);
      contactsOf({ note, isLearner }).remember(founderAlone);
      return note.read('');
    };
    for (const text of [`${secondServer}\n`, undefined])
      expect([noteAfter(text, true), noteAfter(text, false)]).toEqual([text, '\n']);
  });
});

describe('the note of the last directory', () => {
  it('counts each exchange, but no restart', () => {
    const note = noteWith();
    expect(['a', 'a', 'b', 'b', 'a', 'b'].map((name) => countExchanges(note, 'server-1', name))).toEqual([
      0, 0, 1, 1, 2, 3,
    ]);
    expect(countExchanges(noteWith('damaged'), 'server-1', 'a')).toBe(1);
  });

  it('may be missing from a read-only folder, but must not stay outdated', () => {
    const write = (): never => {
      throw Object.assign(new Error('read-only'), { code: 'EROFS' });
    };
    expect(countExchanges({ ...noteWith(), write }, 'server-1', 'b')).toBeUndefined();
    expect(() => countExchanges({ ...noteWith('a 0\n'), write }, 'server-1', 'b')).toThrow('read-only');
  });
});
