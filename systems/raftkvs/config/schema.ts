import { z } from 'zod';
import { addressExpectation, parseAddress } from '../../shared/address.ts';
import { durationExpectation, parseDuration } from '../../shared/duration.ts';
import { parseSize, sizeExpectation } from '../../shared/size.ts';
import { isNamePattern } from './certificate-names.ts';
import { roles } from './roles.ts';

/**
 * The schema of a configuration file, with one leaf per key. A leaf's error message describes the expected value.
 * config.ts adds the key, the actual value and the position.
 */

/** A required key. `parse` returns undefined for invalid values. */
function leaf<T>(expected: string, parse: (raw: unknown) => T | undefined) {
  return z.unknown().transform((raw, context): T => {
    const value = parse(raw);
    if (value !== undefined) return value;
    context.issues.push({ code: 'custom', message: expected, input: raw });
    return z.NEVER;
  });
}

function durationLeaf(byDefaultMilliseconds: number) {
  return leaf(durationExpectation, (raw) =>
    typeof raw === 'string' ? parseDuration(raw) : undefined,
  ).default(byDefaultMilliseconds);
}

function countLeaf(highest: number) {
  return leaf(`a whole number from 1 to ${highest}`, (raw) =>
    typeof raw === 'number' && Number.isInteger(raw) && raw >= 1 && raw <= highest ? raw : undefined,
  );
}

function flagLeaf(byDefault: boolean) {
  return leaf('true or false', (raw) => (typeof raw === 'boolean' ? raw : undefined)).default(byDefault);
}

const addressLeaf = leaf(addressExpectation, (raw) =>
  typeof raw === 'string' && parseAddress(raw) !== undefined ? raw : undefined,
);

const pathLeaf = leaf('the path of a directory', (raw) =>
  typeof raw === 'string' && raw.trim() !== '' ? raw : undefined,
);

const fileLeaf = leaf('the path of a file in PEM format', (raw) =>
  typeof raw === 'string' && /^[^\n]*\S$/u.test(raw) ? raw : undefined,
);

/** The smallest history has room for the largest request. One step of a server may fill the largest. */
const historyLeaf = leaf('a size from 8MB to 500MB, with its unit', (raw) => {
  const bytes = (typeof raw === 'string' ? parseSize(raw) : undefined) ?? 0;
  return bytes >= 8 * 2 ** 20 && bytes <= 500 * 2 ** 20 ? bytes : undefined;
});

function choiceLeaf<Word extends string>(words: readonly Word[]) {
  return leaf(`one of ${words.join(', ')}`, (raw) => words.find((word) => word === raw));
}

/** An optional group of keys. */
function group<Shape extends z.ZodRawShape>(shape: Shape) {
  return z.strictObject(shape).prefault({} as z.input<z.ZodObject<Shape, z.core.$strict>>);
}

export const defaultElectionMilliseconds = 150;
export const defaultHeartbeatMilliseconds = 50;
export const defaultSnapshotEntries = 20_000;

const serverShape = { mailboxAddr: addressLeaf, monitorAddr: addressLeaf };
const clientShape = { mailboxAddr: addressLeaf };
const detectorShape = { pullInterval: durationLeaf(200), timeout: durationLeaf(100) };
const electionShape = {
  timeout: durationLeaf(defaultElectionMilliseconds),
  timeoutOffset: durationLeaf(150),
};
const mailboxesShape = {
  receiveChanSize: countLeaf(10_000_000).default(10_000),
  dialTimeout: durationLeaf(50),
  readTimeout: durationLeaf(50),
  writeTimeout: durationLeaf(50),
};

const tlsShape = {
  ca: fileLeaf,
  cert: fileLeaf.optional(),
  key: fileLeaf.optional(),
  names: leaf('a URI or DNS name with {name} in it, such as "{name}.kv.internal"', (raw) =>
    isNamePattern(raw) ? raw : undefined,
  ).optional(),
  mode: choiceLeaf(['allow', 'prefer', 'require']).default('require'),
};
const tokenShape = {
  role: choiceLeaf(roles),
  sha256: leaf("the token's SHA-256 hash, as 64 hexadecimal digits", (raw) =>
    typeof raw === 'string' && /^[\da-f]{64}$/iu.test(raw) ? raw.toLowerCase() : undefined,
  ),
};
const accessShape = {
  certificates: z.record(z.string(), choiceLeaf(roles)).default({}),
  tokens: z.record(z.string(), z.strictObject(tokenShape)).default({}),
};

/** Upper limits for numServers and numClients. */
export const mostServers = 99;
const mostClients = 100_000;

export const configSchema = z.strictObject({
  numServers: countLeaf(mostServers),
  numClients: countLeaf(mostClients).default(0),
  debug: flagLeaf(false),
  persist: flagLeaf(true),
  dataDir: pathLeaf.default('data'),
  snapshotEntries: countLeaf(10_000_000).optional(),
  quota: leaf(sizeExpectation, (raw) => (typeof raw === 'string' ? parseSize(raw) : undefined)).optional(),
  history: historyLeaf.optional(),
  clientRequestTimeout: durationLeaf(1500),
  fd: group(detectorShape),
  mailboxes: group(mailboxesShape),
  leaderElection: group(electionShape),
  appendEntriesSendInterval: durationLeaf(defaultHeartbeatMilliseconds),
  sharedResourceTimeout: durationLeaf(2),
  inputChanReadTimeout: durationLeaf(20),
  tls: z.strictObject(tlsShape).optional(),
  access: z.strictObject(accessShape).optional(),
  servers: z.record(z.string(), z.strictObject(serverShape)),
  addedServers: z.record(z.string(), z.strictObject(serverShape)).default({}),
  clients: z.record(z.string(), z.strictObject(clientShape)).default({}),
});

export type ConfigFile = z.infer<typeof configSchema>;

/** The keys allowed at the top level (`''`) and in each group. `N` stands for any id. */
export const knownKeys: Readonly<Record<string, readonly string[]>> = {
  '': Object.keys(configSchema.shape),
  fd: Object.keys(detectorShape),
  mailboxes: Object.keys(mailboxesShape),
  leaderElection: Object.keys(electionShape),
  tls: Object.keys(tlsShape),
  access: Object.keys(accessShape),
  'access.tokens.N': Object.keys(tokenShape),
  'servers.N': Object.keys(serverShape),
  'addedServers.N': Object.keys(serverShape),
  'clients.N': Object.keys(clientShape),
};
