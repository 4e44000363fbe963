/** Checks the objects that users pass to a client, so that no option is ignored in silence. */
import type { Environment } from 'mpcal-ts/runtime';
import { nearestWord, showValue } from '../../shared/text.ts';
import { badRequest } from './pairs.ts';

/** Throws RAFTKVS_BAD_REQUEST unless `given` is an object with only these fields. */
export function checkFields(what: string, given: unknown, names: readonly string[]): void {
  const expected = `expected ${what} as { ${names.join(', ')} }`;
  const kind = kindOf(given);
  // A signal or a promise has no fields of its own, and would pass for empty options.
  if (kind !== 'Object' && !(typeof given === 'object' && names.some((name) => name in Object(given))))
    throw badRequest(`${expected}, but got ${shown(given)}`);
  const unknown = Object.keys(given as object).find((name) => !names.includes(name));
  if (unknown !== undefined) throw badRequest(`${expected}, but found the field \`${unknown}\``);
}

/** Throws RAFTKVS_BAD_REQUEST if an option is given, but is not right. */
export function checkOption(name: string, given: unknown, isRight: boolean, expectation: string): void {
  if (given !== undefined && !isRight)
    throw badRequest(`the option \`${name}\` must be ${expectation}, but got ${shown(given)}`);
}

export function checkSignal(given: unknown): void {
  checkOption('signal', given, given instanceof AbortSignal, 'an AbortSignal');
}

export function checkRevision(name: string, given: unknown): void {
  checkOption(name, given, isWhole(given, 1), 'a revision from 1 on');
}

export function checkLimit(given: unknown, least: number): void {
  checkOption('limit', given, isWhole(given, least) || given === Infinity, `a whole number from ${least} on`);
}

function isWhole(given: unknown, least: number): boolean {
  return Number.isSafeInteger(given) && (given as number) >= least;
}

function kindOf(given: unknown): string {
  return Object.prototype.toString.call(given).slice('[object '.length, -1);
}

function shown(given: unknown): string {
  const isPlain = given === null || ['string', 'number', 'boolean', 'undefined'].includes(typeof given);
  return isPlain ? showValue(given) : `a value of the type ${kindOf(given)}`;
}

const listOptions = ['prefix', 'from', 'after', 'limit'];

/** The methods that have always accepted objects with other fields, and their options. */
const lenientMethods = {
  get: [],
  put: ['idempotencyKey', 'lease'],
  delete: ['idempotencyKey'],
  compareAndSet: ['idempotencyKey', 'lease'],
  list: listOptions,
  listPage: listOptions,
} satisfies Record<string, string[]>;

const leaseRemedy = 'put and compareAndSet take { lease }, from lease(ttlSeconds)';

/** Fields that were probably meant as options, with their remedies. */
const strayOptions: Readonly<Record<string, string>> = {
  ...Object.fromEntries(['lease', 'leaseId', 'ttl', 'ttlSeconds'].map((name) => [name, leaseRemedy])),
  revision: 'read takes { revision }, and a transaction can compare one',
};

/** Returns a function that warns of each field that looks like an option, but is none. It warns once. */
export function strayOptionWarner(
  environment: Environment,
): (method: keyof typeof lenientMethods, given: unknown) => void {
  const warned = new Set<string>();
  return (method, given) => {
    if (typeof given !== 'object' || given === null) return;
    const own: readonly string[] = lenientMethods[method];
    for (const name of Object.keys(given)) {
      if (own.includes(name)) continue;
      const meant = nearestWord(name, [...own, ...Object.keys(strayOptions)]);
      if (meant === undefined) continue;
      const remedy = own.includes(meant) ? `write \`${meant}\`` : strayOptions[meant];
      const message = `${method} ignores the option \`${name}\`: ${remedy}`;
      if (!warned.has(message)) environment.warn?.(badRequest(message));
      warned.add(message);
    }
  };
}

const connectOptions = ['clientIds', 'concurrentRequests', 'requestTimeoutMilliseconds', 'tls', 'token'];

/** Warns of each option of `connect` that is misspelt, or is in the first argument. Other fields are allowed. */
export function warnOfConnectOptions(
  cluster: object | string,
  options: object,
  environment: Environment,
): void {
  const given = (fields: object): string[] =>
    Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : [name]));
  const first = typeof cluster === 'string' ? {} : cluster;
  // A configuration has timeouts and a section `tls` of its own.
  const isForeign = (name: string): boolean =>
    !('numServers' in first) || (name !== 'tls' && connectOptions.includes(name));
  const misplaced = given(first).filter((name) => isForeign(name) && !(name in options));
  for (const name of [...misplaced, ...given(options).filter((own) => !connectOptions.includes(own))]) {
    const meant = connectOptionLike(name);
    const message = `connect ignores the option \`${name}\`: write connect(cluster, { ${meant} })`;
    if (meant !== undefined) environment.warn?.(badRequest(message));
  }
}

function connectOptionLike(name: string): string | undefined {
  if (['ca', 'cert', 'key'].includes(name)) return `tls: { ${name} }`;
  return /timeout/iu.test(name) ? 'requestTimeoutMilliseconds' : nearestWord(name, connectOptions);
}
