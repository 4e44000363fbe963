import type { SpecMutant } from './mutant.ts';

export const jobqueueMutants: readonly SpecMutant[] = [
  {
    name: 'submitted_twice',
    defect: 'a repeated request queues its job again',
    edits: [['"submit" /\\ id \\notin DOMAIN jobs', '"submit"']],
    model: 'LIVE.cfg',
    caughtBy: ['NoJobStranded'],
  },
  {
    name: 'stays_queued',
    defect: 'a late report leaves its job in the queue',
    edits: [['queue := SelectSeq(queue, LAMBDA id : id # m.id);', '']],
    model: 'LIVE.cfg',
    caughtBy: ['NoJobStranded'],
  },
  {
    name: 'overwritten',
    defect: 'a second report replaces the outcome',
    edits: [['StatusIn(jobs, m.id) = Waiting', 'm.id \\in DOMAIN jobs']],
    model: 'LIVE.cfg',
    caughtBy: ['OutcomesAreFinal'],
  },
  {
    name: 'no_retry',
    defect: 'a worker claims only once',
    edits: [['await timeout;', 'await FALSE /\\ timeout;']],
    model: 'LIVE.cfg',
    properties: 'PROPERTY WaitingJobsRun\nCHECK_DEADLOCK FALSE',
    caughtBy: ['WaitingJobsRun'],
  },
  {
    name: 'endless_lease',
    defect: 'a lease never ends',
    edits: [['await clock >= lease.until;', 'await clock > EndOfTime;']],
    model: 'LIVE.cfg',
    caughtBy: ['LeasesEnd'],
  },
];
