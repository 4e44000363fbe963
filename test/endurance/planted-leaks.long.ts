/** The whole harness against leaks that are planted in a program, one for each measure. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { openLevelStorage } from '../../runtime/index.ts';
import { endure } from './harness.ts';
import type { Subject } from './subject.ts';

/** The places that the harness blames. The heap of a test runner is not steady, so the host is left out. */
async function growingIn(subject: Subject): Promise<string[]> {
  const { growing } = await endure(subject, 1, 12);
  return growing
    .filter(({ place }) => place !== 'the host')
    .map(({ measure, place }) => `${measure} of ${place}`);
}

/** A program that runs a statement for each turnover. */
const program =
  (statement: string): Subject =>
  async (site) => {
    const script = `const kept = []; process.on('message', () => { ${statement}; process.send('done') }); process.send('ready')`;
    const child = spawn(process.execPath, [...site.nodeArguments, '--eval', script], {
      cwd: site.directory,
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    site.atEnd(() => child.kill());
    await once(child, 'message');
    return {
      async turnOver() {
        child.send('turn over');
        await once(child, 'message');
      },
    };
  };

it.each([
  ['objects', 'heap of node #1', 'kept.push(Array.from({ length: 5000 }, () => ({})))'],
  ['buffers', 'heap of node #1', 'kept.push(Buffer.alloc(3e5))'],
  ['open files', 'handles of node #1', 'fs.openSync(process.execPath)'],
  ['listening sockets', 'handles of node #1', 'net.createServer().listen(0, "127.0.0.1").unref()'],
  ['timers that keep no process alive', 'timers of node #1', 'setInterval(() => {}, 1e6).unref()'],
  ['sleeps', 'timers of node #1', 'require("node:timers/promises").setTimeout(1e7)'],
  [
    'files',
    'disk of the directory',
    'fs.writeFileSync(fs.mkdtempSync("folder") + "/file", Buffer.alloc(6e6))',
  ],
])('the harness finds leaked %s as the %s, and blames nothing else', async (_, blamed, statement) => {
  expect(await growingIn(program(statement))).toEqual([blamed]);
});

it('the harness passes a program that releases all that it takes', async () => {
  const tidy =
    'kept[0] = Buffer.alloc(1e6); fs.closeSync(fs.openSync(process.execPath)); clearTimeout(setTimeout(() => {}, 1e6))';
  expect(await growingIn(program(tidy))).toEqual([]);
});

it('the harness finds small entries that stay in a data directory', async () => {
  const subject: Subject = async (site) => {
    const storage = await openLevelStorage(site.directory);
    site.atEnd(() => storage.close());
    const turnOver = (): Promise<void> =>
      storage.write([{ kind: 'put', key: site.noise(9), value: Buffer.of(1) }]);
    return { turnOver, dataDirectory: site.directory };
  };
  expect(await growingIn(subject)).toEqual(['rows of the directory']);
});

it('a program that ends fails the run', async () => {
  const subject: Subject = async (site) => {
    const child = spawn(process.execPath, [
      ...site.nodeArguments,
      '--eval',
      'process.stdin.resume(); console.log()',
    ]);
    await once(child.stdout, 'data');
    let turnovers = 0;
    return {
      async turnOver() {
        if ((turnovers += 1) < 3) return;
        child.stdin.end();
        await once(child, 'exit');
      },
    };
  };
  await expect(growingIn(subject)).rejects.toThrow('Process #1 of the subject has ended.');
});
