import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { launchBrowser } from '../browser.ts';

const folder = mkdtempSync(join(tmpdir(), 'playground-'));
const server = createServer(({ url = '' }, response) => {
  response.setHeader('content-type', url.endsWith('.js') ? 'text/javascript' : 'text/html');
  response.end(readFileSync(join(folder, basename(url))));
});
let browser: Browser | undefined;
let page: Page;

beforeAll(async () => {
  execFileSync(process.execPath, ['--import', 'tsx', 'bundling/playground.ts', folder]);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  browser = await launchBrowser();
  page = await browser.newPage();
}, 120_000);

beforeEach(async () => {
  await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/index.html`);
});

afterAll(async () => {
  await browser?.close();
  server.close();
  rmSync(folder, { recursive: true });
});

async function enterCounter(modules: string, next: string): Promise<void> {
  await page.fill(
    '#spec',
    `---- MODULE M ----\nEXTENDS ${modules}\nVARIABLE x\nInit == x = 0\nNext == x' = ${next}\n====`,
  );
  await page.fill('#config', '');
}

async function check(): Promise<string> {
  await page.click('#check');
  return `${await page.innerText('#verdict:not(.running)')}\n${await page.innerText('#details')}`;
}

test('the playground shows the trace of its example', async () => {
  expect(await check()).toContain('Invariant NotOversold is violated\nbecause left >= 0 is FALSE');
  expect(await page.innerText('#trace li:last-child')).toMatch(/State 5: Buy.*b = bob.*left: 0 -> -1/s);
});

test('the playground reads modules and logs, and can grow its visited set', async () => {
  await enterCounter('Base, Json', '(x + 1) % JsonDeserialize("size.json")');
  const files = { 'Base.tla': '---- MODULE Base ----\nEXTENDS Naturals\n====', 'size.json': '30000' };
  await page.setInputFiles(
    '#files',
    Object.entries(files).map(([name, text]) => ({
      name,
      mimeType: 'text/plain',
      buffer: Buffer.from(text),
    })),
  );
  expect(await check()).toContain('Nothing wrong was found\n30,000 distinct states');
});

test('the playground stops an endless search, then reports an error with its position', async () => {
  await enterCounter('Naturals', 'x + 1');
  await page.click('#check');
  await page.click('#stop');
  expect(await page.innerText('#verdict')).toBe('Stopped before the end');
  await enterCounter('Naturals', 'y');
  expect(await check()).toContain('M.tla:5:14: error MP201');
});
