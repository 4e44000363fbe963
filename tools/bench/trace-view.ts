/** Records a run of raftkvs with 100,000 events, and measures how long Chromium takes to open, scroll and filter its page. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { connect } from '../../systems/raftkvs/index.ts';
import { LocalCluster } from '../../systems/raftkvs/local-cluster.ts';
import { launchBrowser } from '../../test/browser.ts';

const serverProgram = ['dist/systems/raftkvs/server.js'];
const puts = 5000;
const limitMilliseconds = 3000;

async function record(logs: string): Promise<void> {
  process.env['MPCAL_TRACE_DIR'] = logs;
  const cluster = await LocalCluster.start({ numServers: 3, numClients: 1, serverProgram });
  try {
    const store = await connect(cluster.config);
    for (let count = 0; count < puts; count += 1) await store.put(`key-${count % 100}`, `value-${count}`);
    await store.close();
  } finally {
    await cluster.stop();
  }
}

async function measure(file: string): Promise<void> {
  const browser = await launchBrowser();
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    const timed = async (name: string, act: () => Promise<unknown>, result: string): Promise<number> => {
      const start = performance.now();
      await act();
      await page.waitForFunction(`document.querySelector(${JSON.stringify(result)})`);
      await page.evaluate('new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))');
      const milliseconds = Math.round(performance.now() - start);
      console.log(`${name.padEnd(16)}${milliseconds} ms`);
      return milliseconds;
    };
    const opening = await timed('open', () => page.goto(pathToFileURL(file).href), '.sheet text');
    await timed('go to the end', () => page.keyboard.press('End'), '.row[aria-selected=true]');
    await timed('filter', () => page.fill('[type=search]', 'no such text'), '.empty');
    if (opening > limitMilliseconds) process.exitCode = 1;
  } finally {
    await browser.close();
  }
}

const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-view-'));
try {
  // Name a file to keep the page, and to measure it again without recording.
  const file = process.argv[2] ?? join(folder, 'run.html');
  if (!existsSync(file)) {
    await record(join(folder, 'logs'));
    const args = [
      'dist/cli/main.js',
      'trace',
      'show',
      'specs/raftkvs/raftkvs.tla',
      join(folder, 'logs'),
      '-o',
      file,
    ];
    execFileSync(process.execPath, args, { stdio: 'inherit' });
  }
  console.log(`${'size'.padEnd(16)}${(statSync(file).size / 1e6).toFixed(1)} MB`);
  await measure(file);
} finally {
  rmSync(folder, { recursive: true });
}
