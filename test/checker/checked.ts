import { checkModel, prepareModel } from '../../checker/index.ts';
import type { CheckOptions, CheckReport, SpecTexts } from '../../checker/index.ts';
import { optionsFor } from '../../checker/internals.ts';
import { Source, hasErrors } from '../../compiler/index.ts';

/**
 * Checks a spec given as text, with the modules it extends in `modules`. If it is invalid, throws an error with one
 * problem per line.
 */
export async function checked(
  spec: string,
  config: string,
  options: CheckOptions &
    Pick<
      SpecTexts,
      | 'profile'
      | 'optimize'
      | 'surroundings'
      | 'bigIntegers'
      | 'invariants'
      | 'properties'
      | 'restarts'
      | 'settings'
      | 'durable'
      | 'assumptions'
    > & {
      readonly modules?: Readonly<Record<string, string>>;
    } = {},
): Promise<CheckReport> {
  const { value, diagnostics } = prepareModel({
    ...optionsFor('prepareModel', options),
    source: new Source('Spec.tla', spec),
    findModule: (name) => {
      const text = options.modules?.[name];
      return text === undefined ? undefined : new Source(`${name}.tla`, text);
    },
    config: new Source('Spec.cfg', config),
  });
  if (value === undefined || hasErrors(diagnostics))
    throw new Error(diagnostics.map(({ code, message }) => `${code}: ${message}`).join('\n'));
  return (await checkModel(value, options)).report;
}
