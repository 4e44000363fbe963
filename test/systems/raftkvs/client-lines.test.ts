import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseClientLine } from '../../../systems/raftkvs/command/lines.ts';
import { quoteWord } from '../../../systems/raftkvs/command/words.ts';

describe('the command parser of the client', () => {
  it.each([
    ['get color', { kind: 'get', key: 'color' }],
    ['  GET\tcolor  ', { kind: 'get', key: 'color' }],
    ['put color blue', { kind: 'put', key: 'color', value: 'blue' }],
    ['put "a key" "the \\"value\\"\\n"', { kind: 'put', key: 'a key', value: 'the "value"\n' }],
    ['put ключ 値', { kind: 'put', key: 'ключ', value: '値' }],
    ['put "" ""', { kind: 'put', key: '', value: '' }],
    ['get "\\u{1F600}\\u0041"', { kind: 'get', key: '😀A' }],
    ['delete color', { kind: 'delete', key: 'color' }],
    ['cas color blue', { kind: 'cas', key: 'color', expected: undefined, value: 'blue' }],
    ['cas color blue red', { kind: 'cas', key: 'color', expected: 'blue', value: 'red' }],
    ['list', { kind: 'list', prefix: '', limit: undefined, from: undefined }],
    ['list c 10 color', { kind: 'list', prefix: 'c', limit: 10, from: 'color' }],
    [
      'add-server 4 [::1]:8004 localhost:9004',
      {
        kind: 'add-server',
        id: 4,
        addresses: { mailboxAddr: '[::1]:8004', monitorAddr: 'localhost:9004' },
      },
    ],
    ['remove-server 4', { kind: 'remove-server', id: 4 }],
    ['status', { kind: 'status' }],
    ['backup "a file"', { kind: 'backup', path: 'a file' }],
    ['backup -', { kind: 'unreadable', message: 'a backup cannot go to standard output; name a new file' }],
    ['', { kind: 'nothing' }],
    ['# a remark with "half a quote', { kind: 'nothing' }],
    ['help', { kind: 'help' }],
    ['exit', { kind: 'quit' }],
  ])('accepts %j', (line, command) => {
    expect(parseClientLine(line)).toEqual(command);
  });

  it.each([
    ['fetch color', 'no such command: fetch; type help for a list'],
    ['constructor', 'no such command: constructor; type help for a list'],
    ['cas color', 'too few words: expected cas KEY [OLD] NEW'],
    ['list a ten', 'the limit is not a whole number: ten'],
    ['remove-server four', 'expected the id of a server, a positive integer, but found four'],
    [
      'add-server 4 localhost localhost:9004',
      'expected an address host:port with a port from 1 to 65535, such as 127.0.0.1:8001, but found localhost',
    ],
    ['get', 'too few words: expected get KEY'],
    ['put color', 'too few words: expected put KEY VALUE'],
    ['put a b c', 'too many words (put a key or value with spaces in double quotes): expected put KEY VALUE'],
    ['get "color', 'the double quote at column 5 is not closed'],
    ['get "a"b', 'expected a space after the double quote at column 7'],
    ['get a"b"', 'a double quote inside a word at column 6: quote the whole word'],
    ['get "\\q"', 'unknown escape \\q at column 6'],
    ['get "\\u{110000}"', 'unknown escape \\u at column 6'],
  ])('explains the mistake in %j', (line, message) => {
    expect(parseClientLine(line)).toEqual({ kind: 'unreadable', message });
  });

  it('round-trips every key and value through quoteWord', async () => {
    const word = fc.oneof(fc.string(), fc.string({ unit: 'binary' }));
    await fc.assert(
      fc.property(word, word, (key, value) => {
        expect(parseClientLine(`put ${quoteWord(key)} ${quoteWord(value)}`)).toEqual({
          kind: 'put',
          key,
          value,
        });
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  it('never throws', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 50 }), (line) => {
        expect(parseClientLine(line).kind).toMatch(
          /^(get|put|delete|cas|list|(add|remove)-server|help|quit|nothing|unreadable)$/u,
        );
      }),
      { seed: 2, numRuns: 500 },
    );
  });

  it('accepts a value of one megabyte', () => {
    const value = 'é'.repeat(1_000_000);
    expect(parseClientLine(`put k "${value}"`)).toEqual({ kind: 'put', key: 'k', value });
  });
});
