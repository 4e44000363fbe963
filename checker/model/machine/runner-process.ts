/** A process and its steps, as `SectionRunner` links them to their code and slots. The waits of a step need them too. */
import type { Value } from '../../../runtime/tla/index.ts';
import type { ProcessPlace } from './machine.ts';
import type { SectionBody } from './program.ts';
import type { Reference } from './reference.ts';

export interface RunnerStep {
  readonly number: number;
  readonly body: SectionBody;
  /** The slots it may change. */
  readonly writes: readonly number[];
  /** Its first bit for each label to which its procedure returns. See `callersOf`. */
  readonly firstBranches: ReadonlyMap<Value, number> | undefined;
}

export interface RunnerProcess extends ProcessPlace {
  readonly pcSlot: number;
  readonly references: readonly (Reference | undefined)[];
  readonly referencesByName: ReadonlyMap<Value, Reference>;
  readonly steps: ReadonlyMap<Value, RunnerStep>;
}
