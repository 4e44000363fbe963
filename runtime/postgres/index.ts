/**
 * `mpcal-ts/postgres`: a node's storage in PostgreSQL, and instances that several processes share.
 *
 * - database.ts loads `pg`, session.ts is one connection with its lease, and tables.ts creates the tables.
 * - locks.ts takes and gives up the locks that specs/handover models.
 * - named-storage.ts and entries.ts keep a node's own state.
 * - statements.ts adds the host's SQL to a commit. commit-queue.ts groups such commits and assigns their trouble.ts.
 *   shared-transaction.ts runs one group, as flights (flight.ts) of host-call.ts, on one of lanes.ts, behind fence.ts.
 * - instance-table.ts gives `node.instances` its table. member.ts balances the shards, rows.ts reads, and writer.ts writes.
 * - requests.ts forwards requests to their owners, over the notifications of post.ts.
 * - definitions.ts has the SQL of the tables and their grants. copying/ fills them from a data directory.
 */
export type { PostgresConfig, PostgresOptions, PostgresStorage, Statements, Transaction } from './api.ts';
export { openPostgresStorage } from './storage.ts';
