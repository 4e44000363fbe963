/** The ways in which a replay can fail, as data. report/reasons.ts turns each into a sentence. */
import type { Value } from '../../../runtime/tla/index.ts';
import type { LocalAccess, SharedAccess } from '../binding/bound-event.ts';

/** The reason why one run of a section does not match an event. */
export type Mismatch =
  /** A local variable has a different value, before or after the step. `found` is undefined if it has no such element. */
  | {
      readonly kind: 'local';
      readonly when: 'before' | 'after';
      readonly access: LocalAccess;
      readonly found: Value | undefined;
    }
  /** The process is at a different label, before or after the step. */
  | { readonly kind: 'label'; readonly when: 'before' | 'after'; readonly found: string }
  /** An `await` of the section is false. */
  | { readonly kind: 'blocked' }
  /** The section is enabled, but the program waited for one of its conditions. */
  | { readonly kind: 'enabled' }
  /** The section ends without a logged access. */
  | { readonly kind: 'missing'; readonly access: SharedAccess }
  /** An assertion or an evaluation fails. */
  | { readonly kind: 'failure'; readonly error: Error }
  /** The section reads or writes a different value. `found` is undefined if the mapping macro blocks. */
  | { readonly kind: 'value'; readonly access: SharedAccess; readonly found: Value | undefined }
  /** The section makes an access that the log lacks. */
  | {
      readonly kind: 'unlogged';
      readonly access: Pick<SharedAccess, 'kind' | 'variable' | 'indices'>;
      readonly value: Value | undefined;
    };
