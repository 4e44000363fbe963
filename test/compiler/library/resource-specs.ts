/** Specs that together use every mapping macro of the module Resources, with their numbers of distinct states in TLC. */
const tla = String.raw;

function moduleOf(block: string, after = ''): string {
  return `---- MODULE Spec ----\nEXTENDS Naturals, Resources\n(* --mpcal Spec {${block}\n} *)\n${after}\n====\n`;
}

export const resourceConfig = 'SPECIFICATION Spec\nINVARIANT Good\nCHECK_DEADLOCK FALSE\n';

export const resourceSpecs: Readonly<Record<string, { readonly text: string; readonly distinct: number }>> = {
  'calls, tasks and the clock': {
    distinct: 231,
    text: moduleOf(
      tla`
  procedure Send(ref net[_], job, time) { send: net[1] := [job |-> job, time |-> time]; return; }
  archetype ABroker(ref net[_], ref api, ref now, ref jobs) {
    serve: while (TRUE) {
      either {
        with (c = api) { jobs := jobs \cup {c.request}; assert now = now; call Send(ref net[_], c.id, now); }
      } or {
        with (m = net[self]) { api := [id |-> m.job, reply |-> m.ok]; if (m.ok) { await now > 0; } }
      }
    }
  }
  archetype AWorker(ref net[_], ref work) variables job = 0; {
    take: while (TRUE) {
      job := net[self].job;
      work := job;
      finish: net[0] := [job |-> job, ok |-> work.ok];
    }
  }
  variables network = NewMailboxes(0..1), api = NewEndpoint({"a", "b"}, 2), clock = NewClock(1), jobs = {};
  process (Broker = 0) == instance ABroker(ref network[_], ref api, ref clock, ref jobs)
    mapping network[_] via TcpMailbox mapping api via Endpoint mapping clock via Clock mapping jobs via Persistent;
  process (Worker \in {1}) == instance AWorker(ref network[_], NewTask({Ok(1), Failed("boom")}))
    mapping network[_] via TcpMailbox mapping @2 via Task;`,
      tla`Good == /\ CallsSoFar(api) \subseteq Calls(jobs)
        /\ \A c \in AnsweredCalls(api) : [id |-> c.id, reply |-> c.reply] \in Replies(BOOLEAN)
        /\ OpenCalls(api) = {} => IsIdle(work[1])
        /\ work[1].results \subseteq Results({1})
        /\ (\E c \in AnsweredCalls(api) : c.reply) => TimeIsUp(clock)`,
    ),
  },
  'effects and retries': {
    distinct: 38,
    text: moduleOf(
      tla`
  archetype AOrder(ref pay, ref mail, ref clock) variables result = Failed("none"), deadline = 0; {
    charge: call Retry(ref pay, ref clock, [order |-> self], 0, 1, ref result);
    tell: call Retry(ref mail, ref clock, result.value, 2, 0, ref result);
  }
  variables provider = NewTaskWithKey({Ok(1), Ok(2), Failed("timeout")}, "order"), time = NewClock(1);
  process (Order \in {1}) == instance AOrder(ref provider, NewTaskWithEffects({Ok(0), Failed("timeout")}), ref time)
    mapping provider via Task mapping @2 via Task mapping time via Clock;`,
      tla`Good == /\ Len(Effects(provider)) <= 1 /\ deadline[1] = 0
        /\ \A i \in DOMAIN Effects(mail[1]) : i <= 2 /\ Effects(mail[1])[i].input = Effects(provider)[1].value`,
    ),
  },
  'lossy mailboxes and timers': {
    distinct: 728,
    text: moduleOf(
      tla`
  procedure Note(flag) { note: assert flag \in BOOLEAN; return; }
  archetype ASender(ref net[_], ref timer[_], ref fd[_]) variables n = 0; {
    send: while (n < 2 /\ ~fd[0]) {
      if (timer[self]) { assert timer[self]; timer[self] := 0; assert ~timer[self]; n := n + 1; net[0] := n; }
    }
  }
  archetype AReceiver(ref net[_], ref length[_], ref election) variables last = 0; {
    wait: call Note(election);
    take: await length[0] > 0; last := net[0]; goto take;
  }
  variables network = NewBoundedMailboxes({0}, 1), timers = [id \in 1..2 |-> NewTimer], fd = NewFailureDetector({0});
  process (Sender \in 1..2) == instance ASender(ref network[_], ref timers[_], ref fd[_])
    mapping network[_] via RelaxedMailbox mapping timers[_] via Timer mapping fd[_] via FailureDetector;
  process (Receiver = 0) == instance AReceiver(ref network[_], ref network[_], NewTimer)
    mapping @1[_] via RelaxedMailbox mapping @2[_] via MailboxLength mapping @3 via ElectionTimer;`,
      tla`Good == UnreadCount(network[0]) <= 2 /\ Unread(network[0]) \subseteq 1..2`,
    ),
  },
  'channels, variables and storage': {
    distinct: 780,
    text: moduleOf(
      tla`
  archetype AFront(ref input, ref queue, ref limit, ref unused) {
    pass: while (TRUE) { queue := input + limit; if (FALSE) { unused := unused; } }
  }
  archetype ABack(ref ticks, ref log, ref files[_], ref out, ref result, ref count, ref ghost) {
    store: while (count < 2) {
      log := [cmd |-> "add", entries |-> <<ticks, 0>>];
      count := count + 1;
      ghost := ghost + 1;
      out := log;
      trim: either { log := [cmd |-> "pop", cnt |-> 1]; } or { log := [cmd |-> "drop", cnt |-> 1]; }
            or { log := [cmd |-> "reset", dropped |-> 3]; };
    };
    write: files["a"] := "text";
    done: result := files["a"];
  }
  variables queue = NewIntervalChannel(1, 9), outputs = <<>>, results = <<>>, files = NewFiles({"a", "b"}),
    entries = NewLog([concat |-> "add", pop |-> "pop", drop |-> "drop", reset |-> "reset"]);
  process (Front = 1) == instance AFront(NewInputChannel(1..2, 2), ref queue, 1, 0)
    mapping @1 via InputChannel mapping queue via Channel mapping @3 via Immutable mapping @4 via Placeholder;
  process (Back = 2) == instance ABack(ref queue, ref entries, ref files[_], ref outputs, ref results, 0, 0)
    mapping queue via IntervalChannel mapping entries via PersistentLog mapping files[_] via FileSystem
    mapping outputs via OutputChannel mapping results via SingleOutputChannel
    mapping @6 via SharedVariable mapping @7 via Dummy;`,
      tla`Good == results \in {<<>>, <<"text">>} /\ Len(outputs) <= 2 /\ NewChannel(1).values = <<>>`,
    ),
  },
  // The variables have names that the macros use too.
  'CRDTs and a nested archetype': {
    distinct: 147,
    text: moduleOf(
      tla`
  archetype AWriter(ref counter, ref first, ref second) variables seen = {}, next = 0; {
    a: counter := self; next := counter;
    b: first := IF self = 1 THEN AddElement(next) ELSE RemoveElement(1); second := AddElement(self); seen := first;
  }
  archetype AOnce(ref in, ref out) {
    c: with (request = in) { out := IF request.tpe = READ_REQ THEN [tpe |-> READ_ACK, value |-> 0] ELSE [tpe |-> ABORTED]; }
  }
  variables changes = NewGrowOnlyCounter, own = DurableCrdt(NewAddWinsSet), stamps = NewLastWriterWinsSet,
            sections = NewNested({1}, 1);
  process (Writer \in {1, 2}) == instance AWriter(ref changes, ref own, ref stamps)
    mapping changes via Crdt mapping own via Crdt mapping stamps via Crdt;
  process (Inner = 3) == instance AOnce(ref sections, ref sections) mapping @1 via Nested mapping @2 via Nested;`,
      tla`Good == /\ \A id \in {1, 2} : CrdtValueAt(changes, id) = next[id] /\ CrdtValueAt(own, id) = seen[id]
        /\ CrdtValue(changes) <= 3 /\ CrdtValue(stamps) \subseteq {1, 2}
        /\ AddElement(1) \in SetCommands({1})`,
    ),
  },
};
