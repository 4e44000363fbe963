/** Recordings of instances, as they are and after an edit. */
import { beforeAll, describe, expect, it } from 'vitest';
import { conformanceText, diagramOfLogs, LogReader, validateRun } from '../../../../checker/index.ts';
import type { ConformanceReport } from '../../../../checker/index.ts';
import * as rt from '../../../../runtime/index.ts';
import { edited } from '../../../specs/compiled-spec.ts';
import { specOf } from '../mail.ts';
import { end, recordings } from '../recordings.ts';
import type { Recorded } from '../recordings.ts';
import { logsOf, startDepot, verdictOn } from './depots.ts';
import type { Logs } from './depots.ts';

const textOf = (report: ConformanceReport): string => conformanceText(report).replace(/\s+/g, ' ');

/** The logs without the files that match, or with an edit in each of them. */
function changed(logs: Logs, files: RegExp, edit?: (text: string) => string): Logs {
  const result = Object.entries(logs).flatMap(([file, text]) =>
    !files.test(file) ? [[file, text] as const] : edit === undefined ? [] : [[file, edit(text)] as const],
  );
  expect(Object.fromEntries(result)).not.toEqual(logs);
  return Object.fromEntries(result);
}

describe('a run with more instances than the model has', () => {
  const ids = Array.from({ length: 12 }, (_, number) => `p${number}`);
  let logs: Logs;
  const stays = (id: string): string[] => Object.keys(logs).filter((file) => file.includes(`_${id}_`));
  const stay = (id: string, number: number): RegExp => new RegExp(`^${stays(id)[number]}$`);

  // Each parcel has a stay for its start, for a nudge, for a question, for a nudge after a crash, and for its deadline.
  beforeAll(async () => {
    logs = await logsOf(async (world) => {
      const depot = startDepot(world, () => ({ patienceMilliseconds: 4000, random: () => 0.5 }));
      const forAll = (action: Parameters<typeof depot.call>[0]): Promise<unknown> => depot.retry(action);
      await forAll(({ parcels }) =>
        Promise.all(
          ids.map((id, number) => parcels.start(id, { cents: 1000 + number, isInsured: number > 9 })),
        ),
      );
      for (const request of ['nudge', 'ask', 'crash'] as const) {
        await world.sleep(1200);
        if (request === 'crash') await depot.crash({ milliseconds: 1 });
        const sent = request === 'crash' ? 'nudge' : request;
        await forAll(({ parcels }) => Promise.all(ids.map((id) => parcels.call(id, 'api', sent))));
      }
      await forAll(({ parcels }) => Promise.all(ids.map((id) => parcels.wait(id))));
      await forAll(({ parcels }) => parcels.delete('p0'));
      await forAll(({ parcels }) => parcels.start('p0', { cents: 5, isInsured: false }));
      await world.sleep(100);
      await forAll(({ audit }) => audit());
    });
  });

  it('conforms without any option, in groups that share no state', () => {
    const report = verdictOn(logs);
    expect(report.result, textOf(report)).toBe('conforms');
    expect(report.events).toBe(Object.values(logs).join().split('"choices"').length - 1);
    expect(report.notes).toEqual([
      expect.stringMatching(/^Ids from the logs: Parcels = \{"p0", /),
      expect.stringMatching(/^The run has 12 instances, with \d+ stays in memory/),
      expect.stringMatching(/^The processes form 11 groups that share no state/),
      'The run has 1 restart.',
      'The run satisfies PaidIsCharged, EndsWithFate, NudgesGrow.',
    ]);
  });

  it('is drawn with a restart only where the process has died', () => {
    const reader = new LogReader();
    const { boxes } = diagramOfLogs(
      'run',
      Object.entries(logs).map(([file, text]) => reader.read(file, text)),
    );
    const count = (label: string): number => boxes.filter((box) => box.label === label).length;
    expect(count('(resumes)')).toBeGreaterThanOrEqual(2 * ids.length);
    expect(count('(restart)')).toBe(1);
  });

  it.each<[string, () => Logs, string]>([
    [
      'a wrong answer',
      () => changed(logs, stay('p5', 2), (text) => edited(text, 'reply |-> 1', 'reply |-> 2')),
      'AParcel("p5") at wait',
    ],
    [
      'a charge that differs from its start',
      () =>
        changed(logs, stay('p5', 0), (text) => edited(text, '"AParcel.cents":"1005"', '"AParcel.cents":"7"')),
      'AParcel.charge is set to',
    ],
    [
      'an initial value that the spec cannot choose',
      () =>
        changed(logs, stay('p5', 0), (text) => text.replace(/"AParcel.shelf":"\d"/, '"AParcel.shelf":"4"')),
      'AParcel.shelf is 1 in the spec; the log has 4',
    ],
    [
      'a resumed state that its earlier stay has not stored',
      () => changed(logs, stay('p5', 1), (text) => edited(text, 'cents |-> 1005', 'cents |-> 6')),
      'AParcel.cents is 1005 in the spec; the log has 6',
    ],
    [
      'a wrong read of a variable that two instances share',
      () =>
        changed(logs, /_p1[01]_/, (text) =>
          text.replace('ledger",[],"1"],["write"', 'ledger",[],"0"],["write"'),
        ),
      'AParcel.ledger is 1 in the spec; the log has 0',
    ],
    [
      'a stay that resumes before a confirmed step',
      () => changed(logs, stay('p5', 3), (text) => text.replace(/("after":"\w+):\d+/, '$1:0')),
      'was confirmed, but this stay resumed from a state without it',
    ],
    [
      'a second start without a deletion',
      () => Object.fromEntries(Object.entries(logs).filter(([, text]) => !text.includes('"deleted":true'))),
      'it starts again although it was stored, and no log deletes it',
    ],
  ])('is rejected with %s', (_, wrong, reason) => {
    const report = verdictOn(wrong());
    expect([report.result, textOf(report)]).toEqual(['differs', expect.stringContaining(reason)]);
  });

  it('gets no verdict if the log of a stay is missing, unless a part is enough', () => {
    for (const number of [0, 1]) {
      const partial = changed(logs, stay('p5', number));
      const report = verdictOn(partial);
      expect([report.result, textOf(report)]).toEqual([
        'undecided',
        expect.stringContaining('Missing: the log'),
      ]);
      expect(verdictOn(partial, { partial: true }).result).toBe('conforms');
    }
  });

  it('gets no verdict if a size limit has left one file unread', () => {
    const unread = { ...new LogReader().read('late.log', ''), unread: { file: 'late.log', line: 1 } };
    expect(verdictOn(logs, {}, [unread]).result).toBe('undecided');
  });

  it('conforms from its restart on, and names what it assumed and could not judge', () => {
    const later = changed(logs, /-0001(_s\d+)?\.log/);
    const report = verdictOn(later);
    expect(report.result, textOf(report)).toBe('conforms');
    expect(textOf(report)).toContain('Assumed: 12 states stored before these logs begin: AParcel("p');
    expect(textOf(report)).toContain('Assumed: the values stored before these logs begin in AAuditor.ledger');
    expect(textOf(report)).toContain(
      'The run satisfies EndsWithFate, NudgesGrow. Note: Not judged: PaidIsCharged.',
    );
    const wrong = changed(later, stay('p5', 3), (text) => edited(text, 'reply |-> 2', 'reply |-> 1'));
    expect(verdictOn(wrong).result).toBe('differs');
  });

  it('is rejected if a stored state violates an invariant on its own variables', () => {
    const later = changed(logs, /-0001(_s\d+)?\.log/);
    const broken = changed(later, stay('p5', 3), (text) =>
      text.replace('label |-> \\"wait\\"', 'label |-> \\"report\\"').replace(/\n\{"archetype"[^]*/, ''),
    );
    const alone = Object.entries(broken).filter(([file]) => !stays('p5').slice(4).includes(file));
    expect(verdictOn(Object.fromEntries(alone)).message).toContain('violates the invariant EndsWithFate');
  });
});

it('rejects a host whose clock counts from the start of each stay', async () => {
  const logs = await logsOf(async (world) => {
    const rebind = (node: rt.SystemNode<string>): object => {
      const start = node.clock.now();
      const clock = { ...node.environment.clock, unixMilliseconds: () => node.clock.now() - start };
      return { clock: rt.newClock({ environment: { ...node.environment, clock } }) };
    };
    const depot = startDepot(world, () => ({ rebind, random: () => 0.5, patienceMilliseconds: 4000 }));
    await depot.call(({ parcels }) => parcels.start('a', { cents: 1, isInsured: false }));
    await world.sleep(2000);
    await depot.call(({ parcels }) => parcels.stop('a').then(() => parcels.retry('a')));
    await world.sleep(10);
  });
  expect(textOf(verdictOn(logs))).toContain('via mapping macro Clock');
});

describe('an instance that moves between processes', () => {
  const text = `---- MODULE ticks ----
EXTENDS Naturals, Resources
Ids == {"a"}
(* --mpcal ticks {
  archetype ATicker(ref clock, ref out) variables n = 0; {
    tick: while (TRUE) { await clock >= 0; n := n + 1; out := n }
  }
  variables time = NewClock(1), outputs = <<>>;
  process (Ticker \\in Ids) == instance ATicker(ref time, ref outputs)
    mapping time via Clock mapping outputs via OutputChannel;
} *)
Counts == Len(outputs) = n["x"]
====`;
  const spec = specOf('ticks', text, 'INVARIANT Counts');
  const tick = (time: number, n: number): string =>
    `tick -> tick: read clock = ${time}; write out = ${n} | held`;
  const stay = (life: string, after: string | undefined, n: number, lines: Recorded['lines']): Recorded => ({
    of: `ATicker("x")@${life}`,
    header: {
      node: life,
      durable: true,
      instance: true,
      ...(after === undefined ? { fresh: true } : { after }),
    },
    lines: [{ locals: { 'ATicker.n': `${n}` } }, ...lines],
  });
  const verdict = (stays: readonly Recorded[], options = {}): ConformanceReport =>
    validateRun(spec, recordings(stays), { strict: true, ...options });
  const heir = stay('b_s1', 'a_s1:1', 1, [tick(20, 2), tick(21, 3), end]);

  it('conforms if its old owner goes on in vain, at a later time', () => {
    const report = verdict([stay('a_s1', undefined, 0, [tick(10, 1), { released: 1 }, tick(90, 2)]), heir]);
    expect([report.result, report.events]).toEqual(['conforms', 3]);
    expect(report.notes).toContain(
      'Not judged: 1 step of instances that never reached the disk, and had no effect.',
    );
  });

  it('conforms if its old owner begins another stay from an old state', () => {
    const late = stay('a_s2', 'a_s1:1', 1, [tick(90, 2), { stopped: 'failure', message: 'fenced' }]);
    expect(verdict([stay('a_s1', undefined, 0, [tick(10, 1), end]), heir, late]).result).toBe('conforms');
  });

  describe('after a stay that the next one does not build on', () => {
    const after = (...lines: Recorded['lines']): ConformanceReport =>
      verdict([stay('a_s1', undefined, 0, [tick(10, 1), end]), stay('a_s2', 'a_s1:1', 1, lines), heir]);

    it('conforms without the step that this stay has not stored', () => {
      const report = after(tick(15, 2));
      expect([report.result, report.events]).toEqual(['conforms', 3]);
      expect(report.notes).toContainEqual(expect.stringContaining('Not judged: 1 step of instances'));
    });

    it('is rejected if a step of that stay is wrong, and had nothing to store', () => {
      expect(after(tick(15, 7), { unchanged: 1 }).result).toBe('differs');
    });
  });

  it('conforms if its old owner starts it again in vain', () => {
    const first = stay('a_s1', undefined, 0, [tick(10, 1), end]);
    const again = stay('c_s1', undefined, 0, [tick(90, 1)]);
    for (const stays of [
      [again, first, heir],
      [first, again, heir],
      [first, heir, again],
    ])
      expect(verdict(stays).result).toBe('conforms');
  });

  it('conforms if the clock of its new owner is behind in the logs', () => {
    expect(verdict([heir, stay('a_s1', undefined, 0, [tick(10, 1), end])]).result).toBe('conforms');
  });

  it.each([[{ released: 2 }], [end]])(
    'is rejected if both owners get a step confirmed, as by %j',
    (proof) => {
      const stays = [stay('a_s1', undefined, 0, [tick(10, 1), tick(11, 2), proof]), heir];
      expect(verdict(stays).message).toContain('or two processes ran it at once');
      expect(verdict(stays, { restarts: { rollback: true } }).result).toBe('conforms');
    },
  );

  it('needs a name for the set of ids', () => {
    const unnamed = specOf('ticks', edited(text, '\\in Ids', '\\in {"a", "b"}'));
    expect(() => validateRun(unnamed, recordings([heir]))).toThrow('with a constant or definition Orders');
  });

  it('gets a remedy if its ids cannot be compared with those of other processes', () => {
    const second = 'process (Other = 0) { idle: skip }\n} *)';
    const mixed = specOf('ticks', edited(edited(text, '} *)', second), '{"a"}', '{1}'));
    expect(() => validateRun(mixed, recordings([heir]))).toThrow('The process identities do not form a set');
  });
});
