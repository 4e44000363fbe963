import { checkModel, prepareModel } from '../../../checker/index.ts';
import type { CheckOptions, CheckReport, PreparedModel, SpecTexts } from '../../../checker/index.ts';
import { optionsFor } from '../../../checker/internals.ts';
import { Source } from '../../../compiler/index.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';

export type Options = Partial<Omit<SpecTexts, 'config'>> & CheckOptions & { readonly config?: string };

/** A module with an MPCal algorithm, and definitions after it. */
export function mpcal(algorithm: string, definitions = '', head = ''): string {
  return `---- MODULE Spec ----\nEXTENDS Integers, Sequences, TLC${head}\n(* --mpcal Spec {\n${algorithm}\n} *)\n${definitions}\n====\n`;
}

export function plain(definitions: string): string {
  return `---- MODULE Spec ----\nEXTENDS Integers, Sequences, TLC\n${definitions}\n====\n`;
}

export const pay = mpcal(
  `archetype APay(ref a, ref b, ref gate) {
     debit: a := a - 1;
     credit: await gate; b := b + 1;
   }
   variables x = 10, y = 0, open = TRUE;
   fair process (Pay = 1) == instance APay(ref x, ref y, ref open);`,
  'Conserved == pc[1] = "Done" => x + y = 10',
);

/** Throws an error with the message and the hint of each problem. */
export function prepared(spec: string, options: Options = {}): PreparedModel {
  const { value, diagnostics } = prepareModel({
    ...optionsFor('prepareModel', options),
    source: new Source('Spec.tla', spec),
    findModule: () => undefined,
    config: new Source('Spec.cfg', options.config ?? ''),
  });
  if (value !== undefined) return value;
  const errors = diagnostics.filter(({ severity }) => severity === 'error');
  throw new Error(
    errors.map(({ span, message, hint }) => `${span.source.name}: ${message} ${hint ?? ''}`).join('\n'),
  );
}

export async function reportOf(spec: string, options: Options = {}): Promise<CheckReport> {
  return (await checkModel(prepared(spec, options), options)).report;
}

/** The values of an expression in all reachable states, and the number of those states. */
export async function reachable(
  spec: string,
  expression: string,
  options: Options = {},
): Promise<{ readonly values: readonly string[]; readonly distinct: number }> {
  const ready = prepared(spec, { deadlock: false, ...options });
  const { report, graph } = await checkModel(ready, { keepGraph: true });
  if (report.result !== 'ok' || graph === undefined) throw new Error(report.message);
  const evaluate = ready.model.traceExpression(expression);
  const states = Array.from({ length: graph.stateCount }, (_, id) => graph.stateAt(id));
  const values = new Set(states.map((state) => toTlaString(evaluate(state, state))));
  return { values: [...values].sort(), distinct: report.distinct };
}

export function labelsOf({ trace }: CheckReport): readonly string[] {
  return trace?.states.flatMap(({ step }) => step?.label ?? []) ?? [];
}
