/** A node with instances in every status, for the tests of `state` and of the metrics. */
import type { NodeOptions, Plain } from '../../runtime/index.ts';
import { testNode } from '../runtime/node/fixtures.ts';
import type { Factory } from '../runtime/node/fixtures.ts';
import { loadCompiled } from '../specs/compiled-spec.ts';
import { eventually } from '../waiting.ts';

export const text = `---- MODULE shop ----
EXTENDS Naturals, TLC
(* --mpcal shop {
  archetype AOrder(ref clock, ref work, plan, due) {
    first: assert plan # "fail"; if (plan = "finish") { goto Done } else if (plan = "work") { work := 1; goto busy };
    wait: await clock >= due; goto Done;
    busy: await work.ok;
  }
} *)
====`;

const { newAOrder } = (await loadCompiled('shop', text)) as { newAOrder: Factory };
export const due = Date.UTC(2131, 0, 1);

export async function shop(options: NodeOptions<Plain>) {
  const node = await testNode(options);
  const open = async (name: string, plans: Readonly<Record<string, string>>) => {
    const instances = await node.instances(
      name,
      newAOrder as never as (bindings: {
        self: string;
        params: { plan: string; due: number };
      }) => ReturnType<Factory>,
      {
        params: () => ({ clock: node.clock, work: node.task(() => new Promise<number>(() => {})) }),
      },
    );
    await Promise.all(Object.entries(plans).map(([id, plan]) => instances.start(id, { plan, due })));
    const busy = Object.values(plans).filter((plan) => plan === 'work').length;
    await eventually(async () => (await instances.counts()).running === busy);
    return instances;
  };
  const orders = await open('order', { a: 'wait', b: 'fail', c: 'finish', d: 'work', e: 'wait' });
  await orders.stop('e');
  return { node, open, orders };
}
