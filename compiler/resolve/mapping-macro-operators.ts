/**
 * A mapping macro says what reads and writes do, but not what a crash or the end of a step does to its state. A spec
 * adds that through operators with conventional names:
 *
 *     mapping macro Cache { ... }
 *     Cache_Restart(entries, crash) == SUBSET entries      a crash may lose any entries
 *
 * This file binds those operators, so the checker needs to know little of particular resources. All are optional, which
 * lets a misspelt name go unnoticed, so near misses get a warning. docs/resources/your-own.md lists them.
 */
import { closest, errorAt, warningAt } from '../diagnostics/index.ts';
import type { Name } from '../syntax/index.ts';
import type { Resolution } from './resolution.ts';
import type { MacroOperators } from './resolved-spec.ts';
import type { Entry } from './scope.ts';
import type { OperatorDefinitionSymbol, Symbol } from './symbols.ts';

const suffixes = ['Commit', 'Restart', 'Validate', 'Fair', 'Unsent', 'Overrun', 'Refused'];

/** Binds the operators that complete a mapping macro M, such as `M_Commit` and `M_Restart`. */
export function bindMacroOperators(
  macro: Name,
  find: (name: string) => Entry | undefined,
  resolution: Resolution,
): void {
  const operator = (suffix: string, ...params: readonly string[]): OperatorDefinitionSymbol | undefined => {
    const name = `${macro.text}_${suffix}`;
    const entry = find(name);
    if (entry?.kind !== 'operator') return undefined;
    resolution.observer?.used(name, macro.span, { entry, shadowable: false, instanceParams: 0 }, () => []);
    if (entry.params.length === params.length && entry.params.every(({ arity }) => arity === 0)) return entry;
    resolution.report(
      errorAt(
        'MP202',
        entry.definition.name.span,
        `${name} belongs to mapping macro ${macro.text}, but has the wrong parameters.`,
        { hint: `Write ${name}(${params.join(', ')}), or choose another name.` },
      ),
    );
    return undefined;
  };
  const operators: MacroOperators = {
    commit: operator('Commit', 'value'),
    restart: operator('Restart', 'value', 'crash'),
    validate: operator('Validate', 'value', 'access'),
    fair: operator('Fair', 'value', 'access'),
    unsent: operator('Unsent', 'value', 'written'),
    bound: operator('Overrun', 'value'),
    refused: operator('Refused', 'value', 'accesses'),
  };
  resolution.macroOperators.set(macro, operators);
}

/** Warns of unused definitions that are named almost like an operator of a mapping macro, such as `M_UnSent`. */
export function reportMisspeltOperators(
  own: readonly Name[],
  visible: Iterable<Symbol>,
  resolution: Resolution,
): void {
  if (own.length === 0) return;
  const bound = [...resolution.macroOperators.values()].flatMap((operators) => Object.values(operators));
  const used = new Set<unknown>([...resolution.references.values(), ...bound]);
  const macros = own.map(({ text }) => text);
  const meant = (word: string, names: readonly string[]): string | undefined =>
    names.includes(word) ? word : closest(word, names);
  for (const symbol of visible) {
    if (symbol.kind !== 'operator' || symbol.params.length === 0 || used.has(symbol)) continue;
    const [, head = '', tail = ''] =
      /^(.+)_(.+)$/.exec(symbol.name) ?? /^(.+)([A-Z].+)$/.exec(symbol.name) ?? [];
    const macro = meant(head, macros);
    const suffix = meant(tail, suffixes);
    const name = `${macro}_${suffix}`;
    // One mistake, in the macro's name or in the suffix, is likely. With two, the name is probably intended.
    const isNear = macro === head || (suffix === tail && symbol.name.includes('_'));
    if (macro === undefined || suffix === undefined || !isNear || name === symbol.name) continue;
    const message = `${symbol.name} is never used. Mapping macro ${macro} looks for ${name}.`;
    resolution.report(
      warningAt('MP914', symbol.definition.name.span, message, { hint: `Did you mean ${name}?`, fix: name }),
    );
  }
}
