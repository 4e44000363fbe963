import { expect, it } from 'vitest';
import { bytesOf, secondsOf } from '../../cli/checking/amounts.ts';

it.each([
  ['0', 0],
  ['100', 100],
  ['1.5b', 2],
  ['500m', 500 * 2 ** 20],
  ['1.5G', 1.5 * 2 ** 30],
  ['4  GiB', 2 ** 32],
  ['2Ki', 2048],
  ['1TB', 2 ** 40],
])('%j is an amount of memory', (text, bytes) => expect(bytesOf('--memory', text)).toBe(bytes));

it.each(['', 'GB', '-1G', '1e3', '4XB', '4GBB'])('%j is no amount of memory', (text) =>
  expect(() => bytesOf('--memory', text)).toThrow('--memory: expected an amount'),
);

it.each([
  ['0s', 0],
  ['30 s', 30],
  ['2m', 120],
  ['10min', 600],
  ['10 min', 600],
  ['1.5h', 5400],
  ['100h', 360_000],
  ['1m30s', 90],
  ['500ms', 0.5],
])('%j is a time', (text, seconds) => expect(secondsOf('--time-limit', text)).toBe(seconds));

it.each(['', '5', 'min', '-1s', '1d'])('%j is no time', (text) =>
  expect(() => secondsOf('--time-limit', text)).toThrow('--time-limit: expected a time'),
);
