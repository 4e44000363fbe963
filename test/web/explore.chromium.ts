import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryFolder } from '../cli/harness.ts';
import { eachWithPage, tabTo, use } from './page.ts';

let page: Page;
eachWithPage((next) => (page = next));

const main = resolve('dist/cli/main.js');
const shows = (selector: string): ReturnType<typeof expect.poll<string>> =>
  expect.poll(async () => (await page.locator(selector).allTextContents()).join('|'), { timeout: 60_000 });
const listsStepsOf = (state: number): Promise<void> =>
  shows('.steps[aria-busy=false] h2').toBe(`Steps from state ${state}`);

function specIn(folder: string, next: string): string {
  writeFileSync(
    join(folder, 'Toy.tla'),
    `---- MODULE Toy ----\nEXTENDS Integers\nVARIABLE x\nInit == x = 0\n${next}\n====`,
  );
  return folder;
}
const dial = "Up == x < 3 /\\ x' = x + 1\nDown == x > 0 /\\ x' = x - 1\nNext == Up \\/ Down";

/** Runs the built command, opens its page, and expects it to end cleanly at Ctrl-C. */
async function explore(folder: string, ...args: readonly string[]): Promise<string> {
  const child = spawn(process.execPath, [main, 'explore', 'Toy.tla', ...args], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGINT');
    expect(await ended).toEqual([0, null]);
  });
  const address = /http\S+/.exec(String(await once(child.stdout, 'data')))?.[0] ?? '';
  await page.goto(address);
  return address;
}

describe('mpcal-ts explore', { timeout: 240_000 }, () => {
  it('takes steps, goes back, and draws the graph, by keyboard', async () => {
    await explore(specIn(temporaryFolder(), dial));
    await shows('.blocked p').toBe('Down: x > 0 is FALSE');
    await use(page, /^ ?Up/);
    await listsStepsOf(2);
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await listsStepsOf(3);
    await shows('.row .badge').toBe('back to state 1');
    await page.keyboard.press('Backspace');
    await listsStepsOf(2);
    await page.keyboard.press('Enter');
    await shows('.row b').toBe('(initial state)|Up|Up');
    await page.reload();
    await listsStepsOf(3);
    await use(page, 'State graph');
    await shows('.node').toBe('x = 0|x = 1|x = 2|x = 3');
    await use(page, 'x = 2', 'ArrowDown');
    await page.keyboard.press('Enter');
    await shows('.blocked p').toBe('Up: x < 3 is FALSE');
  });

  it('branches off a counterexample, checks from there, and returns', async () => {
    await explore(specIn(temporaryFolder(), dial), '--inv', 'x < 2', '--check');
    await shows('.verdict').toBe('Invariant x < 2 is violated');
    await use(page, 'Back');
    await listsStepsOf(2);
    await use(page, /^ ?Down/);
    await shows('.verdict').toBe('');
    await use(page, 'Return to the counterexample');
    await shows('.row b').toBe('(initial state)|Up|Up');
    await use(page, /^ ?Down/);
    await listsStepsOf(4);
    await use(page, 'Check from here');
    await shows('.row b').toBe('(initial state)|Up|Up|Down|Up');
  });

  it('opens the trace of an earlier check', async () => {
    const folder = specIn(temporaryFolder(), dial);
    expect(() =>
      execFileSync(process.execPath, [main, 'check', 'Toy.tla', '--inv', 'x < 3', '--itf', 't.json'], {
        cwd: folder,
      }),
    ).toThrow();
    await explore(folder, '--inv', 'x < 3', '--replay', 't.json');
    await shows('.verdict').toContain('reproduces the violation');
    await listsStepsOf(4);
  });

  it('stops a search and an expression that never end, and stays usable', async () => {
    await explore(specIn(temporaryFolder(), "Next == x' = x + 1"), '--big-integers');
    await listsStepsOf(1);
    await use(page, 'Check');
    await shows('.activity').toMatch(/^Checking: [\d,]+ distinct states/);
    await use(page, 'Stop');
    await shows('.notice').toMatch(/^Stopped while checking: /);
    await shows('.verdict').toBe('');
    const endless = '\\E a, b, c \\in 1..100000 : a + b + c < x';
    await tabTo(page, 'New expression');
    await page.keyboard.insertText(endless);
    await page.keyboard.press('Enter');
    await shows('.activity').toBe('Evaluating…');
    await use(page, 'Stop');
    await shows('.notice').toBe('Stopped while evaluating.');
    expect(await page.inputValue('.expression input')).toBe(endless);
    await page.fill('.expression input', 'x * 10');
    await page.keyboard.press('Enter');
    await use(page, /^ ?Next/);
    await shows('.expression li').toBe('x * 10 = 10 was 0');
  });

  it('survives a damaged address and an edit that breaks the spec', async () => {
    const folder = specIn(temporaryFolder(), dial);
    const address = await explore(folder);
    await listsStepsOf(1);
    await page.goto(`${address}#0.0.<b>.0`);
    await shows('.notice').toContain('up to state 2 of 4');
    specIn(folder, "Next == x' = y");
    await shows('.notice').toContain('Toy.tla:5:14');
    expect(await page.getByPlaceholder('Filter steps').count()).toBe(0);
    specIn(folder, dial);
    await listsStepsOf(2);
    await shows('.notice').toBe('');
  });

  it('follows an edit along its path, keeps the expressions, and checks the new text', async () => {
    const folder = specIn(temporaryFolder(), `${dial}\nOld == 1`);
    const address = await explore(folder, '--inv', 'x < 4', '--check');
    await shows('.verdict').toMatch(/^Nothing wrong/);
    await page.goto(`${address}#0.0`);
    await listsStepsOf(2);
    for (const text of ['x * 10', 'Old']) {
      await page.fill('.expression input', text);
      await page.keyboard.press('Enter');
      await shows('.expression li').toContain(text);
    }
    specIn(folder, dial.replace('x + 1', 'x + 2'));
    await shows('.verdict').toMatch(/^The spec has changed/);
    await shows('.expression li').toBe('x * 10 = 20 was 0');
    await shows('.notes').toContain('Old is no longer valid');
    await page.getByRole('button', { name: 'Check', exact: true }).click();
    await shows('.verdict').toBe('Invariant x < 4 is violated');
  });

  it('puts the difference between steps first, and folds those that change nothing', async () => {
    await explore(
      specIn(
        temporaryFolder(),
        "Idle == x' = x\nSet == \\E a \\in {7}, z \\in 1..2 : x' = z\nNext == Idle \\/ Set",
      ),
    );
    await shows('.steps > .step .move').toBe(' Set (z = 1, a = 7)x = 1| Set (z = 2, a = 7)x = 2');
    await shows('.idle:not([open]) summary').toBe('1 step without a change');
  });
});
