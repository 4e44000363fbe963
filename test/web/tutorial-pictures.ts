/** Writes the tutorial's pictures of the explorer, by following its steps with the built command. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Page } from 'playwright-core';
import { launchBrowser } from '../browser.ts';

const spec = readFileSync('tools/template/tickets.tla', 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-pictures-'));
const browser = await launchBrowser(['--disable-lcd-text']);

async function takePicture(
  path: string,
  text: string,
  options: readonly string[],
  act: (page: Page) => Promise<void>,
): Promise<void> {
  writeFileSync(join(folder, 'tickets.tla'), text);
  const command = [resolve('dist/cli/main.js'), 'explore', 'tickets.tla', '--no-open', ...options];
  const child = spawn(process.execPath, command, { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const page = await browser.newPage({ viewport: { width: 1000, height: 520 }, colorScheme: 'light' });
    page.setDefaultTimeout(60_000);
    await page.goto(/http\S+/u.exec(String(await once(child.stdout, 'data')))?.[0] ?? '');
    await act(page);
    await page.screenshot({ path });
    console.log(`Wrote ${path}.`);
  } finally {
    child.kill('SIGINT');
  }
}

const stepsFrom = (page: Page, state: number): Promise<void> =>
  page.locator('.steps[aria-busy=false]').getByText(`Steps from state ${state}`).waitFor();

try {
  copyFileSync('tools/template/tickets.cfg', join(folder, 'tickets.cfg'));
  const oversold = spec.replace('taken < seats', 'taken <= seats');
  await takePicture('docs/tutorial-counterexample.png', oversold, ['--check'], async (page) => {
    await page.setViewportSize({ width: 1100, height: 740 });
    await page.locator('.verdict.failed').waitFor();
    await page.locator('.steps[aria-busy=false]').waitFor();
  });
  await takePicture('docs/tutorial-steps.png', spec, [], async (page) => {
    for (const [index, name] of [/"ada".*lost = FALSE/u, /TheDesk.*lost = TRUE/u].entries()) {
      await stepsFrom(page, index + 1);
      await page.locator('.steps').getByRole('button', { name }).click();
    }
    await stepsFrom(page, 3);
  });
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
