/** Checks the objects that users pass to a client, so that no option is ignored in silence. */
import type { Environment } from 'mpcal-ts/runtime';
import { closed, isFields, lenient, optionCheck, optionFaults } from '../../../runtime/option-faults.ts';
import type { OptionCheck, Policy, Rules } from '../../../runtime/option-faults.ts';
import { showValue } from '../../shared/text.ts';
import type { ListOptions } from '../protocol/listing.ts';
import type { WriteOptions } from '../protocol/requests.ts';
import type { ConnectOptions } from './connect.ts';
import { badRequest } from './pairs.ts';
import type { PutOptions } from './store.ts';

/** Throws RAFTKVS_BAD_REQUEST unless `given` is an object with only these fields. */
export function requireFields<Given extends object>(
  what: string,
  given: Given,
  rules: NoInfer<Rules<Given>>,
): void {
  const isObject =
    kindOf(given) === 'Object' ||
    (typeof given === 'object' && Object.keys(rules).some((name) => name in Object(given)));
  const [fault] = optionFaults(given, rules, closed);
  if (isObject && fault === undefined) return;
  const found =
    fault?.isUnknown === true && isObject ? `found the field \`${fault.name}\`` : `got ${shown(given)}`;
  throw badRequest(`expected ${what} as { ${Object.keys(rules).join(', ')} }, but ${found}`);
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

export const checkOptions: OptionCheck = optionCheck(badRequest, ({ environment }) => environment);

const listRules: Rules<ListOptions> = { prefix: true, from: true, after: true, limit: true };
const writeRules: Rules<WriteOptions> = { idempotencyKey: true };
const putRules: Rules<PutOptions> = { ...writeRules, lease: true };

/** The methods that have always accepted objects with other fields. */
const methodRules = {
  get: {},
  put: putRules,
  delete: writeRules,
  compareAndSet: putRules,
  list: listRules,
  listPage: listRules,
};

const leaseRemedy = 'put and compareAndSet take { lease }, from lease(ttlSeconds)';
const methodPolicy: Policy = {
  ...lenient,
  strays: {
    lease: leaseRemedy,
    leaseId: leaseRemedy,
    ttl: leaseRemedy,
    revision: 'read takes { revision }, and a transaction can compare one',
  },
};
const checkMethod = optionCheck(badRequest, undefined, ({ name, meant = '', remedy }, method) => {
  const isOwn = meant in methodRules[method as keyof typeof methodRules];
  return `${method} ignores the option \`${name}\`: ${isOwn ? `write \`${meant}\`` : remedy}`;
});

/** The check of one connection, which warns once of each field. */
export function methodCheck(
  environment: Environment,
): (method: keyof typeof methodRules, given: unknown) => void {
  const warner = { warn: (problem: Error) => environment.warn?.(problem) };
  return (method, given) => {
    if (isFields(given)) checkMethod<object>(method, given, methodRules[method], methodPolicy, warner);
  };
}

const connectRules: Rules<ConnectOptions> = {
  clientIds: true,
  concurrentRequests: true,
  requestTimeoutMilliseconds: {
    aliases: ['timeout', 'clientRequestTimeout', 'connectTimeout', 'dialTimeout'],
    accumulates: true,
  },
  tls: { aliases: ['ssl'] },
  token: true,
  module: true,
  environment: true,
  interpose: true,
};
const connectPolicy: Policy = {
  ...lenient,
  strays: { ca: 'tls: { ca }', cert: 'tls: { cert }', key: 'tls: { key }' },
};

/** Warns of each option of `connect` that is misspelt, or is in the first argument. */
export function checkConnect(cluster: object | string, options: object, environment: Environment): void {
  const warn = (name: string, meant: string): void =>
    environment.warn?.(
      badRequest(`connect ignores the option \`${name}\`: write connect(cluster, { ${meant} })`),
    );
  const first = Object.entries(isFields(cluster) ? cluster : {}).filter(
    ([name, value]) => value !== undefined && !(name in options),
  );
  // A configuration has timeouts and a section `tls` of its own.
  const isConfig = isFields(cluster) && 'numServers' in cluster;
  for (const [name] of first) if (name in connectRules && !(isConfig && name === 'tls')) warn(name, name);
  const all = { ...(!isConfig && Object.fromEntries(first)), ...options };
  for (const { name, meant = '', remedy } of optionFaults(all, connectRules, connectPolicy))
    warn(name, meant in connectRules ? meant : remedy);
}
