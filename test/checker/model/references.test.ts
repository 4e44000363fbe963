/**
 * A program, a model and the PlusCal form each keep a call stack in their own way. These random procedures pass their
 * variables by reference, in recursion and in tail calls, and all three must compute the same checksum.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { validateTrace } from '../../../checker/index.ts';
import { Random } from '../../../checker/model/index.ts';
import { variableText } from '../../../checker/trace/index.ts';
import { pluscalOf } from '../../../compiler/pluscal/index.ts';
import { Source } from '../../../compiler/source/index.ts';
import * as rt from '../../../runtime/index.ts';
import { sized } from '../../bulk.ts';
import { temporaryFolder } from '../../cli/harness.ts';
import { load, spec } from '../../compiler/emit/harness.ts';
import { settle, testNode } from '../../runtime/node/fixtures.ts';
import type { Factory } from '../../runtime/node/fixtures.ts';
import { checked } from '../checked.ts';

const firstSeed = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? sized(8, 150));

/** PlusCal has no form for a tail call that passes a variable of its caller. */
const hasPlusCalForm = (seed: number): boolean => seed % 2 === 0;

/** Such algorithms avoid all that would move the variables of the PlusCal form to activation records, except tail calls. */
const isPlain = (seed: number): boolean => seed % 4 === 0;

/** Each step reads `gate` once, so that a test can stop the program after it. `fuel` ends the recursion. */
function randomAlgorithm(seed: number): string {
  const random = new Random(seed);
  const pick = (choices: readonly string[]): string => choices[random.below(choices.length)] as string;
  const names = ['P', 'Q', 'R'].slice(random.below(3));
  const variables = ['a', 'b', 'value', 'x', 'y'];
  const references = ['a', 'b'];
  const lendable = seed % 3 === 0 ? [...references, 'value'] : references;
  const passedInTailCall = hasPlusCalForm(seed) ? lendable : variables;
  const number = (): string => `((${pick(variables)} + 2 * ${pick(variables)} + ${random.below(9)}) % 97)`;
  const call = (passed: readonly string[]): string =>
    `call ${pick(names)}(ref gate, ref sum, ref ${pick(passed)}, ref ${pick(passed)}, ${number()}, fuel - 1)`;
  const stepsOf = (name: string): string[] =>
    [0, 1, 2].map((position) => {
      const update = `${pick(isPlain(seed) ? references : variables)} := ${number()};`;
      const ending = pick([
        '',
        `if (fuel > 0) { ${call(isPlain(seed) ? references : variables)}; goto ${name}${position + 1}; };`,
        `if (fuel > 0) { ${call(passedInTailCall)}; return; };`,
      ]);
      return `${name}${position}: await gate; ${update} sum := (31 * sum + ${number()}) % 1000003; ${ending}`;
    });
  const procedures = names.map(
    (name) =>
      `procedure ${name}(ref gate, ref sum, ref a, ref b, value, fuel) variables x = ${pick(isPlain(seed) ? ['1'] : ['1', 'a + 1'])}, y = 2; {
        ${stepsOf(name).join('\n')}
        ${name}3: await gate; return;
      }`,
  );
  return `${procedures.join('\n')}
    archetype A(ref gate, ref result) variables total = 0, first = 3, second = 4; {
      begun: await gate; call R(ref gate, ref total, ref first, ref ${pick(['first', 'second'])}, 5, 3);
      ended: await gate; result := <<total, first, second>>;
    }
    variables open = TRUE, checksum = <<>>;
    process (Main = 1) == instance A(ref open, ref checksum);`;
}

/** Runs the program durably, with a crash after each step. */
async function resultWithCrashes(factory: Factory): Promise<rt.Value> {
  const result = rt.newLocalSharedVariable(false);
  let storage = rt.newMemoryStorage();
  while (result.value === false) {
    const node = await testNode({ storage });
    const gate = rt.newInputChannel();
    gate.push(true);
    await Promise.race([
      node.run(factory, { durable: true, params: { gate, result } }),
      settle().then(settle),
    ]);
    storage = storage.crash();
  }
  return result.value;
}

async function verdictOn(text: string): Promise<string> {
  const { result, message } = await checked(
    text,
    'INVARIANT Same CONSTANT defaultInitValue = defaultInitValue',
  );
  return result === 'ok' ? result : message;
}

it.each(Array.from({ length: count }, (_, offset) => firstSeed + offset))(
  'the procedures of seed %i compute the same everywhere',
  async (seed) => {
    const algorithm = randomAlgorithm(seed);
    const factory = load(spec(algorithm))['newA'] as Factory;
    const folder = temporaryFolder();
    const result = rt.newLocalSharedVariable(rt.toValue([]));
    const params = { gate: rt.newLocalSharedVariable(true), result };
    const node = await testNode();
    await node.run(factory, { params }, rt.withTracing({ directory: join(folder, 'logs') }));
    await node.close();
    expect(rt.toTlaString(await resultWithCrashes(factory))).toBe(rt.toTlaString(result.value));

    const after = `Same == pc[1] = "Done" => checksum = ${rt.toTlaString(result.value)}`;
    const text = spec(algorithm, { after: `\\* BEGIN TRANSLATION\n\\* END TRANSLATION\n${after}` });
    expect(await verdictOn(text)).toBe('ok');

    writeFileSync(join(folder, 'Spec.tla'), text);
    const validation = await validateTrace({ spec: join(folder, 'Spec.tla'), logs: join(folder, 'logs') });
    expect(validation.result).toBe('conforms');

    const { value: form, diagnostics } = pluscalOf(new Source('Spec.tla', text), {
      findModule: () => undefined,
    });
    const codes = diagnostics.map(({ code }) => code);
    if (form === undefined) expect(codes).toContain('MP801');
    else if (!codes.includes('MP907')) expect(await verdictOn(form.standalone)).toBe('ok');
  },
);

it.each([
  [
    'keeps the parameters of a recursive procedure that leaves by a tail call',
    `procedure Leaf() { l: return; }
    procedure Walk(ref sum, depth) {
      w: if (depth = 0) { call Leaf(); return; } else { call Walk(ref sum, depth - 1); };
      added: sum := sum + depth; return;
    }`,
    3,
  ],
  [
    'lends a parameter in a tail call that cannot come back',
    `procedure Leaf(ref sum, ref n) { l: sum := n; return; }
    procedure Walk(ref sum, depth) { w: call Leaf(ref sum, ref depth); return; }`,
    2,
  ],
])('the PlusCal form %s', async (_what, procedures, expected) => {
  const text = spec(
    `${procedures}
    archetype A(ref sum) { a: call Walk(ref sum, 2); }
    variables total = 0;
    process (Main = 1) == instance A(ref total);`,
    { after: `\\* BEGIN TRANSLATION\n\\* END TRANSLATION\nSame == pc[1] = "Done" => total = ${expected}` },
  );
  expect(await verdictOn(text)).toBe('ok');
  const { value: form } = pluscalOf(new Source('Spec.tla', text), { findModule: () => undefined });
  expect(await verdictOn(form?.standalone ?? '')).toBe('ok');
});

it('a trace shows a variable that only a reference keeps', async () => {
  const text = spec(
    `procedure Last(ref n) { l: assert n = 0; return; }
    procedure First() variables own = 7; { f: call Last(ref own); return; }
    archetype A() { a: call First(); }
    process (Main = 1) == instance A();`,
  );
  const { trace } = await checked(text, '');
  const stack = trace?.states.at(-1)?.values.get('stack') as rt.Value;
  expect(variableText('stack', stack)).toBe(
    '<<<<Last (returns to Done, refers to <<7>> of a caller that has ended)>>>>',
  );
});

it('says why an initial value of a procedure fails before any call', async () => {
  const doubling = (parameter: string): string =>
    spec(
      `procedure P(${parameter}) variables twice = 2 * n; { p: return; }
      archetype A() { a: call P(1); }
      process (Main = 1) == instance A();`,
      { after: 'Same == TRUE' },
    );
  expect(await verdictOn(doubling('n'))).toContain('Give each parameter that they use a default');
  expect(await verdictOn(doubling('n = 0'))).toBe('ok');
});
