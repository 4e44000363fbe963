// cspell:ignore durabel nmae invarient timout
import { expect, it } from 'vitest';
import { isNearMiss } from '../../catalogue/near-misses.ts';

const pairs = (text: string): string[][] => text.split(/,\s+/u).map((pair) => pair.split(' '));

it.each(
  pairs(`durabel durable, nmae name, invarient invariants, Strict strict, property properties, max_attempts maxAttempts,
    maxDepth maximumDepth, timeout timeoutMilliseconds, timeoutMs timeoutMilliseconds, timout timeoutMilliseconds, n N`),
)('%s is a near miss of %s', (given, name) => expect(isNearMiss(given, name)).toBe(true));

it.each(
  pairs(
    'folder order, contents constants, deadline deadlock, parts params, duration durable, game name, M N, Key1 Key2',
  ),
)('%s is not a near miss of %s', (given, name) => expect(isNearMiss(given, name)).toBe(false));
