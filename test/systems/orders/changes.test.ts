/** Ten changes of the order service. Each is checked, and then deployed over stored orders. */
import { describe, expect, it } from 'vitest';
import { checkModel, prepareModel, SpecProblem } from '../../../checker/index.ts';
import type { CheckReport, SpecTexts } from '../../../checker/index.ts';
import { Source } from '../../../compiler/index.ts';
import type { Command } from '../../../generated/orders/orders.ts';
import * as rt from '../../../runtime/index.ts';
import type { DurableStateOptions, StoredState } from '../../../runtime/kernel/index.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { oneIn, sized } from '../../bulk.ts';
import { settle, testNode } from '../../runtime/node/fixtures.ts';
import type { Factory } from '../../runtime/node/fixtures.ts';
import { edited, loadCompiled, specText } from '../../specs/compiled-spec.ts';

const original = edited(
  specText('orders/orders.tla'),
  '====',
  'RightAmount == \\A id \\in Ids : \\A e \\in EffectsOf(charge[id]) \\cup EffectsOf(refund[id]) : e.input.order.cents = 100\n====',
);
const changed = (...edits: (readonly [string, string])[]): string =>
  edits.reduce((text, edit) => edited(text, ...edit), original);
const between = (from: string, to: string): string =>
  original.slice(original.indexOf(from), original.indexOf(to));

const charging = between('    pay:', '    paid:');
const waiting = between('    paid:', '    send:');
const confirmedFirst = changed([
  charging + waiting,
  `open: state := "paid"; deadline := clock + Patience;\n${waiting}${edited(charging, 'state := "paid"; deadline := clock + Patience;', 'skip;')}`,
]);
const inMills = changed(
  ['AOrder.order: Order', 'AOrder.order: [item: STRING, mills: Nat]'],
  ['cents |-> 100]', 'mills |-> 1000]'],
).replaceAll('order |-> order]', 'order |-> [item |-> order.item, cents |-> order.mills \\div 10]]');
const screened = changed(['    charging:', '    screen: assert order.item # "";\n    charging:']);
const released = changed(
  ['deadline = 0,', 'deadline = 0, released = FALSE,'],
  ['state := "paid";', 'state := "paid"; released := TRUE;'],
  ['    send:', '    send: await released;'],
);

const setting = (values: (stored: StoredState) => StoredState['variables']): DurableStateOptions => ({
  version: 2,
  migrate: (stored) => ({ ...stored, variables: { ...stored.variables, ...values(stored) } }),
});
/** The tasks still take cents. A wrong factor reaches their inputs too, so that only an invariant can show it. */
const millsPerCent = (factor: number): DurableStateOptions => ({
  version: 2,
  migrate(stored) {
    const { item, cents } = stored.variables['order'] as Command['order'];
    const mills = cents * factor;
    const input = { key: stored.self, order: { item, cents: Math.floor(mills / 10) } };
    return {
      ...stored,
      variables: { ...stored.variables, order: { item, mills } },
      calls: stored.calls.map((call) => ({ ...call, variables: { ...call.variables, input } })),
    };
  },
});
const moving = (from: string, label: string): DurableStateOptions => ({
  version: 2,
  migrate: (stored) => (stored.label === from ? { ...stored, label } : stored),
});

/** `finding` is `ok`, `refused` or the name of a property. */
type Change = readonly [
  title: string,
  finding: string,
  from: string,
  to: string,
  options: DurableStateOptions,
];
const changes: readonly Change[] = [
  [
    'the charge moves before the confirmation',
    'NeverShippedUnpaid',
    confirmedFirst,
    original,
    moving('open', 'pay'),
  ],
  ['a new unit without migrate', 'refused', original, inMills, {}],
  ['a new unit with a wrong migrate', 'RightAmount', original, inMills, millsPerCent(1)],
  ['a step after a call, without migrate', 'refused', original, screened, {}],
  [
    'a new flag that migrate never sets',
    'OrdersEnd',
    original,
    released,
    setting(() => ({ released: false })),
  ],
  ['a new unit with the right migrate', 'ok', original, inMills, millsPerCent(10)],
  ['a step after a call, with migrate', 'ok', original, screened, moving('charging', 'screen')],
  [
    'a new flag that migrate derives',
    'ok',
    original,
    released,
    setting(({ variables }) => ({ released: variables['state'] !== 'charging' })),
  ],
  ['a renamed label', 'ok', original, changed(['    paid:', '    waiting:']), moving('paid', 'waiting')],
  [
    'one more attempt, and a step before a call',
    'ok',
    original,
    changed(
      ['Attempts, Pause, ref', 'Attempts + 1, Pause, ref'],
      ['    send:', '    pack: skip;\n    send:'],
    ),
    { version: 2, migrate: (stored) => stored },
  ],
];

async function checked(text: string, deployment?: SpecTexts['deployment']): Promise<CheckReport> {
  const { value, diagnostics } = prepareModel({
    source: new Source('orders.tla', text),
    findModule: () => undefined,
    deployment,
    config: new Source('LIVE.cfg', specText('orders/models/LIVE.cfg')),
    invariants: ['RightAmount'],
    constants: ['EndOfTime = 3'],
    durable: ['AOrder'],
    restarts: text === original ? sized(0, 1) : 0,
  });
  if (value === undefined) throw new SpecProblem(diagnostics);
  return (await checkModel(value)).report;
}

const modules = new Map<string, Promise<unknown>>();
const actions = ['charge', 'ship', 'refund'];
/** An id says which signal its order gets from the first program, and how the provider treats it there. */
const ids = ['silent', 'confirm', 'cancel'].flatMap((signal) =>
  ['works', ...actions.flatMap((action) => [`${action} hangs`, `${action} fails`])].map(
    (fate) => `${signal} ${fate}`,
  ),
);

/** Leaves orders at every wait of the first program, and ends them with the second. Returns what went wrong. */
async function deployed(from: string, to: string, options: DurableStateOptions): Promise<readonly string[]> {
  const storage = Object.assign(rt.newMemoryStorage(), { close: () => Promise.resolve() });
  const clock = new ManualClock();
  const done = new Set<string>();
  const findings = new Set<string>();
  for (const text of [from, to]) {
    if (!modules.has(text)) modules.set(text, loadCompiled('orders', text));
    const { newAOrder } = (await modules.get(text)) as { newAOrder: Factory };
    const provide = async (action: string, { key, order }: Command): Promise<string> => {
      if (text === from && key.endsWith(`${action} fails`)) throw new Error('timeout');
      if (order.cents !== 100) findings.add('RightAmount');
      if (action === 'ship' && !done.has(`charge ${key}`)) findings.add('NeverShippedUnpaid');
      done.add(`${action} ${key}`);
      return text === from && key.endsWith(`${action} hangs`) ? new Promise(() => undefined) : 'done';
    };
    const node = await testNode({ storage, environment: { ...rt.nodeEnvironment(), clock } });
    const untyped = { constants: { Attempts: 3, Pause: 500, Patience: 60_000 } };
    const orders = await node.instances('order', newAOrder, {
      ...untyped,
      ...(text === to && options),
      params: () =>
        Object.fromEntries(
          actions.map((action) => [action, { work: (command: Command) => provide(action, command) }]),
        ),
      onFailure: (_, error) =>
        findings.add(error.message.includes('cannot resume') ? 'refused' : error.message),
    });
    for (const id of ids) {
      if (text === from) await orders.start(id, { order: { item: 'tea', cents: 100 } });
      const op = id.startsWith('cancel') ? 'cancel' : 'confirm';
      if (text === to || !id.startsWith('silent'))
        orders.call(id, 'api' as never, { op } as never).catch(() => undefined);
    }
    await settle();
    if (text === to) {
      for (const milliseconds of [1000, 1000, 100_000]) {
        clock.advance(milliseconds);
        await settle();
      }
      for (const { id, status } of await orders.list()) {
        if (status === 'running' || status === 'waiting') findings.add('OrdersEnd');
        if (status === 'finished' && done.has(`ship ${id}`) === done.has(`refund ${id}`))
          findings.add('NoMoneyKept');
      }
      expect(node.warnings.filter(({ message }) => message.includes('not verified'))).toEqual([]);
    }
    await node.close();
  }
  return findings.size === 0 ? ['ok'] : [...findings];
}

describe('a change of the order service', () => {
  it.each(oneIn(10, changes))(
    'is judged as its deployment ends: %s',
    async (_, finding, from, to, options) => {
      for (const text of sized([], finding === 'ok' ? [] : [from === original ? to : from]))
        expect((await checked(text)).result).toBe('ok');
      const report = await checked(to, {
        source: new Source('orders.tla', from),
        fromVersion: 1,
        ...options,
      });
      const verdict = report.message.includes('would refuse')
        ? 'refused'
        : (report.violated ?? report.result);
      expect([verdict, await deployed(from, to, options)], report.message).toEqual([finding, [finding]]);
    },
  );
});
