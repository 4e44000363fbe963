import type { SpecMutant } from './mutant.ts';

const giveUp = 'state := "refunding"; goto undo;';

export const ordersMutants: readonly SpecMutant[] = [
  {
    name: 'new_key',
    defect: 'after the last attempt, the order tries again with another key',
    edits: [
      [
        giveUp,
        'call Retry(ref charge, ref clock, [key |-> "again", order |-> order], 1, Pause, ref result); goto charging;',
      ],
    ],
    model: 'LIVE.cfg',
    caughtBy: ['ChargedAtMostOnce'],
  },
  {
    name: 'timeout_is_refusal',
    defect: 'an unanswered charge counts as declined',
    edits: [[giveUp, 'state := "declined"; goto Done;']],
    model: 'LIVE.cfg',
    caughtBy: ['NoMoneyKept'],
  },
  {
    name: 'refusal_ignored',
    defect: 'a declined charge counts as paid',
    edits: [['result.value = "declined"', 'FALSE']],
    model: 'LIVE.cfg',
    caughtBy: ['NeverShippedUnpaid'],
  },
  {
    name: 'shipping_given_up',
    defect: 'an unanswered shipment is refunded',
    edits: [['0, Pause, ref result);\n    shipping:', 'Attempts, Pause, ref result);\n    shipping:']],
    model: 'LIVE.cfg',
    caughtBy: ['NeverShippedAndRefunded'],
  },
  {
    name: 'cancel_ignored',
    defect: 'a cancelled order is shipped',
    edits: [['if (state = "refunding") { goto undo; };', '']],
    model: 'LIVE.cfg',
    caughtBy: ['AnswersHold'],
  },
  {
    name: 'late_confirmation',
    defect: 'a confirmation after the deadline counts',
    edits: [[' /\\ clock < deadline', '']],
    // The model's time moves only when it is read, so another order must move it.
    model: 'MC.cfg',
    caughtBy: ['NoLateConfirmation'],
  },
  {
    name: 'no_deadline',
    defect: 'a paid order waits for its signal for ever',
    edits: [['await clock >= deadline;', 'await FALSE;']],
    model: 'LIVE.cfg',
    constants: { MostCalls: '0' },
    caughtBy: ['OrdersEnd'],
  },
];
