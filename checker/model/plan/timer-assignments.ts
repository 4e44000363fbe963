/**
 * An ordinary process has no mapping macros, so it restarts a timer by hand. It may do so in two ways:
 *
 *     t[i] := NewTimer
 *     t[i].expired := FALSE
 *
 * The spec cannot tell them apart, because `expired` is a timer's only field between two steps. A check of liveness can: it
 * marks a timer with a further field (machine/timer-marks.ts), which each restart must remove. So the second form is
 * rewritten to replace the whole timer, as the first does. That needs the value TRUE or FALSE, because an
 * assignment such as `t.expired := t.expired \/ isUrgent` may leave the timer running.
 */
import { mapSpec } from '../../../compiler/internals.ts';
import type { Core, LoweredAlgorithm, LoweredSpec } from '../../../compiler/internals.ts';
import { isBuiltInMacro } from './built-in.ts';
import { isTimer } from './timer-uses.ts';

export function withTimersReplacedWhole(spec: LoweredSpec): LoweredSpec {
  const timers = spec.algorithm === undefined ? new Set<object>() : builtInTimersOf(spec.algorithm);
  if (timers.size === 0) return spec;
  return mapSpec(spec, (core) => {
    if (core.kind !== 'except' || core.base.kind !== 'name' || !timers.has(core.base.symbol))
      return undefined;
    const [update, ...further] = core.updates;
    if (update === undefined || further.length > 0) return undefined;
    const { path, value } = update;
    if (!isFieldExpired(path.at(-1)) || value.kind !== 'boolean') return undefined;
    const timer: Core = { kind: 'record', fields: [{ name: 'expired', value }], span: core.span };
    return path.length === 1 ? timer : { ...core, updates: [{ path: path.slice(0, -1), value: timer }] };
  });
}

function isFieldExpired(key: Core | undefined): boolean {
  return key?.kind === 'string' && key.value === 'expired';
}

/** The variables that hold a timer or a map of timers. A spec's own macro named `Timer` may keep other fields. */
function builtInTimersOf({ instances, mappingMacros }: LoweredAlgorithm): ReadonlySet<object> {
  const macros = mappingMacros
    .filter((macro) => isTimer(macro.name) && isBuiltInMacro(macro))
    .map(({ name }): string | undefined => name);
  const variables = instances.flatMap(({ args, mappings }) =>
    args.flatMap((argument, position) =>
      argument.kind === 'variable' && macros.includes(mappings[position]) ? [argument.variable] : [],
    ),
  );
  return new Set(variables);
}
