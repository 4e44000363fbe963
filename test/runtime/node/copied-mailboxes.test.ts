/** An archetype that reads or counts the mailbox of another process. */
import { expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { load } from '../../compiler/emit/harness.ts';
import { textOf } from '../assumptions/specs.ts';
import { HubWorld } from '../net/hub-world.ts';

type Factory = (bindings: { self: rt.Plain; params: object }) => rt.MPCalContext;

interface Scene {
  readonly self?: number;
  readonly isAlone?: boolean;
  readonly startsOwnerFirst?: boolean;
  readonly net?: object;
}

/** Starts process 1 with the given step. Process 2 reads its own mailbox, and nobody has the id 3. */
async function warningsOf(
  step: string,
  { self = 1, isAlone, startsOwnerFirst, net }: Scene = {},
): Promise<readonly Error[]> {
  const { newAGuest, newAOwner } = load(
    textOf(`archetype AGuest(ref net[_], ref queued[_]) variables x = 0; { act: ${step} }
      archetype AOwner(ref net[_]) variables x = 0; { take: x := net[self] }
      variables network = NewMailboxes(1..3);
      process (Guest = 1) == instance AGuest(ref network[_], ref network[_])
        mapping @1[_] via RelaxedMailbox mapping @2[_] via MailboxLength;
      process (Owner = 2) == instance AOwner(ref network[_]) mapping @1[_] via RelaxedMailbox;`),
  ) as Record<'newAGuest' | 'newAOwner', Factory>;
  const world = new HubWorld();
  const warnings: Error[] = [];
  const node = await rt.openNode({
    self,
    ...(isAlone !== true && { listen: '10.0.0.1:7000', peers: { 2: '10.0.0.2:7000' } }),
    environment: {
      ...world.time.environment,
      print: () => undefined,
      warn: (problem) => void warnings.push(problem),
    },
    transport: world.network.from('10.0.0.1'),
  });
  if (startsOwnerFirst === true) await node.start(newAOwner, { self: 2, params: {} });
  await node.start(newAGuest, { self: 1, params: net === undefined ? {} : { net } });
  return warnings;
}

const counts = 'await queued[2] < 2; net[2] := 1';

it.each([
  ['x := net[2]', 'net'],
  [counts, 'queued'],
])('a node warns that it may have a copy of the mailbox: %s', async (step, parameter) => {
  const warnings = await warningsOf(step);
  expect(warnings).toMatchObject([{ code: 'MAILBOX_COPIED' }]);
  expect(warnings[0]?.message).toContain(
    `AGuest reads ${parameter}[2], so this node opens the mailbox of process 2`,
  );
});

it.each<[string, string, Scene]>([
  ['the mailbox is its own', 'x := net[self]', {}],
  ['no process has that id', 'x := net[3]', {}],
  ['the owner runs there already', counts, { startsOwnerFirst: true }],
  ['the node has the id of the owner', counts, { self: 2 }],
  ['the host lists the mailbox', counts, { net: { local: [2] } }],
  ['there is no other node', counts, { isAlone: true }],
])('it does not warn if %s', async (_, step, scene) => {
  expect(await warningsOf(step, scene)).toEqual([]);
});
