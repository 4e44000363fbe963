import type { Value } from '../../runtime/tla/index.ts';
import { CheckerError } from '../errors.ts';
import type { ViolationKind } from './trace.ts';

/** A trace read from a file, with only the data that replay needs. */
export interface RecordedTrace {
  readonly result: ViolationKind;
  readonly violated: string | undefined;
  /** Never empty. */
  readonly states: readonly RecordedState[];
  readonly end: RecordedEnd | undefined;
}

/** The process and label of a step. */
export interface RecordedStep {
  readonly process: string;
  readonly self: Value | undefined;
  readonly label: string;
}

export interface RecordedState {
  /** The step that led here; undefined in the initial state. */
  readonly step: RecordedStep | undefined;
  readonly values: ReadonlyMap<string, Value>;
}

export type RecordedEnd =
  /** If `step` is undefined, any step that closes the loop is accepted. */
  | { readonly kind: 'lasso'; readonly backTo: number; readonly step: RecordedStep | undefined }
  | { readonly kind: 'stuttering' }
  | { readonly kind: 'failure'; readonly step: RecordedStep | undefined };

/** A file is not a valid trace. The message gives the path of the bad field. */
export class TraceFormatError extends CheckerError {
  constructor(message: string, options?: ErrorOptions) {
    super('TRACE_INVALID', message, options);
  }
}
