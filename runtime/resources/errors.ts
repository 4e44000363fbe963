import { numberFault } from '../option-faults.ts';

/** Stable codes for resource failures. Messages may change, but codes do not. */
export type ResourceErrorCode =
  /** A read or write of a resource that was closed. */
  | 'RESOURCE_CLOSED'
  /** A parameter that the host program left unbound on purpose was used. */
  | 'RESOURCE_PLACEHOLDER'
  /** An index that is outside the domain of a value, or that a map has no resource for. */
  | 'RESOURCE_INDEX_OUTSIDE_DOMAIN'
  /** A value that the resource does not accept, such as an unknown log command. */
  | 'RESOURCE_BAD_VALUE'
  /** One section writes more than the resource can ever hold. */
  | 'RESOURCE_CAPACITY_EXCEEDED'
  /** Too many calls wait at an endpoint. */
  | 'RESOURCE_FULL'
  /** The host program's consumer of an output failed. */
  | 'RESOURCE_CONSUMER_FAILED'
  /** An archetype inside a resource has ended or failed. */
  | 'RESOURCE_NESTED_FAILED'
  /** A process stopped while other replicas or nested archetypes were deciding on its write. */
  | 'RESOURCE_IN_DOUBT'
  /** A closing node has stopped waiting for a commit, a sync or a resource. */
  | 'CLOSE_TIMED_OUT'
  /** The reason of a task's signal, when its call has reached the time limit. */
  | 'TASK_TIMED_OUT'
  /** A warning: a section waits for a majority of the replicas. */
  | 'MAJORITY_MISSING'
  /** A warning: a replica has closed while others may need it. */
  | 'REPLICAS_LEFT_BEHIND'
  /** A warning: a replica has another history of the variable. */
  | 'REPLICA_FOREIGN'
  /** A warning: a data directory has files from two copies of its database. */
  | 'STORAGE_MIXED'
  /** A warning: a replica has opened a copy of its directory. */
  | 'REPLICA_COPIED'
  /** A warning: a step is so slow that other replicas keep changing the variable before it commits. */
  | 'REPLICA_OVERTAKEN'
  /** A warning: the value that a step sends to a nested archetype keeps changing before the answer comes. */
  | 'NESTED_OVERTAKEN'
  /** A warning: a step has waited long for the answer of a nested archetype, with its other resources locked. */
  | 'NESTED_UNANSWERED'
  /** A warning: the system's time was set back so far that a clock has followed it. */
  | 'CLOCK_SET_BACK'
  /** A warning: a durable archetype has a timer, which starts again with the process. */
  | 'TIMER_NOT_DURABLE'
  /** A warning: a section waits for a clock, but cannot sleep until a deadline. */
  | 'WAIT_POLLS'
  /** A warning: an instance has moved before its consumer had taken all outputs. */
  | 'INSTANCE_OUTPUTS_LATE'
  /** A warning: a resource keeps idle instances in memory. */
  | 'INSTANCE_STAYS'
  /** No instance has the id. */
  | 'INSTANCE_UNKNOWN'
  /** The instance has finished, has failed or was stopped. */
  | 'INSTANCE_ENDED'
  /** The instance has left its process during a request, which may have taken effect. */
  | 'INSTANCE_IN_DOUBT'
  /** The instance or its owner has another version of the program. The request has had no effect. */
  | 'INSTANCE_VERSION'
  /** An invalid option. */
  | 'RESOURCE_BAD_OPTION'
  /** A file could not be read, written or watched, or lies outside the directory the resource may use. */
  | 'RESOURCE_FILE'
  /** The data on disk differs from what was written. */
  | 'STORAGE_CORRUPT'
  /** The data directory belongs to another server or cluster. */
  | 'STORAGE_IDENTITY_MISMATCH'
  /** Another process uses the data directory, or this one has opened it already. */
  | 'STORAGE_LOCKED'
  /** The data directory cannot be created, read or written. */
  | 'STORAGE_UNUSABLE'
  /** The data directory was removed or replaced while it was in use. */
  | 'STORAGE_REMOVED'
  /** A write to storage failed, or was attempted after a failure or after closing. */
  | 'STORAGE_WRITE_FAILED';

/** A resource or its storage failed. `code` is stable, and `cause` holds the underlying error, if any. */
export class ResourceError extends Error {
  readonly code: ResourceErrorCode;

  constructor(code: ResourceErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'ResourceError';
    this.code = code;
  }
}

export function hasCode(error: unknown, code: ResourceErrorCode): boolean {
  return error instanceof ResourceError && error.code === code;
}

export function closedError(what: string): ResourceError {
  return new ResourceError('RESOURCE_CLOSED', `the ${what} is closed`);
}

/** Validates a numeric option, such as a capacity or timeout. */
export function requireNumber(name: string, value: unknown, least: number, whole: boolean): void {
  const fault = numberFault(name, value, least, whole);
  if (fault !== undefined) throw new ResourceError('RESOURCE_BAD_OPTION', fault);
}
