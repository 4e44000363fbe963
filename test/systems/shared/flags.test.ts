import { describe, expect, it } from 'vitest';
import { idFlag, parseFlags, requiredFlag, FlagError } from '../../../systems/shared/flags.ts';
import type { Flag } from '../../../systems/shared/flags.ts';

const flags: readonly Flag[] = [
  { name: 'srv-id', aliases: ['srvId'], kind: 'text' },
  { name: 'config', aliases: ['c'], kind: 'text' },
  { name: 'help', aliases: ['h'], kind: 'switch' },
];

describe('the flag parser', () => {
  it.each([
    [['-srvId', '1', '-c', 'x.yaml']],
    [['-srvId=1', '-c=x.yaml']],
    [['--srv-id', '1', '--config', 'x.yaml']],
    [['--srvId=1', '--config=x.yaml']],
    [['-srv-id', '1', '-config', 'x.yaml']],
  ])('accepts %j', (argv) => {
    const values = parseFlags(argv, flags);
    expect([idFlag(values, 'srv-id', '-srvId'), requiredFlag(values, 'config', '-c')]).toEqual([1, 'x.yaml']);
  });

  it('reads switches without a value', () => {
    expect(parseFlags(['-h'], flags).isSet('help')).toBe(true);
  });

  it.each([
    [['-serverId', '1'], /^unknown flag -serverId$/u],
    [['-v'], /^unknown flag -v$/u],
    [['-srvid', '1'], /^unknown flag -srvid; did you mean --srvId\?$/u],
    [['-srvId'], /srv-id/u],
    [['server.yaml'], /Unexpected argument 'server\.yaml'/u],
  ])('rejects %j with a reason', (argv, reason) => {
    expect(() => parseFlags(argv, flags)).toThrow(reason);
  });

  it.each(['0', '-1', 'one', '1.5', ''])('rejects %j as an id', (text) => {
    const values = parseFlags([`-srvId=${text}`], flags);
    expect(() => idFlag(values, 'srv-id', '-srvId')).toThrow(FlagError);
  });

  it('takes words around flags, negative numbers, and anything after --', () => {
    const { words, literalWords, text } = parseFlags(
      ['put', '-c', 'x', '-5', '-', '--', '-h', '--'],
      flags,
      true,
    );
    expect([words, literalWords, text('config')]).toEqual([['put', '-5', '-'], ['-h', '--'], 'x']);
  });

  it('names a missing flag', () => {
    expect(() => requiredFlag(parseFlags([], flags), 'config', '-c FILE')).toThrow('missing -c FILE');
  });
});
