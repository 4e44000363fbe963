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

/** The implemented modules, together with the operators and modules that only resolve. */
const knownModules: ReadonlyMap<string, StandardModule> = new Map([
  ...Object.entries(furtherModules),
  ...Object.entries(standardModules).map(([name, module]) => {
    const operators = { ...furtherOperators[name], ...module.operators };
    return [name, { ...module, operators }] as const;
  }),
]);

/** Looks up a module that needs no file. */
export function standardModule(name: string): StandardModule | undefined {
  return knownModules.get(name);
}

/** True if a file beside the spec may replace the standard module of this name. */
export function yieldsToFile(name: string): boolean {
  return !Object.hasOwn(standardModules, name);
}

/** Names of all modules that can be extended without a file. */
export function standardModuleNames(): readonly string[] {
  return [...Object.keys(standardModules), ...Object.keys(furtherModules), ...Object.keys(libraryModules)];
}

/**
 * The modules that ship with TLA+, whose operators cannot be redefined. Community modules exist in many versions, so a
 * spec may redefine their names.
 */
const coreModules: ReadonlySet<string> = new Set([
  ...['Naturals', 'Integers', 'Reals', 'Sequences', 'FiniteSets', 'Bags', 'TLC'],
]);

export function isCoreModule(name: string): boolean {
  return coreModules.has(name);
}

/** The standard modules that directly define an operator, in catalogue order. */
export function modulesThatDefine(operator: string): readonly string[] {
  return Object.entries(standardModules)
    .filter(([, module]) => Object.hasOwn(module.operators, operator))
    .map(([name]) => name);
}

/** The built-in prefix and postfix operators. */
export const unaryLanguageOperators: ReadonlySet<string> = new Set([
  ...['~', 'SUBSET', 'UNION', 'DOMAIN', "'", 'UNCHANGED', 'ENABLED', '[]', '<>'],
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
