import { describe, expect, it } from 'vitest';
import { checkModel, memorySurroundings, prepareModel, simulateModel } from '../../checker/index.ts';
import type { PreparedModel, SpecTexts } from '../../checker/index.ts';
import { Source } from '../../compiler/index.ts';

function prepared(body: string, texts: Partial<SpecTexts> = {}): PreparedModel {
  const { value, diagnostics } = prepareModel({
    source: new Source('m.tla', `---- MODULE m ----\nEXTENDS Naturals, TLC, Json\n${body}\n====`),
    findModule: () => undefined,
    config: undefined,
    deadlock: false,
    ...texts,
  });
  expect(diagnostics).toEqual([]);
  return value as PreparedModel;
}

/** Long enough for the search to pause, so that another one runs in between. */
const counter = "VARIABLE x\nInit == x = 0\nNext == x < 3000 /\\ x' = x + 1";

describe('runs in one process', () => {
  it('two checks at once keep their own registers', async () => {
    const body = `CONSTANT Limit\nASSUME TLCSet(1, Limit)\n${counter}\nInv == x < TLCGet(1)`;
    const checks = [2999, 9999].map((limit) =>
      checkModel(prepared(body, { constants: [`Limit=${limit}`], invariants: ['Inv'] })),
    );
    expect((await Promise.all(checks)).map(({ report }) => report.result)).toEqual(['invariant', 'ok']);
  });

  it('two checks at once read their own files', async () => {
    const body = `${counter}\nInv == x = 2999 => JsonDeserialize(ToString(x)).ok`;
    const checks = ['false', 'true'].map((ok) => {
      const surroundings = memorySurroundings(new Map([['2999', `{"ok": ${ok}}`]]));
      return checkModel(prepared(body, { surroundings, invariants: ['Inv'] }));
    });
    expect((await Promise.all(checks)).map(({ report }) => report.result)).toEqual(['invariant', 'ok']);
  });

  it('a later check reads a file again', async () => {
    const files = new Map([['f', '{"ok": true}']]);
    const texts = { surroundings: memorySurroundings(files) };
    const body = 'ASSUME JsonDeserialize("f").ok';
    expect((await checkModel(prepared(body, texts))).report.result).toBe('ok');
    files.set('f', '{"ok": false}');
    expect((await checkModel(prepared(body, texts))).report.result).toBe('assumption');
  });

  it('runs of one model take turns, and each prints to its own onPrint', async () => {
    const model = prepared(
      `ASSUME TLCSet(1, 0)\n${counter}\nInv == TLCSet(1, TLCGet(1) + 1) /\\ (x = 3000 => PrintT(TLCGet(1)))`,
      {
        invariants: ['Inv'],
      },
    );
    const checked: string[] = [];
    const walked: string[] = [];
    await Promise.all([
      checkModel(model, { onPrint: (line) => checked.push(line) }),
      simulateModel(model, { walks: 1, depth: 5000, seed: 1, onPrint: (line) => walked.push(line) }),
    ]);
    expect([checked, walked]).toEqual([['3001'], ['3001']]);
  });

  it('a trace expression overflows where an invariant does', async () => {
    const model = prepared(counter, { invariants: ['x < 1'] });
    const { report } = await checkModel(model, { traceExpressions: ['x + 2147483647'] });
    expect(report.trace?.states[1]?.expressions[0]).toMatchObject({
      error: expect.stringContaining('Overflow') as string,
    });
  });

  it('a check without optimisations finds the same states', async () => {
    const { report } = await checkModel(prepared(counter, { optimize: false }));
    expect(report).toMatchObject({ result: 'ok', distinct: 3001 });
  });
});
