import { closest, errorAt, hasErrors } from '../diagnostics/index.ts';
import { Source, spanText } from '../source/index.ts';
import { parseFurtherModule, parseModule, parseTranslated } from '../syntax/index.ts';
import type { Module, Name, ParsedModule } from '../syntax/index.ts';
import type { Findings } from './naming.ts';
import type { Scope } from './scope.ts';
import { libraryModules } from './library.ts';
import { standardModuleNames, yieldsToFile } from './standard-modules.ts';

/** Returns the source of a user module, or undefined if there is none. */
export type FindModule = (name: string) => Source | undefined;

/** Modules load recursively, so the length of a dependency chain is limited. */
const longestChain = 200;
/** Each instance copies its module, so thirty modules that each instantiate the previous one twice need a billion. */
const mostCopiedCharacters = 10_000_000;
/** Even an empty module costs as much as this many characters. */
const charactersPerCopy = 2000;

/** Parses each user module once, and detects circular dependencies. */
export class ModuleLoader {
  private readonly findings: Findings;
  private readonly findModule: FindModule;
  private readonly parsed = new Map<string, Module | undefined>();
  /** Modules with syntax errors. */
  private readonly incomplete = new Set<string>();
  /** Outermost first. */
  private readonly underWay: Module[] = [];
  private readonly copies = { count: 0, characters: 0 };

  constructor(findings: Findings, findModule: FindModule) {
    this.findings = findings;
    this.findModule = findModule;
  }

  /** Runs `elaborate` with the module marked as in progress. */
  during(module: Module, elaborate: () => void): void {
    this.underWay.push(module);
    elaborate();
    this.underWay.pop();
  }

  /** Loads a module. If it is missing, reports that and marks the scope as incomplete. */
  load(name: Name, scope: Scope): Module | undefined {
    if (this.isCircular(({ name: { text } }) => text === name.text, name, scope)) return undefined;
    if (this.underWay.length >= longestChain) {
      this.findings.report(
        errorAt('MP109', name.span, `More than ${longestChain} modules depend on each other in a chain.`, {
          hint: 'Shorten the chain by extending several modules from one.',
        }),
      );
      scope.incomplete = true;
      return undefined;
    }
    if (!this.parsed.has(name.text)) {
      const result = this.parse(name.text);
      if (result !== undefined) {
        this.findings.report(...result.diagnostics);
        this.checkName(name, result.value);
      }
      this.parsed.set(name.text, result?.value);
      if (result !== undefined && hasErrors(result.diagnostics)) this.incomplete.add(name.text);
    }
    const module = this.parsed.get(name.text);
    if (module === undefined) this.notFound(name, scope);
    // The file's name may differ from its module's name.
    else if (this.isCircular((other) => isSame(other, module), name, scope)) return undefined;
    // Do not report names that its unparsed parts might have defined.
    if (this.incomplete.has(name.text)) scope.incomplete = true;
    return module;
  }

  /** Counts an instance of a module. Returns false, and marks the scope as incomplete, if there are too many. */
  mayCopy({ span }: Module, name: Name, scope: Scope): boolean {
    const { copies } = this;
    if (copies.characters <= mostCopiedCharacters) {
      copies.characters += span.end - span.start + charactersPerCopy;
      copies.count += 1;
      if (copies.characters <= mostCopiedCharacters) return true;
      const count = copies.count.toLocaleString('en');
      this.findings.report(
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
    const place = this.underWay.findIndex(isWanted);
    if (place < 0) return false;
    const way = this.underWay.slice(place).map((module) => module.name.text);
    this.findings.report(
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
    this.findings.report(...diagnostics);
    return value;
  }

  /** A file is found by the name of its module, so the two have to agree. */
  private checkName(wanted: Name, { name }: Module): void {
    if (name.text === '' || name.text === wanted.text) return;
    this.findings.report(
      errorAt('MP204', wanted.span, `The file for module ${wanted.text} contains module ${name.text}.`, {
        related: [{ span: name.span, message: 'named here' }],
        hint: `Rename the module to ${wanted.text} to match the file.`,
      }),
    );
  }

  /** True if a file replaces the standard module of this name. */
  isReplaced(name: string): boolean {
    return (
      yieldsToFile(name) &&
      !this.underWay.some((module) => module.name.text === name) &&
      this.findModule(name) !== undefined
    );
  }

  /** Looks for a module in its own file, then after the main module in that file, then in the library. */
  private parse(name: string): ParsedModule | undefined {
    const file = this.findModule(name);
    if (file !== undefined) return parseModule(file);
    const [main] = this.underWay;
    const further = main === undefined ? undefined : parseFurtherModule(main, name);
    if (further !== undefined) return further;
    const library = Object.hasOwn(libraryModules, name) ? libraryModules[name] : undefined;
    return library === undefined ? undefined : parseModule(new Source(`${name}.tla`, library));
  }

  notFound(name: Name, scope: Scope): void {
    scope.incomplete = true;
    const near = closest(name.text, standardModuleNames());
    this.findings.report(
      errorAt('MP204', name.span, `There is no module ${name.text}.`, {
        hint:
          near === undefined
            ? `Put ${name.text}.tla next to the spec, or name a standard module.`
            : `Did you mean ${near}?`,
      }),
    );
  }
}

/** Compares modules by position, because a module is parsed again for its translation. */
function isSame({ span: one }: Module, { span: other }: Module): boolean {
  return one.source === other.source && one.start === other.start;
}
