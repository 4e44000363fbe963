/** A CRDT counter on three replicas. A turnover is a fifth of the changes that fill a replica's log. */
import { growOnlyCounter } from '../../../runtime/index.ts';
import { compile, openThreeNodes } from '../specs.ts';
import type { Subject } from '../subject.ts';

const { newAnAdder } = await compile<'newAnAdder'>(`
  archetype AnAdder(ref count) variables left = 400; {
    add: while (left > 0) { count := 1; left := left - 1 }
  }
  variables counter = NewGrowOnlyCounter;
  process (Adder \\in 0..2) == instance AnAdder(ref counter) mapping counter via Crdt;`);

export const start: Subject = async (site) => {
  const options = { peers: [0, 1, 2], durable: site.choose('durable:', [true, false]) };
  const nodes = await openThreeNodes(site);
  const counters = await Promise.all(nodes.map((node) => node.crdt('count', growOnlyCounter(), options)));
  return {
    async turnOver() {
      await Promise.all(nodes.map((node, id) => node.run(newAnAdder, { params: { count: counters[id] } })));
      await Promise.all(counters.map((counter) => counter.caughtUp()));
    },
  };
};
