import type { Diagnostic, DiagnosticCode } from '../../compiler/index.ts';
import { printDiagnostics } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';

/** Code that is left over: it changes nothing that a check finds. */
const leftovers: ReadonlySet<DiagnosticCode> = new Set(['MP901', 'MP902', 'MP903']);

/**
 * Tells the warnings of a spec that is only checked. `wanted`: all in full, or none; undefined: a line for each that says that the spec means something
 * else than it seems to, and one line for all leftovers.
 */
export async function printWarnings(
  warnings: readonly Diagnostic[],
  wanted: boolean | undefined,
  terminal: Terminal,
): Promise<void> {
  if (wanted === true) {
    await printDiagnostics(warnings, terminal);
    return;
  }
  // An algorithm that is not recognised is the cause of errors, which mean nothing without it.
  const serious = warnings.filter(({ code }) => (wanted === false ? code === 'MP103' : !leftovers.has(code)));
  if (serious.length > 0) {
    const { renderBriefly } = await import('../../compiler/diagnostics/index.ts');
    terminal.error(renderBriefly(serious, { color: terminal.color }));
  }
  const count = warnings.length - serious.length;
  if (count > 0 && wanted === undefined)
    terminal.error(
      `${count} ${count === 1 ? 'warning' : 'warnings'} about unused or unreachable code; --warnings shows ${count === 1 ? 'it' : 'them'}\n`,
    );
}
