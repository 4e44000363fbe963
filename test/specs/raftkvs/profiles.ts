import type { Events } from './simulation.ts';

/** Nothing goes wrong. */
export const calm: Events = {
  request: 0.02,
  loss: 0,
  straggling: 0,
  partition: 0,
  crash: 0,
  restart: 0,
  whim: 0,
  delay: 0.01,
  clientRestart: 0,
  snapshot: 0,
  dataLoss: 0,
  serverChange: 0,
  failure: 0,
  handOver: 0,
};

export const crashes: Events = {
  ...calm,
  loss: 0.01,
  crash: 0.0008,
  restart: 0.004,
  whim: 0.002,
  delay: 0.03,
  clientRestart: 0.0005,
};

export const partitions: Events = {
  ...crashes,
  restart: 0.01,
  straggling: 0.01,
  partition: 0.004,
  delay: 0.06,
};

/** Short-lived leaders, and few entries per term. */
export const elections: Events = {
  ...partitions,
  request: 0.004,
  straggling: 0.03,
  partition: 0.01,
  crash: 0.003,
  delay: 0.12,
};

/** Leaders that fall before they achieve anything, and clients that never wait. */
export const turmoil: Events = {
  ...partitions,
  request: 0.06,
  loss: 0.03,
  partition: 0.02,
  crash: 0.01,
  restart: 0.04,
  delay: 0.2,
  clientRestart: 0.02,
};

/** Long partitions, and clients that switch servers quickly. Two servers may act as leader, and both get requests. */
export const isolation: Events = {
  ...calm,
  request: 0.05,
  loss: 0.002,
  whim: 0.02,
  partition: 0.0006,
  delay: 0.06,
};

/** Logs are so short that a server which was away needs a snapshot. */
export const snapshots: Events = {
  ...crashes,
  straggling: 0.005,
  partition: 0.001,
  snapshot: 0.01,
  clientRestart: 0.002,
};

export const dataLosses: Events = { ...snapshots, snapshot: 0.002, partition: 0.002, dataLoss: 0.002 };

export const serverChanges: Events = {
  ...snapshots,
  snapshot: 0.002,
  crash: 0.0004,
  partition: 0.0005,
  serverChange: 0.01,
};

/** Requests are refused and abandoned. */
export const failures: Events = { ...crashes, straggling: 0.005, failure: 0.005 };

/** Leaders hand over, or give that up, while servers come and go. */
export const handOvers: Events = { ...serverChanges, dataLoss: 0.001, handOver: 0.005 };

/** A cluster grows, and its servers lose their data while the others are slow or far away. */
export const growth: Events = { ...serverChanges, dataLoss: 0.003, partition: 0.001, delay: 0.1 };

export const everything: Events = { ...serverChanges, dataLoss: 0.002 };
