import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readLogs, validateRun } from '../../checker/index.ts';
import type { ConformanceReport, Log, TraceSpec, ValidationOptions } from '../../checker/index.ts';

/** A report, with the assumptions under which it holds. */
export type Validation = ConformanceReport & { readonly assumptions: ValidationOptions };

export function validated(spec: TraceSpec, logs: readonly Log[], assumptions: ValidationOptions): Validation {
  return { ...validateRun(spec, logs, { ...assumptions, strict: true }), assumptions };
}

/** A recorded run. It is validated against the text of a spec: the real one, or a mutant. */
export type Recording = (specText: string) => Validation;

/** Runs something with MPCAL_TRACE_DIR set, and returns the logs. */
export async function recorded(run: (directory: string) => Promise<void>): Promise<readonly Log[]> {
  const directory = mkdtempSync(join(tmpdir(), 'mpcal-ts-conformance-'));
  process.env['MPCAL_TRACE_DIR'] = directory;
  try {
    await run(directory);
    await new Promise((resolve) => setImmediate(resolve));
    return readLogs([directory]);
  } finally {
    delete process.env['MPCAL_TRACE_DIR'];
    rmSync(directory, { recursive: true, force: true });
  }
}
