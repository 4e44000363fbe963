/** Recordings of a durable archetype whose earlier life has no log. */
import { beforeAll, describe, expect, it } from 'vitest';
import { conformanceText, validateRun } from '../../../../checker/index.ts';
import type { ConformanceReport, Log } from '../../../../checker/index.ts';
import * as rt from '../../../../runtime/index.ts';
import { recorded } from '../../../conformance/recording.ts';
import type { Factory } from '../../../runtime/node/fixtures.ts';
import { edited, loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle } from '../../../waiting.ts';
import { specOf } from '../mail.ts';

/** Between two calls, the till is two procedures deep, with a task under way and references to two frames. The bodies share labels. */
const text = `---- MODULE till ----
EXTENDS Naturals, Sequences, Resources
(* --mpcal till {
  procedure Ask(ref api, ref work[_], ref tries, ref total) {
    send: work[1] := tries; tries := tries + 1;
    take: with (c = api) { total := total + c.request; api := [id |-> c.id, reply |-> total] };
    learn: with (r = work[1]) { tries := tries + IF r.ok THEN 10 ELSE 100 }; return;
  }
  procedure Serve(ref port, ref jobs[_], ref sum, ref notes) variables count = 0; {
    ask: call Ask(ref port, ref jobs[_], ref count, ref sum);
    take: notes := [cmd |-> "log_concat", entries |-> <<count>>]; return;
  }
  archetype ATill(ref api, ref work[_], ref sales[_], ref journal, step) variables sold = 0; {
    loop: while (TRUE) {
      call Serve(ref api, ref work[_], ref sold, ref journal);
      learn: sales[1] := sales[1] + step + Len(journal); step := step + 1;
    }
  }
  variables tasks = [i \\in {1} |-> NewTask({Ok(0)})], books = [i \\in {1} |-> 0],
            entries = NewLog([concat |-> "log_concat", pop |-> "log_pop"]);
  process (Till = 1) == instance ATill(NewEndpoint({1}, 1), ref tasks[_], ref books[_], ref entries, 1)
    mapping @1 via Endpoint mapping tasks[_] via Task mapping books[_] via Persistent mapping entries via PersistentLog;
} *)
====`;
const spec = specOf('till', text);

let module: { readonly newATill: Factory };
beforeAll(async () => {
  module = (await loadCompiled('till', text)) as typeof module;
});

/** Makes some calls and crashes. Resolves to the disk. */
async function life(
  storage: rt.MemoryStorage,
  requests: readonly number[],
  durable: rt.DurableOptions = {},
): Promise<rt.MemoryStorage> {
  const node = await rt.openNode({ self: 1, storage });
  const api = node.endpoint();
  const params = {
    api,
    step: 1,
    work: rt.newHashMap([[1, node.task(() => 0)]]),
    sales: rt.newHashMap([[1, await node.persistent('sales', 0)]]),
    journal: await rt.newPersistentLog('journal', node.store as rt.DurableStore),
  };
  node.run(module.newATill, { durable, params }).catch(() => undefined);
  for (const request of requests) await api.call(request);
  await settle();
  return storage.crash();
}

const copyOf = async (disk: rt.MemoryStorage): Promise<rt.MemoryStorage> =>
  new rt.MemoryStorage(new Map(await disk.entries('')));
const verdictOn = (logs: readonly Log[], judge = spec): [ConformanceReport['result'], string] => {
  const report = validateRun(judge, logs, { strict: true });
  return [report.result, conformanceText(report).replace(/\s+/g, ' ')];
};

describe('a recording that starts from stored state', () => {
  let old: rt.MemoryStorage;
  let logs: readonly Log[];
  beforeAll(async () => {
    old = await life(rt.newMemoryStorage(), [5, 6]);
    logs = await recorded(async () => void (await life(await life(await copyOf(old), [7, 8]), [9])));
  });

  it('conforms from the stack, the task, the variable and the log that it finds', () => {
    const [result, report] = verdictOn(logs);
    expect(result, report).toBe('conforms');
    expect(report).toContain('Assumed: 1 state stored before these logs begin: ATill(1) at take');
    expect(report).toMatch(
      /Assumed: the values stored before these logs begin in ATill.sales\[1\], ATill.journal\./,
    );
  });

  it.each([
    ['total + c.request', 'total + 2 * c.request'],
    ['ELSE 100', 'ELSE 200'],
    ['+ Len(journal)', '+ Len(journal) + 1'],
  ])('is rejected by a spec that differs in %s', (find, replacement) => {
    expect(verdictOn(logs, specOf('till', edited(text, find, replacement)))[0]).toBe('differs');
  });

  it('conforms if a macro of its own reads the stored variable as it is', () => {
    const macro = 'mapping macro Disk { read { yield $variable } write { yield $value } }\n  procedure Ask';
    const own = edited(edited(text, 'procedure Ask', macro), 'via Persistent ', 'via Disk ');
    expect(validateRun(specOf('till', own), logs, { restarts: { durable: ['books'] } }).result).toBe(
      'conforms',
    );
  });

  it('gets no verdict if a macro of its own may keep the stored variable in another form', () => {
    const macro =
      'mapping macro Disk { read { with (kept = <<$variable>>) { yield kept[1] } } write { yield $value } }\n  procedure Ask';
    const own = edited(edited(text, 'procedure Ask', macro), 'via Persistent ', 'via Disk ');
    const report = validateRun(specOf('till', own), logs, { restarts: { durable: ['books'] } });
    expect([report.result, report.notes.at(-1)]).toEqual([
      'undecided',
      expect.stringContaining('empty data'),
    ]);
    expect(report.notes).toContainEqual(
      expect.stringMatching(/^Not judged: .* stored values of ATill.sales/),
    );
  });

  it('is refused if the spec lacks a variable of that state', () => {
    expect(() => verdictOn(logs, specOf('till', text.replaceAll('step', 'stride')))).toThrow(
      'The log begins with the variable ATill.step, which till does not have',
    );
  });

  it('is rejected if a later life resumes from a state that the recorded one has left behind', async () => {
    const both = await recorded(async () => {
      await life(await copyOf(old), [7]);
      await life(await copyOf(old), [8]);
    });
    expect(verdictOn(both)).toEqual([
      'differs',
      expect.stringContaining('ATill.sold is 18 in the spec; the log has 11'),
    ]);
  });

  it('takes the state that migrate returns, also after a recorded life', async () => {
    const migrate = (state: rt.StoredState): rt.StoredState => ({
      ...state,
      label: 'loop',
      calls: [],
      tasks: [],
      variables: { ...state.variables, sold: 500 },
    });
    const all = await recorded(async () => {
      const migrated = await life(await life(rt.newMemoryStorage(), [7]), [8], { version: 2, migrate });
      await life(migrated, [9], { version: 2 });
    });
    const [result, report] = verdictOn(all);
    expect(result, report).toBe('conforms');
    expect(report).toContain('Assumed: 1 state that migrate returned: ATill(1) at loop');
    expect(report).not.toContain('before these logs begin');
  });
});
