import { describe, expect, it } from 'vitest';
import { parseDuration } from '../../../systems/shared/duration.ts';

describe('parseDuration', () => {
  it.each([
    ['150ms', 150],
    ['2s', 2000],
    ['1.5s', 1500],
    ['1m30s', 90_000],
    ['500us', 0.5],
    ['24h', 86_400_000],
    ['.5s', 500],
    ['1.s', 1000],
    ['+1h2m', 3_720_000],
    ['1.5h', 5_400_000],
    ['1h2m3.5s4ms', 3_723_504],
    ['100\u00B5s', 0.1],
    ['100\u03BCs', 0.1],
    ['1500ns', 0.0015],
  ])('reads %s as %d milliseconds', (text, milliseconds) => {
    expect(parseDuration(text)).toBeCloseTo(milliseconds, 9);
  });

  it.each([
    '',
    '5',
    'ms',
    '0s',
    '-1s',
    '1 s',
    '1s ',
    '1e3ms',
    '1d',
    '24h1ms',
    'Infinitys',
    '.s',
    '1.2.3s',
    '0',
    '+',
  ])('rejects %j', (text) => {
    expect(parseDuration(text)).toBeUndefined();
  });
});
