import type { TrialName } from './trials.ts';

/** A planted defect, and the properties that must catch it. */
export interface Mutant {
  readonly name: string;
  readonly defect: string;
  /** Replacements in the spec's text. Each `find` must occur exactly once. */
  readonly edits: readonly (readonly [find: string, replace: string])[];
  /** Properties a random simulation may find violated; any of them will do. */
  readonly caughtBy: readonly string[];
  /** The trial that catches a rare defect soonest. */
  readonly under?: TrialName;
  /** The first seed to try, to skip many that find nothing. */
  readonly from?: number;
}

const lostWrites = ['LeaderCompleteness', 'CommittedOnQuorum', 'StateMachineSafety', 'ElectionSafety'];

export const mutants: readonly Mutant[] = [
  {
    name: 'cut-always',
    defect: 'a follower cuts its log at mprevLogIndex on every accepted message',
    edits: [
      ['agreed = LastMatchingIndex(xlog, prev, entries, 0),', 'agreed = prev,'],
      ['if (agreed < last) ', 'if (agreed < last \\/ agreed < LastIndex(xlog)) '],
    ],
    caughtBy: ['CommittedOnQuorum', 'LeaderStateOK', 'ApplyLogOK'],
  },
  {
    name: 'no-sessions',
    defect: 'every entry of the log is applied',
    edits: [['ELSE IF ~IsNewRequest(cmd, xentry.client, xsm.sessions)', 'ELSE IF FALSE']],
    caughtBy: ['ApplyLogOK', 'Linearizability'],
  },
  {
    name: 'merge-order',
    defect: 'a put does not replace the value of a key',
    edits: [['(cmd.key :> cmd.value) @@ xsm.data', 'xsm.data @@ (cmd.key :> cmd.value)']],
    caughtBy: ['ApplyLogOK', 'Linearizability'],
  },
  {
    name: 'no-step-down',
    defect: 'a leader that learns of a later term goes on leading',
    edits: [
      [
        'state[srvId] := Follower;\n    leader[srvId] := Nil;',
        'if (state[srvId] # Leader) { state[srvId] := Follower; };\n    leader[srvId] := Nil;',
      ],
    ],
    caughtBy: ['ElectionSafety'],
  },
  {
    name: 'vote-twice',
    defect: 'a vote is granted though another was',
    edits: [['/\\ votedFor[srvId] \\in {Nil, m.msource}', '']],
    caughtBy: ['ElectionSafety'],
    from: 5,
  },
  {
    name: 'vote-forgotten',
    defect: 'the vote is not remembered',
    edits: [['votedFor[srvId] := m.msource;', 'skip;']],
    caughtBy: ['ElectionSafety'],
    from: 6,
  },
  {
    name: 'stale-log-vote',
    defect: 'votes are granted without a look at the log of the candidate',
    edits: [['  /\\ IsUpToDate(m, log[srvId])', '  /\\ TRUE']],
    caughtBy: ['LeaderCompleteness', 'CommittedOnQuorum', 'StateMachineSafety', 'ApplyLogOK'],
  },
  {
    name: 'commit-old-term',
    defect: 'entries of earlier terms are committed by counting',
    edits: [['await TermAt(xlog, agreed) = currentTerm[srvId];', 'skip;']],
    caughtBy: ['LeaderCompleteness', 'CommittedOnQuorum', 'StateMachineSafety'],
    under: 'turmoil',
    from: 16,
  },
  {
    name: 'half-quorum',
    defect: 'half of the servers are a quorum',
    edits: [
      [
        'IsQuorum(s) == Cardinality({k \\in DOMAIN s : s[k]}) * 2 > Cardinality(DOMAIN s)',
        'IsQuorum(s) == Cardinality({k \\in DOMAIN s : s[k]}) * 2 + 1 > Cardinality(DOMAIN s)',
      ],
      ['* 2 > Cardinality(members.voters)', '* 2 + 1 > Cardinality(members.voters)'],
    ],
    caughtBy: ['ElectionSafety', 'CommittedOnQuorum', 'LeaderCompleteness', 'StateMachineSafety'],
    under: 'evenPartitions',
  },
  {
    name: 'conflict-kept',
    defect: 'entries that conflict are not removed',
    edits: [
      ['TruncateAndAppend(xlog, agreed, new)', 'TruncateAndAppend(xlog, LastIndex(xlog), new)'],
      ['if (agreed < LastIndex(xlog)) {', 'if (FALSE) {'],
    ],
    caughtBy: ['LogMatching', 'LeaderStateOK', 'StateMachineSafety', 'LeaderCompleteness'],
  },
  {
    name: 'commit-ahead',
    defect: 'a follower takes its whole log for the one the commit index of the message is about',
    edits: [
      [
        'committed = Lesser(m.mcommitIndex, last)',
        'committed = Lesser(m.mcommitIndex, Greater(LastIndex(xlog), last))',
      ],
    ],
    caughtBy: ['StateMachineSafety', 'CommittedOnQuorum', 'ApplyLogOK'],
  },
  {
    name: 'hint-as-match',
    defect: 'a rejection counts as a match',
    edits: [
      [
        '} else if (m.mprevLogIndex > 0) {',
        '} else if (m.mprevLogIndex > 0) { matchIndex[srvId] := [matched EXCEPT ![j] = Greater(matched[j], m.mmatchIndex)];',
      ],
    ],
    caughtBy: ['LeaderStateOK', 'CommittedOnQuorum'],
    from: 47,
  },
  {
    name: 'match-shrinks',
    defect: 'a late answer takes matchIndex back',
    edits: [['if (m.mmatchIndex > matched[j]) {', 'if (TRUE) {']],
    caughtBy: ['MatchIndexGrows'],
  },
  {
    name: 'any-match',
    defect: 'AppendEntries is accepted whatever the entry before',
    edits: [['if (~HasEntry(xlog, prev, m.mprevLogTerm)) {', 'if (prev > LastIndex(xlog)) {']],
    caughtBy: ['LogMatching', 'LeaderStateOK', 'StateMachineSafety', 'CommittedOnQuorum'],
    from: 3,
  },
  {
    name: 'stale-votes',
    defect: 'votes of earlier terms count',
    edits: [
      ['if (m.mterm = currentTerm[srvId] /\\ state[srvId] = Candidate) {', 'if (state[srvId] = Candidate) {'],
    ],
    caughtBy: ['ElectionSafety'],
    under: 'elections',
    from: 39,
  },
  {
    name: 'log-not-cut-on-disk',
    defect: 'the persistent log is not cut',
    edits: [['plog[srvId] := [cmd |-> LogPop, cnt |-> LastIndex(xlog) - agreed];', 'skip;']],
    caughtBy: ['plogOK'],
  },
  {
    name: 'answer-early',
    defect: 'a put is answered when it is in the log of the leader',
    edits: [
      [
        'log[srvId] := AppendToLog(xlog, entry);',
        'log[srvId] := AppendToLog(xlog, entry); net[m.msource] := ClientResponse(m.mcmd, TRUE, m.mcmd.value, TRUE, srvId, srvId, m.msource);',
      ],
    ],
    caughtBy: ['Linearizability'],
  },
  {
    name: 'read-locally',
    defect: 'a leader answers reads from its state machine, without asking whether it still is one',
    edits: [['await HasQuorum(members[srvId], confirmed);', '']],
    caughtBy: ['Linearizability'],
    under: 'isolation',
    from: 76,
  },
  {
    name: 'read-too-early',
    defect: 'a leader reads before it has committed an entry of its term',
    edits: [['if (IsRead(m.mcmd) /\\ TermAt(xlog, committed) = term) {', 'if (IsRead(m.mcmd)) {']],
    caughtBy: ['Linearizability'],
    under: 'elections',
    from: 3,
  },
  {
    name: 'confirmed-for-ever',
    defect: 'the first quorum that confirms a leader is one for ever',
    edits: [['confirmed := {srvId};', '']],
    caughtBy: ['Linearizability'],
    under: 'isolation',
    from: 173,
  },
  {
    name: 'never-asked-again',
    defect: 'the question who leads is lost for ever',
    edits: [['} else if (asked # <<>> /\\ j \\notin confirmed) {', '} else if (FALSE) {']],
    caughtBy: ['Progress'],
    from: 10,
  },
  {
    name: 'leader-not-written',
    defect: 'a leader counts itself before its disk does',
    edits: [['plog[srvId] := PersistAfter(xlog, matched[srvId]);', '']],
    caughtBy: ['plogOK'],
  },
  {
    name: 'not-written-in-the-end',
    defect: 'a leader that steps down leaves its persistent log behind',
    edits: [['if (written < LastIndex(xlog)) {', 'if (FALSE) {']],
    caughtBy: ['plogOK'],
    from: 23,
  },
  {
    name: 'heartbeat-silent',
    defect: 'a leader without new entries sends nothing',
    edits: [['if (heartbeat \\/ entries # <<>>) {', 'if (entries # <<>>) {']],
    caughtBy: ['Progress'],
  },
  {
    name: 'lost-for-ever',
    defect: 'a leader does not back up when entries got lost',
    edits: [['} else if (m.mprevLogIndex > 0) {', '} else if (FALSE) {']],
    caughtBy: ['Progress'],
  },
  {
    name: 'learner-votes',
    defect: 'the vote of a server that lost its data counts',
    edits: [['HasQuorum(members, granted \\ learners)', 'HasQuorum(members, granted)']],
    caughtBy: lostWrites,
    under: 'dataLosses',
  },
  {
    name: 'learner-counts-early',
    defect: 'a learner counts as soon as it has any entry',
    edits: [
      ['await config.incarnations[srvId].name = incarnation[srvId];', 'await LastIndex(log[srvId]) > 0;'],
    ],
    caughtBy: lostWrites,
    under: 'dataLosses',
  },
  {
    name: 'learner-founds-anew',
    defect: 'a server that lost its data takes the cluster for new',
    edits: [['await \\A j \\in DOMAIN known : known[j] # "data";', 'skip;']],
    caughtBy: lostWrites,
    under: 'dataLosses',
    from: 2,
  },
  {
    name: 'learner-commits',
    defect: 'the answers of a learner count for commits',
    edits: [['IF k \\in DOMAIN joining THEN Min', 'IF FALSE THEN Min']],
    caughtBy: ['AcceptedByOthers'],
    under: 'dataLosses',
  },
  {
    name: 'never-unanimous',
    defect: 'votes of learners never count',
    edits: [[' \\/ Electorate(members) \\subseteq granted', '']],
    caughtBy: ['Progress'],
    under: 'lossesOfTwo',
  },
  {
    name: 'follower-disbelieved',
    defect: 'a leader never lowers matchIndex',
    edits: [
      ['IF m.mprevLogIndex > matched[j] THEN matched[j] ELSE 0,', 'matched[j],'],
      ['matchIndex[srvId] := [matchIndex[srvId] EXCEPT ![j] = 0];', ''],
    ],
    caughtBy: ['Progress'],
    under: 'dataLosses',
    from: 17,
  },
  {
    name: 'changes-overlap',
    defect: 'a change of servers begins before the last one is committed',
    edits: [['await config.index > 0 /\\ config.index <= commitIndex[srvId];', 'skip;']],
    caughtBy: ['OneChangeAtATime'],
    under: 'everything',
    from: 5,
  },
  {
    name: 'members-ignored',
    defect: 'followers keep the configuration they have',
    edits: [['members[srvId].index > agreed \\/ HasMembers(new)', 'members[srvId].index = 0']],
    caughtBy: ['MembersOK'],
    under: 'serverChanges',
  },
  {
    name: 'members-not-undone',
    defect: 'a configuration stays when its entry is cut off',
    edits: [['members[srvId].index > agreed \\/ HasMembers(new)', 'HasMembers(new)']],
    caughtBy: ['MembersOK'],
    under: 'everything',
    from: 44,
  },
  {
    name: 'snapshot-loses-parts',
    defect: 'a follower keeps only the last part of a snapshot',
    edits: [['had.data @@ content.data', 'content.data']],
    caughtBy: ['ApplyLogOK'],
    under: 'snapshots',
  },
  {
    name: 'snapshot-loses-sessions',
    defect: 'a snapshot is installed without sessions',
    edits: [['had.sessions @@ content.sessions', 'had.sessions']],
    caughtBy: ['ApplyLogOK', 'Linearizability'],
    under: 'snapshots',
    from: 4,
  },
  {
    name: 'session-reopened',
    defect: 'a restarted client continues its old session',
    edits: [['IF isKnown /\\ xsm.sessions[client].nonce = cmd.idx THEN xsm', 'IF isKnown THEN xsm']],
    caughtBy: ['ApplyLogOK', 'Linearizability', 'Progress'],
    under: 'snapshots',
  },
  {
    name: 'compare-ignored',
    defect: 'compare-and-set always sets',
    edits: [[' /\\ IsAsExpected(cmd, xsm.data))', ')']],
    caughtBy: ['ApplyLogOK'],
    under: 'snapshots',
  },
  {
    name: 'deaf-leader-stays',
    defect: 'a leader that hears nobody goes on leading',
    edits: [['{ StepDown(); };\n  reach', '{ skip; };\n  reach']],
    caughtBy: ['Progress'],
    under: 'deafLeader',
  },
  {
    name: 'second-cluster',
    defect: 'a majority of the founders starts a cluster without the added servers',
    edits: [['* 2 > Cardinality(Contacts)', '* 2 > Cardinality(Founders)']],
    caughtBy: lostWrites,
    under: 'growth',
    from: 24,
  },
  {
    name: 'promoted-too-early',
    defect: 'an added server becomes a voter before it knows that it counts',
    edits: [
      [
        'await j \\notin DOMAIN joining[srvId];',
        'await j \\in DOMAIN joining[srvId] => joining[srvId][j].name = config.incarnations[j].name;',
      ],
    ],
    caughtBy: ['NewVotersCount'],
    under: 'serverChanges',
    from: 2,
  },
  {
    name: 'never-in-doubt',
    defect: 'a client reports a request as failed although a server may still have it',
    edits: [['isInDoubt := session # Nil;', '']],
    caughtBy: ['Linearizability'],
    under: 'failures',
  },
];
