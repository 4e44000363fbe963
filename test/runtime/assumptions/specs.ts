import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { validateTrace } from '../../../checker/index.ts';
import type { ConformanceReport, ValidateTraceOptions } from '../../../checker/index.ts';
import { withTracing } from '../../../runtime/index.ts';
import type { MPCalContext, MPCalContextConfig, Plain } from '../../../runtime/index.ts';
import { temporaryFolder } from '../../cli/harness.ts';
import { load, spec } from '../../compiler/emit/harness.ts';

type Factory = (
  bindings: { self: Plain; constants?: object; params?: object },
  ...configs: MPCalContextConfig[]
) => MPCalContext;

export const textOf = (block: string, before = ''): string =>
  spec(block, { before, extends: 'Resources, FiniteSets' });

/** Compiles a block with the archetypes A and B. `validate` judges the contexts that were given `recorded`. */
export function project(block: string, before = '') {
  const text = textOf(block, before);
  const folder = temporaryFolder();
  const path = join(folder, 'Spec.tla');
  const logs = join(folder, 'logs');
  writeFileSync(path, text);
  return {
    ...(load(text) as Record<'newA' | 'newB', Factory>),
    text,
    path,
    folder,
    logs,
    recorded: withTracing({ directory: logs }),
    placeOf: (part: string): string =>
      `Spec.tla:${text.split('\n').findIndex((line) => line.includes(part)) + 1}`,
    validate: (options: Partial<ValidateTraceOptions> = {}): Promise<ConformanceReport> =>
      validateTrace({ spec: path, logs, ...options }),
  };
}
