import { describe, expect, it } from 'vitest';
import type { CheckReport } from '../../checker/index.ts';
import type { Plain, StoredState } from '../../runtime/index.ts';
import { itInBulk } from '../bulk.ts';
import { checkIn, folderWith } from './deployment-fixture.ts';

type Fields = Readonly<Record<string, Plain>>;
type Conversion = (fields: Fields) => Fields;

const keyed = 'NewTaskWithKey({Ok(1), Failed("timeout")}, "key")';
const input = '[key |-> self, amount |-> amount]';
const order = (body: string): string => `archetype A(ref charge, ref clock, amount) variables r; { ${body} }
  process (P = "a") == instance A(${keyed}, NewClock(1), 5) mapping @1 via Task mapping @2 via Clock;`;
const withRetry = order(`pay: call Retry(ref charge, ref clock, ${input}, 2, 1, ref r); paid: skip;`);
const withLoop = order(`pay: charge := ${input}; wait: r := charge; if (~r.ok) { goto pay; }`);
const inCents = [', 5)', ', 500)'] as const;

const same: Conversion = (fields) => fields;
const times =
  (factor: number): Conversion =>
  (fields) => ({ ...fields, amount: factor * Number(fields['amount']) });

function migrating(
  folder: string,
  ofVariables: Conversion,
  ofInput: Conversion,
  ...invariants: readonly string[]
): Promise<CheckReport> {
  const migrate = (stored: StoredState): StoredState => ({
    ...stored,
    variables: ofVariables(stored.variables),
    calls: stored.calls.map((call) => ({
      ...call,
      variables: { ...call.variables, input: ofInput(call.variables['input'] as Fields) },
    })),
  });
  return checkIn(folder, { deadlock: false, invariants }, { fromVersion: 1, version: 2, migrate });
}

describe("the migration of a task's input", () => {
  it('passes the migrate that converts the input inside Retry', async () => {
    const once =
      'Len(Effects(charge)) <= 1 /\\ \\A i \\in DOMAIN Effects(charge) : Effects(charge)[i].input.amount = 500';
    const { message } = await migrating(folderWith(withRetry, inCents), times(100), times(100), once);
    expect(message).toBe('Nothing wrong was found across the deployment');
  });

  it.each([
    ['forgets the input', keyed, same],
    ['gives the input another factor', keyed, times(10)],
    ['forgets the input of a task without a key', 'NewTask({Ok(1)})', same],
  ])('fails a migrate that %s', async (_, task, ofInput) => {
    const report = await migrating(folderWith(withRetry.replace(keyed, task), inCents), times(100), ofInput);
    expect(report.result).toBe('error');
    expect(report.message).toMatch(/call of Retry for charge has the input .*would pass \[amount \|-> 500,/);
  });

  it('fails a wrong factor that migrate applies everywhere', async () => {
    const { message, notes } = await migrating(folderWith(withRetry, inCents), times(10), times(10));
    expect(message).toContain('the same key, but different inputs');
    expect(notes.join()).toContain('which the new spec never gives by itself');
  });

  it('passes the right migrate of a spec that repeats the task itself', async () => {
    expect((await migrating(folderWith(withLoop, inCents), times(100), same)).result).toBe('ok');
  });

  it('still fails a new spec that repeats a key with another input', async () => {
    const { message } = await migrating(folderWith(withLoop, ['|-> amount', '|-> amount + 1']), same, same);
    expect(message).toContain('the same key, but different inputs');
  });

  it('lets Retry keep an earlier price, and says so in its verdict', async () => {
    expect(
      await migrating(folderWith(withRetry, ['|-> amount', '|-> amount + 1']), same, same),
    ).toMatchObject({
      result: 'ok',
      message: expect.stringContaining('It assumes that the task charge takes old inputs'),
    });
  });

  itInBulk('needs a new field inside Retry too', async () => {
    const folder = folderWith(withRetry, ['|-> amount', '|-> amount, unit |-> "EUR"']);
    expect((await migrating(folder, same, (fields) => ({ ...fields, unit: 'EUR' }))).result).toBe('ok');
    expect((await migrating(folder, same, same)).result).toBe('error');
  });

  itInBulk('follows a renamed variable into the input', async () => {
    const renamed: Conversion = ({ amount, ...others }) => ({ ...others, cents: 100 * Number(amount) });
    for (const spec of [withRetry, withLoop])
      expect((await migrating(folderWith(spec, inCents, ['amount', 'cents']), renamed, renamed)).result).toBe(
        'ok',
      );
  });

  itInBulk('counts a call under a migrated key as a second effect', async () => {
    const folder = folderWith(withRetry, ['key |-> self', 'key |-> "b"']);
    const report = await migrating(
      folder,
      same,
      (fields) => ({ ...fields, key: 'b' }),
      'Len(Effects(charge)) <= 1',
    );
    expect(report.result).toBe('invariant');
  });

  itInBulk('converts the effects of a task in a map', async () => {
    const folder = folderWith(
      `archetype A(ref charge[_], amount) variables r; {
        pay: charge[self] := ${input}; wait: r := charge[self]; if (~r.ok) { goto pay; } }
      variables tasks = [id \\in {"a", "b"} |-> ${keyed}];
      process (P \\in {"a", "b"}) == instance A(ref tasks[_], 5) mapping tasks[_] via Task;`,
      inCents,
    );
    expect((await migrating(folder, times(100), same)).result).toBe('ok');
  });
});
