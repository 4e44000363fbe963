/**
 * We never translate an algorithm to TLA+, but the formulas after it use names from that translation, such as `pc`,
 * `Init` and `Spec`. This table lists the fixed ones, and says when pcal.trans defines each. It also defines an action
 * for each label, process and procedure.
 *
 * The table gives no meanings. The checker's model supplies those.
 */
import type { Algorithm } from '../syntax/index.ts';
import { levelOf } from './levels.ts';
import type { FormulaLevel } from './levels.ts';
import { endsInLoop, hasActions, neverEnds } from './translation-shape.ts';

export interface TranslatedName {
  readonly name: string;
  /**
   * The kind decides where the name is visible: a constant everywhere, a variable from the `define` section on, an
   * abbreviation from the algorithm's bodies on, and a formula only after the algorithm.
   */
  readonly kind: 'constant' | 'variable' | 'abbreviation' | 'formula';
  readonly level: FormulaLevel;
  /** True if pcal.trans defines the name for this algorithm. */
  readonly exists: (algorithm: Algorithm) => boolean;
  /** The name resolves even where pcal.trans omits it, since its meaning is clear. A spec may then reuse the name. */
  readonly alwaysResolves?: true;
  /** A spec may reuse the name even where pcal.trans defines it. */
  readonly isReusable?: true;
}

const always = (): boolean => true;
const hasProcedures = ({ procedures }: Algorithm): boolean => procedures.length > 0;
const hasProcesses = ({ body }: Algorithm): boolean => body === undefined;
/** pcal.trans defines `Termination` unless `neverEnds`. A spec may reuse the name whenever a process cannot end. */
const mayEnd = (algorithm: Algorithm): boolean => !endsInLoop(algorithm);
const stuttersAtEnd = (algorithm: Algorithm): boolean =>
  !neverEnds(algorithm) && !algorithm.options.includes('noDoneDisjunct');

export const translatedNames: readonly TranslatedName[] = [
  { name: 'defaultInitValue', kind: 'constant', level: levelOf.constant, exists: always, isReusable: true },
  { name: 'pc', kind: 'variable', level: levelOf.state, exists: hasActions, alwaysResolves: true },
  { name: 'stack', kind: 'variable', level: levelOf.state, exists: hasProcedures, alwaysResolves: true },
  { name: 'ProcSet', kind: 'abbreviation', level: levelOf.constant, exists: hasProcesses },
  { name: 'vars', kind: 'abbreviation', level: levelOf.state, exists: always },
  { name: 'Init', kind: 'formula', level: levelOf.state, exists: always },
  { name: 'Next', kind: 'formula', level: levelOf.action, exists: always },
  { name: 'Spec', kind: 'formula', level: levelOf.temporal, exists: always },
  { name: 'Termination', kind: 'formula', level: levelOf.temporal, exists: mayEnd, alwaysResolves: true },
  {
    name: 'Terminating',
    kind: 'formula',
    level: levelOf.action,
    exists: stuttersAtEnd,
    alwaysResolves: true,
    isReusable: true,
  },
];

const byName: ReadonlyMap<string, TranslatedName> = new Map(translatedNames.map((row) => [row.name, row]));

/** The row for a name, or undefined for the action of a label, process or procedure. */
export function translatedName(name: string): TranslatedName | undefined {
  return byName.get(name);
}

/** The level of any name that the translation defines. */
export function levelOfTranslated(name: string): FormulaLevel {
  return byName.get(name)?.level ?? levelOf.action;
}

/** The names of one kind that pcal.trans defines for an algorithm and that its variables must avoid. */
export function reservedNames(kind: TranslatedName['kind'], algorithm: Algorithm): readonly string[] {
  return translatedNames
    .filter((row) => row.kind === kind && !row.isReusable && row.exists(algorithm))
    .map(({ name }) => name);
}
