import { expect, it } from 'vitest';
import { seededRandom } from '../../seeded-random.ts';
import { until } from './cluster.ts';
import { refusal, send, startWithApi, untilAnswering } from './http-api.ts';
import type { Reply } from './http-api.ts';
import { keyValueModel, newHistory, randomRequest } from './random-requests.ts';
import type { Request } from './random-requests.ts';

const seed = Number(process.env['SEED'] ?? 1);

function sendTo(
  port: number,
  { kind, key, value, expected = undefined }: Request,
  idempotencyKey: string,
): Promise<Reply> {
  const [line, body] = {
    get: [`GET /v1/keys/${key}`],
    list: [`GET /v1/keys?prefix=${key}`],
    delete: [`DELETE /v1/keys/${key}`],
    put: [`PUT /v1/keys/${key}`, { value }],
    cas: [`POST /v1/cas/${key}`, { value, expected: expected ?? null }],
  }[kind];
  return send(port, line as string, body, { headers: { 'idempotency-key': idempotencyKey } });
}

function resultOf({ kind }: Request, { status, body }: Reply): unknown {
  const { value, deleted, pairs } = body as {
    value?: string;
    deleted?: boolean;
    pairs?: Record<string, string>[];
  };
  if (kind === 'cas') return status === 200;
  return value ?? deleted ?? pairs?.map((pair) => [pair['key'], pair['value']]);
}

it(`writes that go to two servers each are linearizable while leaders crash (seed ${seed})`, async () => {
  const { cluster, ports } = await startWithApi(3, { flags: ['--http-timeout', '500ms'] });
  const history = newHistory();
  let answered = 0;
  let isOver = false;
  const user = async (number: number): Promise<void> => {
    const random = seededRandom(seed + number);
    const untilAnswered = async (request: Request, serial: string): Promise<Reply> => {
      for (;;) {
        const reply = await sendTo(ports[Math.floor(random() * 3)] ?? 0, request, serial).catch(
          () => undefined,
        );
        if (reply !== undefined && reply.status !== 503) return reply;
      }
    };
    for (let count = 0; !isOver; count += 1, answered += 1) {
      const serial = `${number}.${count}`;
      const request = randomRequest(random, serial);
      let first: Reply | undefined;
      await history.record(request, async () =>
        resultOf(request, (first = await untilAnswered(request, serial))),
      );
      expect([200, 404, 409]).toContain(first?.status);
      // The history ends with the first answer, so any effect of the repeat would make it wrong.
      if (request.kind === 'get' || request.kind === 'list') continue;
      const { body, headers } = await untilAnswered(request, serial);
      expect([body, headers.etag]).toEqual([first?.body, first?.headers.etag]);
    }
  };
  const users = Promise.all([0, 1, 2, 3].map(user));
  const progress = (goal = answered + 60): Promise<unknown> =>
    Promise.race([users, until('progress', () => answered > goal)]);
  try {
    for (let round = 0; round < 2; round += 1) {
      await progress();
      const { id } = await cluster.leader();
      await cluster.stopServer(id, 'SIGKILL');
      await progress();
      cluster.startServer(id);
      await untilAnswering(ports[id - 1] ?? 0);
    }
  } finally {
    isOver = true;
  }
  await users;
  history.assertLinearizable(keyValueModel);
});

it('a server without a majority says that a write may take effect, and answers it before it stops', async () => {
  const { cluster, ports } = await startWithApi(2, { flags: ['--http-timeout', '1s'] });
  const [port = 0] = ports;
  await cluster.stopServer(2, 'SIGKILL');
  const read = send(port, 'GET /v1/keys/a');
  const write = send(port, 'PUT /v1/keys/a', { value: '1' });
  // The server has accepted both connections when it answers a later one.
  await send(port, 'GET /v1/openapi.json', undefined, { agent: false });
  expect(await cluster.stopServer(1, 'SIGTERM')).toBe(0);
  expect([await read, await write]).toMatchObject([
    refusal(503, 'NO_ANSWER'),
    refusal(503, 'NO_ANSWER', true),
  ]);
});
