/**
 * Decides which uses of a definition a configuration overrides.
 *
 * One definition can be reached through several modules and instances, and in TLC an override does not cover them all.
 * For example, `Nat <- Small` misses the uses in a module that has `LOCAL INSTANCE Naturals`. To get TLC's verdicts, we
 * must miss the same uses. TLC attaches an override to a node in the graph of its parser SANY
 * (`SpecProcessor.processSpec`), so the rules follow from the way SANY shares nodes (`Generator.generateInstance`).
 *
 * - `Def <- Other` overrides the definition that the root module knows as Def. EXTENDS and INSTANCE pass a definition on.
 *   A named or LOCAL instance makes a new one. So does an instance that substitutes, unless Def comes from a module
 *   without constants and variables, such as Naturals.
 * - `Def <- [M] Other` overrides the body of M's Def. A new definition has the same body, or one that wraps it in a
 *   substitution. The override covers every definition whose body is or contains that one.
 * - The override of a definition takes precedence, and then that of the outermost body.
 */
import type { OperatorSymbol } from '../lower/index.ts';
import { yieldsToFile } from '../resolve/index.ts';
import type { Outline, StandardOperatorSymbol } from '../resolve/index.ts';
import { isSamePlace, startsIn, spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';

/** A constant, definition or standard operator to override. `module` is the M of `[M]`. */
export interface Overridden {
  readonly name: { readonly text: string; readonly span: Span };
  readonly target: OperatorSymbol;
  readonly module: string | undefined;
  /** True for `=`, and false for `<-`. */
  readonly isValue?: boolean;
}

/**
 * The node that SANY would have for an operator in some module. Nodes and bodies are identified by the module and the
 * name that create them, as in `"Main I!Op"`.
 */
interface Definition {
  readonly id: string;
  /** The bodies that wrap the original one, outermost first. */
  readonly wrappers: readonly string[];
  /** The module that SANY regards as its origin. */
  readonly home: string;
}

/** Returns `Days` for `P!Days`. */
export function ownName({ name }: { readonly name: string }): string {
  return name.slice(name.lastIndexOf('!') + 1);
}

/** True for the target and for its copies in instances. */
export function isCopyOf(symbol: OperatorSymbol, target: OperatorSymbol): boolean {
  if (symbol.kind === 'standard' && target.kind === 'standard') return symbol.name === target.name;
  return (
    symbol === target ||
    (symbol.kind !== 'constant' &&
      target.kind !== 'constant' &&
      isSamePlace(symbol.span, target.span) &&
      ownName(symbol) === ownName(target))
  );
}

export class OverrideRules {
  private readonly outline: Outline;
  private readonly root: string;

  constructor(outline: Outline, root: string) {
    this.outline = outline;
    this.root = root;
  }

  /** The innermost module that contains a span. Text from a configuration or the command line belongs to the root. */
  moduleAt(place: Span): string {
    return this.modulesAround(place)[0] ?? this.root;
  }

  /** The modules that contain a span, innermost first. */
  private modulesAround(place: Span): readonly string[] {
    const around = [...this.outline.modules].filter(([, { span }]) => startsIn(place, span));
    return around.sort(([, a], [, b]) => b.span.start - a.span.start).map(([name]) => name);
  }

  /** True if a module defines or imports a name for this symbol. */
  has(module: string, symbol: OperatorSymbol): boolean {
    const isOwn = symbol.span !== undefined && this.moduleAt(symbol.span) === module;
    return isOwn || this.outline.modules.get(module)?.imported.has(ownName(symbol)) === true;
  }

  /** The module that defines a symbol. */
  homeOf(symbol: OperatorSymbol): string {
    if (symbol.kind === 'standard') return symbol.module;
    return symbol.span === undefined ? this.root : this.moduleAt(symbol.span);
  }

  /** True if a module has this qualified name for the symbol, such as `I!Nat`. */
  hasQualified(module: string, name: string, symbol: OperatorSymbol): boolean {
    return this.definition(module, name, true).id === `${this.homeOf(symbol)} ${ownName(symbol)}`;
  }

  /**
   * True if TLC's Java code implements the operator as `module` sees it. TLC installs that code after
   * `Nat = [M] value`, so the value is lost unless M has a body of its own.
   */
  isInJava({ module: home }: StandardOperatorSymbol, name: string, module: string): boolean {
    return !yieldsToFile(home) && this.definition(module, name).wrappers.length === 0;
  }

  /**
   * Returns the precedence of an override at an application of `symbol`, which is the target or a copy of it. The lowest
   * number wins. Returns undefined if the override does not cover the use. Without `use`, the root names the symbol.
   */
  precedence(override: Overridden, symbol: OperatorSymbol, use: Span | undefined): number | undefined {
    const { name, target, module } = override;
    const here = use === undefined ? this.root : this.moduleAt(use);
    if (target.kind === 'constant')
      return module === undefined || module === here || module === this.homeOf(target) ? 0 : undefined;
    const used = this.usedAt(here, use === undefined ? symbol.name : spanText(use), symbol);
    const overridden = this.definition(module ?? this.root, prefixOf(name.text) + ownName(target));
    if (module === undefined) return used.id === overridden.id ? 0 : undefined;
    const [body] = overridden.wrappers;
    const depth = body === undefined ? used.wrappers.length : used.wrappers.indexOf(body);
    // Of two overrides of one body, `<-` beats `=`, and then the later module wins.
    const { importOrder } = this.outline;
    const lateness = module === this.root ? importOrder.length : importOrder.indexOf(module);
    if (depth < 0) return undefined;
    // The two tie-breakers add up to less than 1, so the depth always decides first.
    return 1 + depth + (override.isValue === true ? 0.5 : 0) + 1 / (lateness + 4);
  }

  /** The definition that an application names. A constant of an instance stands for its substitute. */
  private usedAt(module: string, text: string, symbol: OperatorSymbol): Definition {
    const prefix = prefixOf(text);
    const isConstant =
      symbol.kind === 'standard' ||
      (prefix === '' && !this.has(module, symbol)) ||
      !text.includes(ownName(symbol));
    const alias = this.outline.aliases.find(
      ({ inner, at }) => inner === symbol && this.moduleAt(at) !== module,
    );
    return alias !== undefined && isConstant
      ? this.usedAt(this.moduleAt(alias.at), alias.name, alias.outer as OperatorSymbol)
      : this.definition(this.declaring(module, prefix, symbol), prefix + ownName(symbol));
  }

  /**
   * The module that gives the symbol, or its instance, a name. A nested module also sees the names of those around it.
   */
  private declaring(module: string, prefix: string, symbol: OperatorSymbol): string {
    const { modules } = this.outline;
    const [instance = ''] = prefix.split('!');
    const hasName = (each: string): boolean =>
      prefix === '' ? this.has(each, symbol) : modules.get(each)?.imported.has(instance) === true;
    const place = modules.get(module)?.span;
    return (place && this.modulesAround(place).find(hasName)) ?? module;
  }

  /** The node that `name` denotes in a module. With `isOriginal`, follows all imports to the definition as written. */
  private definition(module: string, name: string, isOriginal = false): Definition {
    const { modules, parameterised } = this.outline;
    const [head = name, rest = ''] = name.split(/(?<=^\w+)!/);
    const { from, by } = modules.get(module)?.imported.get(head) ?? {};
    const id = `${module} ${name}`;
    const isNamed = by === 'named instance';
    if (from === undefined || (isNamed && rest === '')) return { id, wrappers: [], home: module };
    const theirs = this.definition(from, isNamed ? rest : name, isOriginal);
    if (by === 'extends' || isOriginal) return theirs;
    if (parameterised.has(from) && (isNamed || parameterised.has(theirs.home)))
      return { id, wrappers: [id, ...theirs.wrappers], home: module };
    if (isNamed) return { ...theirs, id, home: module };
    return by === 'local instance' ? { ...theirs, id } : theirs;
  }
}

/** Returns `I!J!` for `I(1)!J!Op(x)`, and nothing if the application names no instance. */
function prefixOf(application: string): string {
  let text = application.replace(/"(?:[^"\\]|\\.)*"|\\\*.*|\(\*[^]*?\*\)|\s+/g, '');
  for (let before = ''; before !== text;) {
    before = text;
    text = text.replace(/\([^()]*\)/g, '');
  }
  return /^((?:\w+!)+)(?:\w*[A-Za-z]\w*|\W*|\\\w+)$/.exec(text)?.[1] ?? '';
}
