/** The workload of CRDT sets: three replicas take turns to replace the elements. */
import { addWinsSet, lastWriterWinsSet } from '../../runtime/index.ts';
import type { Endpoint } from '../../runtime/index.ts';
import { repeat } from './load.ts';
import { compile, openThreeNodes, serve } from './specs.ts';
import type { Site } from './subject.ts';

const { newAnEditor } = await compile<'newAnEditor'>(`
  archetype AnEditor(ref api, ref set) {
    serve: while (TRUE) with (c = api) {
      set := RemoveElement(c.request.remove);
      set := AddElement(c.request.add);
      api := [id |-> c.id, reply |-> TRUE];
    }
  }
  variables elements = NewAddWinsSet;
  process (Editor \\in 0..2) == instance AnEditor(NewEndpoint({}, 1), ref elements)
    mapping @1 via Endpoint mapping elements via Crdt;`);

/** Returns a function that replaces elements, and resolves once all replicas agree. */
export async function runReplicas(
  site: Site,
): Promise<(old: readonly string[], next: readonly string[]) => Promise<void>> {
  const type = site.choose('wins:', ['add', 'last writer']) === 'add' ? addWinsSet() : lastWriterWinsSet();
  const options = { peers: [0, 1, 2], durable: site.choose('durable:', [true, false]) };
  const apis: Endpoint[] = [];
  const replicas: { caughtUp(): Promise<void> }[] = [];
  for (const node of await openThreeNodes(site)) {
    const set = await node.crdt('elements', type, options);
    apis.push(await serve(node, newAnEditor, { params: { set } }));
    replicas.push(set);
  }
  return async (old, next) => {
    await repeat(next.length, 12, async (index) =>
      apis[index % apis.length]?.call({ remove: old[index] ?? '', add: next[index] ?? '' }),
    );
    await Promise.all(replicas.map((replica) => replica.caughtUp()));
  };
}
