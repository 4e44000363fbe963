/** From the page to the worker. `files` are further modules and logs, by file name. */
export interface CheckRequest {
  readonly spec: string;
  readonly config: string;
  readonly files: Map<string, string>;
}

/** From the worker to the page. Every status but `running` is the last. */
export interface CheckStatus {
  readonly kind: 'running' | 'ok' | 'incomplete' | 'failed';
  readonly verdict: string;
  /** Statistics, notes, diagnostics and printed lines. */
  readonly details: readonly string[];
  /** One text for each state of the trace. */
  readonly states: readonly string[];
}
