import { z } from 'zod';
import { RaftkvsError } from '../errors.ts';

/** The HTTP status and the meaning of each error code. The codes never change. */
export const problems = {
  RAFTKVS_BAD_REQUEST: [400, 'The request is invalid, or the cluster refused a change of members.'],
  RAFTKVS_UNAUTHENTICATED: [401, 'The token or the certificate is missing or not valid.'],
  RAFTKVS_FORBIDDEN: [403, 'The role is too low, or the request comes from a web page.'],
  RAFTKVS_KEY_NOT_FOUND: [404, 'The key has no value.'],
  RAFTKVS_NO_SUCH_PATH: [404, 'The API has no such path.'],
  RAFTKVS_WRONG_METHOD: [405, 'The path has no such method.'],
  RAFTKVS_NOT_TEXT: [406, 'A key or a value is not UTF-8 text.'],
  RAFTKVS_TOO_SLOW: [408, 'The request took too long to arrive.'],
  RAFTKVS_UNEXPECTED_VALUE: [409, 'The key does not have the expected value.'],
  RAFTKVS_PRECONDITION_FAILED: [412, 'The key fails If-Match or If-None-Match.'],
  RAFTKVS_TOO_LARGE: [413, 'The pair or the body is too large.'],
  RAFTKVS_KEY_REUSED: [422, 'The idempotency key belongs to another request.'],
  RAFTKVS_FAILED: [500, 'The server has a bug.'],
  RAFTKVS_NOT_UPGRADED: [501, 'A member may be too old for revisions, or for idempotency keys.'],
  RAFTKVS_BUSY: [503, 'The server has too many requests in progress.'],
  RAFTKVS_NO_ANSWER: [503, 'The server got no answer from a majority in time.'],
  RAFTKVS_FULL: [507, 'The data have reached the quota.'],
} as const;

/** HTTP has a status of its own for this case of RAFTKVS_TOO_LARGE. */
export const headOverflow = { status: 431, meaning: 'The URL with the headers is too large.' } as const;

export type ProblemCode = keyof typeof problems;

/** A request that the API refuses or cannot complete. */
export class Problem extends Error {
  readonly code: ProblemCode;
  readonly status: number;

  constructor(code: ProblemCode, message: string, status: number = problems[code][0]) {
    super(message);
    this.name = 'Problem';
    this.code = code;
    this.status = status;
  }

  body(isWrite: boolean): z.infer<typeof problemSchema> {
    const { code, message } = this;
    const isInDoubt = code === 'RAFTKVS_NO_ANSWER' || code === 'RAFTKVS_FAILED';
    return { error: { code, message, mayHaveTakenEffect: isWrite && isInDoubt } };
  }
}

export const problemSchema = z.object({
  error: z.object({
    code: z.enum(Object.keys(problems) as ProblemCode[]).describe('Stable across versions.'),
    message: z.string().describe('The cause and the remedy, for people.'),
    mayHaveTakenEffect: z
      .boolean()
      .describe('If true, this write may have taken effect, or may still do so. If false, it never does.'),
  }),
});

/** Translates an error of the store. The details of a bug stay in the server's log. */
export function problemOf(error: unknown): Problem {
  if (error instanceof Problem) return error;
  if (!(error instanceof RaftkvsError) || error.code === 'RAFTKVS_FAILED')
    return new Problem('RAFTKVS_FAILED', 'the server failed; its log has the cause');
  // The other codes say that the server's own connection to the cluster has ended.
  return new Problem(
    error.code in problems ? (error.code as ProblemCode) : 'RAFTKVS_NO_ANSWER',
    error.message,
  );
}
