import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';

/** TLC's result for a specification without an algorithm (test/oracle/tla/expected.json). */
export interface PlainEntry {
  readonly spec: string;
  readonly cfg: string;
  readonly result: string;
  readonly violated?: string;
  readonly distinct?: number;
  readonly depth?: number;
  readonly traceLength?: number;
  readonly large?: boolean;
}

export const plainRoot = fileURLToPath(new URL('../oracle/tla/', import.meta.url));
export const plainEntries = JSON.parse(
  readFileSync(`${plainRoot}expected.json`, 'utf8'),
) as readonly PlainEntry[];

/** Log paths are relative to the folder of the specification. */
export function constantsOf({ cfg }: PlainEntry): readonly string[] {
  const file = /File = "(.*)"/.exec(readFileSync(plainRoot + cfg, 'utf8'))?.[1];
  return file === undefined ? [] : [`File = ${JSON.stringify(`${dirname(plainRoot + cfg)}/${file}`)}`];
}

/** The fields of a report that are recorded for the entry. */
export function recordedPart(entry: PlainEntry, report: Partial<Record<keyof PlainEntry, unknown>>): unknown {
  const fields = ['result', 'violated', 'distinct', 'depth', 'traceLength'] as const;
  return Object.fromEntries(
    fields.filter((field) => entry[field] !== undefined).map((field) => [field, report[field]]),
  );
}
