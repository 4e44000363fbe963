/** The exports of the node: the network, storage and clock of one process, and its archetypes. See README.md. */
export type { NodeMailboxesOptions } from './binding/types.ts';
export type { CloseOptions } from './grace.ts';
export type { InstanceQuery, Instances, InstancesOptions } from './instances/instances.ts';
export type { Instance } from './instances/rows.ts';
export type { InstanceStatus } from './instances/table.ts';
export { runtimeMetrics } from './metrics.ts';
export type { MetricSources } from './metrics.ts';
export { openMetricsPort } from './metrics-port.ts';
export type { MetricsPort, MetricsPortOptions, MetricsPortPage } from './metrics-port.ts';
export { openNode } from './open-node.ts';
export type { NodeOptions } from './open-node.ts';
export type { DurableOptions, NodeBindings, NodeCrdtOptions, Started, SystemNode } from './node.ts';
export type { Peers } from './peers.ts';
