/** Reads the parts of a request. It refuses bytes that are not UTF-8, where the usual parsers would replace them. */
import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import type { z } from 'zod';
import { showSize } from '../../shared/size.ts';
import { messageOf, showValue } from '../../shared/text.ts';
import type { Claim } from '../gateway/claim.ts';
import { Problem } from '../gateway/problems.ts';

/** The largest pair fits even if JSON escapes every character. */
const bodyLimitBytes = 10 * 1024 * 1024;

/** A client may send this much of a body before it has room. */
const uninvitedBytes = 64 * 1024;

/** A valid body has little besides its strings. Megabytes of nested arrays would stall the server in `JSON.parse`. */
const mostSyntaxBytes = 4_096;

function badRequest(message: string): Problem {
  return new Problem('RAFTKVS_BAD_REQUEST', message);
}

/** Splits a request's target into its path and its query. Unlike `URL`, this keeps `a/../b` as it is. */
export function splitTarget(url = ''): readonly [path: string, query: string] {
  const target = url.startsWith('/') ? url : url.replace(/^https?:\/\/[^/?]*/u, '');
  const mark = target.indexOf('?');
  return mark < 0 ? [target, ''] : [target.slice(0, mark), target.slice(mark + 1)];
}

function decode(text: string): string {
  try {
    // A lenient parser gives each raw byte of a URL as one character.
    return decodeURIComponent(text.replace(/[\x80-\xff]/gu, (byte) => `%${byte.charCodeAt(0).toString(16)}`));
  } catch {
    throw badRequest(`${showValue(text)} in the URL is not percent-encoded UTF-8; write % as %25`);
  }
}

/** Returns the query's parameters. The rest of the path after `prefix`, if there is any, is the parameter `name`. */
export function parametersOf(
  request: IncomingMessage,
  prefix: string,
  name: string | undefined,
): Record<string, string> {
  const [path, query] = splitTarget(request.url);
  const ofPath =
    name !== undefined && path.length > prefix.length ? { [name]: decode(path.slice(prefix.length)) } : {};
  if (query === '') return ofPath;
  const parameters = new Map(Object.entries(ofPath));
  for (const part of query.replaceAll('+', ' ').split('&')) {
    if (part === '') continue;
    const end = part.includes('=') ? part.indexOf('=') : part.length;
    const key = decode(part.slice(0, end));
    if (parameters.has(key)) throw badRequest(`the URL has the parameter ${showValue(key)} twice`);
    parameters.set(key, decode(part.slice(end + 1)));
  }
  return Object.fromEntries(parameters);
}

/**
 * Throws RAFTKVS_BAD_REQUEST if the request has a condition that its route cannot honour. Only keys have tags, and nothing
 * has a date. A write that ignored such a header would lose the update that its sender guards against.
 */
export function refuseGuards({ headers }: IncomingMessage, isWrite: boolean, takesTags: boolean): void {
  const has = (name: string): boolean => name.toLowerCase() in headers;
  const ofTags = takesTags ? [] : ['If-Match', ...(isWrite ? ['If-None-Match'] : [])];
  // If-Match replaces the date (RFC 9110, 13.1.4).
  const others = isWrite ? ['Content-Range', ...(has('If-Match') ? [] : ['If-Unmodified-Since'])] : [];
  const name = [...ofTags, ...others].find(has);
  if (name !== undefined)
    throw badRequest(
      `the header ${name} is not supported here; for a condition, send If-Match to /v1/keys/{key}`,
    );
}

/** Reads the header as the text that the library would be given. The IETF's draft puts it in double quotes. */
export function idempotencyKeyOf(request: IncomingMessage): string | undefined {
  const header = request.headers['idempotency-key'] as string | undefined;
  if (header === undefined) return undefined;
  if (header.includes(',') && request.headersDistinct['idempotency-key']?.length !== 1)
    throw badRequest('the request has the header Idempotency-Key twice');
  // Node gives each byte as one character. curl sends UTF-8, and Python sends Latin-1.
  const bytes = Buffer.from(header, 'latin1');
  const text = isUtf8(bytes) ? bytes.toString() : header;
  return /^"((?:[^"\\]|\\["\\])*)"$/u.exec(text)?.[1]?.replace(/\\(.)/gu, '$1') ?? text;
}

export function hasBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
}

/** Throws RAFTKVS_TOO_LARGE unless a body of this size is allowed. */
export function checkBodySize(bytes: number): void {
  if (bytes <= bodyLimitBytes) return;
  throw new Problem('RAFTKVS_TOO_LARGE', `the body of a request may have ${showSize(bodyLimitBytes)}`);
}

/** Reads a body. A large one pauses after its start, until the server has room for all the rest. */
export function readBody(request: IncomingMessage, claim: Claim): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const mostBytes = Number(request.headers['content-length'] ?? bodyLimitBytes);
    const chunks: Buffer[] = [];
    let bytes = 0;
    const take = (chunk: Buffer): void => {
      const wasSmall = bytes <= uninvitedBytes;
      try {
        checkBodySize((bytes += chunk.length));
        claim.receive(chunk.length);
        chunks.push(chunk);
      } catch (error) {
        request.off('data', take);
        chunks.length = 0;
        return reject(error as Error);
      }
      if (!wasSmall || bytes <= uninvitedBytes || bytes === mostBytes) return;
      request.pause();
      claim.waitFor(mostBytes - bytes, () => request.resume());
    };
    request.on('data', take);
    request.on('end', () => {
      claim.stopWaiting();
      claim.releaseSpare();
      resolve(Buffer.concat(chunks.splice(0)));
    });
    request.on('close', () => {
      if (!request.readableEnded) reject(badRequest('the connection ended within the body'));
    });
  });
}

/** Parses a body, whatever its content type says. */
export function parseJson(body: Buffer): unknown {
  if (!isUtf8(body)) throw badRequest('the body is not UTF-8; encode binary values as text, such as Base64');
  if (hasMuchSyntax(body)) throw badRequest('the body must be a flat JSON object, with values as strings');
  try {
    return JSON.parse(body.toString());
  } catch (error) {
    throw badRequest(`the body is not JSON: ${messageOf(error)}`);
  }
}

function hasMuchSyntax(body: Buffer): boolean {
  if (body.length <= mostSyntaxBytes) return false;
  const quote = 0x22;
  const backslash = 0x5c;
  let syntaxBytes = 0;
  let isInString = false;
  for (let at = 0; at < body.length && syntaxBytes <= mostSyntaxBytes; at += 1) {
    if (!isInString) syntaxBytes += 1;
    if (body[at] === quote) isInString = !isInString;
    else if (body[at] === backslash) at += 1;
  }
  return syntaxBytes > mostSyntaxBytes;
}

/** Returns `input` as its schema reads it, or throws with its first mistake. */
export function checked<T>(place: 'the URL' | 'the body', schema: z.ZodType<T>, input: unknown): T {
  const { success, data, error } = schema.safeParse(input);
  if (success) return data;
  // A misspelt name also shows as a missing one, which says less.
  const unknown = error.issues.find((issue) => issue.code === 'unrecognized_keys');
  if (unknown !== undefined) throw badRequest(`${place} has an unknown name ${showValue(unknown.keys[0])}`);
  const { path = [], message = '' } = error.issues[0] ?? {};
  const subject = path.length === 0 ? place : `${showValue(path[0])} in ${place}`;
  throw badRequest(`${subject}: ${message.replace(/^Invalid input: /u, '')}`);
}
