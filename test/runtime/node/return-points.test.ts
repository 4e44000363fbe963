import { describe, expect, it, vi } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import type { DurableStateOptions, MPCalProcTable } from '../../../runtime/kernel/index.ts';
import { StateKeeper } from '../../../runtime/kernel/durable-state/keeper.ts';
import { oneIn } from '../../bulk.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { settle, testNode } from './fixtures.ts';
import type { Factory } from './fixtures.ts';

type Module = { newA: Factory; procTable: MPCalProcTable };
const modules = new Map<string, Promise<unknown>>();

/** `a:pay` calls `Do` with "pay" at the label a. The part after a bar is the body of `Outer`. */
async function moduleOf(code: string, isOld: boolean): Promise<Module> {
  const [main, outer = 'o: return;'] = code
    .replace(/(\w+):(\w+)/g, '$1: call Do(ref work, "$2");')
    .split('|');
  const text = `---- MODULE steps ----
    (* --mpcal steps {
      procedure Do(ref task, input) { ask: task := input; hear: with (r = task) { return; } }
      procedure Outer(ref work) { ${outer} }
      archetype A(ref work, ref other) { ${main} }
    } *)
    ====${isOld ? '=' : ''}`;
  if (!modules.has(text)) modules.set(text, loadCompiled('steps', text));
  const module = (await modules.get(text)) as Module;
  if (isOld) for (const procedure of module.procTable) Reflect.deleteProperty(procedure, 'callers');
  return module;
}

interface Options extends DurableStateOptions {
  /** The part that comes from an earlier release. */
  readonly old?: 'state' | 'module';
  readonly isAliased?: boolean;
}

/** Each program but the last stops in its first task. Returns the tasks of the last, its refusal and its warnings. */
async function deploy(
  programs: readonly string[],
  { old, isAliased, ...options }: Options = {},
): Promise<string> {
  const storage = Object.assign(rt.newMemoryStorage(), { close: () => Promise.resolve() });
  const seen: string[] = [];
  for (const [number, code] of programs.entries()) {
    const { newA } = await moduleOf(code, old === 'module');
    const spy = vi.spyOn(StateKeeper.prototype, 'sitesOf');
    if (old === 'state' && number === 0) spy.mockReturnValue(undefined as never);
    const node = await testNode({ storage });
    const act = async (input: unknown): Promise<number> =>
      number === programs.length - 1 ? seen.push(String(input)) : new Promise(() => undefined);
    const work = node.task(act);
    const params = { work, other: isAliased === true ? work : node.task(act) };
    node
      .run(newA, { params, durable: number === 0 || options })
      .catch((error: rt.StoredStateError) => seen.push(`refused: ${error.differences.join()}`));
    await settle();
    await node.close();
    spy.mockRestore();
    // other-spec.test.ts has the warning that every changed spec gets.
    for (const { message } of node.warnings) if (message.includes('not verified')) seen.push('warned');
  }
  return seen.join(' ');
}

const plain = 'a:pay c:ship';
const added = 'a:pay b:screen c:ship';
const nested = 'm: call Outer(ref work); n:end |';
const unnamed = (code: string): string => code.replace(/(\w):\w+/g, '$1: call Do(ref work, 1);');

describe('a stored return point', () => {
  it.each(
    oneIn(3, [
      ['a step follows the call', plain, added],
      ['the calls swap places', plain, 'c:ship a:pay'],
      ['a step follows the last call', 'a:pay', plain],
      ['the calls swap labels', plain, 'a:ship c:pay'],
      ['the call is edited too', plain, 'a:bill b:screen c:ship'],
      ['a step follows in a procedure', `${nested} ${plain} return;`, `${nested} ${added} return;`],
      ['a step follows a tail call', `${nested} a:pay return;`, `${nested} ${plain} return;`],
      ['the call takes another task', plain, 'a: call Do(ref other, "pay"); c:ship'],
      ['the call is gone', plain, 'a: skip; c:ship'],
    ] as const),
  )('is refused if %s', async (_, from, to) => {
    expect(await deploy([from, to])).toMatch(/^refused: its call of Do returns to \w+ of \w+, but /);
    for (const old of [undefined, 'state'] as const)
      expect(await deploy([from, from], { ...(old && { old }) })).not.toMatch(/refused|warned/);
  });

  it.each(oneIn(3, ['renamed:pay c:ship', 'a:bill c:ship', 'first:greet a:pay c:ship']))(
    'is used in %s',
    async (to) => {
      expect(await deploy([plain, to])).toBe('ship');
    },
  );

  it('is refused if one of two equal calls in a section has another', async () => {
    const call = 'call Do(ref work, 1); goto';
    const code = (next: string): string =>
      `a: if (1 = 2) { ${call} c; } else { ${call} ${next}; }; b:screen c:ship`;
    expect(await deploy([code('c'), code('b')])).toMatch(/^refused/);
    expect(await deploy([code('b'), code('b')])).toBe('screen ship');
  });

  it('must be set or confirmed by migrate', async () => {
    const by = (migrate: NonNullable<Options['migrate']>): Promise<string> =>
      deploy([plain, added], { migrate });
    expect(await by((stored) => stored)).toBe(
      'refused: its call of Do returns to c of A, but now b follows the call at A.a',
    );
    expect(await by((stored) => ({ ...stored, label: 'b' }))).toBe('screen ship');
    expect(
      await by((stored) => ({ ...stored, calls: stored.calls.map((call) => ({ ...call, sites: [] })) })),
    ).toBe('ship warned');
  });

  it('of an earlier release is refused, or else the node warns', async () => {
    expect(await deploy([plain, added], { old: 'state' })).toMatch(/^refused/);
    expect(await deploy([plain, added].map(unnamed), { old: 'state' })).toBe('1 warned');
    expect(await deploy([plain, plain], { old: 'state', isAliased: true })).toBe('ship');
    expect(await deploy([plain, plain], { old: 'module' })).toBe('ship');
    expect(await deploy([plain, added], { old: 'module' })).toBe('ship warned');
  });
});

it('a node warns if migrate drops a task, unless it also moves the label', async () => {
  const at = (label: string): Promise<string> =>
    deploy([plain, plain], {
      version: 2,
      migrate: (stored) => ({
        ...stored,
        tasks: [],
        calls: stored.calls.map((call) => ({ ...call, label })),
      }),
    });
  expect([await at('hear'), await at('ask')]).toEqual(['warned', 'pay ship']);
});
