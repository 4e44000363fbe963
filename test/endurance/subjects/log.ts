/** A persistent log whose old entries are dropped, and whose last ones are sometimes popped and written again. */
import { openNode } from '../../../runtime/index.ts';
import { chooseSize, repeat } from '../load.ts';
import { compile, serve } from '../specs.ts';
import type { Subject } from '../subject.ts';

const { newALog } = await compile<'newALog'>(`
  archetype ALog(ref api, ref log) {
    serve: while (TRUE) with (c = api) { log := c.request; api := [id |-> c.id, reply |-> TRUE] }
  }
  process (Log = 1) == instance ALog(NewEndpoint({}, 1), NewLog([concat |-> "concat", pop |-> "pop", drop |-> "drop"]))
    mapping @1 via Endpoint mapping @2 via PersistentLog;`);

const entriesPerCall = 10;

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 20_000, bytes: 30e6 });
  const dropsAtOnce = site.choose('dropped:', ['little by little', 'all at once']) === 'all at once';
  const node = await openNode({ self: 1, directory: site.directory });
  site.atEnd(() => node.close());
  const api = await serve(node, newALog);
  const calls = values / entriesPerCall;
  const append = (): Promise<unknown> =>
    api.call({
      cmd: 'concat',
      entries: Array.from({ length: entriesPerCall }, () => site.noise(valueBytes)),
    });
  await repeat(calls, 4, append);

  return {
    async turnOver() {
      await api.call({ cmd: 'pop', cnt: entriesPerCall });
      await append();
      await repeat(calls, 4, async () => {
        await append();
        if (!dropsAtOnce) await api.call({ cmd: 'drop', cnt: entriesPerCall });
      });
      if (dropsAtOnce) await api.call({ cmd: 'drop', cnt: values });
    },
  };
};
