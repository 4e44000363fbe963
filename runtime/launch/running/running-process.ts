/** A process of the spec once its node has created it. */
import type { MPCalContext, Resource } from '../../kernel/index.ts';
import type { BoundProcess } from '../planning/parameters.ts';

export interface RunningProcess extends BoundProcess {
  readonly context: MPCalContext;
  /** By the name of the parameter. There is one for each of `references`. */
  readonly resources: Readonly<Record<string, Resource>>;
}
