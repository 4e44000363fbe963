/** The last line of a failed context says why it failed, so that validation need not read the error's message. */
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { validateRun } from '../../../checker/index.ts';
import * as rt from '../../../runtime/index.ts';
import { fileError } from '../../../runtime/resources/files/file-access.ts';
import { string } from '../../../runtime/schema/builders.ts';
import { asInteger } from '../../../runtime/tla/index.ts';
import { parsed, specOf } from '../../checker/conformance/mail.ts';
import { archetypeOf, load, spec } from '../../compiler/emit/harness.ts';

function textWith(initial: string, step: string): string {
  return spec(`archetype A(ref r) variables x = ${initial}; { a: ${step} }
    variables v = 0;
    process (P = 1) == instance A(ref v);`);
}

/** Runs a context that must fail, and returns the lines of its log. */
async function linesOfFailure(text: string, r: rt.Resource): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'mpcal-ts-failures-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const settings = [rt.withTracing({ directory }), rt.ensureArchetypeRefParam('r', r)];
  const context = rt.newMPCalContext(1, archetypeOf(load(text), 'A'), ...settings);
  await expect(context.run()).rejects.toThrow();
  await context.close().catch(() => undefined);
  const [file = ''] = readdirSync(directory);
  return readFileSync(join(directory, file), 'utf8').trim().split('\n');
}

function onFullDisk(): Promise<rt.Resource> {
  const storage = rt.newMemoryStorage();
  storage.write = () => Promise.reject(new Error('the disk is full'));
  return rt.newPersistentValue('r', new rt.DurableStore(storage, new rt.Scheduler(rt.nodeEnvironment())), 0);
}

const inMemory = (): rt.Resource => rt.newLocalSharedVariable(0);
const ofStrings = (): rt.Resource => rt.newOutputChannel({ schema: string });
const ofStorage = 'DurabilityError: the disk is full';
const ofAssertion = 'ArchetypeError: A.a (self 1) failed: assertion failed (Spec.tla:1:1)';

it.each([
  ['assertion', 'assert r = 1;', inMemory, ofStorage, 'stopped at a failed assertion'],
  ['expression', 'x := <<1>>[r];', inMemory, ofStorage, 'stopped at an error in an expression'],
  ['refusal', 'r := 1;', ofStrings, ofStorage, 'stopped at a step that broke a type or a rule'],
  ['storage', 'r := 1;', onFullDisk, ofAssertion, 'explains'],
])(
  'a failure of the kind %s is logged and judged as one, whatever its message says',
  async (kind, step, resource, misleading, verdict) => {
    const text = textWith('0', step);
    const lines = await linesOfFailure(text, await resource());
    const last = JSON.parse(lines.pop() ?? '') as object;
    expect(last).toMatchObject({ stopped: 'failure', failure: { kind } });
    const log = [...lines, JSON.stringify({ ...last, message: misleading })].join('\n');
    const { result, message } = validateRun(specOf('Spec', text), parsed([['a.log', log]]));
    expect(result).toBe(kind === 'storage' ? 'conforms' : 'differs');
    expect(message).toContain(verdict);
  },
);

it('an initial value that reads an empty input channel fails, and says that only a step can wait', async () => {
  const archetype = archetypeOf(load(textWith('r', 'skip;')), 'A');
  const context = rt.newMPCalContext(1, archetype, rt.ensureArchetypeRefParam('r', rt.newInputChannel()));
  onTestFinished(() => context.close());
  await expect(context.run()).rejects.toThrow(
    'an initial value reads a resource that has nothing to give yet, and only a step can wait. Read it in the first step.',
  );
});

it("an evaluation error inside a resource is not logged as the spec's", async () => {
  const broken = Object.assign(inMemory(), { read: () => asInteger('seven') });
  const lines = await linesOfFailure(textWith('0', 'x := r;'), broken);
  expect(JSON.parse(lines.at(-1) ?? '')).toHaveProperty('failure', { kind: 'other' });
});

const ofFile = (code: string): Error => fileError('a', 'read', Object.assign(new Error(code), { code }));
const badValue = new rt.ResourceError('RESOURCE_BAD_VALUE', 'wrong');

it.each([
  ['a missing file', 'refusal', ofFile('ENOENT')],
  ['a file on a broken disk', 'other', ofFile('EIO')],
  ['a nested refusal', 'refusal', new rt.ResourceError('RESOURCE_NESTED_FAILED', '', { cause: badValue })],
  ['a failed consumer', 'other', new rt.ResourceError('RESOURCE_CONSUMER_FAILED', '', { cause: badValue })],
])('%s is logged with the kind %s', async (_, kind, error) => {
  const read = (): never => {
    throw error;
  };
  const lines = await linesOfFailure(textWith('0', 'x := r;'), Object.assign(inMemory(), { read }));
  expect(JSON.parse(lines.at(-1) ?? '')).toHaveProperty('failure.kind', kind);
});
