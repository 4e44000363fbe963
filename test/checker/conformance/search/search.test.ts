import { expect, it } from 'vitest';
import { validateRun } from '../../../../checker/index.ts';
import { emptyConfig } from '../../../../checker/config/index.ts';
import { bindLogs } from '../../../../checker/conformance/binding/bind-logs.ts';
import type { BoundEvent } from '../../../../checker/conformance/binding/bound-event.ts';
import { FurthestPrefixes } from '../../../../checker/conformance/search/furthest-prefixes.ts';
import { compileSpec } from '../../../../checker/conformance/index.ts';
import type { LoggedSpec } from '../../../../checker/conformance/index.ts';
import { Search } from '../../../../checker/conformance/search/search.ts';
import { EventReplayer } from '../../../../checker/conformance/replay/event-replayer.ts';
import { sized } from '../../../bulk.ts';
import { seededRandom } from '../../../seeded-random.ts';
import type { Attempt } from '../log-lines.ts';
import { logsOf } from '../log-lines.ts';
import { parsed, specOf } from '../mail.ts';

/** Processes that use registers, a lossy queue and a set in any way. `coin` is a choice that the logs leave open. */
const text = `---- MODULE any ----
EXTENDS Naturals, Sequences
(* --mpcal any {
  mapping macro Queue {
    read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m; } }
    write { await Len($variable) < 2; either { yield Append($variable, $value); } or { await $value = 0; yield $variable; } }
  }
  mapping macro Pool {
    read { with (m \\in $variable) { $variable := $variable \\ {m}; yield m; } }
    write { yield $variable \\cup {$value}; }
  }
  archetype A(ref x, ref y, ref q, ref p) variables coin = 0; {
    act: while (TRUE) {
      either { await x >= 0; } or { await q >= 0; } or { await p >= 0; } or { await y >= 0; };
      with (v \\in 0..1) {
        either { x := v; } or { y := coin; } or { q := v; } or { p := v; } or { coin := v; };
      };
    };
  }
  variables gx = 0, gy = 0, gq = <<>>, gp = {};
  process (P \\in 1..3) == instance A(ref gx, ref gy, ref gq, ref gp) mapping gq via Queue mapping gp via Pool;
} *)
====`;

/** Reads mostly return a value that was written before, so about half of the runs conform. */
function randomRun(random: () => number): readonly Attempt[] {
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
  const counts: Record<string, number> = {};
  const written = ['x = 0', 'y = 0'];
  return Array.from({ length: 9 }, () => {
    const of = pick(['A(1)', 'A(2)', 'A(3)']);
    const other = pick(['A(1)', 'A(2)', 'A(3)']);
    const does = random() < 0.6 ? [`read ${pick(written)}`] : [];
    if (random() < 0.75) {
      written.push(`${pick(['x', 'y', 'q', 'p'])} = ${pick([0, 1])}`);
      does.push(`write ${written.at(-1)}`);
    }
    counts[of] = (counts[of] ?? 0) + 1;
    return {
      of,
      step: 'act -> act',
      does,
      knows: other !== of && random() < 0.3 ? { [other]: counts[other] ?? 0 } : {},
    };
  });
}

function bruteForce(
  replayer: EventReplayer,
  events: readonly (readonly BoundEvent[])[],
  done: readonly number[],
  seen: Set<string>,
): boolean {
  const key = [...done, ...replayer.state].join();
  if (seen.has(key)) return false;
  seen.add(key);
  const heads = events.flatMap((own, process) => own[done[process] as number] ?? []);
  return (
    heads.length === 0 ||
    heads.some(
      (event) =>
        event.vectorClock.every((count, process) => count <= (done[process] as number)) &&
        replayer.outcomesOf(event).some((change) => {
          const undo = replayer.apply(change);
          const isExplained = bruteForce(
            replayer,
            events,
            done.with(event.process, event.position + 1),
            seen,
          );
          replayer.apply(undo);
          return isExplained;
        }),
    )
  );
}

it('the search of interleavings agrees with brute force on random logs', { timeout: 300_000 }, () => {
  const spec = compileSpec({ ...specOf('any', text), config: emptyConfig }).value as LoggedSpec;
  const replayer = new EventReplayer(spec);
  const [initial = []] = replayer.initialStates();
  const verdicts = new Set<boolean>();
  const first = Number(process.env['SEED'] ?? 1);
  for (let seed = first; seed < first + Number(process.env['COUNT'] ?? sized(150, 400)); seed += 1) {
    const { events, parts } = bindLogs(parsed(logsOf(randomRun(seededRandom(seed)))), spec, replayer, {});
    replayer.begin(initial);
    const expected = bruteForce(replayer, events, [0, 0, 0], new Set());
    const { kind } = new Search(replayer, events, parts, new FurthestPrefixes()).run({ attempts: Infinity });
    expect(kind, `seed ${seed}`).toBe(expected ? 'explained' : 'unexplained');
    verdicts.add(expected);
  }
  expect(verdicts.size).toBe(2);
});

it('the clocks of a receiver lead the search to the order of the messages', () => {
  const spec = specOf(
    'queue',
    `---- MODULE queue ----
EXTENDS Naturals, Resources
(* --mpcal queue {
  archetype S(ref q) { send: q := self; }
  archetype R(ref q) { take: while (TRUE) { await q > 0; } }
  variables line = NewChannel(9);
  process (Sender \\in 1..7) == instance S(ref line) mapping line via Channel;
  process (Receiver = 0) == instance R(ref line) mapping line via Channel;
} *)
====`,
  );
  const order = [4, 7, 2, 6, 1, 5, 3];
  const attempts = order.flatMap((id, at): Attempt[] => [
    { of: `S(${id})`, step: 'send -> Done', does: [`write q = ${id}`] },
    {
      of: 'R(0)',
      step: 'take -> take',
      does: [`read q = ${id}`],
      knows: Object.fromEntries(order.slice(0, at + 1).map((known) => [`S(${known})`, 1])),
    },
  ]);
  expect(validateRun(spec, parsed(logsOf(attempts)), { maxAttempts: attempts.length }).result).toBe(
    'conforms',
  );
});
