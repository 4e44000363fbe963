import { checkModel, prepareModel } from '../../checker/index.ts';
import type { CheckOptions, CheckReport, SpecTexts } from '../../checker/index.ts';
import { optionsFor } from '../../checker/internals.ts';
import { Source } from '../../compiler/index.ts';
import type { Diagnostic } from '../../compiler/index.ts';
import type { ModelFiles } from './random-models.ts';

/** Checks Root.tla under Root.cfg. There is no report if they are rejected. */
export async function checkFiles(
  files: ModelFiles,
  options: Partial<SpecTexts> & CheckOptions = {},
): Promise<{ readonly report: CheckReport | undefined; readonly diagnostics: readonly Diagnostic[] }> {
  const read = (name: string): Source | undefined =>
    files[name] === undefined ? undefined : new Source(name, files[name]);
  const { value, diagnostics } = prepareModel({
    source: read('Root.tla') as Source,
    findModule: (name) => read(`${name}.tla`),
    config: read('Root.cfg'),
    ...optionsFor('prepareModel', options),
  });
  return { report: value && (await checkModel(value, options)).report, diagnostics };
}

/** The result in the terms of `TlcCase`, with the number of states if all were found. */
export function outcomeOf(report: CheckReport | undefined): {
  readonly result: string;
  readonly distinct?: number;
} {
  if (report === undefined) return { result: 'error' };
  const { result, distinct } = report;
  if (result === 'ok' || result === 'incomplete')
    return distinct === 0 ? { result: 'ok' } : { result: 'ok', distinct };
  return { result: result === 'property' ? 'liveness' : result };
}
