import type { SpecMutant } from './mutant.ts';

const mutants: readonly SpecMutant[] = [
  {
    name: 'ignores_votes',
    defect: 'a new leader ignores the votes of its backers',
    edits: [['best := Later(best, m.state.vote);', '']],
    model: 'MC.cfg',
    caughtBy: ['Agreement', 'Serializable'],
  },
  {
    name: 'breaks_promise',
    defect: 'a replica goes back to an earlier ballot',
    edits: [
      ['if (IsBelow(s.promised, m.state.promised))', 'if (m.state.promised \\notin {s.promised, NoBallot})'],
    ],
    model: 'MC.cfg',
    caughtBy: ['Agreement', 'Serializable'],
  },
  {
    name: 'minority',
    defect: 'one replica of three is a majority',
    edits: [['2 * Cardinality(ids) >', '4 * Cardinality(ids) >']],
    model: 'MC.cfg',
    caughtBy: ['Agreement', 'Serializable', 'ReadsAreCurrent'],
  },
  {
    name: 'stale_write',
    defect: 'a section commits although its read is stale',
    edits: [['if (IsSame(request.read, s.entry.value))', 'if (TRUE)']],
    model: 'LIVE.cfg',
    constants: {
      Losses: '0',
    },
    caughtBy: ['Agreement', 'Serializable'],
  },
  {
    name: 'local_read',
    defect: 'a section that only reads commits without asking',
    edits: [
      [
        'if (command.type = "commit") {',
        'if (command.type = "commit" /\\ command.value = command.read) { host := [type |-> "committed"]; }\n    else if (command.type = "commit") {',
      ],
    ],
    model: 'LIVE_death.cfg',
    constants: {
      Deaths: '0',
    },
    caughtBy: ['ReadsAreCurrent'],
  },
  {
    name: 'assumes_win',
    defect: 'a proposer takes any newer entry for its own',
    edits: [['if (IsAuthor(s, self, proposed))', 'if (TRUE)']],
    model: 'MC.cfg',
    caughtBy: ['Agreement', 'Serializable'],
  },
  {
    name: 'assumes_loss',
    defect: 'a proposer whose entry another replica has finished proposes it again',
    edits: [['{ Learn(m.state.entry); };', '{ Learn(m.state.entry); proposed := 0; };']],
    model: 'MC_withdrawal.cfg',
    constants: { Withdrawals: '0', EarlyTimeouts: '1' },
    caughtBy: ['AtMostOnce'],
  },
  {
    name: 'amnesiac_votes',
    defect: 'a replica counts although it has lost its disk',
    edits: [['s.entry.members[id].life \\in {0, s.life}', 'TRUE']],
    model: 'LIVE_restart.cfg',
    constants: {
      EarlyTimeouts: '1',
    },
    properties: 'INVARIANTS Agreement Serializable',
    mayRestart: true,
    caughtBy: ['Agreement', 'Serializable'],
  },
  {
    name: 'no_takeover',
    defect: 'replicas wait for ever for a dead author',
    edits: [['(Wants(s, self, request) \\/ s.vote # NoVote)', '(s.vote # NoVote)']],
    model: 'LIVE_death.cfg',
    properties: 'PROPERTY SectionsEnd',
    caughtBy: ['SectionsEnd'],
  },
  {
    name: 'no_recovery',
    defect: "nobody finishes a dead proposer's entry",
    edits: [['(Wants(s, self, request) \\/ s.vote # NoVote)', 'Wants(s, self, request)']],
    model: 'LIVE_death.cfg',
    properties: 'PROPERTY AllCatchUp',
    caughtBy: ['AllCatchUp'],
  },
  {
    name: 'no_catch_up',
    defect: 'a replica that has missed an entry is never told',
    edits: [['audience := audience \\cup (Replicas \\ (informed \\cup leavers));', '']],
    model: 'MC_withdrawal.cfg',
    constants: {
      Losses: '2',
      Withdrawals: '0',
    },
    properties: 'PROPERTY AllCatchUp',
    caughtBy: ['AllCatchUp'],
  },
  {
    name: 'leaves_at_once',
    defect: 'a replica closes without regard for slower ones',
    edits: [['(IsMajority(stayers) \\/ leavers \\cup idlers = Replicas)', 'TRUE']],
    model: 'LIVE_closing.cfg',
    caughtBy: ['SectionsEnd'],
  },
];

export const replicationMutants = mutants.map((mutant): SpecMutant => ({ ...mutant, isSlow: true }));
