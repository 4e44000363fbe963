import { describe, expect, it } from 'vitest';
import { problems } from '../../systems/raftkvs/gateway/problems.ts';
import { runIn } from './harness.ts';

const explain = (...args: readonly string[]): ReturnType<typeof runIn> => runIn('.', 'explain', ...args);

describe('mpcal-ts explain', () => {
  it('explains a code with a wrong and a right example', async () => {
    const { code, out } = await explain('MP206');
    expect(code).toBe(0);
    expect(out).toBe(`MP206: RECURSIVE without a definition

RECURSIVE declares an operator so that its definition can refer to it. A
definition with the same name must follow in the same module or LET.

Wrong:

    RECURSIVE Sum(_)
    Total(n) == IF n = 0 THEN 0 ELSE n

Right:

    RECURSIVE Sum(_)
    Sum(n) == IF n = 0 THEN 0 ELSE n + Sum(n - 1)
`);
  });

  it('accepts a lower-case code', async () => {
    expect((await explain('mp301')).out).toMatch(/^MP301: label required\n/);
  });

  it('lists all codes by default', async () => {
    const { code, out } = await explain();
    expect(code).toBe(0);
    expect(out.split('\n')).toContain('MP201  unknown name');
  });

  it('rejects an unknown code as a usage error', async () => {
    expect(await explain('MP000')).toMatchObject({
      code: 2,
      out: '',
      error: expect.stringContaining('MP000') as string,
    });
  });

  it.each([
    ['INSTANCE_IN_DOUBT', /^INSTANCE_IN_DOUBT: Resources\n\nThe instance has left its process/],
    ['deadlock', /^DEADLOCK: Running an archetype\n[^]*it\.\s+Remedy:\s+Correct\s+the\s+spec/],
    ['MAILBOX_MISSING', /A message cannot arrive\./],
    ['OPTION_INVALID', /^OPTION_INVALID: The network; The checker\n/],
    ['not-in-domain', /An\s+index,\s+element\s+or\s+length/],
  ])('explains the error code %s', async (name, text) => {
    expect(await explain(name)).toMatchObject({ code: 0, out: expect.stringMatching(text) as string });
  });

  it.each(Object.keys(problems))('explains %s, a code of the HTTP API of raftkvs', async (name) => {
    expect(await explain(name)).toMatchObject({ code: 0 });
  });

  it('prints JSON', async () => {
    expect(JSON.parse((await explain('MP201', '--json')).out)).toMatchObject({
      code: 'MP201',
      title: 'unknown name',
      examples: { kind: 'units' },
    });
  });
});
