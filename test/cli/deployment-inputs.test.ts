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
const inOneStep = withRetry.replace('pay:', 'pay: amount := 5;');
const withFee = withRetry.replace('|-> amount', '|-> amount, fee |-> 1');
const inCents = [', 5)', ', 500)'] as const;

const same: Conversion = (fields) => fields;
const renamed: Conversion = ({ amount, ...others }) => ({ ...others, cents: 100 * Number(amount) });
const times =
  (factor: number): Conversion =>
  (fields) => ({ ...fields, amount: factor * Number(fields['amount']) });

function migration(ofVariables: Conversion, ofInput: Conversion): (stored: StoredState) => StoredState {
  return (stored) => ({
    ...stored,
    variables: ofVariables(stored.variables),
    calls: stored.calls.map((call) => ({
      ...call,
      variables: { ...call.variables, input: ofInput(call.variables['input'] as Fields) },
    })),
  });
}

function migrating(
  folder: string,
  ofVariables: Conversion,
  ofInput: Conversion,
  ...invariants: readonly string[]
): Promise<CheckReport> {
  const migrate = migration(ofVariables, ofInput);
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

  it('names a converted input that the new spec never gives by itself', async () => {
    const { message } = await migrating(folderWith(withRetry, inCents), times(10), times(10));
    expect(message).toContain('It assumes that migrate converts the inputs of the task charge correctly');
    expect(message).toMatch(/becomes \[amount \|-> 50, .*which the new spec never gives by itself/);
  });

  it('fails a wrong factor if an invariant states the amount', async () => {
    const right = '\\A i \\in DOMAIN Effects(charge) : Effects(charge)[i].input.amount = 500';
    const report = await migrating(folderWith(withRetry, inCents), times(10), times(10), right);
    expect(report.result).toBe('invariant');
  });

  it.each([
    ['the model lacks the converted amount', withRetry, []],
    ['the step of the call sets the variable', inOneStep, [[':= 5', ':= 500']]],
    ['the price changes too', withRetry, [inCents, ['|-> amount', '|-> amount + 1']]],
    ['another field changes too', withFee, [inCents, ['fee |-> 1', 'fee |-> 2']]],
  ] as const)('tells a right migrate from a forgetful one if %s', async (_, spec, edits) => {
    const folder = folderWith(spec, ...edits);
    expect((await migrating(folder, times(100), times(100))).result).toBe('ok');
    expect((await migrating(folder, times(100), same)).message).toContain('from a wrong state');
  });

  it('finds the call behind a new step', async () => {
    const folder = folderWith(withRetry, inCents, ['pay:', 'vet: skip; log: skip; pay:']);
    const checked = (ofInput: Conversion): Promise<CheckReport> => {
      const migrate = (stored: StoredState): StoredState => ({
        ...migration(times(100), ofInput)(stored),
        label: stored.label === 'pay' ? 'vet' : stored.label,
      });
      return checkIn(folder, { deadlock: false }, { fromVersion: 1, version: 2, migrate });
    };
    expect((await checked(times(100))).message).toBe('Nothing wrong was found across the deployment');
    expect((await checked(same)).message).toContain('from a wrong state');
  });

  it('says so if the new spec has no call to compare an input with', async () => {
    const refund = 'call Retry(ref charge, ref clock, [key |-> "refund"], 1, 1, ref r);';
    const spec = withRetry.replace('paid: skip;', `paid: ${refund} last: goto pay;`);
    const folder = folderWith(spec, ['pay: call', 'pay: goto paid; late: call'], ['goto pay;', 'goto late;']);
    expect(await migrating(folder, same, same)).toMatchObject({
      result: 'ok',
      message: expect.stringContaining('no call of the new spec was found to compare it with'),
    });
  });

  it('lets migrate convert an earlier price that the spec had as a literal, and says so', async () => {
    const folder = folderWith(withRetry.replace('|-> amount', '|-> 5'), ['|-> 5', '|-> 700']);
    expect(await migrating(folder, same, times(100))).toMatchObject({
      result: 'ok',
      message: expect.stringContaining('It assumes that migrate converts the inputs of the task charge'),
    });
  });

  it('lets migrate change a price only before the call, and says so', async () => {
    const migrate = (stored: StoredState): StoredState =>
      stored.label === 'pay' ? { ...stored, variables: { ...stored.variables, amount: 6 } } : stored;
    const folder = folderWith(withRetry, [', 5)', ', 6)']);
    expect(await checkIn(folder, { deadlock: false }, { fromVersion: 1, version: 2, migrate })).toMatchObject(
      {
        result: 'ok',
        message: expect.stringContaining('It assumes that the task charge takes old inputs'),
      },
    );
  });

  it('tells a right migrate from a forgetful one if a renamed variable gets a new formula', async () => {
    const folder = folderWith(
      withRetry,
      inCents,
      ['clock, amount', 'clock, cents'],
      ['|-> amount', '|-> cents + 1'],
    );
    expect((await migrating(folder, renamed, times(100))).result).toBe('ok');
    expect((await migrating(folder, renamed, same)).message).toContain('from a wrong state');
  });

  it('names an input that keeps a value which migrate changes in a variable', async () => {
    const { message } = await migrating(folderWith(inOneStep), times(100), same);
    expect(message).toContain('although migrate changes amount from 5 to 500');
  });

  it('names an old input if migrate converts nothing', async () => {
    const { message } = await migrating(folderWith(withRetry, inCents), same, same);
    expect(message).toMatch(/takes old inputs: the input \[amount \|-> 5, .* stays/);
  });

  itInBulk('passes the migrate that drops a field, and fails the one that keeps it', async () => {
    const folder = folderWith(withFee, [', fee |-> 1', '']);
    expect((await migrating(folder, same, ({ fee: _, ...others }) => others)).result).toBe('ok');
    expect((await migrating(folder, same, same)).result).toBe('error');
  });

  itInBulk('converts the effects of a loop whose first step sets the variable', async () => {
    const spec = order(`pay: amount := 5; charge := ${input};
      wait: r := charge; again: if (~r.ok) { charge := ${input}; goto wait; }`);
    expect((await migrating(folderWith(spec, [':= 5', ':= 500']), times(100), same)).result).toBe('ok');
  });

  it('passes the right migrate of a spec that repeats the task itself', async () => {
    expect((await migrating(folderWith(withLoop, inCents), times(100), same)).result).toBe('ok');
  });

  it('still fails a new spec that repeats a key with another input', async () => {
    const { message } = await migrating(folderWith(withLoop, ['|-> amount', '|-> amount + 1']), same, same);
    expect(message).toContain('the same key, but different inputs');
  });

  it('does not let a converted amount excuse another payee', async () => {
    const spec = withLoop.replace('|-> amount', '|-> amount, to |-> "acme"');
    const { message } = await migrating(folderWith(spec, inCents, ['"acme"', '"other"']), times(100), same);
    expect(message).toContain('the same key, but different inputs');
  });

  it('says so if a repeated input changes by migrate and by a new formula', async () => {
    const folder = folderWith(withLoop.replace('|-> amount', '|-> amount + 1'), inCents, ['+ 1', '+ 200']);
    expect((await migrating(folder, times(100), same)).message).toContain('partly by the new spec');
  });

  it('fails a migrate that also multiplies a field that has not changed', async () => {
    const withWrongFee: Conversion = (fields) => ({ ...times(100)(fields), fee: 100 });
    const { message } = await migrating(folderWith(withFee, inCents), times(100), withWrongFee);
    expect(message).toContain('from a wrong state');
  });

  it('passes a right migrate if both models set the variable to one small amount', async () => {
    expect((await migrating(folderWith(inOneStep), times(100), times(100))).result).toBe('ok');
  });

  it('follows a variable into a sequence', async () => {
    const folder = folderWith(inOneStep.replace('|-> amount', '|-> <<amount>>'), [':= 5', ':= 500']);
    const converted: Conversion = (fields) => ({ ...fields, amount: [500] });
    expect((await migrating(folder, times(100), converted)).result).toBe('ok');
    expect((await migrating(folder, times(100), same)).message).toContain('from a wrong state');
  });

  it('says that an input can take effect again under a migrated key', async () => {
    const folder = folderWith(withRetry, ['key |-> self', 'key |-> "b"']);
    const { message } = await migrating(folder, same, (fields) => ({ ...fields, key: 'b' }));
    expect(message).toContain('under its new key it can take effect a second time');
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
    expect((await migrating(folder, same, (fields) => ({ ...fields, unit: 'USD' }))).result).toBe('error');
  });

  itInBulk('follows a renamed variable into the input', async () => {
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
