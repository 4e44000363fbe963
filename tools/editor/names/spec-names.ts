/** Finds the meaning of every name in a spec, whether or not it has errors. */
import { hasOwnConfig } from '../../../checker/config/index.ts';
import {
  fragmentsIn,
  nodesIn,
  observeFragment,
  observeMacro,
  parseModuleOnce,
  resolveSpec,
  startsIn,
  treeDepthProblem,
} from '../../../compiler/internals.ts';
import type {
  Algorithm,
  AnnotationComment,
  AnnotationTarget,
  Entry,
  Expression,
} from '../../../compiler/internals.ts';
import type {
  InstanceUnit,
  MacroDefinition,
  Module,
  Name,
  NameObserver,
} from '../../../compiler/internals.ts';
import type { NamedSlot, ParsedModule, Scope, Slot, Span } from '../../../compiler/internals.ts';
import { keyOf, touches } from '../positions.ts';
import type { Document, Workspace } from '../workspace.ts';
import { addAlgorithmNames } from './algorithm-names.ts';
import { addConfigNames } from './config-names.ts';
import { NameTable } from './name-table.ts';
import type { Occurrence } from './name-table.ts';
import { addNamesAsData } from './names-as-data.ts';
import type { Doubt } from './names-as-data.ts';
import { outlineOf } from './outline.ts';
import type { Declaration } from './outline.ts';

export function namesOfSpec(document: Document, workspace: Workspace): SpecNames {
  return new SpecNames(document, workspace);
}

interface Use {
  readonly text: string;
  readonly span: Span;
  readonly slot: Pick<Slot, 'entry' | 'declared'>;
}

export class SpecNames implements NameObserver {
  readonly table = new NameTable();
  readonly parsed: ParsedModule;
  /** In the document and in the modules that it uses. */
  readonly occurrences: readonly Occurrence[];
  readonly doubts: readonly Doubt[] = [];
  /** With macros expanded, and with the mapping macros of built-in modules. */
  readonly algorithm: Algorithm | undefined;
  readonly offeredMacros: readonly string[] = [];
  /** The root comes first. */
  readonly modules: { readonly module: Module; readonly scope: Scope; readonly outline: Declaration }[] = [];
  /** The expressions in text that did not parse. */
  readonly fragments: Expression[] = [];
  /** The names that could stand at the cursor. */
  candidates: readonly NamedSlot[] | undefined;
  private readonly cursor: string | undefined;
  /** Uses in fragments and in macros without a call. They count only where the resolver itself found nothing. */
  private readonly guesses = new Map<string, Use>();
  private isGuessing = false;
  /** The scope at the last missing operand. */
  private gapScope: Scope | undefined;

  /** `cursor` is the offset of a name. */
  constructor(document: Document, workspace: Workspace, cursor?: number) {
    this.cursor = cursor === undefined ? undefined : keyOf({ source: document, start: cursor });
    this.parsed = parseModuleOnce(document);
    const { value: module, annotations, broken } = this.parsed;
    if (treeDepthProblem(module) === undefined) {
      const findModule = workspace.moduleFinder(document);
      const { value } = resolveSpec(module, { findModule, annotations, observer: this });
      this.algorithm = value.algorithm;
      this.offeredMacros = value.offeredMacros;
      for (const { scope } of this.modules.slice(0, 1)) for (const span of broken) this.skipped(span, scope);
      const modules = [...new Set(this.modules.map((entered) => entered.module))];
      const nodes = nodesIn([modules, this.fragments]);
      const instances = nodes.filter(({ kind }) => kind === 'instance' || kind === 'instanceDefinition');
      for (const name of modules.flatMap((each) => each.extends)) this.moduleName(name);
      for (const instance of instances) this.moduleName((instance as InstanceUnit).module);
      if (value.algorithm !== undefined) {
        addAlgorithmNames(value.algorithm, nodes, this.table);
        this.doubts = addNamesAsData(value.algorithm, nodes, document, this.table);
      }
      if (hasOwnConfig(document)) addConfigNames(document, this, this.table);
    }
    const certain = new Set(this.table.occurrences.map(({ span }) => keyOf(span)));
    for (const [key, use] of this.guesses) if (!certain.has(key)) this.add(use);
    this.occurrences = this.table.occurrences;
  }

  /** Looks up a module. The root is the default. */
  module(name?: string): SpecNames['modules'][number] | undefined {
    return this.modules.find(({ module }) => name === undefined || module.name.text === name);
  }

  /** True inside a comment or a string. The comment that holds the algorithm does not count. */
  isProse(offset: number): boolean {
    const { source } = this.parsed.value.span;
    const { line, column } = source.positionAt(offset);
    const code =
      this.algorithm !== undefined && touches(this.algorithm.span, source, offset)
        ? this.algorithm.span.start
        : -1;
    const quotes =
      source
        .lineText(line)
        .slice(0, column - 1)
        .replace(/\\./g, '')
        .split('"').length - 1;
    return (
      quotes % 2 === 1 ||
      this.parsed.comments.some(({ start, end }) => code < start && start < offset && offset < end)
    );
  }

  entered(module: Module, scope: Scope): void {
    const { name, span } = module;
    const outline = outlineOf(module);
    // A built-in module borrows the span of its name in EXTENDS.
    const text = module.units[0]?.span.source;
    const builtIn = span === name.span && {
      span: undefined,
      extent: undefined,
      origin: 'that is built in',
      ...(text && { text }),
    };
    this.modules.push({ module, scope, outline: this.table.declare({ ...outline, ...builtIn }) });
  }

  declared({ text, span }: Name, entry: Entry): void {
    this.note({ text, span, slot: { entry } });
  }

  used(text: string, span: Span, slot: Slot | undefined, candidates: () => Iterable<NamedSlot>): void {
    if (this.cursor !== undefined && keyOf(span) === this.cursor) this.candidates ??= [...candidates()];
    if (slot !== undefined) this.note({ text, span, slot });
  }

  annotated({ owner, name }: AnnotationComment, target: AnnotationTarget): void {
    if (target.kind !== 'self') this.note({ ...name, slot: { entry: target.symbol } });
    if (owner === undefined) return;
    const parts = this.modules.flatMap(({ outline }) => outline.children).flatMap(({ children }) => children);
    const isOwner = ({ kind, name }: Declaration): boolean =>
      name === owner.text && (kind === 'archetype' || kind === 'procedure');
    this.table.use(owner.span, parts.find(isOwner));
  }

  skipped(span: Span, outer: Scope): void {
    if (span.start === span.end) {
      this.gapScope = outer;
      return;
    }
    const algorithm = this.parsed.value.units.find((unit) => unit.kind === 'algorithmUnit')?.algorithm;
    const vocabulary =
      algorithm !== undefined && startsIn(span, algorithm.span) ? algorithm.dialect : 'module';
    let scope = outer;
    for (const fragment of fragmentsIn(span, vocabulary)) {
      this.fragments.push(fragment);
      this.gapScope = undefined;
      this.guessing(() => observeFragment(fragment, scope, this));
      // The text after a mistake usually continues the expression, so its bound names stay in scope.
      scope = this.gapScope ?? scope;
    }
  }

  deferred(macro: MacroDefinition, scope: Scope): void {
    this.guessing(() => observeMacro(macro, scope, this));
  }

  private guessing(resolve: () => void): void {
    const before = this.isGuessing;
    this.isGuessing = true;
    resolve();
    this.isGuessing = before;
  }

  private note(use: Use): void {
    if (!this.isGuessing) this.add(use);
    else if (!this.guesses.has(keyOf(use.span))) this.guesses.set(keyOf(use.span), use);
  }

  private add({ text: full, span, slot }: Use): void {
    // Instances make up names with `!`, and only the inner name of a recursive function stands for one in the text.
    const text = full.replace(/!function$/, '');
    if (text !== '' && !/!\w/.test(text)) this.table.use(span, this.table.meaningOf(slot), text);
  }

  private moduleName({ text, span }: Name): void {
    this.table.use(span, this.module(text)?.outline, text);
  }
}
