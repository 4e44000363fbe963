/**
 * `mpcal-ts/raftkvs`: a key-value store on Raft, as a library. `connect` gives a client of a running cluster, `startServer` runs a server
 * in this process. What the first version of the specification defines is here too, for programs that bind archetypes in their own way.
 */
export { connect } from './client/connect.ts';
export type { ConnectOptions, RaftkvsClient } from './client/connect.ts';
export type { ClusterAddresses } from './config/cluster-addresses.ts';
export type { ListOptions } from './protocol/listing.ts';
export type { KeyValue } from './protocol/requests.ts';
export { ConfigError, loadConfig, parseConfig } from './config/config.ts';
export type { ConfigProblem, RaftkvsConfig, ServerAddresses } from './config/config.ts';
export {
  LeaderTimeoutConstantDefs,
  PersistentLogConstantDefs,
  raftkvsConstants,
} from './protocol/constants.ts';
export { RaftkvsError } from './errors.ts';
export type { RaftkvsErrorCode } from './errors.ts';
export { startServer } from './server/bootstrap.ts';
export type { RunningServer, ServerOptions } from './server/bootstrap.ts';
export type { ServerStatus } from './server/status.ts';
// The first version of the archetypes, for programs that bind them themselves. Servers of both versions work in one cluster.
export * from '../../generated/raftkvs1/raftkvs1.ts';
export {
  CustomInChan,
  ImmutableResource,
  newCustomInChan,
  newPersistentLog,
  newTimerResource,
  PersistentLog,
  TimerResource,
} from 'mpcal-ts/runtime';
