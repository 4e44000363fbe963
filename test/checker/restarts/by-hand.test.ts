/** Each case has an MPCal spec, and the same system in plain TLA+ with the crash written out as an action. */
import { expect, it } from 'vitest';
import type { Options } from './specs.ts';
import { mpcal, pay, plain, reachable } from './specs.ts';

interface Case {
  readonly name: string;
  readonly spec: string;
  readonly options: Options;
  readonly byHand: string;
  /** The variables to compare. */
  readonly state: string;
  /** False if the two keep different histories, and so count different states. */
  readonly hasSameCount?: boolean;
}

const payByHand = (restart: string, variables = '', initial = ''): string => `
  VARIABLES x, y, pc, crashes${variables}
  Init == x = 10 /\\ y = 0 /\\ pc = <<"debit">> /\\ crashes = 0 ${initial}
  Debit == pc[1] = "debit" /\\ x' = x - 1 /\\ pc' = <<"credit">> /\\ UNCHANGED <<y, crashes>>
  Credit == pc[1] = "credit" /\\ y' = y + 1 /\\ pc' = <<"Done">> /\\ UNCHANGED <<x, crashes>>
  Crash == crashes < 2 /\\ crashes' = crashes + 1 /\\ ${restart}
  Step == Debit \\/ Credit \\/ Crash`;

const cases: readonly Case[] = [
  {
    name: 'a durable and a volatile variable',
    spec: pay,
    options: { durable: ['x'] },
    byHand: `${payByHand(`pc' = <<"debit">> /\\ x' = x /\\ y' = 0`)}\nNext == Step`,
    state: '<<x, y, pc>>',
  },
  {
    name: 'a durable archetype with a volatile variable',
    spec: pay,
    options: { durable: ['APay', 'APay.b'] },
    byHand: `${payByHand(`x' = 10 /\\ UNCHANGED <<y, pc>>`)}\nNext == Step`,
    state: '<<x, y, pc>>',
  },
  {
    name: 'a rollback to any earlier state',
    spec: pay,
    options: { assumptions: { restarts: { durable: ['x', 'y'], rollback: true } } },
    byHand: `${payByHand(
      `pc' = <<"debit">> /\\ \\E old \\in past : x' = old[1] /\\ y' = old[2]`,
      ', past',
      '/\\ past = {<<10, 0>>}',
    )}\nNext == Step /\\ past' = past \\cup {<<x', y'>>}`,
    state: '<<x, y, pc>>',
    hasSameCount: false,
  },
  {
    name: 'elements of variables, a shared variable, a choice of a local and a recovery',
    spec: mpcal(`
      archetype AStore(ref disk[_], ref cache[_], ref total) variables step \\in {1, 2}; {
        change: cache[self] := cache[self] + step;
        save: disk[self] := cache[self]; total := total + 1;
      }
      variables disks = <<0, 5>>, caches = <<-1, -1>>, saves = 0;
      process (Store \\in 1..2) == instance AStore(ref disks[_], ref caches[_], ref saves);`),
    options: {
      assumptions: { restarts: { durable: ['disks'], nodes: '{}', recovery: '[caches |-> disks]' } },
    },
    byHand: `
      VARIABLES disks, caches, saves, step, pc, crashes
      Init == /\\ disks = <<0, 5>> /\\ caches = disks /\\ saves = 0 /\\ step \\in [1..2 -> {1, 2}]
              /\\ pc = <<"change", "change">> /\\ crashes = 0
      Change(i) == /\\ pc[i] = "change" /\\ pc' = [pc EXCEPT ![i] = "save"]
                   /\\ caches' = [caches EXCEPT ![i] = @ + step[i]] /\\ UNCHANGED <<disks, saves, step, crashes>>
      Save(i) == /\\ pc[i] = "save" /\\ pc' = [pc EXCEPT ![i] = "Done"] /\\ saves' = saves + 1
                 /\\ disks' = [disks EXCEPT ![i] = caches[i]] /\\ UNCHANGED <<caches, step, crashes>>
      Crash(i) == /\\ crashes < 2 /\\ crashes' = crashes + 1 /\\ pc' = [pc EXCEPT ![i] = "change"]
                  /\\ caches' = [caches EXCEPT ![i] = disks[i]] /\\ UNCHANGED <<disks, saves>>
                  /\\ \\E s \\in {1, 2} : step' = [step EXCEPT ![i] = s]
      Next == \\E i \\in 1..2 : Change(i) \\/ Save(i) \\/ Crash(i)`,
    state: '<<disks, caches, saves, step, pc>>',
  },
  {
    name: 'nodes of two archetypes, of which only one may crash',
    spec: mpcal(`
      archetype AFill(id, ref box[_]) { fill: box[id] := box[id] + 1; }
      archetype ADrain(id, ref box[_], ref out[_]) { drain: await box[id] > 0; out[id] := out[id] + box[id]; }
      variables boxes = <<0, 0>>, outs = <<0, 0>>;
      process (Fill \\in 1..2) == instance AFill(Fill, ref boxes[_]);
      process (Drain \\in 3..4) == instance ADrain(Drain - 2, ref boxes[_], ref outs[_]);`),
    options: {
      assumptions: { restarts: { durable: ['outs'], nodes: '{{i, i + 2} : i \\in 1..2}', mayCrash: '{4}' } },
    },
    byHand: `
      VARIABLES boxes, outs, pc, crashes
      Init == boxes = <<0, 0>> /\\ outs = <<0, 0>> /\\ pc = <<"fill", "fill", "drain", "drain">> /\\ crashes = 0
      Fill(i) == /\\ pc[i] = "fill" /\\ pc' = [pc EXCEPT ![i] = "Done"]
                 /\\ boxes' = [boxes EXCEPT ![i] = @ + 1] /\\ UNCHANGED <<outs, crashes>>
      Drain(i) == /\\ pc[i + 2] = "drain" /\\ boxes[i] > 0 /\\ pc' = [pc EXCEPT ![i + 2] = "Done"]
                  /\\ outs' = [outs EXCEPT ![i] = @ + boxes[i]] /\\ UNCHANGED <<boxes, crashes>>
      Crash == /\\ crashes < 2 /\\ crashes' = crashes + 1 /\\ pc' = [pc EXCEPT ![2] = "fill", ![4] = "drain"]
               /\\ boxes' = [boxes EXCEPT ![2] = 0] /\\ UNCHANGED outs
      Next == Crash \\/ \\E i \\in 1..2 : Fill(i) \\/ Drain(i)`,
    state: '<<boxes, outs, pc>>',
  },
  {
    name: 'several initial states',
    spec: mpcal(`
      archetype ADouble(ref n, ref sum) { double: n := 2 * n; add: sum := sum + n; }
      variables value \\in {1, 2}, total = 0;
      process (Double = 1) == instance ADouble(ref value, ref total);`),
    options: { durable: ['total'] },
    byHand: `
      VARIABLES value, first, total, pc, crashes
      Init == value \\in {1, 2} /\\ first = value /\\ total = 0 /\\ pc = <<"double">> /\\ crashes = 0
      Next == /\\ UNCHANGED first
              /\\ \\/ pc[1] = "double" /\\ pc' = <<"add">> /\\ value' = 2 * value /\\ UNCHANGED <<total, crashes>>
                 \\/ pc[1] = "add" /\\ pc' = <<"Done">> /\\ total' = total + value /\\ UNCHANGED <<value, crashes>>
                 \\/ crashes < 2 /\\ crashes' = crashes + 1 /\\ pc' = <<"double">> /\\ value' = first /\\ UNCHANGED total`,
    state: '<<value, total, pc>>',
    hasSameCount: false,
  },
  {
    name: 'messages in flight in a TcpMailbox',
    spec: mpcal(
      `archetype ASend(ref net[_]) { one: net[2] := 1; two: net[2] := 2; }
       archetype AReceive(ref net[_], ref got) { take: while (TRUE) { got := Append(got, net[self]); } }
       variables network = NewMailboxes({2}), received = <<>>;
       process (Send = 1) == instance ASend(ref network[_]) mapping network[_] via TcpMailbox;
       process (Receive = 2) == instance AReceive(ref network[_], ref received)
         mapping network[_] via TcpMailbox mapping received via Persistent;`,
      'queue == IF network[2].unread = {} THEN <<>> ELSE (CHOOSE q \\in network[2].unread : TRUE).messages',
      ', Resources',
    ),
    options: {},
    byHand: `
      VARIABLES queue, received, pc, crashes
      Init == queue = <<>> /\\ received = <<>> /\\ pc = <<"one", "take">> /\\ crashes = 0
      Send(from, to, m) == /\\ pc[1] = from /\\ pc' = <<to, "take">> /\\ queue' = Append(queue, m)
                           /\\ UNCHANGED <<received, crashes>>
      Take == queue # <<>> /\\ queue' = Tail(queue) /\\ received' = Append(received, Head(queue)) /\\ UNCHANGED <<pc, crashes>>
      Crash == /\\ crashes < 2 /\\ crashes' = crashes + 1 /\\ UNCHANGED received
               /\\ \\E n \\in 0..Len(queue) : \\/ queue' = SubSeq(queue, 1, n) /\\ pc' = <<"one", "take">>
                                           \\/ queue' = SubSeq(queue, n + 1, Len(queue)) /\\ UNCHANGED pc
      Next == Send("one", "two", 1) \\/ Send("two", "Done", 2) \\/ Take \\/ Crash`,
    state: '<<queue, received, pc>>',
  },
];

it.each(cases)('two restarts with $name reach the states of the crash written by hand', async (each) => {
  const { spec, options, byHand, state, hasSameCount = true } = each;
  const expected = await reachable(plain(byHand), state);
  for (const optimize of [true, false]) {
    const found = await reachable(spec, state, { ...options, restarts: 2, optimize });
    expect(found.values).toEqual(expected.values);
    if (hasSameCount) expect(found.distinct).toBe(expected.distinct);
  }
});
