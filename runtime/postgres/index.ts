/** `mpcal-ts/postgres`: a node's storage in PostgreSQL, and instances that several processes share. See README.md. */
export type { PostgresConfig, PostgresOptions, PostgresStorage, Statements, Transaction } from './api.ts';
export { openPostgresStorage } from './storage.ts';
