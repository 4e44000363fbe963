import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../runtime/kernel/index.ts';
import { stopTheClock } from '../../waiting.ts';

/** Records the order of deferred actions relative to the next event loop turn. */
async function orderOf(firstMilliseconds: number): Promise<readonly string[]> {
  const pass = stopTheClock();
  const order: string[] = [];
  const one = nodeEnvironment();
  const other = nodeEnvironment();
  await new Promise<void>((resolve) => {
    one.defer(() => {
      order.push('section');
      pass(firstMilliseconds);
      other.defer(() => order.push('answer'));
      setImmediate(() => {
        order.push('next turn');
        setImmediate(resolve);
      });
    });
  });
  return order;
}

describe('an action deferred by another deferred action', () => {
  it('runs in the same event loop turn, even across environments', async () => {
    expect(await orderOf(0)).toEqual(['section', 'answer', 'next turn']);
  });

  it('yields to I/O if the first action was slow', async () => {
    expect(await orderOf(2)).toEqual(['section', 'next turn', 'answer']);
  });
});

it('a process with nothing left to do tells those who still listen, before it exits', () => {
  const urlOf = (path: string): string => new URL(path, import.meta.url).href;
  const program = `
    import { nodeEnvironment } from ${JSON.stringify(urlOf('../../../runtime/kernel/node-environment.ts'))};
    const listen = (name) => {
      const stop = nodeEnvironment().onStandstill(() => (stop(), console.log(name)));
      return stop;
    };
    listen('gone')();
    listen('waiting');`;
  const args = ['--import', urlOf('../../loading/register.js'), '--input-type=module', '--eval', program];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000 }).stdout).toBe('waiting\n');
});
