import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { check, renderTrace } from 'mpcal-ts/checker';

test('the spec satisfies its properties', async () => {
  const report = await check({ spec: 'tickets.tla', config: 'tickets.cfg' });
  assert.equal(report.result, 'ok', report.trace && renderTrace(report.trace));
});

test('the desk sells two seats over TCP, then sells out', async (t) => {
  const desk = spawn(process.execPath, ['dist/desk.js'], {
    env: { ...process.env, DESK: '127.0.0.1:0' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  t.after(() => desk.kill());
  const [greeting] = await once(desk.stdout, 'data');
  const address = String(greeting).trim().split(' ').at(-1);

  const buy = () =>
    execFileSync(process.execPath, ['dist/customer.js'], {
      env: { ...process.env, DESK: address },
      encoding: 'utf8',
      timeout: 30_000,
    });
  assert.match(buy(), /Seat 1/);
  assert.match(buy(), /Seat 2/);
  assert.match(buy(), /Sold out/);
});
