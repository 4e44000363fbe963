/** The metrics and the port of a program that has no node. */
import { Server } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import * as rt from '../../../runtime/index.ts';

it('a histogram counts up to each bound, in seconds and with its labels', async () => {
  const durations = new rt.Durations();
  for (const milliseconds of [1, 2, 9997]) durations.add(milliseconds);
  const text = await rt.runtimeMetrics({
    scheduler: new rt.Scheduler(rt.nodeEnvironment()),
    histograms: [{ name: 'own_seconds', help: 'Calls.', series: [[{ op: 'get' }, durations]] }],
  });
  expect(text.split('\n').filter((line) => /"(0\.00[12]|8\.192|\+Inf)"|_sum|_count/.test(line))).toEqual([
    'own_seconds_bucket{le="0.001",op="get"} 1',
    'own_seconds_bucket{le="0.002",op="get"} 2',
    'own_seconds_bucket{le="8.192",op="get"} 2',
    'own_seconds_bucket{le="+Inf",op="get"} 3',
    'own_seconds_sum{op="get"} 10',
    'own_seconds_count{op="get"} 3',
  ]);
});

it('a port serves other pages by their path, answers HEAD, and survives a function that throws', async () => {
  const port = await rt.openMetricsPort('127.0.0.1:0', {
    metrics: () => Promise.reject(new Error('no counts')),
    page: (path) => ({ status: 503, contentType: 'text/x-health', body: path }),
  });
  onTestFinished(() => port.close());
  const ask = async (method: string, path: string) => {
    const response = await fetch(`http://${port.address}${path}`, { method });
    return [response.status, response.headers.get('content-type'), await response.text()];
  };
  expect(await ask('GET', '/metrics')).toEqual([500, null, 'no counts\n']);
  expect(await ask('GET', '/health?deep')).toEqual([503, 'text/x-health', '/health']);
  expect(await ask('HEAD', '/health')).toEqual([503, 'text/x-health', '']);
});

it.each([
  [{}, 64],
  [{ maxConnections: 2 }, 2],
])('a port with %j listens only on its host, for %i connections', async (options, most) => {
  const listen = vi.spyOn(Server.prototype, 'listen');
  onTestFinished(() => listen.mockRestore());
  const port = await rt.openMetricsPort('127.0.0.1:0', { metrics: () => Promise.resolve(''), ...options });
  onTestFinished(() => port.close());
  const server = listen.mock.contexts[0] as Server;
  expect([server.address(), server.maxConnections]).toMatchObject([{ address: '127.0.0.1' }, most]);
});
