import { setTimeout as sleep } from 'node:timers/promises';
import { Level } from 'level';
import { seededRandom } from '../seeded-random.ts';

// Preloaded into a server: delays every write to LevelDB by up to 60 ms.

interface ChainedBatch {
  write(options: unknown): Promise<void>;
}

const random = seededRandom(1);
const prototype = Level.prototype as unknown as { batch(...args: unknown[]): unknown };
const { batch } = prototype;
const later = <T>(action: () => T): Promise<T> => sleep(60 * random()).then(action);

prototype.batch = function (this: unknown, ...args: unknown[]): unknown {
  if (args.length > 0) return later(() => batch.apply(this, args));
  const chained = batch.call(this) as ChainedBatch;
  const write = chained.write.bind(chained);
  chained.write = async (options) => await later(() => write(options));
  return chained;
};
