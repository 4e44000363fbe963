import { expect, it } from 'vitest';
import { Source, compile } from '../../../../compiler/index.ts';
import { read } from '../../../docs/pages.ts';

function linesOf(text: string): readonly string[] {
  const options = { fileName: 'jobqueue.ts', findModule: () => undefined, checksSyntax: false };
  return compile(new Source('jobqueue.tla', text), options).value?.typescript.split('\n') ?? [];
}

it('a new line at the top of a spec changes one line of its module', () => {
  const text = read('specs/jobqueue/jobqueue.tla');
  const before = linesOf(text);
  expect(linesOf(text.replace('\n', '\n\n')).filter((line, at) => line !== before[at])).toHaveLength(1);
});
