import type { SpecMutant } from './mutant.ts';

export const cartMutants: readonly SpecMutant[] = [
  {
    name: 'stale_answer',
    defect: 'a device answers with the items on its screen',
    edits: [['reply |-> cart]', 'reply |-> shown]']],
    model: 'MC.cfg',
    caughtBy: ['AnswersShowTheChange'],
  },
  {
    name: 'last_writer_wins',
    defect: 'the cart is a last-writer-wins set',
    edits: [['NewAddWinsSet', 'NewLastWriterWinsSet']],
    model: 'MC.cfg',
    caughtBy: ['AddsWin'],
  },
  {
    name: 'only_grows',
    defect: 'a screen is not updated when an item goes',
    edits: [['await cart # shown;', 'await cart \\ shown # {};']],
    model: 'MC.cfg',
    caughtBy: ['ScreensAgree'],
  },
  {
    name: 'in_memory',
    defect: 'the replicas are not durable',
    edits: [['DurableCrdt(NewAddWinsSet)', 'NewAddWinsSet']],
    model: 'MC.cfg',
    mayRestart: true,
    caughtBy: ['NoItemLost'],
  },
];
