/** A node that runs one short archetype for each job, and creates the resources of each from the spec's mappings. */
import { openNode } from '../../../runtime/index.ts';
import type { Endpoint } from '../../../runtime/index.ts';
import { chooseSize, repeat } from '../load.ts';
import { compile } from '../specs.ts';
import type { Subject } from '../subject.ts';

const { newAJob, newAFilter, newAnAnswer } = await compile<'newAJob' | 'newAFilter' | 'newAnAnswer'>(`
  archetype AJob(ref work, ref out, input) { ask: work := input; tell: out := work.value }
  archetype AFilter(ref source, ref timeout, ref out) {
    pass: either out := source or { await timeout; out := "late" }
  }
  archetype AnAnswer(ref api, ref clock) {
    answer: with (c = api) api := [id |-> c.id, reply |-> <<c.request, clock>>]
  }
  process (Job = 1) == instance AJob(NewTask({Ok(1)}), <<>>, 1) mapping @1 via Task mapping @2 via OutputChannel;
  process (Filter = 2) == instance AFilter(<<>>, NewTimer, <<>>)
    mapping @1 via InputChannel mapping @2 via Timer mapping @3 via OutputChannel;
  process (Answer = 3) == instance AnAnswer(NewEndpoint({1}, 1), NewClock(1))
    mapping @1 via Endpoint mapping @2 via Clock;`);

const hourMilliseconds = 3_600_000;

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 100, bytes: 2e6 });
  const hasOwnIds = site.choose('ids:', ["the node's", 'always new']) === 'always new';
  const node = await openNode({ self: 1 });
  site.atEnd(() => node.close());
  let runs = 0;
  const id = (): { self?: number } => (hasOwnIds ? { self: (runs += 1) } : {});
  const out = (): void => undefined;

  async function runEachKind(): Promise<void> {
    const input = site.noise(valueBytes);
    const work = { work: async (value: string) => value, timeoutMilliseconds: hourMilliseconds };
    await node.run(newAJob, { ...id(), params: { work, out, input } });
    await node.run(newAFilter, { ...id(), params: { source: [input], timeout: hourMilliseconds, out } });
    const { resources, running } = await node.start(newAnAnswer, { ...id(), params: {} });
    await (resources as { api: Endpoint }).api.call(input);
    await running;
  }

  return { turnOver: () => repeat(values, hasOwnIds ? 8 : 1, runEachKind) };
};
