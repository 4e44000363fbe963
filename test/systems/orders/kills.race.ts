import { it } from 'vitest';
import { shopUnderKills } from './kills.ts';

const seed = Number(process.env['SEED'] ?? 1);

it(`all of 300 orders end in 15 kills, and the provider's books agree (seed ${seed})`, () =>
  shopUnderKills({ seed, servers: 1, orders: 300, kills: 15 }));
