import { builtInModules } from '../../catalogue/index.ts';
import { furtherModules, furtherOperators } from './further-modules.ts';
import { libraryModules } from './library.ts';

/** A module that needs no file. Each operator maps to the arities of its parameters: `[0, 1]` for `SelectSeq(s, Test(_))`. */
export interface StandardModule {
  readonly extends: readonly string[];
  readonly operators: Readonly<Record<string, readonly number[]>>;
}

/** The modules that the runtime implements. A file never replaces one of them. */
export const standardModules: Readonly<Record<string, StandardModule>> = Object.fromEntries(
  Object.entries(builtInModules).map(([moduleName, module]) => [
    moduleName,
    {
      extends: module.extends,
      operators: Object.fromEntries(module.operators.map(({ name, params }) => [name, params])),
    },
  ]),
);

/** All modules that can be extended without a file: those of the table above, and those of which only the names are known. */
const knownModules: ReadonlyMap<string, StandardModule> = new Map([
  ...Object.entries(furtherModules),
  ...Object.entries(standardModules).map(([name, module]) => {
    const operators = { ...furtherOperators[name], ...module.operators };
    return [name, { ...module, operators }] as const;
  }),
]);

/** The module of that name that needs no file, if there is one. */
export function standardModule(name: string): StandardModule | undefined {
  return knownModules.get(name);
}

/** Whether a file of that name beside the spec takes the place of a standard module. */
export function yieldsToFile(name: string): boolean {
  return !Object.hasOwn(standardModules, name);
}

/** Names of all modules that can be extended without a file. */
export function standardModuleNames(): readonly string[] {
  return [...Object.keys(standardModules), ...Object.keys(furtherModules), ...Object.keys(libraryModules)];
}

/**
 * The modules that come with TLA+. What they define keeps its meaning everywhere; the names of other modules, of which there are many
 * versions, may be defined anew by whoever extends them.
 */
const coreModules: ReadonlySet<string> = new Set([
  ...['Naturals', 'Integers', 'Reals', 'Sequences', 'FiniteSets', 'Bags', 'TLC'],
]);

export function isCoreModule(name: string): boolean {
  return coreModules.has(name);
}

/** Names of the standard modules that define an operator themselves, in the order of the table. */
export function modulesThatDefine(operator: string): readonly string[] {
  return Object.entries(standardModules)
    .filter(([, module]) => Object.hasOwn(module.operators, operator))
    .map(([name]) => name);
}

/** Those operators of the language itself that stand before or after one operand. */
export const unaryLanguageOperators: ReadonlySet<string> = new Set([
  ...['~', 'SUBSET', 'UNION', 'DOMAIN', "'", 'UNCHANGED', 'ENABLED', '[]', '<>'],
]);

/** Operators of the language itself: they need no module and have no symbol. */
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
