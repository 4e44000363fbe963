/**
 * The translation of `assert`, `print` and procedures uses operators of the modules TLC and Sequences. We do not need
 * them, so a spec that lacks the EXTENDS would work here and fail in TLC. This file finds the modules that it needs.
 */
import { warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { anyStatement } from '../syntax/index.ts';
import type { Algorithm } from '../syntax/index.ts';
import type { Scope } from './scope.ts';

/** A standard module, and the statements for which pcal.trans writes TLA+ that uses it. */
export interface NeededModule {
  readonly name: string;
  readonly purpose: string;
}

/** The standard modules that the translation of an algorithm uses. */
export function modulesNeededBy(algorithm: Algorithm): readonly NeededModule[] {
  const { macros, procedures, processes, body = [] } = algorithm;
  const statements = [...macros, ...procedures, ...processes].flatMap((one) => one.body).concat(body);
  const tests = statements.some((statement) =>
    anyStatement(statement, ({ kind }) => kind === 'assert' || kind === 'print'),
  );
  return [
    ...(tests ? [{ name: 'TLC', purpose: '`assert` and `print`' }] : []),
    ...(procedures.length > 0 ? [{ name: 'Sequences', purpose: 'procedures' }] : []),
  ];
}

/** One operator that the translation uses from each module. */
const operators: Readonly<Record<string, string>> = { TLC: 'Assert', Sequences: 'Head' };

/** Warns about modules that TLC needs for a plain PlusCal translation, although mpcal-ts does not. */
export function missingModules(algorithm: Algorithm, scope: Scope): readonly Diagnostic[] {
  if (algorithm.dialect === 'mpcal' || scope.isIncomplete()) return [];
  return modulesNeededBy(algorithm)
    .filter(({ name }) => scope.find(operators[name] ?? '') === undefined)
    .map(({ name, purpose }) =>
      warningAt(
        'MP908',
        algorithm.name.span,
        `The TLA+ that pcal.trans writes for ${purpose} needs the module ${name}.`,
        { hint: `Add ${name} to EXTENDS.` },
      ),
    );
}
