/** A spec for the tests of instances, and a node on a manual clock that runs it. */
import * as rt from '../../../../runtime/index.ts';
import { ManualClock } from '../../../../runtime/testing/index.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle, testNode } from '../fixtures.ts';

const text = `---- MODULE shop ----
  EXTENDS Naturals, Sequences, TLC
  CONSTANT Patience
  Request == [op : {"get", "pay", "divide", "grow", "hold", "end"}]
  (* --mpcal shop {
    procedure Pay(ref work, amount) {
      ask: work := amount;
      hear: with (result = work) { assert result.ok \\/ result.error = "interrupted"; return; }
    }
    procedure Hold(held) { hold: await FALSE; return; }
    \\* @values AOrder.order: [cents : Nat]
    \\* @reads AOrder.api: [id : Nat, request : Request]
    archetype AOrder(ref api, ref pay, ref clock, order)
      variables since = 0, paid = 0, share = 100 \\div order.cents, any = {};
    {
      arm: since := clock;
      wait: while (TRUE) {
        either {
          with (c = api) {
            if (c.request.op # "hold") { api := [id |-> c.id, reply |-> paid]; };
            if (c.request.op = "pay") { goto charge; }
            else if (c.request.op = "divide") { share := 100 \\div paid; }
            else if (c.request.op = "grow") { any := [n \\in Nat |-> paid]; }
            else if (c.request.op = "end") { goto Done; };
          };
        } or { await clock >= since + Patience; goto Done; };
      };
      charge: call Pay(ref pay, order.cents);
      count: paid := paid + 1; goto wait;
    }
    archetype ATake(ref stock, ref own) { take: await stock > 0; stock := stock - 1; own := 1; }
    archetype AKeep(ref api, ref own) { keep: with (c = api) { api := [id |-> c.id, reply |-> own]; }; }
    archetype AFan(ref work[_]) { one: work[1] := 1; two: await work[1].ok; }
    archetype ATally(ref api, ref tallies[_]) { add: tallies[self] := 1; hear: await api.request; }
    archetype ANest(levels) variables deep = <<>>; {
      wrap: while (levels > 0) { deep := <<deep>>; levels := levels - 1; };
      pass: call Hold(deep);
    }
  } *)
  ====`;

type Factory = (bindings: { self: rt.Plain; params: object }) => rt.MPCalContext;
export const spec = (await loadCompiled('shop', text)) as Record<
  `newA${'Order' | 'Take' | 'Keep' | 'Fan' | 'Tally' | 'Nest'}`,
  Factory
> & {
  Request: rt.Schema<{ op: string }>;
};

export const day = 86_400_000;

/** A storage that outlives its nodes. */
export function lasting(): rt.MemoryStorage {
  return Object.assign(rt.newMemoryStorage(), { close: () => Promise.resolve() });
}

export interface Payment {
  readonly id: string | number;
  readonly signal: AbortSignal;
  readonly end: () => void;
}

export async function openShop(storage: rt.Storage = lasting(), options: object = {}, now = 0) {
  const clock = new ManualClock();
  const failures: [id: string | number, message: string][] = [];
  const payments: Payment[] = [];
  clock.advance(now);
  const environment = { ...rt.nodeEnvironment(), clock };
  const node = await testNode({ storage, environment });
  const { warnings } = node;
  const untyped = { constants: { Patience: day } };
  const orders = await node.instances('order', spec.newAOrder, {
    ...untyped,
    params: (id) => ({
      api: node.endpoint(spec.Request),
      pay: node.task((_, signal) => new Promise<void>((end) => payments.push({ id, signal, end }))),
      clock: node.clock,
    }),
    onFailure: (id, error) => failures.push([id, error.message]),
    ...options,
  });
  const pass = async (milliseconds: number): Promise<void> => {
    await settle();
    clock.advance(milliseconds);
    await settle();
  };
  await pass(0);
  return {
    node,
    orders,
    storage,
    warnings,
    failures,
    payments,
    pass,
    start: (id: string | number, cents = 5) => orders.start(id, { order: { cents } }),
    ask: (id: string | number, op: string, signal?: AbortSignal) =>
      orders.call(id, 'api', { op }, { signal }),
    statusOf: async (id: string | number) => (await orders.get(id))?.status,
    inMemory: () => node.inspect().length,
  };
}
