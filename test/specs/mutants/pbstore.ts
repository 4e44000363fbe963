import type { SpecMutant } from './mutant.ts';

const mutants: readonly SpecMutant[] = [
  {
    name: 'anyone_takes_over',
    defect: 'a server outside the view takes over',
    edits: [['await self \\in v.holders;', '']],
    model: 'MC.cfg',
    caughtBy: ['NoWriteLost'],
  },
  {
    name: 'answers_early',
    defect: 'the primary answers after one ack',
    edits: [['holders \\subseteq acks) {', 'Cardinality(acks) > 1) {']],
    model: 'MC.cfg',
    caughtBy: ['NoWriteLost'],
  },
  {
    name: 'last_backup_dropped',
    defect: 'the primary goes on without a backup',
    edits: [[' /\\ Cardinality(acks) > 1) {', ') {']],
    model: 'MC.cfg',
    caughtBy: ['TwoCopies'],
  },
];

export const pbstoreMutants = mutants.map((mutant): SpecMutant => ({ ...mutant, isSlow: true }));
