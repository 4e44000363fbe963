import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { newMemoryStorage } from '../../../../runtime/index.ts';
import { project } from '../../assumptions/specs.ts';
import { testNode } from '../../node/fixtures.ts';

it.each([false, true])(
  "a step's files exist when its output announces them (durable: %s)",
  async (durable) => {
    const { newA, folder } =
      project(`archetype A(ref files[_], ref out) { l: out := "saved"; files["a"] := "1"; files["b"] := "2" }
    process (P = 1) == instance A(NewFiles({"a", "b"}), <<>>) mapping @1[_] via FileSystem mapping @2 via OutputChannel;`);
    const node = await testNode({ storage: newMemoryStorage() });
    let found: readonly string[] = [];
    const out = (): void => {
      found = readdirSync(folder);
    };
    await node.run(newA as never, { params: { files: folder, out }, durable } as never);
    expect(found).toEqual(expect.arrayContaining(['a', 'b']));
  },
);

it('a reader gets its step while another process keeps rewriting the file', async () => {
  const { newA, folder } = project(`archetype A(ref files[_], ref count, ref stop) {
      l: if (self = 1) { w: while (~stop) { count := count + 1; files["a"] := "text" } }
         else { wait: await count > 1; r: stop := files["a"] = "text" }
    }
    variables disk = NewFiles({"a"}), writes = 0, isRead = FALSE;
    process (P \\in 1..2) == instance A(ref disk[_], ref writes, ref isRead) mapping @1[_] via FileSystem;`);
  const node = await testNode();
  const shared = { onOneNode: true };
  const params = { files: { directory: folder, ...shared }, count: shared, stop: shared };
  const runs = [1, 2].map((self) => node.run(newA as never, { self, params } as never));
  await expect(Promise.all(runs)).resolves.toHaveLength(2);
});
