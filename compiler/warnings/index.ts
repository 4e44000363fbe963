/**
 * Warnings about specs that are legal, but probably do not mean what their author intended.
 *
 * The rules of compiler/analyze look at the syntax tree. These warnings follow values along the paths of a step, so they
 * need the lowered spec, where macros are expanded and each read of a resource is a step of its own. They therefore run
 * last, and only on a spec without errors.
 *
 * | code | file | example |
 * | --- | --- | --- |
 * | MP919 | types/ | `msg.tpye`, if the annotated type of `msg` has no such field |
 * | MP919 | mailbox-ids.ts | `net["Shop"] := m`, if the only mailbox is "shop" |
 * | MP920 | repeated-reads.ts | `if (net[self].type = "a") x := net[self].from`, which takes two messages |
 * | MP921 | polling-waits.ts | `await clock * clock > 99`, which cannot sleep until a deadline |
 *
 * This phase changes nothing and emits nothing. It imports the analyses of compiler/emit, such as the derivation of types
 * and deadlines, so that a warning agrees with the generated code. compiler/emit never imports this folder.
 */
// cspell:ignore tpye
import type { Diagnostic } from '../diagnostics/index.ts';
import type { LoweredSpec } from '../lower/index.ts';
import { unknownMailboxIds } from './mailbox-ids.ts';
import { pollingWaits } from './polling-waits.ts';
import { repeatedReads } from './repeated-reads.ts';
import { typeWarnings } from './types/statements.ts';

export function findWarnings(spec: LoweredSpec): readonly Diagnostic[] {
  return [...typeWarnings(spec), ...unknownMailboxIds(spec), ...repeatedReads(spec), ...pollingWaits(spec)];
}
