/**
 * Lets the harness measure a program that knows nothing of it. Node loads this file first, through `--import`, and so do
 * the processes that the program forks. It answers each line from the harness with a reading.
 */
import { connect } from 'node:net';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import { isMainThread } from 'node:worker_threads';
import { ProcessGauge } from './process-gauge.ts';

if (isMainThread) {
  const gauge = new ProcessGauge();
  const port = Number(new URL(import.meta.url).searchParams.get('port'));
  const harness = connect(port, '127.0.0.1').unref();
  const program = basename(process.argv[1] ?? 'node');
  createInterface(harness)
    .on('line', async () => harness.write(`${JSON.stringify({ program, ...(await gauge.read()) })}\n`))
    // No program outlives a harness that has failed.
    .on('close', () => process.exit(1));
}
