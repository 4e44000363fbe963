import type { TestProject } from 'vitest/node';
import { startPostgres } from '../../postgres-server.ts';

declare module 'vitest' {
  interface ProvidedContext {
    databaseUrl: string;
  }
}

/** Gives the tests DATABASE_URL, or else a server of their own. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const given = process.env['DATABASE_URL'];
  const server = given ? { url: given, close: () => Promise.resolve() } : await startPostgres();
  project.provide('databaseUrl', server.url);
  return () => server.close();
}
