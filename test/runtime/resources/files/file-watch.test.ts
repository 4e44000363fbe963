import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { nodeFileAccess } from '../../../../runtime/resources/files/file-access.ts';

it('warns once if the system refuses to watch a folder, and still watches the file', async () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'mpcal-watch-'));
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
    fs.rmSync(root, { recursive: true });
  });
  const path = join(root, 'current', 'flag');
  fs.mkdirSync(join(root, 'current'));
  fs.writeFileSync(path, 'old');
  const { watch } = fs;
  vi.spyOn(fs, 'watch').mockImplementation((...given) => {
    if (given[0] !== path) throw new Error('too many watches');
    return watch(...given);
  });
  syncBuiltinESMExports();
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();

  const access = nodeFileAccess(root);
  const change = (): Promise<void> =>
    new Promise((resolve, reject) => onTestFinished(access.watch(path, resolve, reject)));
  const changes = [change(), change()];
  fs.writeFileSync(path, 'new');
  await Promise.all(changes);

  expect(warn.mock.calls).toMatchObject([
    [{ code: 'RESOURCE_FILE', cause: { message: 'too many watches' } }],
  ]);
});
