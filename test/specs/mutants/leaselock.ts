import type { SpecMutant } from './mutant.ts';

export const leaselockMutants: readonly SpecMutant[] = [
  {
    name: 'never_queues',
    defect: 'a new key holds the lock although others exist',
    edits: [[" /\\ Cardinality(Queue') = 1", '']],
    model: 'MC.cfg',
    properties: 'INVARIANT OneHolder',
    caughtBy: ['OneHolder'],
  },
  {
    name: 'no_second_look',
    defect: 'a waiter takes the lock when the key just ahead goes',
    edits: [['/\\ Go(c, "look") /\\', '/\\ Go(c, "hold") /\\']],
    model: 'MC.cfg',
    properties: 'INVARIANT HolderIsFirst',
    caughtBy: ['HolderIsFirst'],
  },
  {
    name: 'own_key_unchecked',
    defect: 'a waiter does not check that its own key still exists',
    edits: [['IF created[c] # token[c] THEN', 'IF FALSE THEN']],
    model: 'MC.cfg',
    properties: 'PROPERTY TokensGrow',
    caughtBy: ['TokensGrow'],
  },
  {
    name: 'unguarded',
    defect: 'a write has no guard',
    edits: [['Guard(c) == created[c] = token[c]', 'Guard(c) == TRUE']],
    model: 'MC.cfg',
    properties: 'INVARIANT FenceGrows',
    caughtBy: ['FenceGrows'],
  },
  {
    name: 'enters_again',
    defect: 'a repeated request creates the key anew',
    edits: [['created[c] = 0 /\\ c \\in leases', 'c \\in leases']],
    model: 'MC.cfg',
    properties: 'PROPERTY KeepsPlace',
    caughtBy: ['KeepsPlace'],
  },
  {
    name: 'watch_starts_late',
    defect: 'the watch starts one revision too late',
    edits: [['> awaited[c][2]', '> awaited[c][2] + 1']],
    model: 'MC.cfg',
    properties: 'PROPERTY Acquires',
    isSlow: true,
    caughtBy: ['Acquires'],
  },
];
