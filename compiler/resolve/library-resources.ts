/**
 * The built-in module Resources, for library.ts. To check a spec, each of its resources needs a model. This module has
 * a mapping macro for each resource of the runtime, and the procedure Retry. docs/resources/README.md explains them.
 *
 * A model has three parts. For a timer, `NewTimer` is the initial state, and the mapping macro `Timer` reads and writes
 * it. Operators such as `Timer_Commit` say what else happens to that state (see mapping-macro-operators.ts).
 * A new model also needs an entry in `resourceStates`. CONTRIBUTING.md has the steps for a new resource.
 *
 * The PlusCal form copies the macros, Retry, the `_Commit` operators and the public definitions into the user's module.
 * The user may have hidden any name of this module, so all of these use only standard operators. That is why they share
 * text through the TypeScript constants below, and not through TLA+ definitions.
 */
import { crdtModel } from './library-crdt.ts';
import { offered, optional, taken, without } from './library-fields.ts';
import { nestedModel } from './library-nested.ts';

const tla = String.raw;

/** Reads the oldest message of any sender. Empty queues are removed, so that equal mailboxes are equal values. */
const receive = tla`read {
      with (sender \in ${offered(tla`{one.from : one \in $variable.unread}`)}) {
        with (sent = (CHOOSE one \in $variable.unread : one.from = sender).messages) {
          $variable := [${taken} EXCEPT !.unread = {one \in $variable.unread : one.from # sender}
            \cup (IF Len(sent) = 1 THEN {} ELSE {[from |-> sender, messages |-> Tail(sent)]})];
          yield Head(sent);
        }
      }
    }`;
const sent = tla`IF \E one \in $variable.unread : one.from = self
                   THEN (CHOOSE one \in $variable.unread : one.from = self).messages ELSE <<>>`;
const hasRoom = tla`"capacity" \in DOMAIN $variable => Len(sent) < $variable.capacity`;
const withMessage = tla`[$variable EXCEPT !.unread =
          {one \in @ : one.from # self} \cup {[from |-> self, messages |-> Append(sent, $value)]}]`;

/**
 * A field `held` exists only during a step. It makes later reads of that step agree with the first. A read of FALSE keeps
 * the other fields, because a check of liveness adds one to see whether the timer gets restarted.
 */
const timer = tla`read {
      with (expired \in IF "held" \in DOMAIN $variable THEN {$variable.expired} ELSE {$variable.expired, TRUE}) {
        $variable := [expired |-> expired, held |-> TRUE] @@ (IF expired THEN NewTimer ELSE $variable);
        yield expired;
      }
    }
    write { yield [expired |-> FALSE, held |-> TRUE]; }`;

/** By id, the process that has each open call, and its stage there: "queued", "refused" or "read". */
const holders = optional('$variable', 'open');

/** The positions of the inputs that this process has refused. */
const ownInputs = tla`{i \in DOMAIN $variable.arrived : $variable.arrived[i].at = self}`;
const hasOwnInput = tla`"arrived" \in DOMAIN $variable /\ ${ownInputs} # {}`;
const oldestInput = tla`CHOOSE one \in ${ownInputs} : \A other \in 1..(one - 1) : $variable.arrived[other].at # self`;

/** The message of the failure that a task has if its results list none. */
export const anyTaskError = 'any error';
/** A real function can always throw. A task without results stands for one that never ends. */
const taskResults = tla`IF \E one \in $variable.results : ~one.ok THEN $variable.results
                       ELSE $variable.results \cup {[ok |-> FALSE, error |-> "${anyTaskError}"] : one \in $variable.results}`;

const isStarted = `await Assert($variable.status # "starting", "A task starts when its step ends. Add a label.")`;

/** The macro Task has no `if`, because the PlusCal form would copy the rest of the user's step into each branch. */
const keepsEffects = tla`"effects" \in DOMAIN $variable`;
/** The positions of the effects that a call with this input repeats. There is at most one. */
const repeatedBy = (input: string): string =>
  tla`{i \in DOMAIN $variable.effects : $variable.key # "" /\ $variable.effects[i].input[$variable.key] = ${input}[$variable.key]}`;

const unreadable = 'read { await Assert(FALSE, "This resource cannot be read."); assert FALSE; }';
const unwritable = 'write { await Assert(FALSE, "This resource cannot be written."); }';
const plain = 'read { yield $variable; } write { yield $value; }';

const bases = ['Integers', 'Sequences', 'TLC'];

const definitions = tla`NewMailboxes(ids) == [id \in ids |-> [unread |-> {}]]
NewBoundedMailboxes(ids, capacity) == [id \in ids |-> [unread |-> {}, capacity |-> capacity]]
Unread(mailbox) == UNION {{queue.messages[i] : i \in DOMAIN queue.messages} : queue \in mailbox.unread}
UnreadCount(mailbox) ==
  LET RECURSIVE Sum(_)
      Sum(queues) ==
        IF queues = {} THEN 0
        ELSE LET queue == CHOOSE one \in queues : TRUE IN Len(queue.messages) + Sum(queues \ {queue})
  IN  Sum(mailbox.unread)
NewFailureDetector(ids) == [id \in ids |-> FALSE]

NewEndpoint(requests, most) == [requests |-> requests, left |-> most, next |-> 1, calls |-> <<>>]
CallsSoFar(endpoint) == {[id |-> id, request |-> endpoint.calls[id].request] : id \in DOMAIN endpoint.calls}
OpenCalls(endpoint) ==
  {[id |-> id, request |-> endpoint.calls[id].request] :
     id \in {one \in DOMAIN endpoint.calls : endpoint.calls[one].status = "open"}}
AnsweredCalls(endpoint) ==
  {[id |-> id, request |-> endpoint.calls[id].request, reply |-> endpoint.calls[id].reply] :
     id \in {one \in DOMAIN endpoint.calls : endpoint.calls[one].status = "answered"}}
Calls(requests) == [id : Int, request : requests]
Replies(replies) == [id : Int, reply : replies]

NewTask(results) == [results |-> results, status |-> "idle"]
NewTaskWithEffects(results) == [results |-> results, status |-> "idle", effects |-> <<>>, key |-> ""]
NewTaskWithKey(results, key) == [results |-> results, status |-> "idle", effects |-> <<>>, key |-> key]
Effects(task) ==
  IF "effects" \in DOMAIN task THEN task.effects
  ELSE Assert(FALSE, "NewTask keeps no effects. Use NewTaskWithEffects(results) or NewTaskWithKey(results, key).")
Ok(value) == [ok |-> TRUE, value |-> value]
Failed(error) == [ok |-> FALSE, error |-> error]
IsIdle(task) == task.status = "idle"
Results(values) == [ok : {TRUE}, value : values] \cup [ok : {FALSE}, error : STRING]

NewClock(last) == [now |-> 0, end |-> last]
TimeIsUp(clock) == clock.now = clock.end
NewTimer == [expired |-> FALSE]

NewChannel(capacity) == [values |-> <<>>, capacity |-> capacity]
NewIntervalChannel(capacity, default) == [values |-> <<>>, capacity |-> capacity, default |-> default]
NewInputChannel(inputs, most) == [inputs |-> inputs, left |-> most, taken |-> <<>>]

NewLog(commands) == [entries |-> <<>>, dropped |-> 0, commands |-> commands]
NewFiles(paths) == [path \in paths |-> [exists |-> FALSE]]

${nestedModel.definitions}

${crdtModel.definitions}`;

const mailboxes = ['unread', 'NewMailboxes(ids), and map it with [_]'] as const;

/**
 * By mapping macro: a field that its variable must have, or '' if that is a sequence, and the expression that creates
 * such a variable.
 */
export const resourceStates: Readonly<Record<string, readonly [field: string, initial: string]>> = {
  OutputChannel: ['', '<<>>'],
  SingleOutputChannel: ['', '<<>>'],
  Statements: ['', '<<>>'],
  TcpMailbox: mailboxes,
  RelaxedMailbox: mailboxes,
  MailboxLength: mailboxes,
  Timer: ['expired', 'NewTimer'],
  ElectionTimer: ['expired', 'NewTimer'],
  Endpoint: ['calls', 'NewEndpoint(requests, most)'],
  Task: ['results', 'NewTask(results)'],
  Clock: ['now', 'NewClock(last)'],
  Channel: ['capacity', 'NewChannel(capacity)'],
  IntervalChannel: ['default', 'NewIntervalChannel(capacity, default)'],
  InputChannel: ['inputs', 'NewInputChannel(inputs, most)'],
  PersistentLog: ['commands', 'NewLog(commands)'],
  FileSystem: ['exists', 'NewFiles(paths), and map it with [_]'],
  Nested: ['asked', 'NewNested(values, most)'],
  Crdt: ['changes', 'NewGrowOnlyCounter, NewAddWinsSet or NewLastWriterWinsSet'],
};

/** The part of the module that a PlusCal form needs. */
export const resourcesForTlc = { bases, definitions: definitions.split(/\n+(?=\w)/) };

export const resources = tla`
EXTENDS ${bases.join(', ')}
${definitions}

\* Compares values of any kind. For example, a mailbox may be named by a tuple and its reader by a number.
LOCAL Same(a, b) == ToString(a) = ToString(b)
\* A resource is in the node that uses it, and a mailbox in the one that reads it, whatever its index. If several nodes
\* may do that, both of these are false.
LOCAL IsSpared(crash, owners) == owners \cap crash.ids = {}
LOCAL IsCrashed(crash, owners) == owners # {} /\ owners \subseteq crash.ids
LOCAL Becomes(before, after, crash) ==
  IF (crash.index = <<>> /\ crash.users = {}) \/ IsCrashed(crash, crash.users) THEN {after}
  ELSE IF IsSpared(crash, crash.users) THEN {before} ELSE {before, after}
\* The host's calls and inputs wait in the node, so a crash may lose some that no step has read. A log shows the rest.
LOCAL WithFewer(source, crash) ==
  IF "needed" \in DOMAIN crash \/ IsSpared(crash, crash.users) THEN {source}
  ELSE {[source EXCEPT !.left = left] : left \in 0..source.left}

LOCAL Last(accesses) == accesses[Len(accesses)]
LOCAL Reads(accesses) == SelectSeq(accesses, LAMBDA access : access.kind = "read")
LOCAL ValuesRead(accesses) == [i \in DOMAIN Reads(accesses) |-> Reads(accesses)[i].value]
LOCAL Arrived(state) == ${optional('state', 'arrived')}
LOCAL WithArrived(state, arrived) == IF Len(arrived) > Len(Arrived(state)) THEN {[arrived |-> arrived] @@ state} ELSE {}
LOCAL NoneArrived(state) == IF "arrived" \in DOMAIN state THEN ${without('state', 'arrived')} ELSE state

\* The messages first..last of a queue, as a set of at most one queue.
LOCAL Part(queue, first, last) ==
  IF first > last THEN {} ELSE {[queue EXCEPT !.messages = SubSeq(@, first, last)]}
LOCAL IsFromCrashed(queue, crash) == \E id \in crash.ids : Same(id, queue.from)
\* A receiver loses the messages that have arrived, and a sender those that have not left.
LOCAL Remnants(queue, crash) ==
  LET count == Len(queue.messages)
      isFromCrashed == IsFromCrashed(queue, crash)
      \* Validation knows messages that must survive, and others that may as well be lost.
      Is(fate, i) == i \in 1..count /\ fate \in DOMAIN crash /\ ToString(queue.messages[i]) \in crash[fate]
      needed == {i \in 1..count : Is("needed", i)}
      firsts == {first \in 1..(count + 1) : ~Is("unneeded", first) /\ \A i \in needed : first <= i}
      lasts == {last \in 0..count : ~Is("unneeded", last) /\ \A i \in needed : last >= i}
  IN  IF isFromCrashed /\ IsCrashed(crash, crash.readers) THEN {{}}
      ELSE {Part(queue, first, last) : first \in (IF IsSpared(crash, crash.readers) THEN {1} ELSE firsts),
                                       last \in (IF isFromCrashed THEN lasts ELSE {count})}
LOCAL TcpMailbox_Restart(mailbox, crash) ==
  LET RECURSIVE Combined(_)
      Combined(queues) ==
        IF queues = {} THEN {{}}
        ELSE LET queue == CHOOSE one \in queues : TRUE
             IN  {own \cup rest : own \in Remnants(queue, crash), rest \in Combined(queues \ {queue})}
  IN  {[NoneArrived(mailbox) EXCEPT !.unread = unread] : unread \in Combined(mailbox.unread)}
LOCAL TcpMailbox_Validate(mailbox, access) == {[unread |-> mailbox.unread]}
LOCAL TcpMailbox_Fair(mailbox, access) ==
  IF access.kind = "write" THEN {}
  ELSE {"give a message from " \o ToString(queue.from) : queue \in mailbox.unread \ access.after.unread}
LOCAL WithSenders(mailbox, senders) ==
  LET HasSent(sender) == \E queue \in mailbox.unread :
        queue.from = sender /\ Len(queue.messages) >= Len(SelectSeq(senders, LAMBDA one : one = sender))
  IN  IF \A i \in DOMAIN senders : HasSent(senders[i]) THEN WithArrived(mailbox, senders) ELSE {}
LOCAL TcpMailbox_Refused(mailbox, accesses) ==
  LET Sender(access) == (CHOOSE queue \in access.before.unread : queue \notin access.after.unread).from
  IN  WithSenders(mailbox, [i \in DOMAIN Reads(accesses) |-> Sender(Reads(accesses)[i])])
LOCAL RelaxedMailbox_Refused(mailbox, accesses) == TcpMailbox_Refused(mailbox, accesses)
\* A count that is too low grows by itself. With "prompt", messages arrive at once, as those of the step itself do.
LOCAL MailboxLength_Refused(mailbox, accesses) ==
  IF Last(accesses).value < UnreadCount(Last(accesses).after) THEN {}
  ELSE IF Last(accesses).after # mailbox THEN {[prompt |-> TRUE] @@ mailbox}
  ELSE UNION {WithSenders(mailbox, Append(Arrived(mailbox), queue.from)) : queue \in mailbox.unread}
LOCAL FailureDetector_Refused(detector, accesses) == {IF Last(accesses).value THEN "dead" ELSE "alive"}
LOCAL MailboxLength_Fair(mailbox, access) == IF access.value > 0 THEN {"count a message"} ELSE {}

LOCAL RelaxedMailbox_Fair(mailbox, access) ==
  IF access.kind = "read" \/ access.after = mailbox THEN TcpMailbox_Fair(mailbox, access)
  ELSE {"receive " \o ToString(access.value) \o " from " \o ToString(access.self)}
\* A log shows a loss only when a later message is read, so validation sets "lossless" and skips messages then.
\* Guessing at each write or crash would multiply the search.
LOCAL RelaxedMailbox_Restart(mailbox, crash) ==
  LET Kept(queue) == IF IsCrashed(crash, crash.readers) /\ IsFromCrashed(queue, crash) THEN <<>>
                     ELSE SelectSeq(queue.messages, LAMBDA message : ToString(message) \notin crash.unneeded)
      queues == {[queue EXCEPT !.messages = Kept(queue)] : queue \in mailbox.unread}
  IN  IF "unneeded" \notin DOMAIN crash THEN TcpMailbox_Restart(mailbox, crash)
      ELSE {[mailbox EXCEPT !.unread = {queue \in queues : queue.messages # <<>>}]}
LOCAL RelaxedMailbox_Validate(mailbox, access) ==
  LET First(places) == IF places = {} THEN {} ELSE {CHOOSE i \in places : \A j \in places : i <= j}
      \* Of several equal messages, the first leaves the most for later reads. But different messages may have one digest.
      WithoutRepeats(messages, places) ==
        IF \E first \in First(places) : \A i \in places \ {first} : Same(messages[i], messages[first])
        THEN First(places) ELSE places
      Places(messages) == IF "value" \in DOMAIN access THEN First({i \in DOMAIN messages : Same(messages[i], access.value)})
                          ELSE WithoutRepeats(messages, {i \in DOMAIN messages : messages[i] \in access.candidates})
      Skipping(queue) == {[mailbox EXCEPT !.unread = (@ \ {queue}) \cup Part(queue, i, Len(queue.messages))] :
                            i \in Places(queue.messages)}
  IN  IF access.kind = "write" THEN {[unread |-> mailbox.unread, lossless |-> TRUE]}
      ELSE UNION {Skipping(queue) : queue \in mailbox.unread}

LOCAL Holders(endpoint) == ${optional('endpoint', 'open')}
LOCAL WithLost(endpoint, lost) ==
  LET open == Holders(endpoint)
      after == [requests |-> endpoint.requests, left |-> endpoint.left, next |-> endpoint.next,
                calls |-> IF lost = {} THEN endpoint.calls
                          ELSE [id \in lost |-> [endpoint.calls[id] EXCEPT !.status = "lost"]] @@ endpoint.calls]
  IN  IF lost = DOMAIN open THEN after ELSE [open |-> [id \in DOMAIN open \ lost |-> open[id]]] @@ after
LOCAL IsAtCrashed(held, crash) == \E id \in crash.ids : Same(id, held.at)
\* Each node has its own callers, also if several map one variable.
LOCAL Endpoint_Restart(endpoint, crash) ==
  LET lost == {id \in DOMAIN Holders(endpoint) : IsAtCrashed(endpoint.open[id], crash)}
  IN  IF lost = {} /\ crash.index # <<>> /\ IsSpared(crash, crash.users) THEN {endpoint}
      ELSE WithFewer(WithLost(endpoint, lost), crash)
LOCAL WithCall(endpoint, request, at, stage) ==
  [left |-> endpoint.left - 1, next |-> endpoint.next + 1,
   calls |-> (endpoint.next :> [request |-> request, status |-> "open"]) @@ endpoint.calls,
   open |-> (endpoint.next :> [at |-> at, stage |-> stage]) @@ Holders(endpoint)] @@ endpoint
\* The checker adds two kinds of access: a process that does not get to its read is "busy", and at last "done".
LOCAL Endpoint_Refused(endpoint, accesses) ==
  LET last == Last(accesses)
      open == Holders(endpoint)
      Own(stages) == {id \in DOMAIN open : open[id].stage \in stages /\ open[id].at = last.self}
      RECURSIVE Refusing(_)
      Refusing(state) ==
        IF state.next = last.after.next THEN state
        ELSE Refusing(WithCall(state, last.after.calls[state.next].request, last.self, "refused"))
  IN  CASE last.kind = "done" -> IF Own({"queued"}) = {} THEN {} ELSE {WithLost(endpoint, Own({"queued"}))}
        [] last.kind = "busy" -> IF endpoint.left <= 0 \/ Own({"queued", "refused"}) # {} THEN {}
                                 ELSE {WithCall(endpoint, request, last.self, "queued") : request \in endpoint.requests}
        [] OTHER -> {Refusing(endpoint)}
LOCAL Endpoint_Unsent(endpoint, answer) == endpoint
\* Real ids begin anywhere after each start, and skip calls that were given up. "counting" has each reader's last one.
LOCAL Endpoint_Validate(endpoint, access) ==
  LET last == ${optional('endpoint', 'counting')}
      isFree == /\ access.value.id \notin DOMAIN endpoint.calls
                /\ access.self \in DOMAIN last => access.value.id > last[access.self]
  IN  IF access.kind = "write" THEN {endpoint}
      ELSE {[requests |-> {access.value.request}, left |-> 1, counting |-> (access.self :> access.value.id) @@ last,
             next |-> IF isFree THEN access.value.id ELSE endpoint.next] @@ endpoint}

LOCAL Task_Commit(task) == IF task.status = "starting" THEN [task EXCEPT !.status = "running"] ELSE task
LOCAL Task_Restart(task, crash) ==
  LET stored == IF "backup" \in DOMAIN crash THEN crash.backup ELSE task
      after == IF crash.durable /\ ~IsIdle(stored) THEN [NoneArrived(stored) EXCEPT !.status = "interrupted"]
               ELSE NewTask(task.results)
  IN  Becomes(task, IF "effects" \in DOMAIN task THEN [effects |-> task.effects, key |-> task.key] @@ after ELSE after,
              crash)
\* A task need not end before its timeout. So a branch that awaits the result is not starved if another step takes it.
LOCAL Task_Fair(task, access) == IF access.kind = "read" THEN {"end"} ELSE {}
LOCAL Task_Refused(task, accesses) == WithArrived(task, ValuesRead(accesses))
LOCAL Task_Validate(task, access) ==
  LET result == IF access.value.ok THEN Ok(access.value.value) ELSE Failed(access.value.error)
  IN  IF access.kind = "write" THEN {task} ELSE {[task EXCEPT !.results = {result}]}

LOCAL Clock_Commit(clock) == [now |-> clock.now, end |-> clock.end]
LOCAL Clock_Overrun(clock) ==
  [reached |-> [clock EXCEPT !.now = clock.end], passed |-> [now |-> clock.end + 10^9, end |-> clock.end + 10^9]]
LOCAL Clock_Refused(clock, accesses) == {[clock EXCEPT !.now = Last(accesses).value]}
LOCAL Clock_Restart(clock, crash) == {clock}
LOCAL Clock_Validate(clock, access) ==
  LET stays == "held" \in DOMAIN clock \/ (access.value < clock.now /\ "isSetBack" \notin DOMAIN access)
  IN  {[clock EXCEPT !.now = time, !.end = time] : time \in {IF stays THEN clock.now ELSE access.value}}

LOCAL Timer_Commit(timer) == ${without('timer', 'held')}
LOCAL Timer_Restart(timer, crash) == Becomes(timer, NewTimer, crash)
\* A timer that is restarted again and again need not expire, so a write counts as well.
LOCAL Timer_Fair(timer, access) == IF access.kind = "write" \/ access.value THEN {"expire"} ELSE {}
LOCAL Timer_Refused(timer, accesses) == IF Last(accesses).after.expired THEN {[expired |-> TRUE]} ELSE {}
LOCAL ElectionTimer_Refused(timer, accesses) == Timer_Refused(timer, accesses)
LOCAL ElectionTimer_Fair(timer, access) == Timer_Fair(timer, access)
LOCAL ElectionTimer_Commit(timer) == IF timer.expired THEN NewTimer ELSE ${without('timer', 'held')}

LOCAL Channel_Commit(channel) == IF "written" \in DOMAIN channel THEN ${without('channel', 'written')} ELSE channel
LOCAL Channel_Restart(channel, crash) == Becomes(channel, [NoneArrived(channel) EXCEPT !.values = <<>>], crash)
LOCAL Channel_Validate(channel, access) == {[channel EXCEPT !.capacity = Len(channel.values) + 1]}
LOCAL IntervalChannel_Restart(channel, crash) == Channel_Restart(channel, crash)
\* Each read starts the interval again, so a branch that awaits its end may starve while another one reads.
LOCAL IntervalChannel_Fair(channel, access) ==
  {"give a value"} \cup (IF Len(access.after.values) < Len(channel.values) THEN {"give a signal"} ELSE {})
LOCAL IntervalChannel_Refused(channel, accesses) ==
  IF Last(accesses).after = Last(accesses).before THEN {}
  ELSE IF "written" \in DOMAIN Last(accesses).before THEN {[prompt |-> TRUE] @@ channel}
  ELSE WithArrived(channel, channel.values)
\* Each process has its own queue, also if several map one variable.
LOCAL InputChannel_Refused(channel, accesses) ==
  LET at == Last(accesses).self
      known == Len(SelectSeq(Arrived(channel), LAMBDA one : one.at = at))
      all == [i \in DOMAIN accesses |-> [at |-> at, input |-> accesses[i].value]]
  IN  WithArrived(channel, Arrived(channel) \o SubSeq(all, known + 1, Len(all)))
LOCAL InputChannel_Restart(channel, crash) ==
  LET kept == SelectSeq(Arrived(channel), LAMBDA one : ~IsAtCrashed(one, crash))
      after == IF kept = <<>> THEN NoneArrived(channel) ELSE [channel EXCEPT !.arrived = kept]
  IN  {one \in WithFewer(after, crash) : one.left >= Len(kept)}
LOCAL InputChannel_Validate(channel, access) == {[channel EXCEPT !.inputs = {access.value}, !.left = 1]}
LOCAL OutputChannel_Restart(outputs, crash) == {outputs}
LOCAL OutputChannel_Unsent(outputs, output) == outputs
LOCAL SingleOutputChannel_Restart(outputs, crash) == Becomes(outputs, <<>>, crash)
LOCAL SingleOutputChannel_Unsent(outputs, output) == outputs

LOCAL Persistent_Restart(value, crash) == {value}
LOCAL PersistentLog_Restart(log, crash) == {log}
LOCAL Statements_Restart(values, crash) == {values}
LOCAL FileSystem_Restart(file, crash) == {file}
LOCAL Replicated_Restart(value, crash) == {value}

${nestedModel.operators}

${crdtModel.operators}

(* --mpcal Resources {
  mapping macro TcpMailbox {
    ${receive}
    write {
      with (sent = ${sent}) {
        await ${hasRoom};
        yield ${withMessage};
      }
    }
  }
  mapping macro RelaxedMailbox {
    ${receive}
    write {
      with (sent = ${sent}) {
        with (lost \in IF "lossless" \in DOMAIN $variable THEN {FALSE}
                       ELSE IF ${hasRoom} THEN BOOLEAN ELSE {TRUE}) {
          yield IF lost THEN $variable ELSE ${withMessage};
        }
      }
    }
  }
  mapping macro MailboxLength {
    read {
      with (sentCount =    (LET RECURSIVE Sum(_)
                                Sum(queues) ==
                                  IF queues = {} THEN 0
                                  ELSE LET queue == CHOOSE one \in queues : TRUE
                                       IN  Len(queue.messages) + Sum(queues \ {queue})
                            IN  Sum($variable.unread)),
            arrived \in (IF "prompt" \in DOMAIN $variable THEN sentCount
                         ELSE Len(${optional('$variable', 'arrived')}))..sentCount) { yield arrived; }
    }
    ${unwritable}
  }
  mapping macro FailureDetector {
    read { with (suspected \in BOOLEAN) { yield suspected; } }
    ${unwritable}
  }

  mapping macro Endpoint {
    read {
      with (id = IF "open" \notin DOMAIN $variable THEN $variable.next ELSE
                 LET refused == {one \in DOMAIN $variable.open :
                                   $variable.open[one].stage # "read" /\ $variable.open[one].at = self}
                 IN  IF refused = {} THEN $variable.next ELSE CHOOSE one \in refused : \A other \in refused : one <= other) {
        await id = $variable.next => $variable.left > 0;
        with (request \in IF id = $variable.next THEN $variable.requests ELSE {$variable.calls[id].request}) {
          $variable := [open |-> (id :> [at |-> self, stage |-> "read"]) @@ ${holders}] @@
            (IF id # $variable.next THEN $variable
             ELSE [$variable EXCEPT !.left = @ - 1, !.next = id + 1,
                                    !.calls = @ @@ (id :> [request |-> request, status |-> "open"])]);
          yield [id |-> id, request |-> request];
        }
      }
    }
    write {
      yield IF $value.id \in DOMAIN $variable.calls /\ $variable.calls[$value.id].status = "open"
            THEN LET others == DOMAIN ${holders} \ {$value.id}
                 IN  [(IF others # {} \/ "counting" \in DOMAIN $variable
                       THEN [$variable EXCEPT !.open = [one \in others |-> $variable.open[one]]]
                       ELSE [requests |-> $variable.requests, left |-> $variable.left, next |-> $variable.next,
                             calls |-> $variable.calls])
                        EXCEPT !.calls[$value.id] = [request |-> @.request, status |-> "answered", reply |-> $value.reply]]
            ELSE $variable;
    }
  }
  mapping macro Task {
    read {
      ${isStarted};
      await $variable.status # "idle";
      with (result \in IF $variable.status = "running" THEN (${offered(taskResults)})
                       ELSE {[ok |-> FALSE, error |-> "interrupted"]}) {
        await ${keepsEffects} /\ result.ok =>
          \A own \in ${repeatedBy('$variable.input')} :
            $variable.effects[own].certain => $variable.effects[own].value = result.value;
        $variable :=
          IF ${keepsEffects}
          THEN LET own == IF $variable.key = "" THEN Len($variable.effects)
                          ELSE CHOOSE one \in ${repeatedBy('$variable.input')} : TRUE
               IN  [results |-> $variable.results, status |-> "idle", key |-> $variable.key,
                    effects |-> IF ~result.ok THEN $variable.effects
                                ELSE [$variable.effects EXCEPT ![own] =
                                        [input |-> $variable.input, certain |-> TRUE, value |-> result.value]]]
          ELSE [results |-> $variable.results, status |-> "idle"];
        yield result;
      }
    }
    write {
      ${isStarted};
      await $variable.status = "idle";
      await ${keepsEffects} /\ $variable.key # "" =>
        /\ Assert($variable.key \in DOMAIN $value, "The input of this task lacks the field that NewTaskWithKey names.")
        /\ Assert(\A own \in ${repeatedBy('$value')} : $variable.effects[own].input = $value,
                  "Two calls of this task have the same key, but different inputs.");
      yield IF ${keepsEffects}
            THEN [results |-> $variable.results, status |-> "starting", input |-> $value, key |-> $variable.key,
                  effects |-> IF ${repeatedBy('$value')} # {} THEN $variable.effects
                              ELSE Append($variable.effects, [input |-> $value, certain |-> FALSE])]
            ELSE [results |-> $variable.results, status |-> "starting", input |-> $value];
    }
  }

  mapping macro Clock {
    read {
      with (time \in $variable.now..(IF "held" \in DOMAIN $variable THEN $variable.now ELSE $variable.end)) {
        $variable := [now |-> time, end |-> $variable.end, held |-> TRUE];
        yield time;
      }
    }
    ${unwritable}
  }
  mapping macro Timer {
    ${timer}
  }
  mapping macro ElectionTimer {
    ${timer}
  }

  mapping macro Channel {
    read {
      await $variable.values # <<>>;
      with (oldest = Head($variable.values)) { $variable.values := Tail($variable.values); yield oldest; }
    }
    write {
      await Len($variable.values) >= $variable.capacity /\ "written" \in DOMAIN $variable =>
        Assert($variable.written < $variable.capacity, "One step writes more values than this channel can hold.");
      await Len($variable.values) < $variable.capacity;
      yield [values |-> Append($variable.values, $value),
             written |-> IF "written" \in DOMAIN $variable THEN $variable.written + 1 ELSE 1] @@ $variable;
    }
  }
  mapping macro IntervalChannel {
    read {
      either {
        await $variable.values # <<>>;
        with (oldest = Head($variable.values)) { $variable := [${taken} EXCEPT !.values = Tail(@)]; yield oldest; }
      } or { await {"arrived", "prompt"} \cap DOMAIN $variable # {} => $variable.values = <<>>; yield $variable.default; }
    }
    ${unwritable}
  }
  mapping macro InputChannel {
    read {
      await IF "arrived" \in DOMAIN $variable THEN ${ownInputs} # {} \/ $variable.left > Len($variable.arrived)
            ELSE $variable.left > 0;
      with (input \in IF ${hasOwnInput} THEN {$variable.arrived[${oldestInput}].input} ELSE $variable.inputs) {
        $variable := [(IF ~(${hasOwnInput}) THEN $variable
                       ELSE IF Len($variable.arrived) = 1 THEN ${without('$variable', 'arrived')}
                       ELSE LET oldest == ${oldestInput}
                            IN  [$variable EXCEPT !.arrived = SubSeq(@, 1, oldest - 1) \o SubSeq(@, oldest + 1, Len(@))])
                        EXCEPT !.left = @ - 1, !.taken = Append(@, input)];
        yield input;
      }
    }
    ${unwritable}
  }
  mapping macro OutputChannel { ${unreadable} write { yield Append($variable, $value); } }
  mapping macro SingleOutputChannel {
    ${unreadable}
    write { await Assert($variable = <<>>, "A single output channel takes only one value."); yield <<$value>>; }
  }

  mapping macro SharedVariable { ${plain} }
  mapping macro Immutable { read { yield $variable; } ${unwritable} }
  mapping macro Dummy { read { yield $variable; } write { yield $variable; } }
  mapping macro Placeholder { ${unreadable} ${unwritable} }

  mapping macro Replicated { ${plain} }
  mapping macro Persistent { ${plain} }
  mapping macro Statements { ${unreadable} write { yield Append($variable, $value); } }
  mapping macro PersistentLog {
    read { yield $variable.entries; }
    write {
      with (named = {name \in DOMAIN $variable.commands : $variable.commands[name] = $value.cmd}) {
        await Assert(named # {}, "The field cmd is not one of the commands of this log.");
        yield CASE named = {"concat"} -> [$variable EXCEPT !.entries = @ \o $value.entries]
                [] named = {"pop"} -> [$variable EXCEPT !.entries = SubSeq(@, 1, Len(@) - $value.cnt)]
                [] named = {"drop"} ->
                     LET kept == SubSeq($variable.entries, $value.cnt + 1, Len($variable.entries))
                     IN  [$variable EXCEPT !.entries = kept, !.dropped = @ + Len($variable.entries) - Len(kept)]
                [] named = {"reset"} -> [$variable EXCEPT !.entries = <<>>, !.dropped = $value.dropped];
      }
    }
  }
  mapping macro FileSystem {
    read { await Assert($variable.exists, "This file does not exist."); yield $variable.content; }
    write { yield [exists |-> TRUE, content |-> $value]; }
  }

  ${nestedModel.macros}
  ${crdtModel.macros}

  \* Programs store the names of its labels and variables, so these must never change.
  procedure Retry(ref work, ref clock, input, attempts, pause, ref result) variables deadline = 0; {
    retryStart: work := input;
    retryResult:
      with (outcome = work) {
        result := outcome;
        if (outcome.ok \/ attempts = 1) { return; }
        else { attempts := IF attempts > 1 THEN attempts - 1 ELSE 0; deadline := clock + pause; }
      };
    retryPause: await clock >= deadline; deadline := 0; work := input; goto retryResult;
  }
} *)
`;
