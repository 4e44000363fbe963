/**
 * The resources that archetypes' reference parameters are bound to. docs/resources/README.md lists their pages.
 *
 * docs/resources/your-own.md explains the contract, and CONTRIBUTING.md has the steps for a new built-in resource.
 */

// ---- variables and fixed values
export { LocalSharedVariable, newLocalSharedVariable } from './variables/local-shared-variable.ts';
export { ImmutableResource, newImmutableResource } from './variables/immutable-resource.ts';
export { Placeholder, newPlaceholder } from './variables/placeholder.ts';
export { Dummy, newDummy } from './variables/dummy.ts';

// ---- maps of resources
export { HashMap, newHashMap } from './variables/hash-map.ts';
export { IncrementalMap, newIncrementalMap } from './variables/incremental-map.ts';
export type { IncrementalMapOptions } from './variables/incremental-map.ts';

// ---- channels: between archetypes, and between them and the host program
export { Channel, newChannel } from './channels/channel.ts';
export { InputChannel, newInputChannel } from './channels/input-channel.ts';
export type { InputChannelOptions } from './channels/input-channel.ts';
export { OutputChannel, newOutputChannel } from './channels/output-channel.ts';
export type { OutputChannelOptions } from './channels/output-channel.ts';
export { SingleOutputChannel, newSingleOutputChannel } from './channels/single-output-channel.ts';
export { CustomInChan, newCustomInChan } from './channels/custom-in-chan.ts';
export type { CustomInChanOptions } from './channels/custom-in-chan.ts';

// ---- calls between the host program and an archetype
export { Endpoint, newEndpoint } from './calls/endpoint.ts';
export type { CallOptions, EndpointOptions } from './calls/endpoint.ts';
export { Task, newTask } from './calls/task.ts';
export type { TaskFunction, TaskOptions } from './calls/task.ts';

// ---- time
export { ClockResource, newClock } from './channels/clock-resource.ts';
export type { ClockOptions } from './channels/clock-resource.ts';
export { TimerResource, newElectionTimer, newTimerResource } from './channels/timer-resource.ts';

// ---- durable state
export { PersistentValue, newPersistentValue } from './durable/persistent-value.ts';
export { PersistentStructure, newPersistentStructure } from './durable/persistent-structure.ts';
export type { PersistentVariable, PersistentVariableOptions } from './durable/persistent-variable.ts';
export { PersistentLog, newPersistentLog } from './durable/persistent-log.ts';
export { withDurableState } from './durable/durable-state.ts';
export type { LogCommands } from './durable/log-commands.ts';
export { repairStoredIntegers } from './durable/repair-integers.ts';
export { openLevelStorage } from './durable/level-storage.ts';
export type { LevelStorage, LevelStorageOptions } from './durable/level-storage.ts';
export type { IdentifiedStorage } from './durable/identified-storage.ts';
export { MemoryStorage, newMemoryStorage } from './durable/memory-storage.ts';

// ---- a variable that several processes share
export { newReplicatedVariable } from './replicated/replicated-variable.ts';
export type {
  ReplicatedVariable,
  ReplicatedVariableOptions,
  ReplicationOptions,
} from './replicated/replicated-variable.ts';

// ---- files
export { FileSystem, newFileSystem } from './files/file-system.ts';
export { nodeFileAccess } from './files/file-access.ts';
export type { FileAccess, StagedFile } from './files/file-access.ts';

// ---- the network
export { Mailboxes, newRelaxedMailboxes, newTcpMailboxes } from './mailboxes/mailboxes.ts';
export type { MailboxesOptions } from './mailboxes/mailboxes.ts';
export { MailboxLength, mailboxLength } from './mailboxes/mailbox-length.ts';
export { FailureDetector, newFailureDetector } from './mailboxes/failure-detector.ts';
export type { FailureDetectorOptions } from './mailboxes/failure-detector.ts';
export { Monitor, newMonitor } from './mailboxes/monitor.ts';

// ---- CRDTs
export { Crdt, newCrdt } from './crdt/crdt.ts';
export type { CatchUpOptions, CrdtOptions } from './crdt/crdt.ts';
export type { CrdtType } from './crdt/crdt-type.ts';
export { addWinsSet, growOnlyCounter, lastWriterWinsSet } from './crdt/built-in-types.ts';
export type { SetCommand } from './crdt/built-in-types.ts';

// ---- resources that are written as archetypes
export { NestedArchetype, newNestedArchetype } from './nested/nested-archetype.ts';
export type { NestedArchetypeOptions } from './nested/nested-archetype.ts';
export type { NestedFactory } from './nested/inner-archetypes.ts';
export { NestedArchetypeConstantDefs } from './nested/protocol.ts';

// ---- failures
export { ResourceError } from './errors.ts';
export type { ResourceErrorCode } from './errors.ts';
