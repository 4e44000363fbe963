---- MODULE replication ----
\* The protocol of a replicated variable. The runtime runs AReplica on each node.
\*
\* The replicas agree on one entry for each version, by single-decree Paxos
\* (Lamport, "Paxos Made Simple"). An entry holds the whole value, so a replica
\* keeps only the latest one. README.md explains the design and the models.
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Replicas,
          IsSame(_, _)    \* equality of values of any two types

\* A life is a positive number that names one replica with one disk. A replica
\* without a disk gets a new life at each start.
Ballot == [round: Nat, life: Nat]
NoBallot == [round |-> 0, life |-> 0]
IsBelow(a, b) == a.round < b.round \/ (a.round = b.round /\ a.life < b.life)

\* `members` has the life and the version of each replica's last own entry, or
\* zeros. `origin` is the life that wrote the first entry.
Entry == [version: Nat, value: Any, origin: Nat, members: [Replicas -> [life: Nat, version: Nat]]]
NoVote == [ballot |-> NoBallot]
Vote == [ballot: {NoBallot}] \cup [ballot: Ballot, entry: Entry]
Later(a, b) == IF IsBelow(a.ballot, b.ballot) THEN b ELSE a

\* All that a replica stores: the last chosen entry that it knows, and its
\* promise and vote for the next one.
State == {s \in [life: Nat, entry: Entry, promised: Ballot, vote: Vote] :
            /\ s.life > 0
            /\ s.vote.ballot # NoBallot => s.vote.entry.version = s.entry.version + 1}
Knowing(life, entry) == [life |-> life, entry |-> entry, promised |-> NoBallot, vote |-> NoVote]
Blank(life, value) ==
  Knowing(life, [version |-> 0, value |-> value, origin |-> 0,
                 members |-> [id \in Replicas |-> [life |-> 0, version |-> 0]]])

\* There is one kind of message, and it carries the sender's state. So any
\* message repairs the loss of all earlier ones.
Message == [from: Replicas, state: State,
            asks: BOOLEAN,      \* the receiver is to answer
            wants: BOOLEAN,     \* the sender waits for a turn
            status: {"busy", "idle", "closing", "gone"},
            leavers: SUBSET Replicas]

\* Each entry names its author. So an author that has fallen behind can still
\* tell from any later entry whether its own was chosen.
Successor(s, id, value) ==
  [version |-> s.entry.version + 1, value |-> value,
   origin |-> IF s.entry.version = 0 THEN s.life ELSE s.entry.origin,
   members |-> [s.entry.members EXCEPT ![id] = [life |-> s.life, version |-> s.entry.version + 1]]]
IsAuthor(s, id, version) == s.entry.members[id] = [life |-> s.life, version |-> version]
Authors(entry) == {id \in Replicas : entry.members[id].version = entry.version}

\* A new life has forgotten its votes. It counts only after an entry of its own.
Counts(s, id) == s.entry.members[id].life \in {0, s.life}
IsMajority(ids) == 2 * Cardinality(ids) > Cardinality(Replicas)
HasQuorum(s, id, backers) == IsMajority(IF Counts(s, id) THEN backers \cup {id} ELSE backers)

Leads(s) == s.promised.life = s.life
HasProposed(s) == Leads(s) /\ s.vote.ballot = s.promised
\* Round 0 has no earlier round to ask about.
HasTurn(s, id, backers) ==
  Leads(s) /\ ~HasProposed(s) /\ (s.promised.round = 0 \/ HasQuorum(s, id, backers))
IsChosen(s, id, backers) == HasProposed(s) /\ HasQuorum(s, id, backers)

NoRequest == [type |-> "none"]
Retrying == [type |-> "retrying"]
Wants(s, id, request) == request.type = "commit" \/ s.entry.members[id].life # s.life
LongestWaiting(claims, members) ==
  CHOOSE c \in claims : \A d \in claims : members[c.id].version <= members[d.id].version

----
\* The rest of this part is only for the models.
CONSTANTS Sections,       \* what the archetype of each replica does, such as <<"write", "read">>
          Closers,        \* the replicas that close after their sections
          IsFounded,      \* the model begins after each replica has had an entry
          MayForget,      \* a restart may lose the disk
          Losses, EarlyTimeouts, Deaths, Withdrawals

Founded(id) ==
  Knowing(id, [version |-> Cardinality(Replicas), value |-> <<>>, origin |-> 1,
               members |-> [each \in Replicas |-> [life |-> each, version |-> each]]])
NoQueues == [from \in Replicas |-> <<>>]
Stopped(now, id) == [now EXCEPT !.down = @ \cup {id}, !.queues[id] = NoQueues]
HasCommand(now, id) ==
  LET own == now.hosts[id] IN ~own.isOpen /\ (own.next <= Len(Sections[id]) \/ (id \in Closers /\ ~own.isClosed))

(*
--mpcal replication {
  \* Each pair has a queue. A write sends one message to several replicas.
  mapping macro Network {
    read {
      with (from \in {id \in Replicas : $variable.queues[self][id] # <<>>},
            oldest = Head($variable.queues[self][from])) {
        $variable.queues[self][from] := Tail(@);
        yield oldest;
      };
    }
    write {
      await self \notin $variable.down;
      with (live = $value.to \ $variable.down,
            lost \in {ids \in SUBSET live : Cardinality(ids) <= $variable.losses},
            sent = [$variable EXCEPT !.losses = @ - Cardinality(lost), !.queues = [id \in Replicas |->
                      IF id \in live \ lost THEN [@[id] EXCEPT ![self] = Append(@, $value.message)] ELSE @[id]]]) {
        yield IF $value.message.status = "gone" THEN Stopped(sent, self) ELSE sent;
      };
    }
  }

  \* A timer expires when nothing else can happen, and a few times before that.
  mapping macro Timeout {
    read {
      if (\E id \in Replicas \ $variable.down : $variable.queues[id] # NoQueues \/ HasCommand($variable, id)) {
        await $variable.early > 0;
        $variable.early := @ - 1;
      };
      yield TRUE;
    }
    write { yield $variable; }
  }

  mapping macro Disk {
    read { yield $variable[self]; }
    write { yield [$variable EXCEPT ![self] = $value]; }
  }

  \* The sections of a node. A writer appends its name to the value that it has read.
  mapping macro Host {
    read {
      with (own = $variable.hosts[self]) {
        if (own.isOpen) {
          await $variable.withdrawals > 0;
          $variable.withdrawals := @ - 1;
          yield [type |-> "withdraw"];
        } else if (own.next <= Len(Sections[self])) {
          $variable.hosts[self] := [own EXCEPT !.isOpen = TRUE, !.read = own.value, !.floor = $variable.committed];
          yield [type |-> "commit", read |-> own.value,
                 round |-> IF Sections[self][own.next] = "slow write" THEN 2 ELSE 0,
                 value |-> IF Sections[self][own.next] = "read" THEN own.value
                           ELSE Append(own.value, <<self, own.next>>)];
        } else {
          await HasCommand($variable, self);
          $variable.hosts[self].isClosed := TRUE;
          yield [type |-> "close"];
        };
      };
    }
    write {
      with (own = $variable.hosts[self],
            ended = [own EXCEPT !.isOpen = FALSE, !.read = <<>>, !.floor = <<>>,
                                !.next = IF $value.type = "vetoed" THEN @ ELSE @ + 1]) {
        if ($value.type = "learned") {
          yield [$variable EXCEPT !.hosts[self].value = $value.value];
        } else if ($value.type = "committed") {
          with (written = IF Sections[self][own.next] = "read" THEN own.read
                          ELSE Append(own.read, <<self, own.next>>)) {
            yield [$variable EXCEPT !.hosts[self] = ended,
                     !.committed = IF Len(written) > Len(@) THEN written ELSE @,
                     !.hasReadStale = @ \/ Len(own.read) < Len(own.floor),
                     !.results = @ \cup {written}];
          };
        } else {
          assert $value.type \in {"vetoed", "unknown"};
          yield [$variable EXCEPT !.hosts[self] = ended];
        };
      };
    }
  }

  mapping macro Activity {
    read { yield Closers = {} \/ $variable.hosts[self].next <= Len(Sections[self]); }
    write { assert FALSE; }
  }

  macro Learn(entry) {
    s := Knowing(s.life, entry);
    informed := {};
    backers := {};
    best := NoVote;
    timer := "reset";
  }

  macro Promise(ballot) {
    s.promised := ballot;
    backers := {};
    best := NoVote;
    claims := {c \in claims : c.life # s.promised.life};
  }

  macro AskAll() {
    audience := Replicas;
    asks := TRUE;
  }

  macro Propose(entry) {
    s.vote := [ballot |-> s.promised, entry |-> entry];
    backers := {};
    best := NoVote;
    timer := "restart";
    AskAll();
  }

  macro Receive(m) {
    if (m.state.entry.version > s.entry.version) { Learn(m.state.entry); };
    claims := {c \in claims : c.id # m.from}
                \cup IF m.wants THEN {[id |-> m.from, life |-> m.state.life]} ELSE {};
    if (m.state.entry.version = s.entry.version) {
      informed := informed \cup {m.from};
      if (IsBelow(s.promised, m.state.promised)) {
        Promise(m.state.promised);
        timer := "restart";
      };
      if (m.state.vote.ballot = s.promised /\ s.vote.ballot # s.promised) {
        s.vote := m.state.vote;
        timer := "restart";
      };
      if (Leads(s) /\ m.state.promised = s.promised /\ Counts(m.state, m.from)) {
        if (~HasProposed(s)) {
          backers := backers \cup {m.from};
          best := Later(best, m.state.vote);
        } else if (m.state.vote.ballot = s.promised) {
          backers := backers \cup {m.from};
        };
      };
    };
    if (m.asks) { audience := {m.from}; };
  }

  \* Two replicas that close at once must not rely on each other. So a peer
  \* counts only if it has heard that this replica closes.
  macro NoteStatus(m) {
    with (isLeaving = m.status \in {"closing", "gone"},
          fresh = IF ~isLeaving /\ self \in leavers \cap m.leavers THEN {m.from} ELSE {}) {
      leavers := IF isLeaving THEN leavers \cup {m.from} ELSE leavers \ {m.from};
      stayers := (stayers \ {m.from}) \cup {id \in fresh : Counts(m.state, id)};
      idlers := (idlers \ {m.from}) \cup {id \in fresh : m.status = "idle"};
    };
  }

  macro Obey(command) {
    if (command.type = "commit") {
      request := command;
      if (s.promised = NoBallot) {
        audience := Authors(s.entry);
        timer := "reset";
      };
    } else if (command.type = "withdraw") {
      if (request.type = "commit") { host := [type |-> IF proposed = 0 THEN "vetoed" ELSE "unknown"]; };
      request := NoRequest;
      proposed := 0;
    } else {
      leavers := leavers \cup {self};
      timer := "reset";
      AskAll();
    };
  }

  macro TimeOut() {
    timer := "longer";
    if (request = Retrying) { request := NoRequest; };
    if (Leads(s) \/ self \in leavers) { AskAll(); };
    if (~Leads(s) /\ (Wants(s, self, request) \/ s.vote # NoVote)) {
      \* A vote may belong to a chosen entry whose author has died.
      Promise([round |-> s.promised.round + 1, life |-> s.life]);
      AskAll();
    };
    audience := audience \cup (Replicas \ (informed \cup leavers));
    asks := TRUE;
  }

  macro Advance() {
    if (IsChosen(s, self, backers)) {
      Learn(s.vote.entry);
      audience := Replicas;
    };
    if (proposed > 0 /\ s.entry.version >= proposed) {
      if (IsAuthor(s, self, proposed)) {
        request := NoRequest;
        host := [type |-> "committed"];
      };
      proposed := 0;
    };
    \* The author of an entry gives round 0 of the next one to one replica.
    if (s.promised = NoBallot) {
      if (IsAuthor(s, self, s.entry.version) /\ claims # {}) {
        Promise([round |-> 0, life |-> LongestWaiting(claims, s.entry.members).life]);
        audience := Replicas;
      } else if (IsAuthor(s, self, s.entry.version) /\ Wants(s, self, request)) {
        Promise([round |-> 0, life |-> s.life]);
      } else if (s.entry.version = 0) {
        Promise([round |-> 1, life |-> s.life]);
        AskAll();
      };
    };
    if (HasTurn(s, self, backers)) {
      if (Later(s.vote, best) # NoVote) {
        Propose(Later(s.vote, best).entry);
      } else if (request = NoRequest) {
        \* An entry that changes nothing records this life, and passes the turn on.
        Propose(Successor(s, self, s.entry.value));
      } else if (request # Retrying) {
        if (IsSame(request.read, s.entry.value)) {
          Propose(Successor(s, self, request.value));
          proposed := s.vote.entry.version;
        } else if (s.promised.round < request.round) {
          \* Timers run longer in a higher round, so this gives a slow section the time that it needs.
          Promise([round |-> request.round, life |-> s.life]);
          timer := "restart";
          AskAll();
        } else {
          \* The replica keeps its turn while the section runs again.
          request := Retrying;
          host := [type |-> "vetoed"];
          timer := "restart";
        };
      };
    };
  }

  macro Send(status) {
    net := [to |-> audience \ {self},
            message |-> [from |-> self, state |-> s, asks |-> asks, status |-> status, leavers |-> leavers,
                         wants |-> Wants(s, self, request) /\ ~Leads(s)]];
    audience := {};
    asks := FALSE;
  }

  \* @values AReplica.disk: State
  \* @reads AReplica.net: Message
  archetype AReplica(ref disk, ref net, ref timer, ref host, ref isBusy)
    variables s = disk,
              informed = {},          \* the peers that know s.entry
              backers = {},           \* the peers that have promised this replica's ballot, and later voted for it
              best = NoVote,          \* the latest vote that came with these promises
              claims = {},            \* the peers that wait for a turn
              request = NoRequest,    \* the section that waits for a decision
              proposed = 0,           \* the version that this section has been proposed for
              leavers = {},           \* the replicas that close
              stayers = {},           \* while this one closes: the voters that stay
              idlers = {},            \* while this one closes: the peers whose archetypes have ended
              audience = {}, asks = FALSE;
  {
    serve: while (~(self \in leavers /\ (IsMajority(stayers) \/ leavers \cup idlers = Replicas))) {
      \* @fair
      either {
        with (m = net) {
          if (Cardinality({s.entry.origin, m.state.entry.origin} \ {0}) = 2) {
            host := [type |-> "foreign", from |-> m.from];
          } else {
            Receive(m);
            NoteStatus(m);
          };
        };
      } or {
        with (command = host) { Obey(command); };
      } or {
        await \/ Wants(s, self, request) \/ Leads(s) \/ s.vote # NoVote
              \/ informed \cup leavers \cup {self} # Replicas \/ self \in leavers;
        await timer;
        TimeOut();
      } or {
        \* A replica without peers needs no message to go on.
        await IsChosen(s, self, backers) \/ (s.entry.version = 0 /\ s.promised = NoBallot);
      };
      Advance();
      if (s.entry.version # disk.entry.version) {
        host := [type |-> "learned", value |-> s.entry.value];
        if (s.promised = NoBallot /\ Wants(s, self, request)) { audience := audience \cup Authors(s.entry); };
      };
      disk := s;
      Send(IF self \in leavers THEN "closing" ELSE IF isBusy THEN "busy" ELSE "idle");
    };
    audience := Replicas;
    Send("gone");
  }

  variables
    disks = [id \in Replicas |-> IF IsFounded THEN Founded(id) ELSE Blank(id, <<>>)];
    world = [queues |-> [id \in Replicas |-> NoQueues], down |-> {}, losses |-> Losses, early |-> EarlyTimeouts,
             hosts |-> [id \in Replicas |-> [value |-> <<>>, next |-> 1, isOpen |-> FALSE, isClosed |-> FALSE,
                                             read |-> <<>>, floor |-> <<>>]],
             withdrawals |-> Withdrawals, committed |-> <<>>, results |-> {}, hasReadStale |-> FALSE];

  fair+ process (Replica \in Replicas) ==
    instance AReplica(ref disks, ref world, ref world, ref world, ref world)
    mapping @1 via Disk
    mapping @2 via Network
    mapping @3 via Timeout
    mapping @4 via Host
    mapping @5 via Activity;

  \* A replica dies for good. Its last messages may reach only some peers.
  process (Death = 0) {
    die: while (Cardinality(world.down) < Deaths) {
      with (victim \in Replicas \ world.down, deaf \in SUBSET Replicas) {
        world := Stopped([world EXCEPT !.queues = [id \in Replicas |->
                              IF id \in deaf THEN [@[id] EXCEPT ![victim] = <<>>] ELSE @[id]]], victim);
      };
    };
  }
}
*)

Equal(a, b) == a = b
OneWriter == <<<<>>, <<>>, <<"write">>>>
WritesTwice == <<<<>>, <<>>, <<"write", "write">>>>
TwoReplicas == <<<<>>, <<"write">>>>
FiveReplicas == <<<<"slow write">>, <<"write", "read">>, <<>>, <<"read", "write">>, <<"write", "write">>>>
TwoWriters == <<<<"write">>, <<>>, <<"write">>>>
SlowWriter == <<<<"slow write">>, <<>>, <<"write">>>>
WriterAndReader == <<<<"read">>, <<>>, <<"write">>>>

\* A disk is lost only after every replica has heard of its life.
Disk_Restart(all, crash) ==
  LET id == CHOOSE one \in crash.ids : TRUE
      isRecorded == \A other \in Replicas : all[other].entry.members[id].life = all[id].life
  IN  {all} \cup IF MayForget /\ isRecorded
                 THEN {[all EXCEPT ![id] = Blank(@.life + Cardinality(Replicas), <<>>)]} ELSE {}
Network_Restart(net, crash) ==
  LET id == CHOOSE one \in crash.ids : TRUE IN {net, [net EXCEPT !.queues[id] = NoQueues]}
\* The section that was open is not repeated.
Host_Restart(all, crash) ==
  LET id == CHOOSE one \in crash.ids : TRUE
  IN  {[all EXCEPT !.hosts[id] = [@ EXCEPT !.isOpen = FALSE, !.read = <<>>, !.floor = <<>>, !.isClosed = FALSE,
                                        !.next = IF all.hosts[id].isOpen THEN @ + 1 ELSE @]]}

\* A constraint: nobody has begun to decide a second entry.
OneDecision == \A id \in Replicas : disks[id].entry.version = Cardinality(Replicas) \/ disks[id].vote = NoVote

Running == Replicas \ world.down
Entries == {disks[id].entry : id \in Replicas}
IsPrefix(a, b) == Len(a) <= Len(b) /\ SubSeq(b, 1, Len(a)) = a

Agreement == \A a, b \in Entries : /\ a.version = b.version => a = b
                                   /\ a.version < b.version => IsPrefix(a.value, b.value)

\* The committed sections and the chosen entries lie on one history.
Serializable ==
  /\ \A result \in world.results : IsPrefix(result, world.committed)
  /\ \A entry \in Entries : IsPrefix(entry.value, world.committed) \/ IsPrefix(world.committed, entry.value)

\* A vetoed section runs again, so it would appear twice if its write had been chosen.
AtMostOnce == \A entry \in Entries : \A i, j \in DOMAIN entry.value : entry.value[i] = entry.value[j] => i = j

\* A section sees every write that had committed when it began.
ReadsAreCurrent == ~world.hasReadStale

SectionsEnd == <>[](\A id \in Running : world.hosts[id].next > Len(Sections[id]))
AllCatchUp == <>[](\A id \in Running : IsPrefix(world.committed, disks[id].entry.value))
AllJoin == <>[](\A id \in Running : disks[id].entry.members[id].life = disks[id].life)
ClosersLeave == <>(Closers \subseteq world.down)
====
