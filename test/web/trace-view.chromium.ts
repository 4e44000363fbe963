import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { diagramOfLogs, diagramPage, validateRun } from '../../checker/index.ts';
import type { Diagram } from '../../checker/index.ts';
import { logsOf } from '../checker/conformance/log-lines.ts';
import { a, mailSpec, parsed, send, take } from '../checker/conformance/mail.ts';
import { runIn, temporaryFolder } from '../cli/harness.ts';
import { eachWithPage, tabTo, use } from './page.ts';

let page: Page;
eachWithPage((next) => (page = next));

const texts = (selector: string): Promise<string[]> => page.locator(selector).allTextContents();
const shows = (selector: string): ReturnType<typeof expect.poll<string>> =>
  expect.poll(async () => (await texts(selector)).join('|'), { timeout: 20_000 });

async function showCheck(command: string, spec: string, ...args: readonly string[]): Promise<void> {
  const folder = temporaryFolder();
  await runIn(folder, command, resolve(spec), ...args, '--html', 'page.html');
  await page.setContent(readFileSync(join(folder, 'page.html'), 'utf8'));
}

describe('the trace page', { timeout: 120_000 }, () => {
  it('opens a failed validation at the failure, filters, and follows a message', async () => {
    const logs = parsed(logsOf([send(a, 1), send(a, 2), take(1, 0, { [a]: 1 }), take(7, 1, { [a]: 2 })]));
    await page.setContent(diagramPage(diagramOfLogs('run', logs, validateRun(mailSpec(), logs), mailSpec())));
    await shows('aside pre').toContain('is 2 in the spec; the log has 7');
    await shows('.sheet text').toBe('net 1|net');
    await shows('.unread text').toBe('net');
    await tabTo(page, 'Filter by label, message or value');
    await page.keyboard.type('send');
    await shows('.row b').toBe('send|send');
    await use(page, 'Steps of the run', 'Home');
    await use(page, /^net to/);
    await shows('aside').toContain('read net["box"] = 1');
    await use(page, /\.tla:\d+$/);
    await shows('.source mark').toContain('take:');
  });

  it('draws only the visible part of 10,000 events, and has an overview', async () => {
    const attempts = Array.from({ length: 5000 }, (_, count) => [
      send(a, count + 1),
      take(count + 1, 0, { [a]: count + 1 }),
    ]);
    await page.setContent(diagramPage(diagramOfLogs('long', parsed(logsOf(attempts.flat())))));
    await shows('[aria-label=Messages] button').toBe('net 5,000');
    await page.keyboard.press('End');
    await shows('aside h2').toContain('10000.');
    await shows('.row[aria-selected=true] .number').toBe('10000');
    expect(await page.locator('.row').count()).toBeLessThan(40);
    await page.click('.minimap');
    await shows('.row .number').toContain('|5000|');
  });

  it.each([['check'], ['simulate', '--seed', '1']])(
    'shows a counterexample of %s with its messages',
    async (command, ...seed) => {
      await showCheck(command, 'specs/locksvc/locksvc.tla', '--inv', 'Holders = {}', ...seed);
      await shows('.row b.failed').toBe('enterCriticalSection');
      await shows('aside').toMatch(/LockGranted from Server\(0\).*hasLock\[\d\] = TRUE was FALSE/);
      await shows('[aria-label=State] mark').toContain('TRUE');
    },
  );

  it('says which of the two specs of a deployment has taken a step', async () => {
    const folder = temporaryFolder();
    const text = (n: number): string => `---- MODULE s ----
      (* --mpcal s { archetype A() variables n; { a: n := ${n}; b: await n = ${n}; }
      process (P = 1) == instance A(); } *)\n====`;
    mkdirSync(join(folder, 'old'));
    writeFileSync(join(folder, 'old/s.tla'), text(1));
    writeFileSync(join(folder, 's.tla'), text(2));
    await showCheck('check', join(folder, 's.tla'), '--from', join(folder, 'old/s.tla'), '--durable', 'A');
    await page.click('.row b:text-is("a")');
    await shows('aside .file').toContain('old/s.tla');
    await use(page, /old\/s\.tla:2$/);
    await shows('.source mark').toContain('n := 1');
  });

  it('filters by process and by variable, and folds values', async () => {
    await showCheck('check', 'specs/locksvc/locksvc.tla', '--inv', 'Holders = {}');
    await use(page, /^network = /);
    await shows('[aria-label=State] [aria-expanded=false] b').toMatch(/^network/);
    await use(page, 'Variables');
    await use(page, 'None');
    await use(page, 'waiting', 'Space');
    await page.keyboard.press('Escape');
    await shows('.row b').toBe('(initial state)|serverLoop|enterCriticalSection');
    await shows('[aria-label=State] b').toBe('waiting');
    await use(page, 'Processes');
    await use(page, 'Server(0)', 'Space');
    await shows('.row b').toBe('(initial state)|enterCriticalSection');
  });

  it('shows the loop of a lasso', async () => {
    await showCheck(
      'check',
      'test/oracle/pluscal/TrafficC.tla',
      '-c',
      resolve('test/oracle/pluscal/TrafficC_weak.cfg'),
    );
    await shows('.looping .number').toBe('5|6|7|8|9|10|11');
    await shows('.badge').toContain('back to state 5');
  });

  it('folds local steps, in a diagram that has only the released fields', async () => {
    const boxes = Array.from(
      { length: 70 },
      (_, at) => ({ lane: at % 2, label: `l${at}`, kind: 'step', place: 'log', details: [] }) as const,
    );
    const arrows = [{ from: 0, to: 69, isMessage: true }];
    await page.setContent(
      diagramPage({ title: '', verdict: '', notes: [], lanes: ['A', 'B'], boxes, arrows, focus: undefined }),
    );
    await shows('.row').toMatch(/^1l0.*\|2▸ 68 local steps: l1, l2.*\|70l69/);
    for (const key of ['Home', 'ArrowDown', 'ArrowRight', 'ArrowDown']) await page.keyboard.press(key);
    await shows('aside h2').toBe('3. A l2');
    await page.keyboard.press('ArrowLeft');
    await shows('.row .number').toBe('1|2|70');
  });

  it('names the process of each step in a lane that several share', async () => {
    const lanes = Array.from({ length: 10 }, (_, at) => `P${at}`);
    const boxes = lanes.map(
      (_, lane) => ({ lane, label: 'go', kind: 'step', place: 'log', details: [] }) as const,
    );
    const nodes = lanes.map((_, lane) => lane % 2);
    await page.setContent(
      diagramPage({ title: '', verdict: '', notes: [], lanes, nodes, boxes, arrows: [], focus: undefined }),
    );
    await shows('.row').toMatch(/^1P0 go\|2P1 go\|3P2 go/);
  });

  it('gives plain TLA+ lanes by an argument, and an arrow for each chosen message', async () => {
    const spec = join(temporaryFolder(), 'Vote.tla');
    writeFileSync(
      spec,
      `---- MODULE Vote ----
VARIABLES msgs, heard
Init == msgs = {} /\\ heard = {}
Ask(n) == msgs' = msgs \\cup {[type |-> "ask", from |-> n]} /\\ UNCHANGED heard
Hear(n) == \\E m \\in msgs : m.from # n /\\ heard' = heard \\cup {n} /\\ UNCHANGED msgs
Next == \\E n \\in {1, 2} : Ask(n) \\/ Hear(n)
====`,
    );
    await showCheck('check', spec, '--inv', 'heard = {}');
    await shows('.headings div').toBe('n = 1|n = 2');
    await shows('.sheet text').toMatch(/^ask/);
    await page.getByLabel('Lanes by').selectOption('');
    await shows('.headings div').toBe('Ask|Hear');
  });

  it('resizes its panes with the pointer and the keys, and wraps the rows to fit', async () => {
    await showCheck('check', 'specs/locksvc/locksvc.tla', '--inv', 'Holders = {}');
    const box = async (selector: string): Promise<Record<'x' | 'y' | 'width' | 'height', number>> =>
      (await page.locator(selector).last().boundingBox()) ?? expect.unreachable();
    const before = await box('.timeline');
    const handle = await box('.splitter');
    await page.mouse.move(handle.x + 3, handle.y + 50);
    await page.mouse.down();
    await page.mouse.move(handle.x + 3 - 500, handle.y + 50);
    await page.mouse.up();
    await use(page, 'Size of the steps', 'ArrowRight');
    expect((await box('.timeline')).width).toBeCloseTo(before.width - 500 + 24, 0);
    const gaps = `[...document.querySelectorAll('.row + .row')].map((row) => row.offsetTop - row.previousSibling.offsetTop - row.previousSibling.offsetHeight)`;
    await expect.poll(async () => new Set(await page.evaluate<number[]>(gaps))).toEqual(new Set([0]));
    expect((await box('.row')).height).toBeGreaterThan(28);
    const size = page.viewportSize() ?? expect.unreachable();
    await page.setViewportSize({ ...size, width: 0.8 * size.width });
    const narrower = (await box('.timeline')).width;
    await page.setViewportSize(size);
    expect(narrower).toBeCloseTo(0.8 * (before.width - 500 + 24), -1);
  });

  it('copies a value whole, or else shows it whole', async () => {
    await showCheck('check', 'specs/locksvc/locksvc.tla', '--inv', 'Holders = {}');
    const copy = page.getByRole('button', { name: 'Copy network', exact: true });
    await copy.click();
    const whole = await page.innerText('.selectable');
    expect(whole).toMatch(/^\(0 :> .*\)$/);
    await page.evaluate('navigator.clipboard = { writeText: async (text) => { window.copied = text; } }');
    await copy.click();
    expect(await page.evaluate('window.copied')).toBe(whole);
  });

  it('keeps all text as text', async () => {
    const text = '</script><!--<i id="markup">';
    const entry = [text, `<<${JSON.stringify(text)}, ${JSON.stringify(text)}>>`] as const;
    const box = {
      lane: 0,
      label: text,
      kind: 'step',
      place: text,
      details: [entry],
      args: [entry],
      problem: text,
    } as const;
    const diagram: Diagram = {
      title: text,
      verdict: text,
      notes: [text, text],
      lanes: [text, 'B'],
      focus: 1,
      boxes: [
        box,
        { ...box, lane: 1, source: { file: text, line: 1, column: 1 }, changes: [[text, '=', text]] },
      ],
      arrows: [{ from: 0, to: 1, isMessage: true, name: text, args: text }],
      sources: [{ name: text, text }],
    };
    await page.setContent(diagramPage(diagram));
    for (const tab of ['Step', 'Source', 'Overview']) {
      await page.click(`.tabs >> text=${tab}`);
      await shows(`.panel[aria-label=${tab}]`).toContain(text);
      expect(await page.locator('#markup').count()).toBe(0);
    }
    expect([await page.title(), ...(await texts('h1'))]).toEqual([text, text]);
  });
});
