import { rowsSuite } from './rows-suite.ts';
import { lasting } from './shop.ts';

rowsSuite(() => {
  const storage = lasting();
  const changes: ((record: Uint8Array) => Uint8Array)[] = [
    (record) => record.subarray(0, -1),
    () => new Uint8Array(),
  ];
  return {
    open: () => Promise.resolve(storage),
    damages: changes.map((change) => async (id) => {
      const key = `instances:order:row:${id}`;
      await storage.write([{ kind: 'put', key, value: change((await storage.get(key)) as Uint8Array) }]);
    }),
  };
});
