------------------------------------------------ MODULE RaftTypes ------------------------------------------------
(* The messages that servers and clients accept. The programs drop any other before an archetype sees it, so that a
   peer cannot cause an evaluation error. Models check that the archetypes read only these. *)
EXTENDS RaftClients

\* A cluster may gain servers and clients that a configuration file does not list.
ServerId == 1..MaxServerId
ClientId == {id \in Nat : id > MaxServerId}

AtMostOne(S)       == {s \in Seq(S) : Len(s) <= 1}
FiniteMap(Keys, S) == UNION {[D -> S] : D \in SUBSET Keys}

\* A configuration has an incarnation for each server, and at least one voter. Only members vote.
Configuration ==
  {c \in [index: Nat, cluster: STRING, servers: Seq(STRING), incarnations: Seq([name: STRING, index: Nat]),
          voters: SUBSET ServerId, leaving: SUBSET ServerId] :
     Len(c.incarnations) = Len(c.servers) /\ c.voters # {} /\ \A voter \in c.voters : IsMember(c, voter)}

(* Operations. RaftRanges explains the field `end`. *)

RangeEnd == AtMostOne(STRING)
LeaseId  == STRING \ {NoLease}
Relation == {"=", "!=", "<", ">"}
Counter  == {"created", "modified", "version"}

Comparison ==
  [key: STRING, end: RangeEnd, field: Counter, relation: Relation, operand: Int]
  \cup [key: STRING, end: RangeEnd, field: {"value", "lease"}, relation: Relation, operand: STRING]

KeyRead ==
  [op: {"get"}, key: STRING]
  \cup [op: {"range"}, key: STRING, end: RangeEnd, revision: Nat, limit: Nat,
        shows: {"pairs", "page", "keys", "count"}, order: Counter \cup {"key", "value"}, isDescending: BOOLEAN,
        filters: Seq([field: Counter, relation: Relation, operand: Int])]

\* `withPairs` asks for the pairs that the write replaces.
KeyWrite ==
  [op: {"put"}, key: STRING, value: STRING, lease: STRING, keepsValue: BOOLEAN, keepsLease: BOOLEAN, withPairs: BOOLEAN]
  \cup [op: {"delete"}, key: STRING, end: RangeEnd, withPairs: BOOLEAN]

LeaseRead == [op: {"lease"}, id: STRING, withKeys: BOOLEAN] \cup [op: {"leases"}]

LeaseWrite ==
  [op: {"grant"}, id: LeaseId, ttl: Nat, at: Nat] \cup [op: {"renew"}, id: STRING, at: Nat]
  \cup [op: {"revoke"}, id: STRING]

TransactionOf(Ops) == [op: {"txn"}, compare: Seq(Comparison), success: Seq(Ops), failure: Seq(Ops)]

\* Transactions nest up to eight deep.
KeyOperation == KeyRead \cup KeyWrite
Nested1 == KeyOperation \cup TransactionOf(KeyOperation)
Nested2 == KeyOperation \cup TransactionOf(Nested1)
Nested3 == KeyOperation \cup TransactionOf(Nested2)
Nested4 == KeyOperation \cup TransactionOf(Nested3)
Nested5 == KeyOperation \cup TransactionOf(Nested4)
Nested6 == KeyOperation \cup TransactionOf(Nested5)
Nested7 == KeyOperation \cup TransactionOf(Nested6)

ReadOperation == KeyRead \cup TransactionOf(KeyRead) \cup LeaseRead \cup [op: {"history"}]

AnyOperation ==
  KeyOperation \cup TransactionOf(Nested7) \cup LeaseRead \cup LeaseWrite \cup [op: {"history"}]
  \cup [op: {"compact"}, revision: Int]

(* Their results. *)

StoredPair == [key: STRING, value: STRING, created: Nat, modified: Nat, version: Nat, lease: STRING]
Change     == [offset: Nat, revision: Nat, before: StoredPair, pair: StoredPair]

KeyResult ==
  [kind: {"done"}, revision: Nat]
  \cup [kind: {"pairs"}, revision: Nat, count: Nat, pairs: Seq(StoredPair), more: BOOLEAN]

TransactionResultOf(Results) == [kind: {"txn"}, revision: Nat, ok: BOOLEAN, results: Seq(Results)]

NestedResult1 == KeyResult \cup TransactionResultOf(KeyResult)
NestedResult2 == KeyResult \cup TransactionResultOf(NestedResult1)
NestedResult3 == KeyResult \cup TransactionResultOf(NestedResult2)
NestedResult4 == KeyResult \cup TransactionResultOf(NestedResult3)
NestedResult5 == KeyResult \cup TransactionResultOf(NestedResult4)
NestedResult6 == KeyResult \cup TransactionResultOf(NestedResult5)
NestedResult7 == KeyResult \cup TransactionResultOf(NestedResult6)

OtherResult ==
  [kind: {"lease"}, revision: Nat, ttl: Nat, at: Nat, keys: Seq(STRING)]
  \cup [kind: {"leases"}, revision: Nat, ids: Seq(STRING)]
  \cup [kind: {"history"}, revision: Nat, first: Nat]
  \cup [kind: {"changes"}, revision: Nat, changes: Seq(Change)]
  \cup [kind: {"repeated"}, revision: Nat, ok: BOOLEAN]
  \cup [kind: {"error"}, revision: Nat,
        error: {NoSuchKey, NoSuchLease, LeaseExists, PastRevision, FutureRevision, TooLarge, KeyReused}]

AnyResult == KeyResult \cup TransactionResultOf(NestedResult7) \cup OtherResult

(* Commands. Guests have negative sessions. *)

SimpleCommand(Types) == [type: Types, session: Int, idx: Nat, key: STRING, value: STRING]

Version1Command == SimpleCommand({Get, Put})

\* These are logged as the client sent them.
Version2Command ==
  SimpleCommand({Delete, OpenSession})
  \cup [type: {CompareAndSet}, session: Int, idx: Nat, key: STRING, value: STRING, expected: AtMostOne(STRING)]
  \cup [type: {List}, session: Int, idx: Nat, key: STRING, value: STRING, from: STRING, limit: Nat]

Once == [key: STRING, digest: STRING]

KeyedCommand ==
  [type: {Put, Delete}, session: Int, idx: Nat, key: STRING, value: STRING, once: Once]
  \cup [type: {CompareAndSet}, session: Int, idx: Nat, key: STRING, value: STRING, expected: AtMostOne(STRING),
        once: Once]

Batched(Ops) == {ops \in Seq(Ops) : Len(ops) > 0}

RevisionsCommand ==
  [type: {Batch}, session: Int, idx: Nat, key: STRING, value: STRING, ops: Batched(AnyOperation)]
  \cup [type: {Batch}, session: Int, idx: Nat, key: STRING, value: STRING, once: Once,
        ops: {ops \in Seq(AnyOperation) : Len(ops) = 1}]
  \cup [type: {Query}, session: Int, idx: Nat, key: STRING, value: STRING, ops: Batched(ReadOperation)]
  \cup [type: {Watch}, session: Int, idx: Nat, key: STRING, value: STRING, end: RangeEnd, start: Nat]

ChangeRequest == [type: {ChangeServer}, session: Int, idx: Nat, key: STRING, value: STRING, server: Nat]

LeaderCommand ==
  SimpleCommand({NoOperation, Revisions})
  \cup [type: {Expire}, session: Int, idx: Nat, key: STRING, value: STRING, stamps: Seq(Nat)]
  \cup [type: {Resize}, session: Int, idx: Nat, key: STRING, value: STRING, room: Nat]
  \cup [type: {Skip}, session: Int, idx: Nat, key: STRING, value: STRING, at: Nat]
  \cup [type: {Skip}, session: Int, idx: Nat, key: STRING, value: STRING, at: Nat, sure: Nat]
  \cup [type: {Members}, session: Int, idx: Nat, key: STRING, value: STRING, members: Configuration]
  \cup [type: {ChangeServer}, session: Int, idx: Nat, key: STRING, value: STRING, server: Nat, refusal: STRING,
        members: Configuration]
  \cup [type: {EndSessions}, session: Int, idx: Nat, key: STRING, value: STRING, unused: FiniteMap(ClientId, Nat)]

LogEntry ==
  [term: Nat, client: ClientId \cup {Nil},
   cmd: Version1Command \cup Version2Command \cup KeyedCommand \cup RevisionsCommand \cup LeaderCommand]

SessionTable == FiniteMap(ClientId, [session: Int, idx: Nat, ok: BOOLEAN, nonce: Nat])
ReceiptTable == FiniteMap(STRING, [digest: STRING, ok: BOOLEAN] \cup [digest: STRING, ok: BOOLEAN, revision: Nat])
ResultTable  == FiniteMap(ClientId, [size: Nat, results: Seq(AnyResult)])

ReceiptsPart == [count: Nat, recent: ReceiptTable, earlier: ReceiptTable]

HistoryRow ==
  [offset: Nat, revision: Nat, key: STRING, value: STRING, lease: STRING, version: Nat, created: Nat,
   oldValue: STRING, oldLease: STRING, oldRevision: Nat, oldVersion: Nat]

StorePart ==
  [revision: Nat, created: FiniteMap(STRING, Nat),
   updated: FiniteMap(STRING, [created: Nat, modified: Nat, version: Nat, lease: STRING]),
   history: [changes: FiniteMap(Nat, HistoryRow), first: Nat, next: Nat, size: Nat, room: Nat, oldest: Nat,
             compacted: Int]
            \cup [changes: FiniteMap(Nat, HistoryRow), first: Nat, next: Nat, size: Nat, room: Nat, oldest: Nat,
                  compacted: Int, gap: [from: Nat, to: Nat, stamp: Nat]],
   leases: [stamp: Nat, granted: FiniteMap(LeaseId, [ttl: Nat, at: Nat, stamp: Nat]),
            renewals: FiniteMap(Nat, LeaseId), attached: FiniteMap(LeaseId \X STRING, {TRUE})],
   results: [size: Nat, recent: ResultTable, earlier: ResultTable]]

SnapshotContent ==
  [data: FiniteMap(STRING, STRING), sessions: SessionTable, last: Seq(Any), isLast: BOOLEAN]
  \cup [data: FiniteMap(STRING, STRING), sessions: SessionTable, last: Seq(Any), isLast: BOOLEAN,
        receipts: ReceiptsPart]
  \cup [data: FiniteMap(STRING, STRING), sessions: SessionTable, last: Seq(Any), isLast: BOOLEAN, store: StorePart]
  \cup [data: FiniteMap(STRING, STRING), sessions: SessionTable, last: Seq(Any), isLast: BOOLEAN, store: StorePart,
        receipts: ReceiptsPart]

(* Messages between servers. Each has a second form, with the two fields that WithIdentity adds. *)

ElectionMessage ==
  [mtype: {RequestVoteRequest, PreVoteRequest}, mterm: Nat, msource: ServerId, mdest: ServerId,
   mlastLogTerm: Nat, mlastLogIndex: Nat]
  \cup [mtype: {RequestVoteRequest, PreVoteRequest}, mterm: Nat, msource: ServerId, mdest: ServerId,
        mlastLogTerm: Nat, mlastLogIndex: Nat, mcluster: STRING, mlearner: STRING]
  \cup [mtype: {RequestVoteResponse}, mterm: Nat, msource: ServerId, mdest: ServerId, mvoteGranted: BOOLEAN]
  \cup [mtype: {RequestVoteResponse}, mterm: Nat, msource: ServerId, mdest: ServerId, mvoteGranted: BOOLEAN,
        mcluster: STRING, mlearner: STRING]
  \cup [mtype: {PreVoteResponse}, mterm: Nat, msource: ServerId, mdest: ServerId, masked: Nat, mvoteGranted: BOOLEAN]
  \cup [mtype: {PreVoteResponse}, mterm: Nat, msource: ServerId, mdest: ServerId, masked: Nat, mvoteGranted: BOOLEAN,
        mcluster: STRING, mlearner: STRING]
  \cup [mtype: {TimeoutNowRequest}, mterm: Nat, msource: ServerId, mdest: ServerId]
  \cup [mtype: {TimeoutNowRequest}, mterm: Nat, msource: ServerId, mdest: ServerId, mcluster: STRING, mlearner: STRING]

ReplicationMessage ==
  [mtype: {AppendEntriesRequest}, mterm: Nat, msource: ServerId, mdest: ServerId,
   mprevLogIndex: Nat, mprevLogTerm: Nat, mentries: Seq(LogEntry), mcommitIndex: Nat]
  \cup [mtype: {AppendEntriesRequest}, mterm: Nat, msource: ServerId, mdest: ServerId,
        mprevLogIndex: Nat, mprevLogTerm: Nat, mentries: Seq(LogEntry), mcommitIndex: Nat,
        mcluster: STRING, mlearner: STRING]
  \cup [mtype: {AppendEntriesResponse}, mterm: Nat, msource: ServerId, mdest: ServerId,
        msuccess: BOOLEAN, mmatchIndex: Nat, mprevLogIndex: Nat]
  \cup [mtype: {AppendEntriesResponse}, mterm: Nat, msource: ServerId, mdest: ServerId,
        msuccess: BOOLEAN, mmatchIndex: Nat, mprevLogIndex: Nat, mcluster: STRING, mlearner: STRING]
  \cup [mtype: {ReadIndexRequest, ReadIndexResponse}, mterm: Nat, msource: ServerId, mdest: ServerId, mround: Nat]
  \cup [mtype: {ReadIndexRequest, ReadIndexResponse}, mterm: Nat, msource: ServerId, mdest: ServerId, mround: Nat,
        mcluster: STRING, mlearner: STRING]

SnapshotMessage ==
  [mtype: {InstallSnapshotRequest}, mterm: Nat, msource: ServerId, mdest: ServerId, mindex: Nat, mindexTerm: Nat,
   mmembers: Configuration, mopened: Nat, mpart: Nat, mcontent: AtMostOne(SnapshotContent)]
  \cup [mtype: {InstallSnapshotRequest}, mterm: Nat, msource: ServerId, mdest: ServerId, mindex: Nat, mindexTerm: Nat,
        mmembers: Configuration, mopened: Nat, mpart: Nat, mcontent: AtMostOne(SnapshotContent),
        mcluster: STRING, mlearner: STRING]
  \cup [mtype: {InstallSnapshotResponse}, mterm: Nat, msource: ServerId, mdest: ServerId,
        mindex: Nat, mpart: Nat, masked: Nat]
  \cup [mtype: {InstallSnapshotResponse}, mterm: Nat, msource: ServerId, mdest: ServerId,
        mindex: Nat, mpart: Nat, masked: Nat, mcluster: STRING, mlearner: STRING]

JoinMessage ==
  [mtype: {JoinRequest}, mterm: Nat, msource: ServerId, mdest: ServerId]
  \cup [mtype: {JoinRequest}, mterm: Nat, msource: ServerId, mdest: ServerId, mcluster: STRING, mlearner: STRING]
  \cup [mtype: {JoinResponse}, mterm: Nat, msource: ServerId, mdest: ServerId, mincarnation: STRING, misEmpty: BOOLEAN]
  \cup [mtype: {JoinResponse}, mterm: Nat, msource: ServerId, mdest: ServerId, mincarnation: STRING, misEmpty: BOOLEAN,
        mcluster: STRING, mlearner: STRING]

(* Messages between clients and servers. *)

RequestOf(Types, Commands) ==
  [mtype: Types, mcmd: Commands, msource: ClientId, mdest: ServerId]
  \cup [mtype: Types, mcmd: Commands, msource: ClientId, mdest: ServerId, mcluster: STRING]

RequestMessage ==
  RequestOf({ClientPutRequest, ClientGetRequest}, Version1Command)
  \cup RequestOf({ClientCommandRequest}, Version2Command \cup RevisionsCommand \cup ChangeRequest)
  \cup RequestOf({ClientPutRequest, ClientCommandRequest}, KeyedCommand)

SimpleResult == [session: Int, idx: Nat, key: STRING, value: STRING, ok: BOOLEAN]

CommandResult ==
  SimpleResult
  \cup [session: Int, idx: Nat, key: STRING, value: STRING, ok: BOOLEAN, opened: Int]
  \cup [session: Int, idx: Nat, key: STRING, value: STRING, ok: BOOLEAN, found: Seq(STRING \X STRING)]
  \cup [session: Int, idx: Nat, key: STRING, value: STRING, ok: BOOLEAN, results: Seq(AnyResult)]

ResponseOf(Types, Results) ==
  [mtype: Types, msuccess: BOOLEAN, mresponse: Results, mleaderHint: ServerId \cup {Nil}, msource: ServerId, mdest: Nat]
  \cup [mtype: Types, msuccess: BOOLEAN, mresponse: Results, mleaderHint: ServerId \cup {Nil}, msource: ServerId,
        mdest: Nat, mservers: Seq(STRING)]

\* A server sends itself a message only to step down. Nobody may write to the cluster's own session.
MessageToServer ==
  {message \in ElectionMessage \cup ReplicationMessage \cup SnapshotMessage \cup JoinMessage \cup RequestMessage :
     /\ message.msource # message.mdest \/ message.mtype = RequestVoteResponse
     /\ message.msource # ClusterClient}

MessageToClient ==
  ResponseOf({ClientPutResponse, ClientGetResponse}, SimpleResult)
  \cup ResponseOf({ClientCommandResponse}, CommandResult)
==================================================================================================================
