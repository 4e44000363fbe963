/** A large function in a persistent variable, or in a variable of a durable archetype. */
import { openNode } from '../../../runtime/index.ts';
import { chooseSize, keyOf, repeat } from '../load.ts';
import { compile, serve } from '../specs.ts';
import type { Subject } from '../subject.ts';

const { newAPersistent, newADurable } = await compile<'newAPersistent' | 'newADurable'>(`
  macro Change(api, table) {
    with (c = api) {
      table := c.request.put @@ [key \\in DOMAIN table \\ c.request.remove |-> table[key]];
      api := [id |-> c.id, reply |-> TRUE];
    }
  }
  archetype APersistent(ref api, ref table) { serve: while (TRUE) Change(api, table) }
  archetype ADurable(ref api) variables table = <<>>; { serve: while (TRUE) Change(api, table) }
  process (P = 1) == instance APersistent(NewEndpoint({}, 1), <<>>) mapping @1 via Endpoint mapping @2 via Persistent;
  process (D = 2) == instance ADurable(NewEndpoint({}, 1)) mapping @1 via Endpoint;`);

const valuesPerCall = 10;

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 20_000, bytes: 30e6 });
  const isQueue = site.choose('keys:', ['always new', 'overwritten']) === 'always new';
  const durable = site.choose('kept by:', ['a variable', 'the archetype']) === 'the archetype';
  const node = await openNode({ self: durable ? 2 : 1, directory: site.directory });
  site.atEnd(() => node.close());
  const api = await serve(node, durable ? newADurable : newAPersistent, { durable });
  let written = 0;

  function change(): Promise<unknown> {
    const put = new Map<string, string>();
    const remove = new Set<string>();
    for (const end = written + valuesPerCall; written < end; written += 1) {
      put.set(keyOf(isQueue ? written : written % values), site.noise(valueBytes));
      if (isQueue && written >= values) remove.add(keyOf(written - values));
    }
    return api.call({ put, remove });
  }

  return { turnOver: () => repeat(values / valuesPerCall, 4, change) };
};
