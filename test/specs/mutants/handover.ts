import type { SpecMutant } from './mutant.ts';

const late = { model: 'LIVE.cfg', caughtBy: ['NoTaskOnceReplaced'] };

export const handoverMutants: readonly SpecMutant[] = [
  {
    name: 'no_lease',
    defect: 'a member acts on an answer however late it comes',
    edits: [['if (lease[self] = 0) {', 'if (FALSE) {']],
    ...late,
  },
  {
    name: 'lease_from_answer',
    defect: 'the lease begins when the answer arrives',
    edits: [['if (lease[self] = 0) {', 'lease[self] := Lease;\n    act:\n      if (lease[self] = 0) {']],
    ...late,
  },
  {
    name: 'no_mark',
    defect: 'a successor ignores the mark, and does not wait',
    edits: [['if (marker = Nobody) {', 'if (TRUE) {']],
    ...late,
  },
  {
    name: 'short_wait',
    defect: 'a successor waits for less than a lease',
    edits: [['wait[self] := Takeover;', 'wait[self] := Lease - 1;']],
    ...late,
  },
  {
    name: 'pooled_writes',
    defect: 'commits use another connection than the lock',
    edits: [['ELSE m \\in sessions;', 'ELSE TRUE;']],
    model: 'LIVE.cfg',
    properties: 'PROPERTY NoLostUpdate',
    caughtBy: ['NoLostUpdate'],
  },
  {
    name: 'stale_row',
    defect: 'a new owner goes on from a row that it read before it had the lock',
    edits: [
      ['state := row; owner', 'owner'],
      ['variables state = Nothing', 'variables state = row'],
    ],
    model: 'LIVE.cfg',
    caughtBy: ['NoLostUpdate'],
  },
  {
    name: 'early_answer',
    defect: 'the owner answers before its commit',
    edits: [
      [
        'send([kind |-> "commit", row |-> state]);',
        'send([kind |-> "commit", row |-> state]); if (isServing) { reply := "answered"; };',
      ],
    ],
    model: 'LIVE.cfg',
    caughtBy: ['AnswersAreStored'],
  },
  {
    name: 'asks_again',
    defect: 'a call in doubt is sent again',
    edits: [['outcome := "in doubt";', 'skip;']],
    model: 'LIVE.cfg',
    caughtBy: ['ServedAtMostOnce'],
  },
  {
    name: 'no_goodbye',
    defect: 'a member leaves without a goodbye',
    edits: [['goodbyes := goodbyes \\cup {self};', 'skip;']],
    model: 'LIVE.cfg',
    caughtBy: ['LeavingLeavesNoDoubt'],
  },
  {
    name: 'no_timeout',
    defect: 'the server keeps the session of a silent member',
    edits: [['fair process (Timeout', 'process (Timeout']],
    model: 'LIVE.cfg',
    caughtBy: ['TakenOver', 'CallEnds'],
  },
  {
    name: 'no_fence',
    defect: 'a lane commits without testing the mark',
    edits: [['THEN marker = m ELSE', 'THEN TRUE ELSE']],
    model: 'LIVE.cfg',
    properties: 'PROPERTY OnlyTheOwnerCommits',
    caughtBy: ['OnlyTheOwnerCommits'],
  },
  {
    name: 'lease_from_lane',
    defect: "a lane's answer renews the lease",
    edits: [
      ['request[self] := [kind |-> "lane", row |-> state];', 'send([kind |-> "lane", row |-> state]);'],
    ],
    model: 'LIVE.cfg',
    properties: 'INVARIANT NoTaskOnceReplaced',
    caughtBy: ['NoTaskOnceReplaced'],
  },
  {
    name: 'any_input',
    defect: 'an owner reads the input of any version',
    edits: [[' /\\ asked[self].version = VersionOf(self);', ';']],
    model: 'LIVE_versions.cfg',
    properties: 'PROPERTY ReadUnderItsVersion',
    caughtBy: ['ReadUnderItsVersion'],
  },
  {
    name: 'old_owner_writes',
    defect: 'an older owner writes a newer row, as by parking it',
    edits: [['await state.version <= VersionOf(self);', '']],
    model: 'LIVE_versions.cfg',
    properties: 'PROPERTY NewerRowsAreLeftAlone',
    caughtBy: ['NewerRowsAreLeftAlone'],
  },
  {
    name: 'old_owner_stays',
    defect: 'an older owner keeps its shard',
    edits: [['await IsOutranked(self) \\/ Rebalances;', 'await Rebalances;']],
    model: 'LIVE_versions.cfg',
    properties: 'PROPERTY NewestOwns',
    caughtBy: ['NewestOwns'],
  },
  {
    name: 'old_member_takes',
    defect: 'an older member competes for a free shard',
    edits: [[' /\\ ~IsOutranked(self);', ';']],
    model: 'LIVE_versions.cfg',
    properties: 'PROPERTY NewestOwns',
    caughtBy: ['NewestOwns'],
  },
  {
    name: 'no_refusal',
    defect: 'a call for a newer row waits at an older owner',
    edits: [[' \\/ state.version > VersionOf(self)', '']],
    model: 'LIVE_versions.cfg',
    properties: 'PROPERTY CallEnds',
    caughtBy: ['CallEnds'],
  },
];
