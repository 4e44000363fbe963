import { z } from 'zod';
import { headOverflow, problems, problemSchema } from '../gateway/problems.ts';
import type { ProblemCode } from '../gateway/problems.ts';
import { changesData, requestKinds } from '../protocol/request-kinds.ts';
import { longestIdempotencyKey } from '../protocol/requests.ts';
import { mostTags } from './preconditions.ts';
import { problemsOf, routes } from './routes.ts';
import type { Route } from './routes.ts';

export const descriptionPath = '/v1/openapi.json';

/** Any request can get these. */
const commonProblems: readonly ProblemCode[] = [
  'RAFTKVS_BAD_REQUEST',
  'RAFTKVS_UNAUTHENTICATED',
  'RAFTKVS_FORBIDDEN',
  'RAFTKVS_TOO_SLOW',
  'RAFTKVS_TOO_LARGE',
  'RAFTKVS_FAILED',
  'RAFTKVS_BUSY',
  'RAFTKVS_NO_ANSWER',
];

const idempotencyHeader = {
  name: 'Idempotency-Key',
  in: 'header',
  description:
    'Any unique text, such as a UUID, bare or in double quotes. A repeat of this write has no effect and gets the same answer, from any server.',
  schema: { type: 'string', minLength: 1, maxLength: longestIdempotencyKey },
};

const preconditionHeaders = Object.entries({
  'If-Match': `The key must have one of these ETags, up to ${mostTags}. With *, it must have a value.`,
  'If-None-Match': `The key must have none of these ETags, up to ${mostTags}. With *, it must have no value.`,
}).map(([name, description]) => ({ name, in: 'header', description, schema: { type: 'string' } }));

const tagHeader = {
  ETag: {
    description:
      "The revision of the key's last write, in double quotes. It is missing until the cluster is upgraded.",
    schema: { type: 'string', pattern: '^"[1-9][0-9]*"$' },
  },
};

/** The API's description in OpenAPI 3.1. */
export function describeApi(): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const route of routes) (paths[route.path] ??= {})[route.method.toLowerCase()] = operationOf(route);
  return {
    openapi: '3.1.0',
    info: {
      title: 'raftkvs',
      version: '1',
      description: 'A linearizable key-value store. Keys and values are Unicode text. Any server answers.',
    },
    // A cluster without TLS needs no credentials.
    security: [{ token: [] }, { certificate: [] }, {}],
    paths,
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' }, certificate: { type: 'mutualTLS' } },
      schemas: { Problem: schemaOf(problemSchema, 'input') },
    },
  };
}

function operationOf(route: Route): object {
  const { name, summary, method, body, result, takesTags = false, givesTag = false } = route;
  const headers = givesTag ? { headers: tagHeader } : {};
  const json = (schema: object): object => ({ content: { 'application/json': { schema } } });
  const meanings = new Map<number, string>();
  for (const code of [...commonProblems, ...problemsOf(route)]) {
    const [status, meaning] = problems[code];
    meanings.set(status, `${meanings.get(status) ?? ''} ${code}: ${meaning}`.trim());
  }
  meanings.set(headOverflow.status, `RAFTKVS_TOO_LARGE: ${headOverflow.meaning}`);
  const problem = json({ $ref: '#/components/schemas/Problem' });
  return {
    operationId: name,
    summary,
    parameters: [
      ...parametersOf(route),
      ...(changesData(requestKinds[route.command]) ? [idempotencyHeader] : []),
      ...(takesTags ? preconditionHeaders : []),
    ],
    ...(body !== undefined && { requestBody: { required: true, ...json(schemaOf(body, 'input')) } }),
    responses: {
      200: { description: 'Done.', ...headers, ...json(schemaOf(result, 'input')) },
      ...(takesTags &&
        method === 'GET' && { 304: { description: 'The key fails If-None-Match.', ...headers } }),
      ...Object.fromEntries(
        [...meanings].map(([status, description]) => [status, { description, ...problem }]),
      ),
    },
  };
}

function parametersOf({ parameters, inPath }: Route): readonly object[] {
  const { properties = {} } = schemaOf(parameters, 'output');
  return Object.entries(properties).map(([name, property]) => {
    const { description, ...schema } = property as z.core.JSONSchema.JSONSchema;
    return { name, in: name === inPath ? 'path' : 'query', required: name === inPath, description, schema };
  });
}

/** As `input`, an object that is not strict may gain fields. As `output`, a number in a URL shows as a number. */
function schemaOf(schema: z.ZodType, io: 'input' | 'output'): z.core.JSONSchema.JSONSchema {
  const described = { ...z.toJSONSchema(schema, { io }) };
  delete described.$schema;
  return described;
}
