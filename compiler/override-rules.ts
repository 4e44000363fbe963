/**
 * Decides which uses of a definition a configuration overrides. The rules are TLC's:
 *
 * - `Def <- Other` overrides the Def of the root module. That covers the modules that it extends, and their own uses of
 *   Def in any instance. It does not cover `I!Def`, nor a module for which an INSTANCE has defined Def anew.
 * - `Def <- [M] Other` overrides the body of M's Def, so it covers every use. If M has Def from an INSTANCE that
 *   substitutes, it covers only the uses that come through that instance.
 */
import type { OperatorSymbol } from './lower/index.ts';
import type { Outline, Redefinition } from './resolve/index.ts';
import { isSamePlace, startsIn, spanText } from './source/index.ts';
import type { Span } from './source/index.ts';

/** A constant, definition or standard operator to override. `module` is the M of `[M]`. */
export interface Overridden {
  readonly target: OperatorSymbol;
  readonly module: string | undefined;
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
    const around = [...this.outline.modules].filter(([, { span }]) => startsIn(place, span));
    return around.sort(([, a], [, b]) => b.span.start - a.span.start)[0]?.[0] ?? this.root;
  }

  /** True if a module defines or imports a name for this symbol. */
  has(module: string, symbol: OperatorSymbol): boolean {
    const isOwn = symbol.span !== undefined && this.moduleAt(symbol.span) === module;
    return isOwn || this.outline.modules.get(module)?.imported.has(ownName(symbol)) === true;
  }

  /** `use` is the place of an application of `symbol`, which is the target or a copy of it. */
  covers({ target, module }: Overridden, symbol: OperatorSymbol, use: Span): boolean {
    const name = ownName(target);
    const here = this.moduleAt(use);
    if (target.kind === 'constant')
      return (
        module === undefined ||
        module === here ||
        (target.span !== undefined && module === this.moduleAt(target.span))
      );
    const redefinitions = (of: string): readonly Redefinition[] =>
      this.outline.modules.get(of)?.imported.get(name) ?? [];
    const text = spanText(use);
    const isQualified = text.includes(`!${name}`) && !text.startsWith(name);
    if (module !== undefined) {
      const through = redefinitions(module).find(({ substitutes }) => substitutes)?.module;
      if (through === undefined || isQualified) return true;
      return redefinitions(here).some((each) => each.module === through);
    }
    // A module that lacks the name uses it as the substitute of a constant.
    if (target.name !== name || (!isQualified && !this.has(here, symbol))) return symbol === target;
    return !isQualified && redefinitions(here)[0]?.module === redefinitions(this.root)[0]?.module;
  }
}
