import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { check, renderTrace } from 'mpcal-ts/checker';
import { buySeat } from './customer.js';
import { openDesk } from './desk.js';

test('the spec satisfies its properties, also with a restart', async () => {
  const report = await check({ spec: 'tickets.tla', config: 'tickets.cfg', restarts: 1, durable: ['ADesk'] });
  assert.equal(report.result, 'ok', report.trace && renderTrace(report.trace));
});

test('the desk sells two seats over TCP, then sells out', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'tickets-'));
  const { node, running } = await openDesk('127.0.0.1:0', directory);
  t.after(async () => {
    await Promise.all([node.close(), running]);
    rmSync(directory, { recursive: true });
  });

  assert.equal(await buySeat('ada', `${node.address}`), 'Seat 1');
  assert.equal(await buySeat('bob', `${node.address}`), 'Seat 2');
  assert.equal(await buySeat('eve', `${node.address}`), 'Sold out');
});
