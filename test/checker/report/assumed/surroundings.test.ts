/** A verdict names what the models of its resources take for granted, with and without settings. */
import { describe, expect, it } from 'vitest';
import { folderWith } from '../../../cli/check-spec.ts';
import { runIn } from '../../../cli/harness.ts';
import { reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

const server = tla`archetype Server(ref api) variables asked; {
    take: asked := api;
    give: api := [id |-> asked.id, reply |-> 0]; goto take;
  }
  fair process (S = 1) == instance Server(NewEndpoint({"a"}, 1)) mapping @1 via Endpoint;`;

const copier = tla`archetype Copier(ref in, ref out) { copy: out := in }
  process (C = 1) == instance Copier(NewInputChannel({1}, 1), <<>>) mapping @1 via InputChannel mapping @2 via OutputChannel;`;

const job = tla`archetype Job(ref work, ref clock) variables result, now; {
    start: work := 1; now := clock;
    finish: result := work;
  }
  fair process (J = 1) == instance Job(NewTask({Ok(1)}), NewClock(1)) mapping @1 via Task mapping @2 via Clock;`;

const poller = tla`archetype Poller(ref files[_]) {
    \* @fair
    poll: either { files["flag"] := "set" } or { goto poll };
  }
  fair process (P = 1) == instance Poller(NewFiles({"flag"})) mapping @1[_] via FileSystem;`;

const taskEnds = 'each task returns a listed value, fails or stops at its timeout';

describe.each([
  ['without settings', async () => ({}), ['the program is set up like the model (see --settings)']],
  ['with settings', () => withSettings('{}'), []],
])('%s, a verdict says what it assumes of', (_name, optionsOf, general) => {
  const assumptionsOf = async (algorithm: string, further: Case['options'] = {}): Promise<unknown> =>
    (await reportOf({ algorithm, options: { ...(await optionsOf()), ...further } })).assumptions;

  it('an endpoint, whose callers may ask anything or give up', async () => {
    expect(await assumptionsOf(server)).toEqual([
      ...general,
      "only the model's inputs reach Server.api",
      'no caller gives up',
    ]);
  });

  it('an input channel', async () => {
    expect(await assumptionsOf(copier)).toEqual([...general, "only the model's inputs reach Copier.in"]);
  });

  it('a task, which may hang or outlive its timeout', async () => {
    expect(await assumptionsOf(job)).toEqual([...general, taskEnds]);
  });

  it('a resource of a fair branch, if it checks liveness', async () => {
    expect(await assumptionsOf(poller)).toEqual(general);
    expect(await assumptionsOf(poller, { properties: ['Termination'] })).toEqual([
      ...general,
      'no fair branch is slower when enabled than at its other tries',
    ]);
  });

  it('a clock, if a node restarts', async () => {
    expect(await assumptionsOf(job, { restarts: 1 })).toEqual([
      ...general,
      taskEnds,
      'no restart sets the time back',
    ]);
  });
});

it('a violation needs no assumption', async () => {
  const report = await reportOf({ algorithm: server, options: { invariants: ['FALSE'] } });
  expect(report).toMatchObject({ result: 'invariant', assumptions: undefined });
});

it('neither does a spec without instances', async () => {
  const report = await reportOf({ algorithm: 'variables x = 0; process (P = 1) { a: x := 1 }' });
  expect(report).toMatchObject({ result: 'ok', assumptions: undefined });
});

it.each(['check', 'simulate'])('%s prints them, and has them in its JSON', async (command) => {
  const spec = `---- MODULE Job ----\nEXTENDS Resources\n(* --mpcal Job {\n${job}\n} *)\n====`;
  const folder = folderWith({ 'Job.tla': spec });
  const args = [command, 'Job.tla', ...(command === 'simulate' ? ['--num', '1'] : [])];
  const { out } = await runIn(folder, ...args);
  expect(out.replaceAll(/\s+/gu, ' ')).toContain(`(see --settings); ${taskEnds} Checked:`);
  expect(JSON.parse((await runIn(folder, ...args, '--json')).out)).toHaveProperty('assumptions.1', taskEnds);
});
