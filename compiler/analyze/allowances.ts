/**
 * Lets a spec silence one warning at one place:
 *
 *     \* mpcal-ts-allow MP901: the host reads it
 *     archetype A(ref out) { ... }
 *
 * A comment covers the next item, but not the items inside it: here the archetype's parameters, but not its variables
 * or body. A comment that silences nothing gets a warning itself (MP911), so that it cannot outlive its reason. Errors
 * cannot be allowed.
 */
import { diagnosticTitles, hasErrors, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { startsIn } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { walk } from '../syntax/index.ts';
import type { Allowance, Module } from '../syntax/index.ts';

/** The nodes that a comment can cover: units, sections of an algorithm, variables and statements. */
const itemKinds: ReadonlySet<string> = new Set(
  `operatorDefinition functionDefinition instanceDefinition instance assume constants variables algorithmUnit
   macro procedure archetype mappingMacro process archetypeInstance stateVariable
   assign if while either with await print assert skip return goto call macroCall yield`.split(/\s+/),
);

/**
 * Drops the allowed warnings, and reports the comments that have no effect.
 * @param unsought The codes that the caller has not looked for. A comment that allows one of them is not reported.
 */
export function withoutAllowed(
  diagnostics: readonly Diagnostic[],
  allowances: readonly Allowance[],
  unsought: readonly string[] = [],
): readonly Diagnostic[] {
  const modules = new Set(allowances.map(({ module }) => module));
  const itemsOf = new Map([...modules].map((module) => [module, itemsIn(module)]));
  const allowed = new Set<Diagnostic>();
  const problems = allowances.flatMap(({ span, codes, module }) => {
    const items = itemsOf.get(module) ?? [];
    const next = items.find(({ start }) => start >= span.end);
    const isCovered = (warning: Span): boolean =>
      next !== undefined && items.findLast((item) => startsIn(warning, item)) === next;
    if (codes.length === 0)
      return problem(span, 'This comment names no warning.', 'Write `mpcal-ts-allow MP901: the reason`.');
    return codes.flatMap((code) => {
      if (!Object.hasOwn(diagnosticTitles, code))
        return problem(
          span,
          `There is no code ${code}.`,
          'Copy the code from the warning. Start a reason with a colon.',
        );
      if (!code.startsWith('MP9'))
        return problem(span, `${code} is an error, so it cannot be allowed.`, 'Remove it from the comment.');
      if (['MP905', 'MP907', 'MP911'].includes(code))
        return problem(
          span,
          `${code} cannot be allowed.`,
          `Fix its cause: see \`mpcal-ts explain ${code}\`.`,
        );
      const warnings = diagnostics.filter((one) => one.code === code && isCovered(one.span));
      for (const warning of warnings) allowed.add(warning);
      // An error may have hidden the warning.
      if (warnings.length > 0 || hasErrors(diagnostics) || unsought.includes(code)) return [];
      return problem(
        span,
        `This comment allows ${code}, but the code below it has no such warning.`,
        'Remove it, or put it directly above the declaration or statement that has the warning.',
      );
    });
  });
  return [...diagnostics.filter((one) => !allowed.has(one)), ...problems];
}

function problem(span: Span, message: string, hint: string): readonly Diagnostic[] {
  return [warningAt('MP911', span, message, { hint })];
}

/** In source order, each before the items inside it. */
function itemsIn(module: Module): readonly Span[] {
  const items: Span[] = [];
  walk(module, (node) => {
    if (itemKinds.has(node.kind) && 'span' in node) items.push(node.span as Span);
  });
  return items.sort((a, b) => a.start - b.start || b.end - a.end);
}
