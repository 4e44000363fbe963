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
    defect: 'an owner leaves no mark, so its successor does not wait',
    edits: [['isMarked := TRUE; ', '']],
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
    edits: [['{one \\in sessions : request', '{one \\in Members : request']],
    model: 'LIVE.cfg',
    properties: 'PROPERTY NoLostUpdate',
    caughtBy: ['NoLostUpdate'],
  },
  {
    name: 'stale_row',
    defect: 'a new owner goes on from a row that it read before it had the lock',
    edits: [['state := row; owner', 'owner']],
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
    edits: [['outcome := "in doubt";', 'goto look;']],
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
];
