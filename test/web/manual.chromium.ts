/** Tests the site that `make site` has built. */
import { once } from 'node:events';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { launchBrowser } from '../browser.ts';
import { root } from '../docs/pages.ts';

const contentTypes: Readonly<Record<string, string>> = {
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.html': 'text/html',
};

const folder = join(root, 'site');
const server = createServer(({ url = '' }, response) => {
  const path = join(folder, new URL(url, origin).pathname.replace(/\/$/u, '/index.html'));
  readFile(path).then(
    (body) =>
      response.writeHead(200, { 'content-type': contentTypes[extname(path)] ?? 'text/plain' }).end(body),
    () => response.writeHead(404).end(),
  );
});
let origin: string;
let browser: Browser | undefined;
let page: Page;

beforeAll(async () => {
  if (!existsSync(join(folder, 'docs/index.html')))
    throw new Error('This test needs the site. Run `make site`.');
  await once(server.listen(0, '127.0.0.1'), 'listening');
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  browser = await launchBrowser();
});

afterAll(async () => {
  await browser?.close();
  server.close();
});

// A test fails if its page throws, or asks another server for anything.
beforeEach(async () => {
  const problems: string[] = [];
  page = await (browser as Browser).newPage();
  page.on('pageerror', ({ message }) => problems.push(message));
  page.on('request', (request) => new URL(request.url()).origin === origin || problems.push(request.url()));
  return async () => {
    await page.close();
    expect(problems).toEqual([]);
  };
});

/** Opens a page, and waits until its controls work. */
async function open(path: string): Promise<void> {
  await page.goto(origin + path);
  await page.waitForFunction('document.querySelector("#app").__vue_app__');
}

test.each([
  ['constraint', '/docs/checking/modelling.html'],
  ['restart', '/docs/checking/restarts.html'],
  ['MP202', '/docs/reference/diagnostics.html#mp202'],
  ['not-in-domain', '/docs/reference/errors.html#evaluation'],
])('a search for "%s" finds %s first', async (query, address) => {
  await open('/');
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('searchbox').fill(query);
  await page.locator('a.result').first().click();
  await expect.poll(() => page.url(), { timeout: 10_000 }).toContain(address);
});

test('every diagram is drawn, and is drawn again in the dark', async () => {
  const withDiagrams = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (path) => path.endsWith('.html') && readFileSync(join(folder, path), 'utf8').includes('class="diagram"'),
  );
  expect(withDiagrams).not.toEqual([]);
  for (const path of withDiagrams) {
    await open(`/${path}`);
    await expect.poll(() => page.locator('pre.diagram').count(), { message: path, timeout: 20_000 }).toBe(0);
  }
  const colour = (): Promise<string> =>
    page.evaluate('getComputedStyle(document.querySelector(".diagram svg")).fill');
  const light = await colour();
  await page.getByRole('switch').first().click();
  await expect.poll(colour).not.toBe(light);
});

test('a spec is highlighted, opens in the playground with its invariant, and the playground links back', async () => {
  await open('/docs/tools/playground.html');
  const keyword = page.locator('.language-tla .line span').getByText('process', { exact: true });
  const name = page.locator('.language-tla .line span').getByText('Naturals');
  expect(await keyword.getAttribute('style')).not.toBe(await name.getAttribute('style'));
  await page.getByRole('link', { name: 'Open in the playground' }).click();
  await page.locator('#editor').getByText('CountsBoth').waitFor();
  await page.click('#check');
  await page.getByText('Invariant CountsBoth is violated').first().waitFor();
  await page.getByRole('link', { name: 'Manual' }).click();
  await page.getByRole('heading', { level: 1, name: 'The manual' }).waitFor();
});

test('a link to a playground that was served in the place of the site still opens its spec', async () => {
  await open('/docs/tools/playground.html');
  const link = await page.getByRole('link', { name: 'Open in the playground' }).getAttribute('href');
  await page.goto(`${origin}/index.html#${link?.split('#')[1]}`, { waitUntil: 'commit' });
  await page.locator('#editor').getByText('CountsBoth').waitFor();
});

test('the sidebar leads to a page, and the page to a source file', async () => {
  await open('/');
  const sidebar = page.locator('#VPSidebarNav');
  await sidebar.getByText('Example specs').click();
  await sidebar.locator('a[href="/specs/raftkvs/"]').click();
  await page.locator('main a[href$="/raftkvs.tla.html"]').first().click();
  await page.locator('.language-tla').getByText('MODULE').first().waitFor();
});
