/** A replicated variable on three durable replicas. A turnover is many writes, since each replaces the whole value. */
import { chooseSize, repeat } from '../load.ts';
import { compile, openThreeNodes, serve } from '../specs.ts';
import type { Subject } from '../subject.ts';

const { newAWriter } = await compile<'newAWriter'>(`
  archetype AWriter(ref api, ref shared) {
    serve: while (TRUE) with (c = api) {
      shared := [writes |-> shared.writes + 1, text |-> c.request];
      api := [id |-> c.id, reply |-> TRUE];
    }
  }
  variables latest = [writes |-> 0, text |-> ""];
  process (Writer \\in 0..2) == instance AWriter(NewEndpoint({"a"}, 1), ref latest)
    mapping @1 via Endpoint mapping latest via Replicated;`);

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 100, bytes: 1e6 });
  const writers = site.choose('writers:', [3, 1]);
  const nodes = await openThreeNodes(site);
  const apis = await Promise.all(nodes.map((node) => serve(node, newAWriter)));
  return {
    turnOver: () =>
      repeat(values, writers, async (index) => apis[index % writers]?.call(site.noise(valueBytes))),
    dataDirectory: `${site.directory}/0`,
  };
};
