/**
 * Rules of the compiler and of the checker ask how the real resource behind a parameter behaves. A resource that a rule
 * forgets loses a warning or a note in silence. So the answers are in one table, in which the types demand a row for each resource.
 */
import type { BindableModel } from './resource-models.ts';

export type ResourceBehaviour =
  /** A read takes something out of it, so a second read in the same step gives something else. */
  | 'consumes'
  /** It holds a value, which a read leaves as it is. */
  | 'holdsValue'
  /** Its macro only looks at a variable. It neither changes it, nor decides which resource that variable needs. */
  | 'onlyObserves'
  /** A new one is empty, so its model must start empty too. */
  | 'startsEmpty'
  /** A read may wait for as long as something else takes to deliver. Waiting for a disk or a lock does not count. */
  | 'waitsForDelivery'
  /** A read takes a new input, and waits if there is none. */
  | 'takesInput'
  /** Writes of other processes only add to what it offers, or have no effect on it. So they disable no step. */
  | 'keepsOffers'
  /** Another node can read what is written to it. */
  | 'crossesNodes'
  /** It keeps TLA+ values in a store, from which a later version of the program reads them. */
  | 'storesValues'
  /** A write goes to the host, and no archetype reads it back. */
  | 'writesToHost'
  /** A crash leaves its contents as they are. */
  | 'survivesCrash'
  /** A crash may lose the latest writes to it, although their steps are on disk. Its macro has `M_Unsent`. */
  | 'losesUnsent'
  /** A crash does more to it than to reset or keep a variable. */
  | 'hasOwnCrashRule';

const ofMailbox: readonly ResourceBehaviour[] = [
  'consumes',
  'startsEmpty',
  'waitsForDelivery',
  'takesInput',
  'keepsOffers',
  'crossesNodes',
  'hasOwnCrashRule',
];

const behaviours: Readonly<Record<BindableModel, readonly ResourceBehaviour[]>> = {
  TcpMailbox: ofMailbox,
  RelaxedMailbox: ofMailbox,
  MailboxLength: ['onlyObserves'],
  FailureDetector: ['onlyObserves'],
  Endpoint: ['consumes', 'waitsForDelivery', 'takesInput', 'losesUnsent', 'writesToHost', 'hasOwnCrashRule'],
  Task: ['consumes', 'startsEmpty', 'waitsForDelivery', 'writesToHost', 'hasOwnCrashRule'],
  Clock: ['hasOwnCrashRule'],
  Timer: ['startsEmpty'],
  ElectionTimer: ['startsEmpty'],
  Channel: ['consumes', 'startsEmpty', 'waitsForDelivery', 'takesInput'],
  IntervalChannel: ['consumes', 'startsEmpty', 'waitsForDelivery'],
  InputChannel: ['consumes', 'waitsForDelivery', 'takesInput', 'hasOwnCrashRule'],
  OutputChannel: ['keepsOffers', 'losesUnsent', 'writesToHost', 'hasOwnCrashRule'],
  SingleOutputChannel: ['keepsOffers', 'losesUnsent', 'writesToHost', 'hasOwnCrashRule'],
  SharedVariable: ['holdsValue'],
  Immutable: ['holdsValue', 'keepsOffers'],
  Dummy: ['keepsOffers'],
  Placeholder: ['onlyObserves'],
  Persistent: ['holdsValue', 'storesValues', 'survivesCrash'],
  PersistentLog: ['holdsValue', 'startsEmpty', 'storesValues', 'survivesCrash'],
  FileSystem: ['holdsValue', 'survivesCrash', 'hasOwnCrashRule'],
  Replicated: ['crossesNodes', 'storesValues', 'survivesCrash', 'hasOwnCrashRule'],
  Crdt: ['startsEmpty', 'crossesNodes', 'hasOwnCrashRule'],
};

/** False unless `model` names a built-in resource. */
export function hasBehaviour(model: string | undefined, behaviour: ResourceBehaviour): boolean {
  if (model === undefined || !Object.hasOwn(behaviours, model)) return false;
  return behaviours[model as BindableModel].includes(behaviour);
}
