/** Sequences of requests with etcd's answers, for the test that runs without etcd. */
import { readFileSync, writeFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Exchange } from './steps.ts';

type Recording = readonly (readonly Exchange[])[];

const file = new URL('recorded.json.gz', import.meta.url);

export const readRecording = (): Recording =>
  JSON.parse(gunzipSync(readFileSync(file)).toString()) as Recording;

export function writeRecording(sequences: Recording): void {
  writeFileSync(file, gzipSync(JSON.stringify(sequences), { level: 9 }));
}
