import { expect, it } from 'vitest';
import yargs from 'yargs';
import { verbs } from '../../cli/commands/index.ts';
import { exitCode } from '../../cli/terminal.ts';
import { optionsKnownTo } from '../../cli/usage.ts';
import { counterConfig, counterSpec, folderWith } from './check-spec.ts';
import { runIn } from './harness.ts';

it.each(verbs)(
  'every switch of $usage refuses a value other than true or false',
  async ({ usage, options }) => {
    const folder = folderWith({});
    for (const name of optionsKnownTo(options(yargs([]))).boolean) {
      const flag = `--${name}`;
      expect(await runIn(folder, usage.split(' ')[0] ?? '', `${flag}=yes`)).toMatchObject({
        code: exitCode.usage,
        error: expect.stringContaining(`${flag} takes`),
      });
    }
  },
);

it('a switch takes true and false, and another option any value', async () => {
  const folder = folderWith({ 'Counter.tla': counterSpec, 'Counter.cfg': counterConfig });
  const { out } = await runIn(
    folder,
    'check',
    'Counter.tla',
    '--coverage=true',
    '--json=false',
    '--const=Max=1',
  );
  expect(out).toContain('Labels:');
});

it('a switch in camel case is refused too', async () => {
  expect((await runIn(folderWith({}), 'trace', '--jsonMeta=1')).error).toContain('takes true or false');
});
