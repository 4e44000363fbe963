/** A message from the page to the worker. `files` holds extra modules and logs, keyed by file name. */
export interface CheckRequest {
  readonly spec: string;
  readonly config: string;
  readonly files: Map<string, string>;
}

/** A message from the worker to the page. Any kind other than `running` is final. */
export interface CheckStatus {
  readonly kind: 'running' | 'ok' | 'incomplete' | 'failed';
  readonly verdict: string;
  /** Statistics, notes, diagnostics and printed lines. */
  readonly details: readonly string[];
  /** The rendered states of the trace. */
  readonly states: readonly string[];
}
