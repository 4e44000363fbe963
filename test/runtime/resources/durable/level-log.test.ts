/** Write-ahead logs of LevelDB that span several blocks. */
import { expect, it } from 'vitest';
import { maskedCrc32c } from '../../../../runtime/crc32.ts';
import { readLog } from '../../../../runtime/resources/durable/leveldb/log-file.ts';

const types = { full: 1, first: 2, middle: 3, last: 4 };
/** The data of a fragment that fills a block. */
const roomBytes = 32_768 - 7;

function fragment(type: keyof typeof types, length: number): Buffer {
  const bytes = Buffer.alloc(7 + length, 'x');
  bytes.writeUInt16LE(length, 4);
  bytes[6] = types[type];
  bytes.writeUInt32LE(maskedCrc32c(bytes, 6, bytes.length));
  return bytes;
}

function read(...parts: Buffer[]) {
  const { records, fault } = readLog(Buffer.concat(parts));
  return { lengths: records.map(({ data }) => data.length), fault };
}

it.each([0, 1, 6, 7])('a log is intact if a record leaves %i bytes of its block', (rest) => {
  const next =
    rest < 7 ? [Buffer.alloc(rest), fragment('full', 5)] : [fragment('first', 0), fragment('last', 5)];
  expect(read(fragment('full', roomBytes - rest), ...next)).toEqual({ lengths: [roomBytes - rest, 5] });
});

it('a log that ends between two fragments was cut off', () => {
  expect(read(fragment('first', roomBytes), fragment('middle', roomBytes))).toMatchObject({
    lengths: [],
    fault: { offset: 0, isEnd: true },
  });
});

it.each([
  ['first', 'full'],
  ['full', 'last'],
] as const)('a log is damaged if a %s fragment precedes a %s one', (one, other) => {
  expect(read(fragment(one, roomBytes), fragment(other, 5)).fault).toMatchObject({ isEnd: false });
});

it('a damaged record is not taken for the last, if another begins in a later block', () => {
  const damaged = [
    fragment('first', roomBytes).fill(0, 100),
    fragment('middle', roomBytes),
    fragment('last', 5),
  ];
  expect(read(...damaged).fault).toMatchObject({ isFollowed: false });
  expect(read(...damaged, fragment('full', 5)).fault).toMatchObject({ isFollowed: true });
});
