import { randomBytes } from 'node:crypto';
import { it, onTestFinished } from 'vitest';
import { testDatabase } from '../../runtime/postgres/database.ts';
import { shopUnderKills } from './kills.ts';

it('two servers share 60 orders through DATABASE_URL, in 3 kills (seed 1)', async () => {
  // The server uses the default schema, which a given database may have in use.
  const name = `mpcal_orders_${randomBytes(6).toString('hex')}`;
  const database = testDatabase();
  await database.sql(`create database ${name}`);
  onTestFinished(async () => void (await database.sql(`drop database ${name} with (force)`)));
  const url = Object.assign(new URL(database.url), { pathname: name });
  await shopUnderKills({ seed: 1, servers: 2, orders: 60, kills: 3 }, { DATABASE_URL: url.href });
}, 120_000);
