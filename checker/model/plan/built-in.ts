/** Tells the code of the built-in module Resources from a spec's own code, which may use the same names. */
import type { LoweredMappingMacro, Span } from '../../../compiler/internals.ts';

/** Compares names, because a worker thread has only a copy of the source. */
export function isOfResources(span: Span | undefined): boolean {
  return span?.source.name === 'Resources.tla';
}

/** True for the built-in macro `OutputChannel`, whose resource has a queue for each process. */
export function isOutputChannel(macro: LoweredMappingMacro | undefined): boolean {
  return macro?.name === 'OutputChannel' && isOfResources(macro.span);
}

/** True for a macro that has a built-in resource, and so the built-in operator `M_Refused`. */
export function isBuiltInMacro(macro: LoweredMappingMacro | undefined): boolean {
  return isOfResources(macro?.refused?.[0]?.span);
}
