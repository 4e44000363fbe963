/**
 * Translates Modular PlusCal to plain PlusCal with the same labels and atomic steps. Start reading at assembly.ts. Each
 * body passes through body-translator.ts, single-assignment.ts and tidy.ts, so a new kind of statement needs a case in
 * each.
 */
export { guardedChoiceIn } from './guarded-choices.ts';
export { pluscalOf, translatable } from './pluscal.ts';
export type { PlusCalForm } from './pluscal.ts';
export { withResourcesCopied } from './resources.ts';
