import { readdirSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';
import { read, root } from '../docs/pages.ts';
import { commit, sharing, specOf, tasked, timed, withEnvironment } from './specs.ts';

const oneMailbox =
  specOf(`archetype A(ref net[_]) { a: await net[self \\div 3] = 1 } variables n = NewMailboxes({0});
  process (P \\in 1..2) == instance A(ref n[_]) mapping @1[_] via TcpMailbox;`);
const twoDisks = specOf(`mapping macro Disk { read { yield $variable } write { yield $value } }
  archetype A(ref x[_], ref y[_]) { a: x["k"] := "x"; y["k"] := "y" } variables first = [k |-> ""], second = [k |-> ""];
  process (P = 1) == instance A(ref first[_], ref second[_]) mapping @1[_] via Disk mapping @2[_] via Disk;`);
const twelve = Array.from({ length: 12 }, (_, index) => index + 1);
const twelveTasks = specOf(`archetype A(${twelve.map((n) => `ref work${n}`).join(', ')}) {
    a: ${twelve.map((n) => `work${n} := 1`).join('; ')}
  }
  process (P = 1) == instance A(${twelve.map(() => 'NewTask({Ok(1)})').join(', ')})
    ${twelve.map((n) => `mapping @${n} via Task`).join(' ')};`);
const locksvc = { 's.tla': read('specs/locksvc/locksvc.tla').replace('MODULE locksvc', 'MODULE s') };

const apart = 'nodes: { 1: {}, 2: {} }';

const cases: readonly [
  name: string,
  files: Record<string, string>,
  yaml: string,
  flags: string,
  message: RegExp,
  code?: number,
][] = [
  [
    'a shared variable on two nodes',
    sharing,
    apart,
    '',
    /s.tla:5: A\(1\) and A\(2\) share count[^]*processes: \[1, 2\]/,
  ],
  ['a mailbox on two nodes', oneMailbox, apart, '', /s.tla:5: .* both read the mailbox n\[0\]/],
  [
    'an ordinary process that archetypes notice',
    withEnvironment,
    '',
    '',
    /s.tla:6: Env [^]*leaveOut: \[Env\]/,
  ],
  [
    "a user's macro",
    locksvc,
    '',
    '--const NumClients=1',
    /s.tla:\d+: cannot bind AServer.net: FIFOLinks[^]*macros: \{ FIFOLinks[^]*--module/,
  ],
  ['a misspelt claim', locksvc, 'macros: { FIFOLink: TcpMailbox }', '', /s.yaml:1: .*Did you mean FIFOLinks/],
  ['a misspelt resource', locksvc, 'macros: { FIFOLinks: TcpMailboxes }', '', /Did you mean TcpMailbox\?/],
  [
    'a claim for a built-in macro',
    timed,
    'macros: { Timer: Dummy }',
    '',
    /s.yaml:1: Timer is no macro of your own that an instance uses, and no variable/,
  ],
  [
    'a claim for a parameter with a built-in macro',
    timed,
    'macros: { A.t: Dummy }',
    '',
    /s.yaml:1: A.t is no macro of your own that an instance uses, and no variable/,
  ],
  [
    'two variables in one directory',
    twoDisks,
    'macros: { Disk: { via: FileSystem, directory: d } }',
    '',
    /s.yaml:1: first and second would have their files in one directory/,
  ],
  ['a task without a function', tasked, '', '', /s.tla:5: [^]*export const A = \{ work: async/],
  [
    'the options of a task in the file',
    tasked,
    'archetypes: { A: { params: { work: { timeoutMilliseconds: 200 } } } }',
    '',
    /s.yaml:1: cannot bind A.work[^]*give the options in the module/,
  ],
  [
    'twelve problems by listing ten and counting the rest',
    twelveTasks,
    '',
    '',
    /A\.work10: .*\s+There are 2 more\.[^]*work12: async/,
  ],
  ['a spec without instances', specOf('archetype A() { a: skip }'), '', '', /no instance/],
  ['a missing constant', { 's.tla': commit['s.tla'] }, '', '', /s.tla:21: .*Coordinator.*--const/],
  ['a broken ASSUME', commit, 'constants: { Participants: [p1] }', '', /s.tla:5: .*\{"p1"\}[^]*waive/, 10],
  [
    'an unknown constant',
    commit,
    'constants:\n  Participant: 1',
    '',
    /s.yaml:2: .*Did you mean Participants/,
  ],
  ['an unknown flag constant', timed, '', '--const N=1', /no constant or definition N/],
  ['an unknown key', timed, 'archetypes:\n  A:\n    durables: true', '', /s.yaml:3: .*Did you mean durable/],
  [
    'an unknown key of durable',
    timed,
    'archetypes: { A: { durable: { versions: 2 } } }',
    '',
    /s.yaml:1: versions is no key of durable. Did you mean version\?/,
  ],
  ['a wrong type', timed, 'archetypes: { A: { durable: yes } }', '', /s.yaml:1: .*true or false/],
  [
    'an unknown parameter',
    timed,
    'archetypes: { A: { params: { outs: 1 } } }',
    '',
    /s.yaml:1: .*Did you mean out/,
  ],
  [
    'an unknown option',
    timed,
    'archetypes: { A: { params: { t: { millisecond: 1 } } } }',
    '',
    /s.yaml:1: [^]*milliseconds/,
  ],
  [
    'a wrong duration',
    timed,
    'archetypes: { A: { params: { t: soon } } }',
    '',
    /s.yaml:1: "soon" is no duration/,
  ],
  ['an unknown waiver', commit, 'waive: [several]', '', /s.yaml:1: .*Did you mean "Several"/],
  ['an unknown node', commit, 'nodes: { p3: }', '', /s.yaml:1: p3 is no process/],
  ['a process on two nodes', commit, 'nodes: { p1: , x: { processes: [P] } }', '', /on the nodes p1 and x/],
  ['broken YAML', timed, 'data: a\ndata: b', '', /s.yaml:2: /],
  ['a missing certificate', timed, 'tls: { ca: a, cert: b, key: c }', '', /s.yaml:1: .*Correct tls.ca/],
  ['a missing module', timed, '', '--module none.js', /--module: .*none.js/],
  ['one node without addresses', commit, '', '--node c', /nodes.c.address/],
  ['a used folder for the recording', timed, '', '--record .', /no new or empty folder/],
  ['an unknown ending', timed, '', '--until never', /--until: expected/, 2],
];

for (const [name, files, yaml, flags, message, code = 1] of cases)
  it(`run refuses ${name}, and creates nothing`, async () => {
    const folder = folderWith({ ...files, 's.yaml': yaml });
    const before = readdirSync(folder);
    const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    process.chdir(folder);
    onTestFinished(() => {
      written.mockRestore();
      process.chdir(root);
    });
    const outcome = await runIn(folder, ...`run s.tla --settings s.yaml ${flags}`.trim().split(' '));
    expect(outcome.error + written.mock.calls.join('')).toMatch(message);
    expect([outcome.code, readdirSync(folder)]).toEqual([code, before]);
  });
