/** `If-Match` and `If-None-Match`, as in RFC 9110, 13.1. The entity tag of a key is the revision of its last write. */
import type { IncomingMessage } from 'node:http';
import { Problem } from '../gateway/problems.ts';

/** The revisions of a key at which a request may go ahead. */
export interface Condition {
  /** If true, all revisions pass but the listed ones. */
  readonly isComplement: boolean;
  /** In rising order, without duplicates. */
  readonly listed: readonly number[];
}

export interface Preconditions {
  readonly ifMatch: Condition;
  readonly ifNoneMatch: Condition;
}

/** The revision of a key without a value. No tag stands for it. */
export const absent = 0;

/** Each tag becomes a comparison, and those of both headers must fit into one transaction. */
export const mostTags = 64;

const always: Condition = { isComplement: true, listed: [] };

export function tagOf(revision: number): string {
  return `"${revision}"`;
}

/** Returns undefined if the request has neither header. Throws RAFTKVS_BAD_REQUEST for a malformed one. */
export function preconditionsOf({ headers }: IncomingMessage): Preconditions | undefined {
  const { 'if-match': match, 'if-none-match': noneMatch } = headers;
  if (match === undefined && noneMatch === undefined) return undefined;
  return {
    ifMatch: match === undefined ? always : matching('If-Match', match),
    ifNoneMatch: noneMatch === undefined ? always : negated(matching('If-None-Match', noneMatch)),
  };
}

export function passes({ isComplement, listed }: Condition, revision: number): boolean {
  return listed.includes(revision) !== isComplement;
}

/** The one condition of a write, which fails alike for either header. */
export function conditionOf({ ifMatch, ifNoneMatch }: Preconditions): Condition {
  const isComplement = ifMatch.isComplement && ifNoneMatch.isComplement;
  const differs = (revision: number): boolean =>
    (passes(ifMatch, revision) && passes(ifNoneMatch, revision)) !== isComplement;
  return { isComplement, listed: inOrder([...ifMatch.listed, ...ifNoneMatch.listed].filter(differs)) };
}

/** True if a read gets 304. Throws RAFTKVS_PRECONDITION_FAILED if `If-Match` fails, which comes first (13.2.2). */
export function isUnmodified({ ifMatch, ifNoneMatch }: Preconditions, revision: number): boolean {
  if (passes(ifMatch, revision)) return !passes(ifNoneMatch, revision);
  const message = `the key has the ETag ${tagOf(revision)}, which fails If-Match`;
  throw new Problem('RAFTKVS_PRECONDITION_FAILED', message);
}

/** A weak tag matches only in `If-None-Match`. Tags are compared as text, so "07" is not "7". */
function matching(name: 'If-Match' | 'If-None-Match', header: string): Condition {
  if (header === '*') return { isComplement: true, listed: [absent] };
  // A tag may contain a comma, and a list may have empty elements.
  const tags = [...header.matchAll(/[\t ,]*(W\/)?"([!#-~\x80-\xff]*)"[\t ]*(?=,|$)/guy)];
  const end = tags.reduce((length, [whole]) => length + whole.length, 0);
  if (/[^\t ,]/u.test(header.slice(end))) {
    const message = `the header ${name} must be * or ETags with their quotes, such as "7", "9", but is: ${header.slice(0, 80)}`;
    throw new Problem('RAFTKVS_BAD_REQUEST', message);
  }
  if (tags.length > mostTags)
    throw new Problem('RAFTKVS_BAD_REQUEST', `the header ${name} may list ${mostTags} ETags`);
  const ours = tags.filter(
    ([, weak, text = '']) => /^[1-9]\d{0,14}$/u.test(text) && (weak === undefined || name !== 'If-Match'),
  );
  return { isComplement: false, listed: inOrder(ours.map(([, , text]) => Number(text))) };
}

function negated({ isComplement, listed }: Condition): Condition {
  return { isComplement: !isComplement, listed };
}

function inOrder(revisions: readonly number[]): number[] {
  return [...new Set(revisions)].sort((a, b) => a - b);
}
