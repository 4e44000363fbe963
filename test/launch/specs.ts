import { readFileSync } from 'node:fs';

/** The module `s`, whose algorithm begins in line 4. */
export function specOf(algorithm: string, definitions = ''): { 's.tla': string } {
  return {
    's.tla': `---- MODULE s ----\nEXTENDS Naturals, Sequences, TLC, Resources\n${definitions}\n(* --mpcal s { ${algorithm} } *)\n====\n`,
  };
}

const read = (name: string): string => readFileSync(new URL(`specs/${name}`, import.meta.url), 'utf8');

export const commit = {
  's.tla': read('commit.tla').replace('MODULE commit', 'MODULE s'),
  's.cfg': read('commit.cfg'),
};
export const votes = '{"to":"p1","input":true}\n{"to":"p2","input":true}\n';

export const sharing = specOf(`archetype A(ref x, ref out) { a: x := x + 1; b: await x = 2; out := x }
  variables count = 0; process (P \\in 1..2) == instance A(ref count, <<>>) mapping @2 via OutputChannel;`);

export const withEnvironment = specOf(`archetype A(ref x, ref out) { a: out := x } variables flag = 0;
  process (P = 1) == instance A(ref flag, <<>>) mapping @2 via OutputChannel;
  process (Env = 2) { e: flag := 1 }`);

export const timed = specOf(`archetype A(ref t, ref out, n) { a: await t; out := n }
  process (P = 1) == instance A(NewTimer, <<>>, 1) mapping @1 via Timer mapping @2 via OutputChannel;`);

export const echo =
  specOf(`archetype A(ref api) { a: while (TRUE) with (c = api) api := [id |-> c.id, reply |-> c.request] }
  process (P = 1) == instance A(NewEndpoint({1}, 1)) mapping @1 via Endpoint;`);

export const tasked = specOf(`archetype A(ref work, ref out) { a: work := 1; b: out := work.value }
  process (P = 1) == instance A(NewTask({Ok(1)}), <<>>) mapping @1 via Task mapping @2 via OutputChannel;`);
