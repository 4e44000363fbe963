import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, FrameLocator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { launchBrowser } from '../browser.ts';
import { module } from '../editor/project.ts';
import { typeKeys, typedSpec, unindented } from '../web/typing.ts';
import { startCodeServer } from './code-server.ts';
import type { CodeServer } from './code-server.ts';

const tickets = readFileSync('tools/template/tickets.tla', 'utf8');
const patience = { timeout: 90_000 };

/** Stands in for the TLA+ extension, with its ids, unless TLAPLUS_EXTENSION names a folder with the real one. */
function installTlaExtension(folder: string): void {
  const real = process.env['TLAPLUS_EXTENSION'];
  if (real !== undefined) return cpSync(real, folder, { recursive: true });
  const contributes = {
    languages: [{ id: 'tlaplus', extensions: ['.tla'] }],
    grammars: [{ language: 'tlaplus', scopeName: 'source.tlaplus', path: './grammar.json' }],
  };
  const manifest = {
    name: 'vscode-ide',
    publisher: 'tlaplus',
    version: '1.7.0',
    engines: { vscode: '*' },
    contributes,
  };
  const patterns = [{ name: 'comment.block', begin: '\\(\\*', end: '\\*\\)' }];
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(folder, 'grammar.json'), JSON.stringify({ scopeName: 'source.tlaplus', patterns }));
}

describe.each(['alone', 'beside the TLA+ extension'])('the extension in VS Code, %s', (setting) => {
  const isAlone = setting === 'alone';
  let home: string;
  let server: CodeServer | undefined;
  let browser: Browser | undefined;
  let page: Page;
  const file = (name: string): string => join(home, 'project', name);

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'mpcal-ts-vscode-'));
    mkdirSync(file(''));
    writeFileSync(file('tickets.tla'), tickets.replace('taken < seats', 'taken <= seat'));
    cpSync('tools/template/tickets.cfg', file('tickets.cfg'));
    writeFileSync(
      file('Endless.tla'),
      module('Endless', "EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x + 1"),
    );
    writeFileSync(file('Typed.tla'), '');
    if (!isAlone) installTlaExtension(join(home, 'extensions', 'tlaplus.vscode-ide-1.7.0'));
    server = await startCodeServer(home, 'mpcal-ts.vsix');
    browser = await launchBrowser(['--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1']);
    page = await browser.newPage({ viewport: { width: 1280, height: 800 }, colorScheme: 'light' });
    page.setDefaultTimeout(patience.timeout);
    await page.goto(`${server.address}?folder=${file('')}`);
    await page.getByRole('treeitem', { name: 'tickets.tla' }).dblclick();
    await page.keyboard.press('Control+b');
  });

  afterEach(async ({ task }) => {
    if (task.result?.state !== 'fail') return;
    await page
      .getByRole('button', { name: /Notifications/ })
      .last()
      .click();
    await screenshot(`failed ${task.name}`);
  });

  afterAll(async () => {
    await browser?.close();
    await server?.stop();
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  });

  async function screenshot(name: string): Promise<void> {
    await page.screenshot({
      path: `tmp/screenshots/vscode-${isAlone ? '' : 'beside-'}${name.replace(/\W+/g, '-')}.png`,
    });
  }

  /** Types into the palette, and takes the entry that has the text `entry`. */
  async function palette(text: string, entry: string): Promise<void> {
    await page.keyboard.press('F1');
    await page.locator('.quick-input-box input').fill(text);
    await page.locator('.quick-input-list .monaco-list-row', { hasText: entry }).first().click();
    await page.locator('.quick-input-widget').waitFor({ state: 'hidden' });
  }

  const command = (name: string): Promise<void> => palette(`>${name}`, name);
  const goTo = (line: number, column: number): Promise<void> => palette(`:${line}:${column}`, `line ${line}`);
  const view = (): FrameLocator =>
    page.frameLocator('iframe.webview.ready').last().frameLocator('#active-frame');

  it('highlights Modular PlusCal, and marks a misspelt name', async () => {
    await page.locator('.squiggly-error').waitFor();
    const colours = await page
      .locator('.view-line', { hasText: /archetype\sADesk/ })
      .locator('span > span')
      .count();
    expect(colours).toBeGreaterThan(3);
    await goTo(26, 56);
    await command('Show or Focus Hover');
    await page.locator('.monaco-hover', { hasText: 'Did you mean seats?' }).waitFor();
    await screenshot('diagnostic');
    await page.keyboard.press('Escape');
  });

  it('applies a quick fix', async () => {
    // VS Code drops a request for fixes if it starts one of its own meanwhile.
    const fix = async (): Promise<number> => {
      await command('Auto Fix');
      return page.locator('.squiggly-error').count();
    };
    await expect.poll(fix, { ...patience, interval: 3000 }).toBe(0);
    expect(await page.locator('.view-lines').first().innerText()).toMatch(/taken\s<=\sseats/);
  });

  if (!isAlone) return;

  it('completes and renames', async () => {
    await page.keyboard.press('Escape');
    await goTo(26, 46);
    await command('Trigger Suggest');
    await page.locator('.suggest-widget .monaco-list-row', { hasText: 'taken' }).first().waitFor();
    await screenshot('completion');
    await page.keyboard.press('Escape');
    await goTo(4, 12);
    await command('Rename Symbol');
    await page.locator('.rename-input:focus').fill('Places');
    await page.keyboard.press('Enter');
    await page.locator('.view-line', { hasText: /CONSTANTS\sPlaces/ }).waitFor();
  });

  it('checks the model, shows the counterexample, and leads from a step to its source', async () => {
    await command('MPCal: Check Model');
    await view().getByText('NotOversold').first().waitFor();
    expect(readFileSync(file('tickets.cfg'), 'utf8')).toContain('Places = 1');
    await screenshot('check light 1280');
    await page.emulateMedia({ colorScheme: 'dark' });
    await page.locator('.monaco-workbench.vs-dark').waitFor();
    await view().locator('body.vscode-dark').waitFor();
    await screenshot('check dark 1280');
    await page.setViewportSize({ width: 800, height: 800 });
    const link = view().locator('button[title^="Show line"]').last();
    const line = /\d+/.exec((await link.getAttribute('title')) ?? '')?.[0];
    await link.press('Enter');
    await page.locator('.statusbar', { hasText: `Ln ${line},` }).waitFor();
    await screenshot('check dark 800');
    await page.emulateMedia({ colorScheme: 'light' });
    await view().locator('body.vscode-light').waitFor();
    await screenshot('check light 800');
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  it('is outdated until an edit is saved, checks the new text, and follows the file', async () => {
    await page.locator('.view-line', { hasText: 'wait:' }).click();
    await page.keyboard.press('End');
    await page.keyboard.type(' (* edited *)');
    const outdated = page.getByRole('tab', { name: /outdated/ });
    await outdated.waitFor();
    await view().getByRole('button', { name: 'Check' }).first().press('Enter');
    await outdated.waitFor({ state: 'detached' });
    const text = readFileSync(file('tickets.tla'), 'utf8');
    expect(text).toContain('(* edited *)');
    await view()
      .getByText(/distinct states, depth \d+$/)
      .first()
      .waitFor();
    writeFileSync(file('tickets.tla'), text.replace('(* edited *)', ''));
    await view().getByText('The spec has changed.').waitFor();
    await page.getByRole('tab', { name: 'tickets.tla' }).click();
  });

  it('compiles the spec', async () => {
    await command('MPCal: Compile to TypeScript');
    await page.locator('.notification-toast', { hasText: 'Compiled to tickets.ts.' }).waitFor();
    expect(existsSync(file('tickets.ts'))).toBe(true);
    await screenshot('compiled');
  });

  it('leaves a spec that is typed key by key as it was typed, and offers to create its configuration', async () => {
    await command('View: Close All Editors');
    await palette('Typed.tla', 'Typed.tla');
    await page.getByRole('tab', { name: 'Typed.tla' }).waitFor();
    await page.locator('.view-lines').first().click();
    await typeKeys(page, typedSpec, 1500);
    await page.keyboard.press('Control+s');
    await expect.poll(() => unindented(readFileSync(file('Typed.tla'), 'utf8')), patience).toBe(typedSpec);
    await page.getByRole('button', { name: /Check Model/ }).click();
    await page.locator('.quick-input-list .monaco-list-row', { hasText: 'Create Typed.cfg' }).click();
    await page.locator('.view-line', { hasText: /Max\s=\sMax/ }).waitFor();
  });

  it('shows the progress of a search that never ends, and stops it', async () => {
    await command('View: Close All Editors');
    await palette('Endless.tla', 'Endless.tla');
    await page.locator('.view-line', { hasText: /MODULE\sEndless/ }).waitFor();
    await command('MPCal: Check Model');
    await view()
      .getByRole('status')
      .filter({ hasText: /\d.* states/ })
      .waitFor();
    await screenshot('progress');
    await view().getByRole('button', { name: 'Stop' }).press('Enter');
    await view().locator('.activity').waitFor({ state: 'detached' });
    await view().getByRole('button', { name: 'Check' }).first().press('Enter');
    await view()
      .getByRole('status')
      .filter({ hasText: /\d.* states/ })
      .waitFor();
    await view().getByRole('button', { name: 'Stop' }).press('Enter');
  });
});
