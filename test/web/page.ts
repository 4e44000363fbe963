import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect } from 'vitest';
import { launchBrowser } from '../browser.ts';

/** Gives each test a new page. The test fails if the page throws, opens a dialog, or asks for anything but loopback. */
export function eachWithPage(use: (page: Page) => void): void {
  let browser: Browser;
  let page: Page;
  const problems: string[] = [];
  beforeAll(async () => void (browser = await launchBrowser()), 120_000);
  afterAll(() => browser?.close(), 60_000);
  beforeEach(async () => {
    page = await browser.newPage();
    page.on('pageerror', ({ message }) => problems.push(message));
    page.on('dialog', (dialog) => problems.push(dialog.message()));
    page.on(
      'request',
      (request) => request.url().startsWith('http://127.0.0.1:') || problems.push(request.url()),
    );
    use(page);
  });
  afterEach(async () => {
    await page.close();
    expect(problems.splice(0)).toEqual([]);
  });
}

/** Presses Tab until the focus is on an element with this text or label. */
export async function tabTo(page: Page, name: string | RegExp): Promise<void> {
  for (let count = 0; count < 80; count += 1) {
    await page.keyboard.press('Tab');
    const text = await page.evaluate<string>(
      `(({ ariaLabel, tagName, parentElement, textContent }) =>
        tagName === 'BODY' ? '' : ariaLabel ?? (tagName === 'INPUT' ? parentElement.textContent : textContent))(document.activeElement)`,
    );
    if (typeof name === 'string' ? text.trim() === name : name.test(text)) return;
  }
  throw new Error(`Tab does not reach ${name}.`);
}

/** Uses a control with the keyboard alone. */
export async function use(page: Page, name: string | RegExp, key = 'Enter'): Promise<void> {
  await tabTo(page, name);
  await page.keyboard.press(key);
}
