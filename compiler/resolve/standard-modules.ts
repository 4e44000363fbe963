/**
 * Says which modules need no file, and which operators they have. A built-in module draws on up to three sources:
 *
 *     catalogue/index.ts            operators that the runtime implements, such as `Len`
 *     library.ts                    definitions in TLA+, such as those of Graphs
 *     unimplemented-modules.ts      operators that resolve, but cannot be evaluated
 *
 * This file also has TLC's rules for a user's file with the name of such a module, and the operators that belong to the
 * language itself.
 */
import { builtInModules } from '../../catalogue/index.ts';
import type { StandardOperator } from '../../catalogue/index.ts';
import { libraryModules } from './library.ts';
import type { StandardModule } from './module-signature.ts';
import { unimplementedModules, unimplementedOperators } from './unimplemented-modules.ts';

const implementedModules: readonly (readonly [string, StandardModule])[] = Object.entries(builtInModules).map(
  ([moduleName, module]) => [
    moduleName,
    {
      extends: module.extends,
      operators: Object.fromEntries(module.operators.map(({ name, params }) => [name, params])),
    },
  ],
);

/** The modules that the runtime implements without any definitions in TLA+. */
export const standardModules: Readonly<Record<string, StandardModule>> = Object.fromEntries(
  implementedModules.filter(([name]) => !Object.hasOwn(libraryModules, name)),
);

/** The operators of the runtime, together with the operators and modules that only resolve. */
const knownModules: ReadonlyMap<string, StandardModule> = new Map([
  ...Object.entries(unimplementedModules),
  ...implementedModules.map(([name, module]) => {
    const operators = { ...unimplementedOperators[name], ...module.operators };
    return [name, { ...module, operators }] as const;
  }),
]);

/** Looks up the standard operators of a module that needs no file. */
export function standardModule(name: string): StandardModule | undefined {
  return knownModules.get(name);
}

/** The catalogue's entry for an operator, if the runtime implements it. */
export function catalogueRow(module: string, operator: string): StandardOperator | undefined {
  return builtInModules[module]?.operators.find(({ name }) => name === operator);
}

/**
 * True if a user's file of this name replaces the built-in module. That is false for the modules that TLC implements
 * wholly in Java, because a file could not change their operators there either.
 */
export function yieldsToFile(name: string): boolean {
  return !['Naturals', 'Integers', 'Sequences', 'FiniteSets', 'TLC'].includes(name);
}

/**
 * The operators that TLC implements in Java. It finds them by the names of the module and the operator, so they also
 * replace the definitions in a project's own file (`processModuleOverrides` in TLC's SpecProcessor.java).
 */
const overriddenByTlc: Readonly<Record<string, string>> = {
  Bags: '(+) (-) \\sqsubseteq IsABag BagToSet SetToBag BagIn EmptyBag BagUnion BagOfAll BagCardinality CopiesIn',
  BagsExt: 'FoldBag',
  Bitwise: 'Not shiftR',
  CSV: 'CSVWrite CSVWriteRecord CSVRead CSVRecords',
  Combinatorics: 'choose',
  FiniteSetsExt: 'Quantify kSubset FoldSet',
  Functions: 'IsInjective AntiFunction FoldFunction FoldFunctionOnSet',
  GraphViz: 'DotDiGraph',
  Graphs: 'SimplePath AreConnectedIn IsStronglyConnected',
  IOUtils: `IOEnv Serialize Deserialize atoi IOSerialize IODeserialize IOExec IOExecTemplate IOEnvExec
    IOEnvExecTemplate`,
  Json: 'ToJson ToJsonArray ToJsonObject JsonSerialize JsonDeserialize ndJsonSerialize ndJsonDeserialize',
  Randomization: 'RandomSubset RandomSetOfSubsets',
  SVG: 'SVGElemToString NodeOfRingNetwork PointOnLine',
  SequencesExt: `SetToSeq SetToSeqs Contains LongestCommonPrefix FoldSeq FoldLeft FoldRight FoldLeftDomain
    FoldRightDomain ReplaceFirstSubSeq ReplaceAllSubSeqs IsPrefix SelectInSeq SelectInSubSeq SelectLastInSeq
    SelectLastInSubSeq RemoveFirst RemoveFirstMatch Suffixes AllSubSeqs`,
  Statistics: 'ChiSquare',
  TLCExt: `AssertError PickSuccessor Trace ToTrace CounterExample TLCDefer TLCNoOp TLCModelValue TLCCache TLCFP
    TLCEvalDefinition TLCGetOrDefault`,
  UndirectedGraphs: 'SimplePath AreConnectedIn ConnectedComponents',
  VectorClocks: 'CausalOrder',
};

/** True if the standard operator replaces a definition with these parameters in a project's own module. */
export function isOverridden(module: string, operator: string, params: readonly number[]): boolean {
  return (
    Object.hasOwn(overriddenByTlc, module) &&
    overriddenByTlc[module]?.split(/\s+/).includes(operator) === true &&
    standardModule(module)?.operators[operator]?.join() === params.join()
  );
}

/** Names of all modules that can be extended without a file. */
export function standardModuleNames(): readonly string[] {
  return [...new Set([...knownModules.keys(), ...Object.keys(libraryModules)])];
}

/**
 * The modules that ship with TLA+, whose operators cannot be redefined. Community modules exist in many versions, so a
 * spec may redefine their names.
 */
const coreModules: ReadonlySet<string> = new Set([
  'Naturals',
  'Integers',
  'Reals',
  'Sequences',
  'FiniteSets',
  'Bags',
  'TLC',
]);

export function isCoreModule(name: string): boolean {
  return coreModules.has(name);
}

/** The standard modules that directly define an operator, in catalogue order. */
export function modulesThatDefine(operator: string): readonly string[] {
  return implementedModules
    .filter(([, module]) => Object.hasOwn(module.operators, operator))
    .map(([name]) => name);
}

/** The module of library.ts that has a definition with this beginning, such as `mapping macro Clock` or `NewClock`. */
export function libraryModuleWith(head: string): string | undefined {
  if (!/^[\w ]+$/.test(head)) return undefined;
  const pattern = new RegExp(`^${head}(\\(.*\\))? ==|^ +${head}( \\{|\\()`, 'm');
  return Object.keys(libraryModules).find((name) => pattern.test(libraryModules[name] ?? ''));
}

/** The built-in prefix and postfix operators. */
export const unaryLanguageOperators: ReadonlySet<string> = new Set([
  '~',
  'SUBSET',
  'UNION',
  'DOMAIN',
  "'",
  'UNCHANGED',
  'ENABLED',
  '[]',
  '<>',
]);

/** The built-in operators, which need no module and have no symbol. */
export const languageOperators: ReadonlySet<string> = new Set([
  ...unaryLanguageOperators,
  '/\\',
  '\\/',
  '=>',
  '<=>',
  '=',
  '/=',
  '\\in',
  '\\notin',
  '\\subseteq',
  '\\cup',
  '\\cap',
  '\\',
  '\\X',
  '~>',
  '-+->',
  '\\cdot',
]);
