/** A program for tests to kill. It counts in the directory that it is given, and prints each number once it is stored. */
import { openLevelStorage } from '../../../../runtime/resources/durable/level-storage.ts';

const storage = await openLevelStorage(process.argv[2] as string);
const stored = await storage.get('tally');
for (let count = stored === undefined ? 1 : Number(Buffer.from(stored).toString()) + 1; ; count += 1) {
  await storage.write([{ kind: 'put', key: 'tally', value: Buffer.from(`${count}`) }]);
  process.stdout.write(`${count}\n`);
}
