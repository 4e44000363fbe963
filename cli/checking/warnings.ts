import { renderBriefly } from '../../compiler/diagnostics/index.ts';
import type { Diagnostic, DiagnosticCode } from '../../compiler/index.ts';
import { printDiagnostics } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';

/** Warnings about unused or unreachable code, which cannot affect the result of a check. */
const leftovers: ReadonlySet<DiagnosticCode> = new Set(['MP901', 'MP902', 'MP903']);

/**
 * Prints all warnings in full if `wanted` is true, and none if it is false. By default, prints one line per warning
 * about misleading code and a single line for all unused code.
 */
export function printWarnings(
  warnings: readonly Diagnostic[],
  wanted: boolean | undefined,
  terminal: Terminal,
): void {
  if (wanted === true) {
    printDiagnostics(warnings, terminal);
    return;
  }
  // An unrecognised algorithm causes errors that make no sense without this warning.
  const serious = warnings.filter(({ code }) => (wanted === false ? code === 'MP103' : !leftovers.has(code)));
  if (serious.length > 0) {
    terminal.error(renderBriefly(serious, { color: terminal.color }));
  }
  const count = warnings.length - serious.length;
  if (count > 0 && wanted === undefined)
    terminal.error(
      `${count} ${count === 1 ? 'warning' : 'warnings'} about unused or unreachable code; --warnings shows ${count === 1 ? 'it' : 'them'}\n`,
    );
}
