/** A schema for one test of several programs, and requests for a few bills that lie in many shards. */
import { eventually, idsUpTo, sharesIn } from '../accounts.ts';
import { testDatabase } from '../database.ts';

export const ids = idsUpTo(20);
export const refused = ['INSTANCE_VERSION'];

/** The different results and error codes of one request for each id. */
export async function forAll(request: (id: string) => Promise<unknown>, prefix = ''): Promise<unknown[]> {
  const results = ids.map((id) => request(prefix + id).catch(({ code }: { code: string }) => code));
  return [...new Set(await Promise.all(results))];
}

export function siteOn(url: string) {
  const database = testDatabase(url);
  const place = { url: database.url, schema: database.schema };
  const shares = (...expected: number[]) => eventually(() => sharesIn(database)).toEqual(expected);
  return { database, place, impatient: { ...place, timeoutMilliseconds: 1500 }, shares };
}
