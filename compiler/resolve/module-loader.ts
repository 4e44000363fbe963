/**
 * Turns the name in an EXTENDS or INSTANCE into a parsed module. It tries these in order:
 *
 *     1. the user's file of that name, from `findModule`
 *     2. a later module in the root module's file
 *     3. a built-in module
 *
 * The modules that TLC implements wholly in Java, such as Naturals, are always built in. The loader does no I/O itself.
 *
 * It also reports cycles, and limits the work that a spec can cause. After a failure it marks the scope as incomplete,
 * so that the missing module's names are not reported one by one.
 */
import { closest, errorAt, grouped, hasErrors, nameHint } from '../diagnostics/index.ts';
import { isSamePlace, Source, spanText } from '../source/index.ts';
import { parseLaterModule, parseModule, parseModuleOnce, parseTranslated } from '../syntax/index.ts';
import type {
  MappingMacroDefinition,
  Module,
  Name,
  ParsedModule,
  ProcedureDefinition,
  Unit,
} from '../syntax/index.ts';
import { libraryModules } from './library.ts';
import type { Resolution } from './resolution.ts';
import type { Scope } from './scope.ts';
import { isOverridden, standardModule, standardModuleNames, yieldsToFile } from './standard-modules.ts';

/** Returns the source of a user module, or undefined if there is none. */
export type FindModule = (name: string) => Source | undefined;

/**
 * The extras of a module that has the name of a built-in one. A user's file can have them too, because standard
 * operators replace some of its definitions.
 */
export interface BuiltInPart {
  /** True for the built-in module itself, false for a project's own file. */
  readonly isBuiltIn: boolean;
  /** The standard operators that the module has besides its units. */
  readonly operators: readonly string[];
  /** The mapping macros that it offers to the spec's algorithm. */
  readonly mappingMacros: readonly MappingMacroDefinition[];
  /** The procedures that it offers. */
  readonly procedures: readonly ProcedureDefinition[];
}

/** Modules load recursively, so the length of a dependency chain is limited. */
const maxChainLength = 200;
/** Each instance copies its module, so thirty modules that each instantiate the previous one twice need a billion. */
const maxCopiedCharacters = 10_000_000;
/** Even an empty module costs as much as this many characters. */
const charactersPerCopy = 2000;

const parsedLibraries = new Map<string, ParsedModule>();

/**
 * Parses a built-in module once per process. It can be longer than the spec, and an editor loads it after every
 * keystroke.
 */
function parsedLibrary(name: string, definitions: string): ParsedModule {
  const parsed =
    parsedLibraries.get(name) ??
    parseModule(new Source(`${name}.tla`, `---- MODULE ${name} ----${definitions}====\n`));
  parsedLibraries.set(name, parsed);
  return parsed;
}

/** True for text of a built-in module, and false for a user's module of the same name. */
export function isOfLibrary(source: Source): boolean {
  return [...parsedLibraries.values()].some(({ value }) => value.span.source === source);
}

/** Loads each module once. */
export class ModuleLoader {
  private readonly resolution: Resolution;
  private readonly findModule: FindModule;
  /** The user's modules by name. Undefined records that there is none. */
  private readonly parsed = new Map<string, Module | undefined>();
  private readonly builtIns = new Map<string, Module | undefined>();
  private readonly parts = new Map<Module, BuiltInPart>();
  /** Modules with syntax errors. */
  private readonly incomplete = new Set<string>();
  /** The modules that are being resolved, outermost first. The first is the root module. */
  private readonly inProgress: Module[] = [];
  private readonly copies = { count: 0, characters: 0 };

  constructor(resolution: Resolution, findModule: FindModule) {
    this.resolution = resolution;
    this.findModule = findModule;
  }

  /** Runs `elaborate` with the module marked as in progress. */
  during(module: Module, elaborate: () => void): void {
    this.inProgress.push(module);
    elaborate();
    this.inProgress.pop();
  }

  partOf(module: Module): BuiltInPart | undefined {
    return this.parts.get(module);
  }

  /**
   * Loads a module from its own file, from the main module's file, or from the built-in ones. If it is missing, reports
   * that and marks the scope as incomplete.
   */
  load(name: Name, scope: Scope): Module | undefined {
    const isNamed = (module: Module): boolean => module.name.text === name.text;
    const isUserModule =
      yieldsToFile(name.text) && !this.inProgress.some(isNamed) && this.userModule(name) !== undefined;
    // A module that has the name of a built-in one may extend that one.
    const builtIn = isUserModule ? undefined : this.builtIn(name);
    if (builtIn !== undefined) return builtIn;
    if (this.isCircular(isNamed, name, scope)) return undefined;
    if (this.inProgress.length >= maxChainLength) {
      this.resolution.report(
        errorAt('MP109', name.span, `More than ${maxChainLength} modules depend on each other in a chain.`, {
          hint: 'Shorten the chain by extending several modules from one.',
        }),
      );
      scope.incomplete = true;
      return undefined;
    }
    const module = this.userModule(name);
    if (module === undefined) this.notFound(name, scope);
    // The file's name may differ from its module's name, and a module is parsed again for its translation.
    else if (this.isCircular((other) => isSamePlace(other.span, module.span), name, scope)) return undefined;
    // Do not report names that its unparsed parts might have defined.
    if (this.incomplete.has(name.text)) scope.incomplete = true;
    return module;
  }

  /** Counts an instance of a module. Returns false, and marks the scope as incomplete, if there are too many. */
  mayCopy({ span }: Module, name: Name, scope: Scope): boolean {
    const { copies } = this;
    if (copies.characters <= maxCopiedCharacters) {
      copies.characters += span.end - span.start + charactersPerCopy;
      copies.count += 1;
      if (copies.characters <= maxCopiedCharacters) return true;
      const count = grouped(copies.count);
      this.resolution.report(
        errorAt('MP109', name.span, `The spec has too many instances of modules: this is number ${count}.`, {
          hint: 'Use one instance with parameters. Each INSTANCE copies its module.',
        }),
      );
    }
    scope.incomplete = true;
    return false;
  }

  /** True if a nested module is already in progress. It then reports the cycle and marks the scope as incomplete. */
  isInItself(nested: Module, name: Name, scope: Scope): boolean {
    return this.isCircular((module) => module === nested, name, scope);
  }

  private isCircular(isWanted: (module: Module) => boolean, name: Name, scope: Scope): boolean {
    const index = this.inProgress.findIndex(isWanted);
    if (index < 0) return false;
    const way = this.inProgress.slice(index).map((module) => module.name.text);
    this.resolution.report(
      errorAt('MP205', name.span, `Module ${name.text} depends on itself.`, {
        hint: `Break the cycle ${[...way, name.text].join(' -> ')}.`,
      }),
    );
    scope.incomplete = true;
    return true;
  }

  /**
   * Parses a module again with the TLA+ translation in its file, since an algorithm has no definitions to instantiate.
   * Returns undefined if there is no translation.
   */
  translated(module: Module): Module | undefined {
    if (module.translation === undefined || spanText(module.translation).trim() === '') return undefined;
    const { value, diagnostics } = parseTranslated(module);
    this.resolution.report(...diagnostics);
    return value;
  }

  /** A file is found by the name of its module, so the two have to agree. */
  private checkName(wanted: Name, { name }: Module): void {
    if (name.text === '' || name.text === wanted.text) return;
    this.resolution.report(
      errorAt('MP204', wanted.span, `The file for module ${wanted.text} contains module ${name.text}.`, {
        related: [{ span: name.span, message: 'named here' }],
        hint: `Rename the module to ${wanted.text} to match the file.`,
      }),
    );
  }

  /** Loads a module from its own file or from the root module's. Its syntax errors are reported the first time. */
  private userModule(name: Name): Module | undefined {
    if (this.parsed.has(name.text)) return this.parsed.get(name.text);
    const file = this.findModule(name.text);
    const [main] = this.inProgress;
    const result = file === undefined ? main && parseLaterModule(main, name.text) : parseModuleOnce(file);
    if (result !== undefined) {
      this.resolution.report(...result.diagnostics);
      this.resolution.allowances.push(...result.allowances);
      this.resolution.annotations.push(...result.annotations);
      this.checkName(name, result.value);
      if (hasErrors(result.diagnostics)) this.incomplete.add(name.text);
    }
    const module = result && this.withOverrides(result.value);
    this.parsed.set(name.text, module);
    return module;
  }

  /** Drops the definitions that a standard operator replaces. */
  private withOverrides(module: Module): Module {
    const operators = module.units.flatMap((unit) => {
      if (unit.kind !== 'operatorDefinition' || unit.local) return [];
      const params = unit.params.map(({ arity }) => arity);
      return isOverridden(module.name.text, unit.name.text, params) ? [unit.name.text] : [];
    });
    if (operators.length === 0) return module;
    const isKept = ({ name }: { readonly name: Name }): boolean => !operators.includes(name.text);
    const units = module.units.flatMap((unit): readonly Unit[] => {
      if (unit.kind === 'recursive') return [{ ...unit, operators: unit.operators.filter(isKept) }];
      return unit.kind !== 'operatorDefinition' || isKept(unit) ? [unit] : [];
    });
    const rest = { ...module, units };
    this.parts.set(rest, { isBuiltIn: false, operators, mappingMacros: [], procedures: [] });
    return rest;
  }

  /** Joins the standard operators of a module and its definitions in library.ts. It may lack either. */
  private builtIn(name: Name): Module | undefined {
    const { text, span } = name;
    const standard = standardModule(text);
    const definitions = Object.hasOwn(libraryModules, text) ? libraryModules[text] : undefined;
    if (this.builtIns.has(text) || (standard ?? definitions) === undefined) return this.builtIns.get(text);
    const written = definitions === undefined ? undefined : parsedLibrary(text, definitions);
    this.resolution.report(...(written?.diagnostics ?? []));
    const units = written?.value.units ?? [];
    const module: Module = {
      kind: 'module',
      name,
      extends: [
        ...(standard?.extends ?? []).map((extended): Name => ({ kind: 'name', text: extended, span })),
        ...(written?.value.extends ?? []),
      ],
      units: units.filter(({ kind }) => kind !== 'algorithmUnit'),
      span,
      translation: undefined,
      pluscalTranslation: undefined,
    };
    this.builtIns.set(text, module);
    const algorithms = units.flatMap((unit) => (unit.kind === 'algorithmUnit' ? [unit.algorithm] : []));
    this.parts.set(module, {
      isBuiltIn: true,
      operators: Object.keys(standard?.operators ?? {}),
      mappingMacros: algorithms.flatMap(({ mappingMacros }) => mappingMacros),
      procedures: algorithms.flatMap(({ procedures }) => procedures),
    });
    return module;
  }

  notFound(name: Name, scope: Scope): void {
    scope.incomplete = true;
    const near = closest(name.text, standardModuleNames());
    this.resolution.report(
      errorAt(
        'MP204',
        name.span,
        `There is no module ${name.text}.`,
        nameHint(near, `Put ${name.text}.tla next to the spec, or name a standard module.`),
      ),
    );
  }
}
