import { expect, it } from 'vitest';
import { Source, compile } from '../../compiler/index.ts';
import { launchBrowser } from '../browser.ts';
import { bundleOf, countdown } from './user-bundle.ts';

const program = `
import { Source, compile } from 'mpcal-ts';
import { checkModel, prepareModel } from 'mpcal-ts/checker';
globalThis.run = async (text) => {
  const source = new Source('Countdown.tla', text);
  const { value } = compile(source, { findModule: () => undefined, fileName: 'Countdown.ts' });
  const { report } = await checkModel(prepareModel({ source, findModule: () => undefined }).value);
  return [value.typescript, report.distinct];
};`;

it('a bundle for browsers compiles a spec as Node does, and checks it', { timeout: 120_000 }, async () => {
  const options = { findModule: () => undefined, fileName: 'Countdown.ts', checksSyntax: false };
  const typescript = compile(new Source('Countdown.tla', countdown), options).value?.typescript;
  const content = await bundleOf(program, { platform: 'browser' });
  const browser = await launchBrowser();
  try {
    const page = await browser.newPage({ offline: true });
    await page.addScriptTag({ content });
    expect(await page.evaluate(`run(${JSON.stringify(countdown)})`)).toEqual([typescript, 5]);
  } finally {
    await browser.close();
  }
});
