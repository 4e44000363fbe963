import type { CompiledSpec } from '../module/compiled-spec.ts';

/** The name of the package's own module and of its rules, in every release. */
export const shippedName = 'shipped';

/** The name of the rules by which a module applies log entries. */
export function rulesOf(spec: CompiledSpec): string {
  return spec.editedRules ?? shippedName;
}

export function isRulesName(text: unknown): text is string {
  return text === shippedName || (typeof text === 'string' && /^[0-9a-f]{12}$/u.test(text));
}
