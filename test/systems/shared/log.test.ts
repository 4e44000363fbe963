import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { makeLogger } from '../../../systems/shared/log.ts';
import { root } from '../../docs/pages.ts';

it.each([false, true])(
  'a log survives a full disk, and counts its lost entries (as text: %s)',
  (forPeople) => {
    const complaints = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    onTestFinished(() => complaints.mockRestore());
    let roomBytes = 5;
    let file = '';
    const logger = makeLogger({ debug: false, forPeople }, (bytes) => {
      if (roomBytes === 0) throw Object.assign(new Error('no space left'), { code: 'ENOSPC' });
      const part = bytes.subarray(0, roomBytes);
      roomBytes -= part.length;
      file += Buffer.from(part).toString();
      return part.length;
    });
    for (const text of ['torn', 'lost']) logger.info(text);
    roomBytes = 1_000;
    logger.info('kept');
    const [torn, ...lines] = file.split('\n');
    expect(torn).toHaveLength(5);
    expect(lines).toEqual([
      expect.stringContaining('kept'),
      expect.stringContaining('could not write 2 '),
      '',
    ]);
    expect(complaints.mock.calls).toEqual([[expect.stringContaining('no space left')]]);
  },
);

it.runIf(existsSync('/dev/full'))('a program finishes its work if none of its output can be written', () => {
  const program = `
    import { writeSync } from 'node:fs';
    import { makeLogger } from './systems/shared/log.ts';
    import { outliveReader } from './systems/shared/lost-output.ts';
    outliveReader();
    makeLogger({ debug: false, forPeople: false }).info('leads');
    process.emitWarning('a warning');
    console.log('holds the lock');
    setImmediate(() => writeSync(3, 'finished'));`;
  const device = openSync('/dev/full', 'w');
  onTestFinished(() => closeSync(device));
  const { output, status } = spawnSync(
    process.execPath,
    ['--import=tsx', '--input-type=module', '-e', program],
    {
      cwd: root,
      stdio: ['ignore', device, device, 'pipe'],
    },
  );
  expect([String(output[3]), status]).toEqual(['finished', 1]);
});
