/** An operator can get a durable archetype past a stored value that fails each start, without a change of the spec. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { itInBulk } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { root } from '../docs/pages.ts';
import { freeAddresses, Run } from './run.ts';
import { specOf } from './specs.ts';

const words = 's.tla --settings s.yaml';
const durable = 'archetypes: { A: { durable: true } }';

/** The call is used only after a task, inside a procedure, where the look-ahead does not reach. */
const till = {
  ...specOf(`procedure Add(ref work, ref total, amount) { ask: work := 1; add: with (done = work) total := total + amount; back: return }
    archetype A(ref api, ref work, ref served) variables total = 0, c; {
      take: while (TRUE) { c := api; call Add(ref work, ref total, c.request);
        tell: served := served + 1; api := [id |-> c.id, reply |-> <<total, served>>] } }
    process (P = 1) == instance A(NewEndpoint({1}, 2), NewTask({Ok(1)}), 0)
      mapping @1 via Endpoint mapping @2 via Task mapping @3 via Persistent;`),
  'work.mjs': 'export const A = { work: async (input) => input };',
  's.yaml': `${durable}\nmodule: work.mjs`,
};

async function stuckTill(): Promise<string> {
  const folder = folderWith(till);
  await new Run(folder, words).ends(75, '{"call":5}\n{"call":"six"}');
  const { error } = await new Run(folder, words).ends(75, '');
  expect(error).toContain("--resume-at 'A(1).LABEL' keeps its variables. LABEL is one of take, tell.");
  expect(error).toContain("--start-anew 'A(1)'");
  return folder;
}

it('--resume-at keeps all variables, and lasts although the archetype takes no step', async () => {
  const folder = await stuckTill();
  const moved = await new Run(folder, `${words} --resume-at A(1).take`).ends(0, '');
  expect(moved.error).toContain('warning: A(1) drops its stored position, and resumes at take');
  expect((await new Run(folder, `${words} --validate`).ends(0, '{"call":1}')).values).toEqual([[6, 2]]);
});

itInBulk("--start-anew resets only the archetype's own variables, and lasts", async () => {
  const folder = await stuckTill();
  await new Run(folder, `${words} --start-anew A(1)`).ends(0, '');
  expect((await new Run(folder, words).ends(0, '{"call":1}')).values).toEqual([[1, 2]]);
});

itInBulk('a process that fails on a value names the durable archetype that keeps sending it', async () => {
  const folder = folderWith({
    ...specOf(`archetype A(ref in, ref net[_], ref timer, ref out) variables job; {
        take: while (TRUE) { job := in;
          send: net[2] := job;
          wait: either { out := net[1] } or { await timer; goto send } } }
      archetype B(ref net[_]) { double: while (TRUE) with (job = net[2]) net[1] := 2 * job }
      variables network = NewMailboxes({1, 2});
      process (P = 1) == instance A(NewInputChannel({1}, 1), ref network[_], NewTimer, <<>>)
        mapping @1 via InputChannel mapping @2[_] via TcpMailbox mapping @3 via Timer mapping @4 via OutputChannel;
      process (Q = 2) == instance B(ref network[_]) mapping @1[_] via TcpMailbox;`),
    's.yaml': durable,
  });
  await new Run(folder, words).ends(75, '{"input":"six"}');
  expect((await new Run(folder, words).ends(75, '')).error).toMatch(/B.double[^]*--resume-at 'A\(1\).LABEL'/);
  const run = await new Run(folder, `${words} --resume-at A(1).take --validate`).ends(0, '{"input":4}');
  expect(run.values).toEqual([8]);
});

itInBulk('a stored path that no file can have gets the same advice', async () => {
  const folder = folderWith({
    ...specOf(`archetype A(ref in, ref files[_]) variables path; { take: while (TRUE) { path := in; put: files[path] := "x" } }
      process (P = 1) == instance A(NewInputChannel({"a"}, 1), NewFiles({"a"}))
        mapping @1 via InputChannel mapping @2[_] via FileSystem;`),
    's.yaml': 'archetypes: { A: { durable: true, params: { files: notes } } }',
  });
  const { error } = await new Run(folder, words).ends(1, '{"input":"a"}\n{"input":"a/b"}');
  expect(error).toContain("--resume-at 'A(1).LABEL'");
  await new Run(folder, `${words} --resume-at A(1).take`).ends(0, '{"input":"b"}');
  expect(['a', 'b'].map((name) => readFileSync(join(folder, 'notes', name), 'utf8'))).toEqual(['x', 'x']);
});

itInBulk('a wrong process or label is refused before anything runs', async () => {
  const folder = folderWith(till);
  const refusal = async (flags: string, code = 1): Promise<string> =>
    (await new Run(folder, `${words} ${flags}`).ends(code, '')).error;
  expect(await refusal('--start-anew A(2)')).toContain('A(2) is no durable archetype of this run');
  expect(await refusal('--resume-at A(1).back')).toContain('back is no label of A(1)');
  expect(await refusal('--resume-at A(1)', 2)).toContain('expected a process and a label');
  expect(await refusal('--resume-at A(1).take --start-anew A(1)', 2)).toContain('both name A(1)');
});

itInBulk(
  'the flags name the node of a process that runs elsewhere, and suggest no other process',
  async () => {
    const [first, second] = await freeAddresses(2);
    const folder = folderWith({
      ...specOf('archetype A() { a: skip } process (P \\in {"s1", "s2"}) == instance A();'),
      's.yaml': `${durable}
nodes: { s1: { address: "${first}" }, s2: { address: "${second}" } }`,
    });
    for (const [flag, message] of [
      ['--start-anew A("s2")', 'A("s2") runs on another node, s2.'],
      ['--resume-at A("s2").a', 'A("s2") runs on another node, s2.'],
      ['--start-anew A("s3")', 'A("s3") is no durable archetype'],
    ] as const) {
      const { error } = await new Run(folder, `${words} --node s1 ${flag}`).ends(1, '');
      expect(error).toContain(message);
      expect(error).not.toContain('A("s1")');
    }
  },
);

itInBulk('validation judges the reads of the initial values after --start-anew', async () => {
  const die = (value: number): string => `${durable}\nmacros: { Die: { via: Dummy, value: ${value} } }`;
  const folder = folderWith({
    ...specOf(`mapping macro Die { read { with (v \\in 1..3) { yield v } } write { yield $value } }
      archetype A(ref die, ref out) variables x = die; { a: out := x }
      process (P = 1) == instance A(0, <<>>) mapping @1 via Die mapping @2 via OutputChannel;`),
    's.yaml': die(1),
    'fair.yaml': die(2),
    'loaded.yaml': die(9),
  });
  await new Run(folder, `${words} --record first`).ends(0, '');
  const anew = (settings: string, flags: string): Run =>
    new Run(folder, `s.tla --settings ${settings} --start-anew A(1) ${flags}`);
  const { error } = await anew('fair.yaml', '--validate --record second').ends(0, '');
  expect(error).toContain('--start-anew has returned A(1) to the initial values');
  expect(error).not.toContain('stored before these logs begin');
  await anew('loaded.yaml', '--validate --record third').ends(12, '');
  const validate = (logs: string): Run =>
    new Run(folder, `trace validate s.tla ${logs} --settings s.yaml`, [join(root, 'dist/cli/main.js')]);
  await validate('first second').ends(0, '');
  await validate('first second third').ends(12, '');
});

/** It divides by the call, after a task. */
function divider(steps: string): string {
  return folderWith({
    ...till,
    ...specOf(`archetype A(ref api, ref work) variables c, r = 0; {
        take: while (TRUE) { c := api; work := 12; ${steps} } }
      process (P = 1) == instance A(NewEndpoint({1}, 2), NewTask({Ok(1)})) mapping @1 via Endpoint mapping @2 via Task;`),
  });
}
const share = 'api := [id |-> c.id, reply |-> IF r.ok THEN r.value \\div c.request ELSE 0]';

itInBulk('a label that waits for a task is neither offered nor accepted', async () => {
  const folder = divider(`look: r := work; share: ${share}`);
  const { error } = await new Run(folder, words).ends(75, '{"call":0}');
  expect(error).toContain('LABEL is one of take, share. Prefer the top of its loop.');
  expect(error).toContain('the next start takes this step again');
  expect(error).not.toContain('without a flag');
  const [, command = ''] = /run: mpcal-ts (.*)/.exec(error) ?? [];
  const shown = await new Run(folder, command, [join(root, 'dist/cli/main.js')]).ends(0, '');
  expect(shown.out).toMatch(/A\(1\) .* share /);
  const refused = await new Run(folder, `${words} --resume-at A(1).look`).ends(1, '');
  expect(refused.error).toMatch(/may wait for ever for work[^]*LABEL is one of take, share/);
  expect((await new Run(folder, `${words} --resume-at A(1).take`).ends(0, '{"call":4}')).values).toEqual([3]);
});

itInBulk(
  'a step that fails on the result of a task is healed by the plain restart that its message advises',
  async () => {
    const folder = divider(`share: r := work; ${share}`);
    const { error } = await new Run(folder, words).ends(75, '{"call":0}');
    expect(error).toContain('first start again, without a flag');
    expect(error).not.toContain('takes this step again');
    const healed = await new Run(folder, `${words} --validate`).ends(0, '{"call":4}');
    expect(healed.values).toEqual([3]);
    // The temporary recording is gone.
    expect(healed.error).toMatch(/stored before these logs begin: A\(1\) at\s+share\./);
    expect(healed.error).not.toContain('mpcal-ts-run-');
  },
);
