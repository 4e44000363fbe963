import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as rt from 'mpcal-ts/runtime';
import type { MPCalContext, MPCalContextConfig, Plain, Value } from 'mpcal-ts/runtime';
import { loadCompiled } from '../../../specs/compiled-spec.ts';

type Factory = (
  bindings: { self: Plain; params: object; constants?: object },
  ...configs: MPCalContextConfig[]
) => MPCalContext;
type Register = 'Register' | 'Forward' | 'Reply' | 'Once' | 'Increment' | 'Await' | 'Try' | 'Either';
type Other =
  | 'Store'
  | 'Balance'
  | 'Checked'
  | 'Shut'
  | 'Ids'
  | 'SilentCommit'
  | 'Pair'
  | 'LookUp'
  | 'Poll'
  | 'Assert'
  | 'ReadOrSet';
type Reader = 'PollFor' | 'Sum' | 'AddToBoth';
type Writer = 'Set' | 'SetAndGet' | 'SetBoth' | 'SetAlways' | 'Transfer';

export const pathOf = (name: string): string => fileURLToPath(new URL(`${name}.tla`, import.meta.url));
const load = (name: string): Promise<unknown> => loadCompiled(name, readFileSync(pathOf(name), 'utf8'));

export const registers = (await load('registers')) as Record<
  `newA${Register | Writer | Reader | Other}`,
  Factory
> & {
  Count: rt.Schema<number>;
};
export const gossip = (await load('gossip')) as Record<'newACRDTResource' | 'newATestRig', Factory>;

/** The context of a register. `heard` gets the tag of each request. */
export function register(
  stored: rt.Resource,
  heard: Plain[] = [],
  refused: readonly number[] = [],
): (requests: rt.Resource, answers: rt.Resource) => MPCalContext {
  const consumer = (tag: Value): void => void heard.push(tag);
  return (requests, answers) =>
    registers.newARegister({
      self: 'register',
      params: {
        in: requests,
        out: answers,
        stored,
        heard: rt.newOutputChannel({ consumer }),
        refused: new Set(refused),
      },
    });
}

export const replicas = [1, 2, 3];
const sharesOf = (state: Value): number[] => rt.fromValue(state) as number[];

/** The constants of gossip.tla for a counter with three replicas. */
export const counter = {
  ZERO_VALUE: [0, 0, 0],
  COMBINE_FN: (a: Value, b: Value) => sharesOf(a).map((share, at) => Math.max(share, sharesOf(b)[at] ?? 0)),
  UPDATE_FN: (id: Value, state: Value, amount: Value) =>
    sharesOf(state).map((share, at) => (at + 1 === id ? share + Number(amount) : share)),
  VIEW_FN: (state: Value) => sharesOf(state).reduce((sum, share) => sum + share),
};

/** The same for the checker. */
export const counterConstants = [
  'ZERO_VALUE <- NoShares',
  'COMBINE_FN <- Larger',
  'UPDATE_FN <- Added',
  'VIEW_FN <- Sum',
  ...Object.entries(rt.NestedArchetypeConstantDefs).flatMap(([name, tag]) =>
    name === 'ABORTED' ? [] : `${name} = "${tag}"`,
  ),
];

/** A node of gossip.tla that adds `rounds` and waits for `total`. Resolves to the counts that it saw. */
export async function runTestRig(
  node: rt.SystemNode<number>,
  rounds: number,
  total: number,
): Promise<Plain[]> {
  const { self } = node;
  const crdt = node.nested((requests, answers) => {
    const params = {
      in: rt.newHashMap([[self, requests]]),
      out: rt.newIncrementalMap(() => answers),
      network: node.tcpMailboxes(),
      peers: rt.newImmutableResource(new Set(replicas)),
      timer: rt.newElectionTimer(2, 0, node.environment),
    };
    return [gossip.newACRDTResource({ self, params, constants: counter }, rt.NestedArchetypeConstantDefs)];
  });
  const seen: Plain[] = [];
  const counts = rt.newOutputChannel({ consumer: (count) => void seen.push(count) });
  await node.run(gossip.newATestRig, { params: { crdt, rounds, total, counts } });
  return seen;
}
