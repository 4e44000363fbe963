import { describe, expect, it } from 'vitest';
import type { CheckReport } from '../../../checker/index.ts';
import type { Surroundings } from '../../../runtime/tla/index.ts';
import { checked } from '../checked.ts';

const tla = String.raw;

/** Files and environment variables in one record. */
type World = Readonly<Record<string, string>>;
type Saved = readonly Uint8Array[];

function surroundingsOf(world: World): Surroundings {
  const files = { ...world };
  return {
    readText: (path) => files[path],
    writeText: (path, text) => void (files[path] = text),
    environment: () => world,
    milliseconds: () => 0,
  };
}

/** Reads `input` in the step from state 1 only. */
const specOf = (input: string): string => tla`---- MODULE Spec ----
EXTENDS Naturals, Sequences, TLC, Json, CSV, IOUtils
VARIABLE x
Text == [format |-> "TXT", charset |-> "UTF-8"]
Init == x = 0
Next == x < 20000 /\ x' = x + 1 /\ (x = 1 => ToString(${input}) # "")
====`;

async function search(
  input: string,
  world: World,
  resumed?: Saved,
  stops = resumed === undefined,
): Promise<CheckReport & { saved: Saved }> {
  const saved: Uint8Array[] = [];
  const report = await checked(specOf(input), 'CHECK_DEADLOCK FALSE', {
    surroundings: surroundingsOf(world),
    ...(stops ? { signal: AbortSignal.abort() } : {}),
    checkpoint: {
      resumed: resumed?.values(),
      save: async (pieces) => {
        for await (const piece of pieces) saved.push(piece.slice());
      },
    },
  });
  return { ...report, saved };
}

describe('a saved search', () => {
  it.each([
    ['JsonDeserialize("in")', 'the file in', { in: '1' }, { in: '2' }],
    ['ndJsonDeserialize("in")', 'the file in', { in: '1\n' }, {}],
    ['CSVRead(<<"a">>, ",", "in")', 'the file in', { in: '1\n' }, { in: '1\n2\n' }],
    ['Deserialize("in", Text)', 'the file in', {}, { in: 'new' }],
    ['IOEnv.SIZE', 'the environment variable SIZE', { SIZE: '1' }, { SIZE: '2' }],
    [tla`"SIZE" \in DOMAIN IOEnv`, 'the environment variable SIZE', {}, { SIZE: '2' }],
    [tla`"NODE" \o ToString(x) \in DOMAIN IOEnv`, 'the environment variable NODE1', { NODE1: '' }, {}],
  ])('that read %s resumes only on the same input', async (input, name, before, after) => {
    const { saved, distinct } = await search(input, before);
    expect(distinct).toBeGreaterThan(2);
    expect(await search(input, before, saved)).toMatchObject({ result: 'ok', distinct: 20001 });
    await expect(search(input, after, saved)).rejects.toThrow(`${name} has changed`);
  });

  it('remembers what it read before an earlier save', async () => {
    const first = await search('IOEnv.SIZE', { SIZE: '1' });
    const second = await search('IOEnv.SIZE', { SIZE: '1' }, first.saved, true);
    await expect(search('IOEnv.SIZE', { SIZE: '2' }, second.saved)).rejects.toThrow('SIZE has changed');
  });

  it.each([
    ['IOEnv.SIZE', []],
    ['DOMAIN IOEnv', [expect.stringContaining('assumed to have no effect')]],
  ])('that read %s resumes in another shell', async (input, notes) => {
    const { saved } = await search(input, { SIZE: '1', SHELL_ID: '1' });
    const report = await search(input, { SIZE: '1', SHELL_ID: '2' }, saved);
    expect([report.result, report.notes.slice(0, -1)]).toEqual(['ok', notes]);
  });

  it('of an earlier version resumes with a caveat', async () => {
    const [head, ...rest] = (await search('IOEnv.SIZE', { SIZE: '1' })).saved;
    const fields = { ...(JSON.parse(new TextDecoder().decode(head)) as object), inputs: undefined };
    const earlier = [new TextEncoder().encode(JSON.stringify(fields)), ...rest];
    expect((await search('IOEnv.SIZE', { SIZE: '1' }, earlier)).notes[0]).toContain(
      'does not record the files',
    );
  });
});
