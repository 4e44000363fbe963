/**
 * Finds faulty macro calls before they are expanded: unknown macros, wrong argument counts and recursion. Expansion
 * alone would never look at an unused macro, and would never finish a recursive one.
 */
import { closest, countHint, errorAt, nameHint, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { innerStatements, statementSpellings } from '../syntax/index.ts';
import type { MacroCallStatement, MacroDefinition, Statement } from '../syntax/index.ts';
import { describeArity } from './arity.ts';

/**
 * Reports unknown macros, wrong argument counts and recursion in all macro bodies, even unused ones. With `inOrder`, it
 * also reports use before definition.
 */
export function checkMacroDefinitions(
  macros: readonly MacroDefinition[],
  inOrder: boolean,
): readonly Diagnostic[] {
  const byName = new Map(macros.map((macro) => [macro.name.text, macro]));
  const calls = new Map(macros.map((macro) => [macro.name.text, macroCallsIn(macro.body)]));
  const reaches = (from: string, goal: string, seen: Set<string>): boolean =>
    (calls.get(from) ?? []).some(({ macro }) => {
      if (macro.text === goal) return true;
      if (seen.has(macro.text)) return false;
      seen.add(macro.text);
      return reaches(macro.text, goal, seen);
    });
  return macros.flatMap((macro) =>
    (calls.get(macro.name.text) ?? []).flatMap((call) => {
      const problem = checkMacroCall(call, byName);
      if (problem !== undefined) return [problem];
      const recursive =
        call.macro.text === macro.name.text || reaches(call.macro.text, macro.name.text, new Set());
      if (!recursive) return inOrder ? usedEarly(call, macro, byName.get(call.macro.text)) : [];
      return [
        errorAt('MP403', call.macro.span, `Macro ${macro.name.text} calls itself.`, {
          related: [{ span: macro.name.span, message: 'the macro' }],
          hint: 'Use a procedure. Macros are expanded inline, so they cannot be recursive.',
        }),
      ];
    }),
  );
}

/** Reports a call to a macro defined further down, which pcal.trans rejects. */
function usedEarly(
  { macro: { text, span } }: MacroCallStatement,
  { name }: MacroDefinition,
  called: MacroDefinition | undefined,
): readonly Diagnostic[] {
  if (called === undefined || called.span.start < name.span.start) return [];
  return [
    warningAt('MP908', span, `pcal.trans requires macro ${text} to be defined before it is used.`, {
      related: [{ span: called.name.span, message: 'defined here' }],
      hint: `Move ${text} above ${name.text}.`,
    }),
  ];
}

/** Reports an unknown macro (MP401) or a wrong number of arguments (MP402). */
export function checkMacroCall(
  call: MacroCallStatement,
  macros: ReadonlyMap<string, MacroDefinition>,
): Diagnostic | undefined {
  const macro = macros.get(call.macro.text);
  if (macro === undefined) {
    const near = closest(call.macro.text, [...macros.keys(), ...statementSpellings()]);
    return errorAt(
      'MP401',
      call.macro.span,
      `There is no macro ${call.macro.text}.`,
      nameHint(near, `Define it: macro ${call.macro.text}(...) { ... }. To call a procedure, use \`call\`.`),
    );
  }
  if (macro.params.length !== call.args.length) {
    return errorAt(
      'MP402',
      { ...call.span, start: call.macro.span.start },
      `Macro ${macro.name.text} takes ${describeArity(macro.params.length)}, but ${call.args.length} ${call.args.length === 1 ? 'is' : 'are'} given.`,
      { related: [{ span: macro.name.span, message: 'defined here' }], hint: countHint(macro.params.length) },
    );
  }
  return undefined;
}

/** The macros whose expansion would never end: recursive ones, and their callers. */
export function endlessMacros(macros: ReadonlyMap<string, MacroDefinition>): ReadonlySet<string> {
  const endless = new Set<string>();
  const finished = new Set<string>();
  const visit = (name: string, path: readonly string[]): boolean => {
    if (endless.has(name) || path.includes(name)) return true;
    if (finished.has(name)) return false;
    const calls = macroCallsIn(macros.get(name)?.body ?? []);
    const isEndless = calls.some((call) => visit(call.macro.text, [...path, name]));
    (isEndless ? endless : finished).add(name);
    return isEndless;
  };
  for (const name of macros.keys()) visit(name, []);
  return endless;
}

function macroCallsIn(body: readonly Statement[]): readonly MacroCallStatement[] {
  return body.flatMap((statement) =>
    statement.kind === 'macroCall' ? [statement] : macroCallsIn(innerStatements(statement)),
  );
}
