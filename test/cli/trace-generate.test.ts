import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  accountsSpec,
  linkSpec,
  messagesSpec,
  moduleOf,
  poolSpec,
  queueSpec,
} from '../checker/driver/specs.ts';
import { folderWith } from './check-spec.ts';
import { runIn } from './harness.ts';

interface Line {
  readonly action: string;
  readonly args?: object;
  readonly outcomes?: number;
  readonly vars: object;
}

async function generate(body: string, ...flags: string[]) {
  const folder = folderWith({ 'M.tla': moduleOf(body) });
  const { code, out, error } = await runIn(folder, 'trace', 'generate', 'M.tla', ...flags);
  const names = existsSync(join(folder, 'paths')) ? readdirSync(join(folder, 'paths')) : [];
  const texts = names.map((name) => readFileSync(join(folder, 'paths', name), 'utf8'));
  const paths = texts.map((text) =>
    text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Line),
  );
  return { folder, code, out, error, names, texts, paths };
}

const workers = ['--const', 'Workers={a,b}'];
const oddValues = String.raw`VARIABLES x, outcomes
Init == x = <<<<>>, (0 :> Nat), ("#tla" :> 1), (<<1, "a">> :> {{}, {2}})>> /\ outcomes = 0
Next == outcomes' \in 0..1 /\ UNCHANGED x`;

describe('trace generate', () => {
  it.each([
    ['plain TLA+', messagesSpec, []],
    ['model values', poolSpec, workers],
    ['odd values', oddValues, []],
    ['PlusCal', accountsSpec.replace('leave: skip;', '').replace('1..2', '{2}'), []],
    ['MPCal', linkSpec, []],
  ])('trace validate accepts each step log for %s', async (_, body, flags) => {
    const { folder, names } = await generate(body, ...flags);
    expect(names).not.toEqual([]);
    for (const name of names) {
      const validated = await runIn(
        folder,
        'trace',
        'validate',
        'M.tla',
        `paths/${name}`,
        '--strict',
        ...flags,
      );
      expect(validated.code, validated.out + validated.error).toBe(0);
    }
  });

  it('the paths have every outcome of every transition, and mark the open ones', async () => {
    const { paths, out } = await generate(poolSpec, ...workers, '--max-steps', '4');
    const steps = paths.flatMap((path) =>
      path.slice(1).map((line, at) => JSON.stringify([path[at]?.vars, line])),
    );
    expect(new Set(steps).size).toBe(8);
    expect(Math.max(...paths.map(({ length }) => length - 1))).toBe(4);
    expect(paths[0]?.[1]).toMatchObject({ action: 'Assign', outcomes: 2 });
    expect(out).toMatch(/^Covered all 8 transitions of M[^]*may choose another outcome/);
  });

  it('--step names steps after inner actions', async () => {
    const actions = async (...flags: string[]): Promise<Set<string>> =>
      new Set((await generate(messagesSpec, ...flags)).paths.flat().map(({ action }) => action));
    expect(await actions()).toEqual(new Set(['Init', 'Receive', 'Refill']));
    expect(await actions('--step', 'Add', '--step', 'Drop')).toEqual(
      new Set(['Init', 'Add', 'Drop', 'Refill']),
    );
  });

  it('the same seed gives the same walks', async () => {
    const walks = async (seed: string) => (await generate(queueSpec, '--walks', '3', '--seed', seed)).texts;
    const first = await walks('4');
    expect(first).toHaveLength(3);
    expect(await walks('4')).toEqual(first);
    expect(await walks('5')).not.toEqual(first);
  });

  it('ITF names actions and arguments as Quint does', async () => {
    const { names, texts } = await generate(poolSpec, '--const', 'Workers={a}', '--format', 'itf');
    const none = { worker: { tag: 'None', value: { '#tup': [] } } };
    const state = (index: number, busy: string[], action: string, picks: object): object => ({
      '#meta': { index },
      busy: { '#set': busy },
      'mbt::actionTaken': action,
      'mbt::nondetPicks': picks,
    });
    expect(names).toEqual(['path-1.itf.json']);
    expect(JSON.parse(texts.join())).toMatchObject({
      vars: ['busy', 'mbt::actionTaken', 'mbt::nondetPicks'],
      states: [
        state(0, [], 'init', none),
        state(1, ['a'], 'Assign', none),
        state(2, [], 'Release', { worker: { tag: 'Some', value: 'a' } }),
      ],
    });
  });

  it('ITF has only strings in #meta, and with --quint one form for a variable in all paths', async () => {
    const body =
      "EXTENDS TLC\nVARIABLE f\nInit == f = <<>>\nNext == \\E k \\in {1, 2} : f' \\in {k :> TRUE, k :> FALSE}";
    const folder = folderWith({ 'M.tla': `---- MODULE M ----\n${body}\n====` });
    await runIn(folder, 'trace', 'generate', 'M.tla', '--format', 'itf', '--quint');
    const texts = readdirSync(join(folder, 'paths')).map((name) =>
      readFileSync(join(folder, 'paths', name), 'utf8'),
    );
    expect(texts.join()).toContain('"outcomes":"');
    expect(texts.join()).not.toContain('null');
    expect(new Set(texts.join().match(/"f":.{8}/g))).toEqual(new Set(['"f":{"#map":']));
  });

  it('ITF with --json-meta has the bytes that the third 0.1.0 wrote', async () => {
    const body = "VARIABLE s\nInit == s = <<>>\nNext == s = <<>> /\\ s' \\in {<<1>>, <<2>>}";
    const { texts } = await generate(body, '--format', 'itf', '--json-meta');
    // A build of commit b9a74da6 wrote this file. Never replace it.
    expect(texts.join('')).toBe(readFileSync(new URL('released-paths.itf.jsonl', import.meta.url), 'utf8'));
  });

  it('validate reads a path that a logger has wrapped, with --step-key and --ignore-key', async () => {
    const { texts } = await generate(poolSpec, '--const', 'Workers={a}');
    const lines = texts.join().trim().split('\n');
    const wrapped = lines.map((line) => `{"event": ${line.replace('{', '{"params": [1], ')}}`).join('\n');
    const folder = folderWith({ 'M.tla': moduleOf(poolSpec), 'run.log': wrapped });
    const args = [
      'trace',
      'validate',
      'M.tla',
      'run.log',
      '--const',
      'Workers={a}',
      '--strict',
      '--step-key',
      'event',
    ];
    expect((await runIn(folder, ...args)).error).toContain('--ignore-key params');
    expect((await runIn(folder, ...args, '--ignore-key', 'params')).out).toContain('explains all 3 events');
  });

  it('a folder with files is left alone', async () => {
    const folder = folderWith({ 'M.tla': moduleOf(queueSpec) });
    const { code, error } = await runIn(folder, 'trace', 'generate', 'M.tla', '-o', '.');
    expect([code, readdirSync(folder)]).toEqual([1, ['M.tla']]);
    expect(error).toContain('. is not empty.');
  });

  it.each([
    [['--format', 'json'], '--format: expected steps or itf, not json'],
    [['--quint'], '--quint needs --format itf'],
    [['--json-meta'], '--json-meta needs --format itf'],
    [['--format', 'itf', '--json-meta', '--quint'], '--json-meta cannot be combined with --quint'],
    [['--seed', '2'], '--seed needs --walks N'],
    [['--step', 'Psuh'], '--step: M has no action or label Psuh. Did you mean Push?'],
    [['--max-transitions', '27'], 'M has more than 27 transitions.'],
    [['--strict'], '--strict is not an option of trace generate.'],
  ])('%j writes nothing, and says why', async (flags, message) => {
    const { code, error, names } = await generate(queueSpec, ...flags);
    expect([code === 0, names]).toEqual([false, []]);
    expect(error).toContain(message);
  });
});
