import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { diagramOfLogs, diagramPage, validateRun } from '../../../checker/index.ts';
import { launchBrowser } from '../../browser.ts';
import { runIn, temporaryFolder } from '../../cli/harness.ts';
import { logsOf } from '../conformance/log-lines.ts';
import { a, mailSpec, parsed, send, take } from '../conformance/mail.ts';

let browser: Browser | undefined;
let page: Page;
const problems: string[] = [];

beforeAll(async () => {
  browser = await launchBrowser();
  page = await browser.newPage({ offline: true });
  page.on('pageerror', ({ message }) => problems.push(message));
  page.on('request', (request) => problems.push(request.url()));
}, 120_000);
afterAll(() => browser?.close(), 60_000);
afterEach(() => expect(problems).toEqual([]));

describe('the trace page', { timeout: 120_000 }, () => {
  it('opens a failed validation at the failure, and filters', async () => {
    const logs = parsed(logsOf([send(a, 1), send(a, 2), take(1, 0, { [a]: 1 }), take(7, 1, { [a]: 2 })]));
    await page.setContent(diagramPage(diagramOfLogs('</script><b>', logs, validateRun(mailSpec(), logs))));
    expect(await page.textContent('h1')).toBe('</script><b>');
    expect(await page.textContent('aside pre')).toContain('is 2 in the spec; the log has 7');
    expect(await page.locator('line.message').count()).toBe(1);
    await page.fill('#search', 'send');
    expect(await page.locator('.box').allTextContents()).toEqual(['send', 'send']);
    await page.locator('.box').first().click();
    await page.getByText('Message to').click();
    expect(await page.textContent('aside')).toContain('read net["box"]1');
  });

  it('draws only the visible part of 10,000 events', async () => {
    const attempts = Array.from({ length: 5000 }, (_, count) => [
      send(a, count + 1),
      take(count + 1, 0, { [a]: count + 1 }),
    ]);
    await page.setContent(diagramPage(diagramOfLogs('long', parsed(logsOf(attempts.flat())))));
    await page.press('main', 'End');
    expect(await page.textContent('h2')).toContain('10000.');
    expect(await page.locator('.box.selected').count()).toBe(1);
    expect(await page.locator('.box').count()).toBeLessThan(50);
  });

  it.each(['check', 'simulate'])('shows a counterexample of %s with its messages', async (command) => {
    const folder = temporaryFolder();
    const seed = command === 'simulate' ? ['--seed', '1'] : [];
    await runIn(
      folder,
      command,
      resolve('specs/locksvc/locksvc.tla'),
      '--inv',
      'Holders = {}',
      '--workers',
      '1',
      '--html',
      'page.html',
      ...seed,
    );
    await page.setContent(readFileSync(join(folder, 'page.html'), 'utf8'));
    expect(await page.textContent('.box.failed')).toBe('enterCriticalSection');
    expect(await page.textContent('aside')).toMatch(/Message from Server\(0\)[^]*FALSE → TRUE/);
  });
});
