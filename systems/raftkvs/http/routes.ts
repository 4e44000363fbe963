/** The operations of the HTTP API. The router, the checks of requests and the OpenAPI description all read this table. */
import { z } from 'zod';
import { addressExpectation, parseAddress } from '../../shared/address.ts';
import { showValue } from '../../shared/text.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { Problem } from '../gateway/problems.ts';
import type { ProblemCode } from '../gateway/problems.ts';
import { bytesOf, textOf } from '../protocol/bytes.ts';
import { changesData, requestKinds } from '../protocol/request-kinds.ts';
import type { CommandName } from '../protocol/request-kinds.ts';
import { isStorable, requestLimitBytes } from '../protocol/requests.ts';
import type { WriteOptions } from '../protocol/requests.ts';
import { cursorOf, keyOfCursor } from './cursor.ts';
import type { FoundPair, Keyspace } from './keyspace.ts';
import { conditionOf, isUnmodified } from './preconditions.ts';
import type { Preconditions } from './preconditions.ts';

/** The server's ways to its cluster. */
export interface Backend {
  readonly keyspace: Keyspace;
  readonly withStore: Gateway['run'];
}

interface RequestHeaders extends WriteOptions {
  readonly preconditions: Preconditions | undefined;
}

export interface Reply<Result = unknown> {
  /** Undefined if the caller has this revision already. */
  readonly body: Result | undefined;
  /** For the header `ETag`. */
  readonly revision?: number | undefined;
}

interface Entry<Parameters = unknown, Body = unknown, Result = unknown> {
  /** The `operationId`, and the label in metrics. */
  readonly name: string;
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** It may end in one parameter, such as `{key}`. */
  readonly path: string;
  readonly summary: string;
  /** Its entry decides the role that the route needs, and whether it takes room or an idempotency key. */
  readonly command: CommandName;
  /** Those of the path and the query. */
  readonly parameters: z.ZodType<Parameters>;
  readonly body?: z.ZodType<Body>;
  readonly result: z.ZodType<Result>;
  /** The errors besides those that any request can get, and those that follow from its command. */
  readonly problems?: readonly ProblemCode[];
  /** It evaluates `If-Match` and `If-None-Match`. */
  readonly takesTags?: boolean;
  /** Its reply has a revision, once the cluster is upgraded. */
  readonly givesTag?: boolean;
  run(backend: Backend, parameters: Parameters, body: Body, headers: RequestHeaders): Promise<Reply<Result>>;
}

/** The path `/v1/keys/{key}` has the prefix `/v1/keys/`, and `key` in the path. */
export type Route = Entry & { readonly prefix: string; readonly inPath: string | undefined };

/** Checks an entry of the table against its own schemas, and splits its path. */
function route<Parameters, Body, Result>(entry: Entry<Parameters, Body, Result>): Route {
  const [prefix = '', inPath] = entry.path.split(/[{}]/u);
  return { ...entry, prefix, inPath };
}

export function problemsOf({ command, problems = [], takesTags }: Route): readonly ProblemCode[] {
  const keyed = changesData(requestKinds[command])
    ? (['RAFTKVS_KEY_REUSED', 'RAFTKVS_NOT_UPGRADED'] as const)
    : [];
  return [
    ...problems,
    ...keyed,
    ...(takesTags === true ? (['RAFTKVS_PRECONDITION_FAILED'] as const) : []),
    ...(requestKinds[command].effect === 'stores' ? (['RAFTKVS_FULL'] as const) : []),
  ];
}

const ofKey = z.strictObject({
  key: z
    .string({ error: 'expected a key at the end of the path' })
    .describe(
      'Percent-encoded UTF-8. Slashes need no encoding. A path cannot hold the keys "", "." and "..": ' +
        'end it with the slash, and give these in the query parameter `key`.',
    ),
});

const pair = z.object({ key: z.string(), value: z.string() });

const encoding = z
  .literal('base64')
  .optional()
  .describe('Gives all keys and values of the answer in Base64. Those that are not UTF-8 text need this.');

function shown(found: FoundPair, as: z.infer<typeof encoding>): z.infer<typeof pair> {
  const show = (name: 'key' | 'value'): string =>
    as === undefined
      ? textOf(found, name, 'add encoding=base64 to the query')
      : bytesOf(found[name]).toString(as);
  return { key: show('key'), value: show('value') };
}

/** A whole number in a URL. */
function wholeNumber(most: number) {
  const error = `expected a whole number from 1 to ${most}`;
  const read = (text: unknown): unknown =>
    typeof text === 'string' && /^\d+$/u.test(text) ? Number(text) : text;
  return z.preprocess(read, z.int({ error }).min(1, { error }).max(most, { error }));
}

const address = z
  .string()
  .refine((text) => parseAddress(text) !== undefined, `expected ${addressExpectation}`);
const ofMember = z.strictObject({ id: wholeNumber(9_999_999).describe('The id of the server.') });
const figure = z.int().nullable();

function checkSize(key: string, value: string): void {
  if (isStorable(key, value)) return;
  throw new Problem('RAFTKVS_TOO_LARGE', `a key and its value may total ${requestLimitBytes} bytes in UTF-8`);
}

export const routes: readonly Route[] = [
  route({
    name: 'list',
    method: 'GET',
    path: '/v1/keys',
    summary: 'Lists a page of pairs, in the code point order of their keys.',
    command: 'list',
    parameters: z.strictObject({
      prefix: z.string().optional().describe('Only keys with this prefix.'),
      from: z.string().optional().describe('The least key. It cannot be combined with `after`.'),
      after: z.string().optional().describe('Only keys after this one. Pass `next` of the previous page.'),
      limit: wholeNumber(10_000).default(100).describe('The most pairs. A page also ends at about 1 MB.'),
      revisions: z.enum(['true', 'false']).optional().describe('If true, each pair has its revision.'),
      encoding,
    }),
    result: z.object({
      pairs: z.array(
        pair.extend({ revision: z.int().optional().describe('That of the last write, as in the ETag.') }),
      ),
      next: z.string().nullable().describe('The `after` of the next page, or null on the last page.'),
    }),
    problems: ['RAFTKVS_NOT_TEXT', 'RAFTKVS_NOT_UPGRADED'],
    run: async ({ keyspace }, options) => {
      const after = options.after && (await keyOfCursor(keyspace, options.after));
      const hasRevisions = options.revisions === 'true';
      const page = await keyspace.page({ ...options, after }, hasRevisions);
      const pairs = page.pairs.map((found) => ({
        ...shown(found, options.encoding),
        ...(hasRevisions && { revision: found.modified }),
      }));
      const last = page.more ? page.pairs.at(-1) : undefined;
      return { body: { pairs, next: last === undefined ? null : cursorOf(last.key, options.prefix) } };
    },
  }),
  route({
    name: 'get',
    method: 'GET',
    path: '/v1/keys/{key}',
    summary: 'Reads the value of a key.',
    command: 'get',
    parameters: ofKey.extend({ encoding }),
    result: pair,
    problems: ['RAFTKVS_KEY_NOT_FOUND', 'RAFTKVS_NOT_TEXT', 'RAFTKVS_NOT_UPGRADED'],
    takesTags: true,
    givesTag: true,
    run: async ({ keyspace }, { key, encoding: as }, _body, { preconditions }) => {
      const found = await keyspace.get(key, preconditions !== undefined);
      // Errors come before preconditions (RFC 9110, 13.2.1).
      if (found === undefined) throw new Problem('RAFTKVS_KEY_NOT_FOUND', `key ${showValue(key)} not found`);
      const body = shown(found, as);
      const revision = found.modified;
      const isKnown = preconditions !== undefined && isUnmodified(preconditions, revision as number);
      return { body: isKnown ? undefined : body, revision };
    },
  }),
  route({
    name: 'put',
    method: 'PUT',
    path: '/v1/keys/{key}',
    summary: 'Stores a value. The answer comes when a majority has it on disk.',
    command: 'put',
    parameters: ofKey,
    body: z.strictObject({ value: z.string() }),
    result: z.object({ key: z.string() }),
    takesTags: true,
    givesTag: true,
    run: async ({ keyspace }, { key }, { value }, { idempotencyKey, preconditions }) => {
      checkSize(key, value);
      const condition = preconditions && conditionOf(preconditions);
      const { revision } = await keyspace.write({ type: 'put', key, value, idempotencyKey }, condition);
      return { body: { key }, revision };
    },
  }),
  route({
    name: 'delete',
    method: 'DELETE',
    path: '/v1/keys/{key}',
    summary: 'Removes a key, if it has a value.',
    command: 'delete',
    parameters: ofKey,
    result: z.object({ key: z.string(), deleted: z.boolean().describe('False if the key had no value.') }),
    takesTags: true,
    run: async ({ keyspace }, { key }, _body, { idempotencyKey, preconditions }) => {
      const condition = preconditions && conditionOf(preconditions);
      const { ok } = await keyspace.write({ type: 'delete', key, idempotencyKey }, condition);
      return { body: { key, deleted: ok } };
    },
  }),
  route({
    name: 'compareAndSet',
    method: 'POST',
    path: '/v1/cas/{key}',
    summary: 'Stores a value if the key has the expected one.',
    command: 'cas',
    parameters: ofKey,
    body: z.strictObject({
      expected: z.string().nullable().describe('Null if the key must have no value.'),
      value: z.string(),
    }),
    result: z.object({ key: z.string() }),
    problems: ['RAFTKVS_UNEXPECTED_VALUE'],
    givesTag: true,
    run: async ({ keyspace }, { key }, { expected, value }, { idempotencyKey }) => {
      for (const text of [value, expected ?? '']) checkSize(key, text);
      const write = { type: 'cas', key, expected: expected ?? undefined, value, idempotencyKey } as const;
      const { ok, revision } = await keyspace.write(write);
      if (ok) return { body: { key }, revision };
      throw new Problem('RAFTKVS_UNEXPECTED_VALUE', `the value of ${showValue(key)} is not as expected`);
    },
  }),
  route({
    name: 'members',
    method: 'GET',
    path: '/v1/members',
    summary: 'Lists the members as they describe themselves. It needs no majority.',
    command: 'status',
    parameters: z.strictObject({}),
    result: z.object({
      cluster: z.string().nullable(),
      leader: figure,
      members: z
        .array(
          z.object({
            id: z.int(),
            mailboxAddr: z.string(),
            monitorAddr: z.string(),
            role: z.enum(['leader', 'follower', 'candidate', 'unreachable', 'unknown']),
            version: z.string().nullable(),
            isLearner: z.boolean().nullable(),
            term: figure,
            commitIndex: figure,
            keys: figure,
            revision: figure.optional(),
            lagEntries: figure.describe("The leader's entries that the member has not acknowledged."),
          }),
        )
        .readonly(),
    }),
    run: async ({ withStore }) => ({ body: await withStore((store) => store.status()) }),
  }),
  route({
    name: 'addMember',
    method: 'PUT',
    path: '/v1/members/{id}',
    summary: 'Adds a server. It becomes a voter when it has caught up.',
    command: 'add-server',
    parameters: ofMember,
    body: z.strictObject({ mailboxAddr: address, monitorAddr: address }),
    result: z.object({ id: z.int() }),
    run: ({ withStore }, { id }, addresses) =>
      withStore((store) => store.addServer(id, addresses)).then(() => ({ body: { id } })),
  }),
  route({
    name: 'removeMember',
    method: 'DELETE',
    path: '/v1/members/{id}',
    summary: 'Removes a server.',
    command: 'remove-server',
    parameters: ofMember,
    result: z.object({ id: z.int() }),
    run: ({ withStore }, { id }) =>
      withStore((store) => store.removeServer(id)).then(() => ({ body: { id } })),
  }),
];
