import type { ProbeDescription } from '../../checker/probe/index.ts';
import type { DurableStore, Resource } from '../../runtime/kernel/index.ts';
import type { SystemNode } from '../../runtime/node/index.ts';
import type { Plain } from '../../runtime/tla/index.ts';

/** Ties a resource to its mapping macro. `resourceSuite` then compares the two in crashes. */
export interface ResourceModel extends ProbeDescription {
  /** The path of the spec that defines the macro and its operators. Default: the module `Resources`. */
  readonly spec?: string;
  /** Called once for each run. Its variables outlive the crash, so they can stand for the outside world. */
  setUp(): CrashSubject;
}

/** The real side of one run. */
export interface CrashSubject {
  /** Creates the resource on a simulated node, whose store it may use. Called again after the crash. */
  open(node: SystemNode<number>, store: DurableStore): Resource | Promise<Resource>;
  /** The data that the outside world has received. It must equal `ResourceModel.outside` in some outcome of the model. */
  outside?(): Plain;
  /** For state outside the node's storage that a backup holds too: copies it, and returns a function that restores it. */
  backUp?(): () => void;
}
