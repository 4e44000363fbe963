import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { folderWith } from './check-spec.ts';
import { runIn } from './harness.ts';

// test/package creates a project from the packed tarball and runs the tutorial in it.
describe('mpcal-ts init', () => {
  it('lists existing files, even dangling links, and writes nothing', async () => {
    const folder = folderWith({ 'package.json': 'mine' });
    symlinkSync('nowhere', join(folder, 'desk.ts'));
    const { code, error } = await runIn(folder, 'init');
    expect(code).toBe(1);
    expect(error).toContain('  desk.ts\n  package.json\nName a new folder');
    expect(readdirSync(folder)).toEqual(['desk.ts', 'package.json']);
    expect(readFileSync(join(folder, 'package.json'), 'utf8')).toBe('mine');
  });

  it('reports a target that is a file', async () => {
    const { code, error } = await runIn(folderWith({ taken: '' }), 'init', 'taken');
    expect(code).toBe(1);
    expect(error).toContain('is a file, not a folder');
  });
});
