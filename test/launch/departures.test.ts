/** The departures of planned nodes. test/cli/check-departures.test.ts has the verdicts that follow from them. */
import { expect, it } from 'vitest';
import { departuresOf } from '../../runtime/launch/running/departures.ts';
import { specOf } from '../cli/start-notes.ts';
import { moduleOf, plan } from './in-process.ts';

const tla = String.raw;

/** Two workers read `net[index]`, and a client on another node reads its own mailbox. */
function queue(index: string, ids = '{0, 3}'): string {
  return specOf(
    tla`archetype AWorker(ref net[_]) variables x = 0; { idle: x := 0; take: x := net[${index}]; net[3] := x }
    archetype AClient(ref net[_]) variables x = 0; { ask: net[0] := 7; hear: x := net[self] }
    variables network = NewMailboxes(${ids});
    process (Worker \in 1..2) == instance AWorker(ref network[_]) mapping @1[_] via TcpMailbox;
    process (Client = 3) == instance AClient(ref network[_]) mapping @1[_] via TcpMailbox;`,
    'CONSTANT Ids',
  );
}

const tickets = specOf(tla`
  archetype AWeb(ref n) { take: n := n + 1 }
  archetype AKiosk(ref n) { take: n := n + 1 }
  variables ticket = 0;
  process (Web \in {1, 2}) == instance AWeb(ref ticket) mapping ticket via Replicated;
  process (Kiosk = 3) == instance AKiosk(ref ticket) mapping ticket via Replicated;`);

const workers = 'nodes: { pool: { processes: [Worker], mailboxes: [0] } }';
const together = 'nodes: { all: { processes: [Worker, Client], mailboxes: [0] } }';
const withOptions = (archetype: string, parameter: string, options: string): string =>
  `archetypes: { ${archetype}: { params: { ${parameter}: ${options} } } }`;

async function departuresWith(spec: string, yaml: string): Promise<readonly string[]> {
  return departuresOf(await plan(moduleOf({ 's.tla': spec }), { yaml }));
}

it.each([
  ['workers that read one known mailbox need only that', queue('0'), workers],
  ['the mailbox of a neighbour is on the node too', queue('x'), together],
  ['all replicas may be listed', tickets, withOptions('AWeb', 'n', '{ replicas: [3, 2, 1] }')],
  ['the default name may be given', tickets, withOptions('AWeb', 'n', '{ name: ticket }')],
])('%s', async (_name, spec, yaml) => {
  expect(await departuresWith(spec, yaml)).toEqual([]);
});

it.each([
  ['a known mailbox is not listed', queue('0'), workers.replace('[0]', '[5]'), 'lacks the mailboxes [0]'],
  ['any mailbox may be read', queue('x'), workers, 'The node pool lacks the mailboxes [3]'],
  ['only the model has the ids', queue('x', 'Ids'), together, 'cannot list the mailboxes'],
  ['the ids are too many', queue('x', '0..10000'), together, 'cannot list the mailboxes'],
  [
    'the option local lacks a mailbox',
    queue('0'),
    `${workers}\n${withOptions('AClient', 'net', '{ local: [] }')}`,
    'reads the mailboxes [3] of net',
  ],
  [
    'an option needs code',
    queue('0'),
    `${workers}\n${withOptions('AClient', 'net', '{ onSent: log }')}`,
    'onSent, which needs code',
  ],
  ['a replica is missing', tickets, withOptions('AWeb', 'n', '{ replicas: [1, 2] }'), 'the replicas [1, 2]'],
  ['a name is not shared', tickets, withOptions('AWeb', 'n', '{ name: old }'), 'ticket the name old'],
  ['a copy is trusted', tickets, withOptions('AWeb', 'n', '{ trustCopy: true }'), 'its model leaves out'],
  ['an assumption is waived', tickets, 'waive: [AWeb.n]', 'the settings waive AWeb.n'],
])('the settings depart from the model if %s', async (_name, spec, yaml, text) => {
  expect(await departuresWith(spec, yaml)).toEqual([expect.stringContaining(text)]);
});
