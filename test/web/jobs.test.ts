import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { checkModel, prepareModel } from '../../checker/browser.ts';
import type { PreparedModel } from '../../checker/browser.ts';
import { compiled, ran, textsOf } from '../../tools/web/playground/jobs.ts';
import type { Project } from '../../tools/web/playground/project.ts';

function example(name: string): Project {
  const text = (ending: string): string =>
    readFileSync(`tools/web/playground/examples/${name}.${ending}`, 'utf8');
  return { spec: text('tla'), config: text('cfg'), files: [] };
}

async function verdictOf(project: Project): Promise<string> {
  const { value, diagnostics } = prepareModel(textsOf(project));
  expect(diagnostics).toEqual([]);
  const { message, trace } = (await checkModel(value as PreparedModel, {})).report;
  return trace?.end?.kind === 'lasso' ? `${message} in a loop` : message;
}

/** One instance of an archetype with this body, and a variable `out`. */
function single(body: string, { before = '', after = '', config = '' } = {}): Project {
  const algorithm = `archetype A(ref out) { ${body} } variables out = 0; process (P = 1) == instance A(ref out);`;
  const spec = `---- MODULE M ----\nEXTENDS Naturals\n${before}\n(* --mpcal M { ${algorithm} } *)\n${after}\n====`;
  return { spec, config: `SPECIFICATION Spec ${config}`, files: [] };
}

test.each([
  ['StaleRead', 'Invariant ReadsOwnWrite is violated'],
  ['Starvation', 'Property EveryoneWorks is violated in a loop'],
  ['TwoPhaseCommit', 'Nothing wrong was found'],
  ['Election', 'Nothing wrong was found'],
  ['LostUpdate', 'Invariant CountsBoth is violated'],
  ['Tickets', 'Invariant NotOversold is violated'],
  ['MySpec', 'Nothing wrong was found'],
])('the example %s gives: %s', async (name, verdict) => {
  expect(await verdictOf(example(name))).toBe(verdict);
});

test.each([
  ['StaleRead', /( +reply:.*\n)( +copied:.*\n)/, '$2$1'],
  ['LostUpdate', / store:/, ''],
])('the fix that the example %s suggests works', async (name, wrong, right) => {
  const project = example(name);
  expect(await verdictOf({ ...project, spec: project.spec.replace(wrong, right) })).toBe(
    'Nothing wrong was found',
  );
});

test('a run draws its messages, and gives the explorer its path', () => {
  const { diagram, path, message } = ran(example('Election'), 1);
  expect(message).toBe('Every process is done');
  expect(diagram.arrows.filter(({ name }) => name === 'won')).toHaveLength(4);
  expect(path).toHaveLength(diagram.boxes.length);
});

test.each([
  ['l: while (TRUE) { out := out + 1 }', 'INVARIANT Small', 'Invariant Small is violated'],
  ['l: while (TRUE) { out := out + 1 }', 'CONSTRAINT Small', 'would break a constraint'],
  ['l: out := 1; m: assert out = 2', '', 'An assertion failed'],
  ['l: await out = 1', '', 'Deadlock'],
])('a run of %j with %j ends with: %s', (body, config, message) => {
  expect(ran(single(body, { after: 'Small == out < 3', config }), 1).message).toContain(message);
});

test('a run prints each line once, and takes constants that the configuration replaces', () => {
  const settings = { before: 'CONSTANT N\nTwo == 2', config: 'CONSTANT N <- Two' };
  const { printed } = ran(
    single('l: with (x \\in 1..9) { await x = N; print x }; m: print "end"', settings),
    1,
  );
  expect(printed).toEqual([
    [0, '2'],
    [1, '"end"'],
  ]);
});

test('a run takes the compiled code, which does not see an overridden definition', () => {
  const project = single('l: out := One', { before: 'One == 1', config: 'CONSTANT One = 2' });
  expect(() => ran(project, 1)).toThrow('The compiled code and the model disagree at the label l of A.');
});

test('a run of a spec without archetypes points to Explore', () => {
  expect(() => ran(example('Tickets'), 1)).toThrow('Use Explore');
});

test('comments and strings of a spec stay text in the code that runs', () => {
  const call = 'globalThis.escaped = 1';
  const text = `*/ ${call}; /* **// ${call} \u2028${call} \u2029${call} '+(${call})+' \\\\'+(${call})// \`\${${call}}\``;
  const before = `\\* ${text}\nText == "${text}"\n(* ${text}\r${call} *)\nShape == [a: {"${text}"}]\n\\* @writes A.out: Shape`;
  const project = single(`l: out := [a |-> Text]; \\* ${text}\n m: print Text; assert Text = "${text}"`, {
    before,
  });
  expect(compiled(project).typescript).toContain(call);
  expect(ran(project, 1).printed[0]?.[1]).toContain(call);
  expect(globalThis).not.toHaveProperty('escaped');
});
