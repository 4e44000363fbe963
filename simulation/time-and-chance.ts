/** Makes the clocks and the random numbers of JavaScript and Node follow the simulated process that asks for them. */
import crypto from 'node:crypto';
import os from 'node:os';
import { performance } from 'node:perf_hooks';
import { inEachRealm } from './patches.ts';
import type { Callback, Patches } from './patches.ts';
import { currentTenant } from './tenant.ts';
import type { Tenant } from './tenant.ts';

export function simulateClocks(patches: Patches): void {
  simulateDates(patches);
  simulateTemporal(patches);
  for (const owner of new Set([performance, globalThis.performance])) {
    const { timeOrigin } = owner;
    patches.replace(owner, 'now', ({ clock }) => clock.uptimeMilliseconds());
    patches.define(owner, 'timeOrigin', {
      get: () => currentTenant()?.clock.originMilliseconds ?? timeOrigin,
    });
  }
  const nanosecondsOf = ({ clock }: Tenant): bigint =>
    BigInt(Math.round(clock.monotonicMilliseconds() * 1e6));
  for (const owner of inEachRealm('process')) {
    patches.replace(owner, 'uptime', ({ clock }) => clock.uptimeMilliseconds() / 1000);
    patches.replace(owner.hrtime, 'bigint', nanosecondsOf);
    patches.replace(owner, 'hrtime', (tenant, [since = [0, 0]]) => {
      const [seconds, nanoseconds] = (since as number[]).map(BigInt) as [bigint, bigint];
      const elapsed = nanosecondsOf(tenant) - seconds * 1_000_000_000n - nanoseconds;
      return [Number(elapsed / 1_000_000_000n), Number(elapsed % 1_000_000_000n)];
    });
  }
  patches.replace(os, 'uptime', ({ clock }) => clock.monotonicMilliseconds() / 1000);
}

function simulateDates(patches: Patches): void {
  const now = (): number | undefined => currentTenant()?.clock.unixMilliseconds();
  patches.replace(Date, 'now', now);
  const value = new Proxy(Date, {
    apply: (real) => new real(now() ?? real.now()).toString(),
    construct(real, args, target) {
      const time = args.length === 0 ? now() : undefined;
      return Reflect.construct(real, time === undefined ? args : [time], target) as Date;
    },
  });
  for (const [owner, key] of [
    [Date.prototype, 'constructor'],
    [globalThis, 'Date'],
  ] as const)
    patches.define(owner, key, { value, writable: true });

  // Without an argument, a format reads the clock itself.
  const { prototype } = Intl.DateTimeFormat;
  const formatOf = Object.getOwnPropertyDescriptor(prototype, 'format')?.get as () => Callback;
  patches.replace(prototype, 'formatToParts', (_, [date = now()], real) => real(date));
  patches.define(prototype, 'format', {
    get(this: unknown) {
      const format = formatOf.call(this);
      return (date: unknown = now()) => format(date);
    },
  });
}

interface Temporal {
  readonly Now: object;
  readonly Instant: {
    fromEpochMilliseconds(time: number): { toZonedDateTimeISO(zone: unknown): Record<string, Callback> };
  };
}

/** Only some builds of Node have `Temporal`. */
function simulateTemporal(patches: Patches): void {
  const temporal = Reflect.get(globalThis, 'Temporal') as Temporal | undefined;
  if (temporal === undefined) return;
  const { Now, Instant } = temporal;
  const instantOf = ({ clock }: Tenant) => Instant.fromEpochMilliseconds(clock.unixMilliseconds());
  const zonedOf = (tenant: Tenant, [zone = Intl.DateTimeFormat().resolvedOptions().timeZone]: unknown[]) =>
    instantOf(tenant).toZonedDateTimeISO(zone);
  patches.replace(Now, 'instant', instantOf);
  patches.replace(Now, 'zonedDateTimeISO', zonedOf);
  for (const part of ['DateTime', 'Date', 'Time'])
    patches.replace(Now, `plain${part}ISO`, (tenant, args) => zonedOf(tenant, args)[`toPlain${part}`]?.());
}

/** Each real function runs first where it has arguments to check. */
export function simulateChance(patches: Patches): void {
  patches.replace(Math, 'random', ({ chance }) => chance());
  for (const owner of [crypto, crypto.webcrypto]) patches.replace(owner, 'randomUUID', uuidOf);
  patches.replace(crypto.webcrypto, 'getRandomValues', (tenant, args, real) => filled(tenant, real(...args)));

  const { randomFillSync } = crypto;
  const fill = (tenant: Tenant, args: unknown[]): unknown =>
    filled(tenant, (randomFillSync as Callback)(...args), ...(args.slice(1) as number[]));
  const draws: Record<string, (tenant: Tenant, args: unknown[], real: Callback) => unknown> = {
    randomFillSync: fill,
    randomFill: fill,
    randomBytes: (tenant, args, real) => filled(tenant, real(...args)),
    randomInt({ chance }, args, real) {
      real(...args);
      const [min, max] = (args[1] === undefined ? [0, args[0]] : args) as [number, number];
      // A range has up to 48 bits, and one draw has 32.
      return min + Math.floor((chance() + Math.floor(chance() * 2 ** 16) / 2 ** 48) * (max - min));
    },
  };
  for (const [name, draw] of Object.entries(draws))
    patches.replace(crypto, name, (tenant, args, real) => {
      const callback = args.at(-1);
      if (typeof callback !== 'function') return draw(tenant, args, real);
      const result = draw(tenant, args.slice(0, -1), real);
      return tenant.beginJob()(() => void (callback as Callback)(null, result));
    });
}

/** @param offset It counts elements, as `count` does. */
function filled({ chance }: Tenant, target: unknown, offset = 0, count = Infinity): unknown {
  const bytes = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target as ArrayBuffer);
  const width = (target as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1;
  const end = Math.min(bytes.length, (offset + count) * width);
  for (let index = offset * width; index < end; index += 1) bytes[index] = 256 * chance();
  return target;
}

// cspell:ignore yxxx
function uuidOf({ chance }: Tenant): string {
  return 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/gu, (digit) =>
    Math.floor(digit === 'x' ? 16 * chance() : 8 + 4 * chance()).toString(16),
  );
}
