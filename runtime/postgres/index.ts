/**
 * `mpcal-ts/postgres`: a node's storage in PostgreSQL, and instances that several processes share.
 *
 * Each of these folders imports only from earlier ones:
 *
 * - connection/: database.ts loads `pg`. session.ts is one connection with its lease, and flight.ts one round trip.
 *   shared-sessions.ts has the connections that all names of a storage use.
 * - tables/: definitions.ts has their SQL and grants, and tables.ts creates them. The other files read and encode rows.
 * - committing/ stores changes together with the host's SQL. Its README.md explains the terms.
 * - sharing/: instance-table.ts gives `node.instances` its table. member.ts balances the shards, with the locks that
 *   specs/handover models. requests.ts forwards requests to their owners, over the notifications of post.ts.
 * - copying/ fills the tables from a data directory.
 *
 * named-storage.ts keeps a node's own state.
 */
export type { PostgresConfig, PostgresOptions, PostgresStorage, Statements, Transaction } from './api.ts';
export { openPostgresStorage } from './storage.ts';
