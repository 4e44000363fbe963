/** The built command `mpcal-ts run`, with a durable front that passes each call through a second node and its task. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { chooseSize, repeat } from '../load.ts';
import { builtCommand } from '../../built-command.ts';
import { moduleOf } from '../specs.ts';
import type { Subject } from '../subject.ts';

const files = {
  'subject.tla': moduleOf(`
    archetype AFront(ref api, ref net[_]) variables latest; {
      serve: while (TRUE)
        either with (c = api) net[2] := c
        or with (m = net[self]) { latest := m.reply; api := m }
    }
    archetype ABack(ref net[_], ref work, ref out) variables c; {
      ask: while (TRUE) {
        c := net[self]; work := c.request;
      answer:
        net[1] := [id |-> c.id, reply |-> work.value]; out := c.id;
      }
    }
    variables network = [id \\in 1..2 |-> <<>>];
    process (Front = 1) == instance AFront(NewEndpoint({1}, 1), ref network[_])
      mapping @1 via Endpoint mapping network[_] via TcpMailbox;
    process (Back = 2) == instance ABack(ref network[_], NewTask({Ok(1)}), <<>>)
      mapping network[_] via TcpMailbox mapping @2 via Task mapping @3 via OutputChannel;`),
  'settings.yaml': 'module: tasks.mjs\narchetypes: { AFront: { durable: true } }\n',
  'tasks.mjs': 'export const ABack = { work: async (value) => value };\n',
};

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 300, bytes: 3e6 });
  const until = site.choose('until:', ['idle', 'answered']);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(site.directory, name), text);
  const words = ['run', 'subject.tla', '--settings', 'settings.yaml', '--until', until];
  const child = spawn(process.execPath, [...site.nodeArguments, builtCommand, ...words], {
    cwd: site.directory,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  site.atEnd(() => {
    child.stdin.end();
    return exited;
  });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();

  /** Each call gives two lines, its reply and an output. They need not be those of this call. */
  async function call(): Promise<void> {
    child.stdin.write(`${JSON.stringify({ to: 1, call: site.noise(valueBytes) })}\n`);
    for (const { done, value } of [await lines.next(), await lines.next()])
      if (done === true || !('from' in JSON.parse(value))) throw new Error(`The command answered ${value}.`);
  }

  return { turnOver: () => repeat(values, 32, call) };
};
