import type { Diagram } from '../../../checker/diagram/index.ts';
import type { Project } from './project.ts';

/** The first message to a worker. The language server and a session then go on in their own protocols. */
export type Job =
  | { readonly kind: 'language' }
  | { readonly kind: 'session' | 'compile'; readonly project: Project }
  | { readonly kind: 'run'; readonly project: Project; readonly seed: number };

/** The worker could not do its job. A session replies in the same form. */
export interface Failed {
  readonly kind: 'failed';
  readonly message: string;
}

export interface Compiled {
  readonly kind: 'compiled';
  readonly typescript: string;
}

/** A whole run. */
export interface Ran {
  readonly kind: 'ran';
  readonly diagram: Diagram;
  /** The same steps for the explorer. */
  readonly path: readonly number[];
  /** The output of `print`, and the number of steps before each line. */
  readonly printed: readonly (readonly [steps: number, line: string])[];
  readonly message: string;
  readonly isViolation: boolean;
}
