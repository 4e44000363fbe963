import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { assertConforms, check, renderTrace, validateTrace } from 'mpcal-ts/checker';
import { simulate } from 'mpcal-ts/testing';
import { buySeat } from './customer.js';
import { openDesk } from './desk.js';

const spec = 'tickets.tla';
// The programs have more seats and customers than the model in tickets.cfg.
const constants = ['Seats = 2', 'Customers = {"ada", "bob", "eve"}'];

test('the spec satisfies its properties, also with a restart', async () => {
  const report = await check({
    spec,
    config: 'tickets.cfg',
    settings: 'tickets.yaml',
    restarts: 1,
    requireCoverage: true,
  });
  assert.equal(report.result, 'ok', report.trace ? renderTrace(report.trace) : report.notes.join('\n'));
});

test('each seat is sold once, whatever fails', () =>
  simulate({ spec, constants, seeds: 200 }, async (world) => {
    let starts = 0;
    world.start('desk', () => {
      starts += 1;
      return openDesk('desk:7400', 'data');
    });
    const customers = [];
    for (const name of ['ada', 'bob', 'eve']) {
      customers.push(world.start(name, () => buySeat(name, 'desk:7400')));
      await world.sleep(20 * world.random());
    }
    const answers = await Promise.all(customers.map((one) => one.result()));
    assert.deepEqual(answers.sort(), ['Seat 1', 'Seat 2', 'Sold out']);
    world.sometimes('the desk restarts', starts > 1);
  }));

test('a real run over TCP follows the spec', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'tickets-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const logs = join(folder, 'logs');
  process.env['MPCAL_TRACE_DIR'] = logs;
  const { node, running } = await openDesk('127.0.0.1:0', join(folder, 'data'));
  try {
    assert.equal(await buySeat('ada', `${node.address}`), 'Seat 1');
    assert.equal(await buySeat('bob', `${node.address}`), 'Seat 2');
    assert.equal(await buySeat('eve', `${node.address}`), 'Sold out');
  } finally {
    delete process.env['MPCAL_TRACE_DIR'];
    await Promise.all([node.close(), running]);
  }
  assertConforms(await validateTrace({ spec, constants, logs, strict: true }));
});
