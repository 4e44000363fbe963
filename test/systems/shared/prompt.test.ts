import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { promptWhileOpen } from '../../../systems/shared/prompt.ts';

it('a prompt after Ctrl-D shows nothing and leaves the input paused', async () => {
  const input = new PassThrough();
  const output = new PassThrough();
  const lines = createInterface({ input, output, terminal: true, prompt: '> ' });
  const prompt = promptWhileOpen(lines);
  prompt();
  expect(String(output.read(output.readableLength))).toContain('> ');
  const closed = once(lines, 'close');
  input.write('\u0004');
  await closed;
  prompt();
  expect([output.read(), input.isPaused()]).toEqual([null, true]);
});
