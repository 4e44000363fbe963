/** A compiled module lists the labels from which `--resume-at` could wait for a task that is not running. */
import { expect, it } from 'vitest';
import { compile } from '../../compiler/index.ts';
import { Source } from '../../compiler/source/index.ts';
import { specOf } from './specs.ts';

const procedures = `procedure Begin(ref task) { starts: task := 1; return }
  procedure End(ref task) { ends: await task.ok; return }
  procedure Deep(ref task, n) { deep: if (n > 0) { call Deep(ref task, n - 1); return } else { call End(ref task); return } }`;

it.each([
  ['a label before the read', '', 'a: work := 1; b: skip; c: await work.ok; d: goto a', 'b c'],
  ['a branch without the write', '', 'a: either work := 1 or skip; b: await work.ok', 'a b'],
  ['a read inside a quantifier', '', 'a: work := 1; b: await \\E n \\in {1} : work.value = n', 'b'],
  ['procedures', '', 'a: call Begin(ref work); b: call End(ref work); c: goto a', 'b'],
  ['recursion', '', 'a: work := 1; b: call Deep(ref work, 2); c: skip', 'b'],
  ['another element', '[_]', 'a: work[1] := 1; b: work[2] := 1; c: await work[1].ok /\\ work[2].ok', 'b c'],
  [
    'an index that changes',
    '[_]',
    'a: work[i] := 1; b: i := 2; c: work[i] := 1; d: i := 1; e: await work[i].ok',
    'a b c d e',
  ],
  ['an index that stays', '[_]', 'a: i := 2; work[i] := 1; b: await work[i].ok', 'b'],
])('the labels that await a task are found with %s', (_, indices, body, labels) => {
  const task = indices === '' ? 'NewTask({Ok(1)})' : '[n \\in 1..2 |-> NewTask({Ok(1)})]';
  const spec = specOf(`${procedures} archetype A(ref work${indices}) variables i = 1; { ${body} }
    process (P = 1) == instance A(${task}) mapping @1${indices} via Task;`);
  const { value, diagnostics } = compile(new Source('s.tla', spec['s.tla']), {
    findModule: () => undefined,
    fileName: 's.ts',
  });
  const [, listed] = /awaitedAt: \[(.*?)\]/.exec(value?.typescript ?? '') ?? [];
  expect(listed?.match(/\w+/g)?.join(' '), diagnostics.map(({ message }) => message).join()).toBe(labels);
});
