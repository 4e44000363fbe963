/** Finds the timers that restarts may keep from expiring. machine/timer-restarts.ts has the reason. */
import {
  anyCore,
  conjunctsOf,
  spanText,
  stepExpressions,
  stepsWithin,
  withPassedOn,
} from '../../../compiler/internals.ts';
import type {
  Core,
  LoweredSpec,
  ModelLayout,
  ModelVariable,
  ReadStep,
  Step,
  WriteStep,
} from '../../../compiler/internals.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { programParameters, withAnyResource } from './program-plan.ts';
import type { ProgramParameter } from './program-plan.ts';
import { nodesBehind } from './time-uses.ts';
import type { Spec } from './time-uses.ts';

export function isTimer(macro: string | undefined): boolean {
  return macro === 'Timer' || macro === 'ElectionTimer';
}

/** The timers of a model whose liveness is checked, by the names of their variables. */
export interface Timers {
  readonly all: ReadonlySet<string>;
  /** Those that several processes use. An ordinary process counts if it writes the variable. */
  readonly shared: ReadonlySet<string>;
  /** See `mayHoldOffTimer`. */
  readonly mayBeHeldOff: boolean;
  /** Those that may be held off, but get no marks, because a process uses them without their macro. */
  readonly exposed: ReadonlySet<string>;
}

/** Undefined if the model has no timer. */
export function timersOf(spec: Spec, settings: ProgramSettings | undefined): Timers | undefined {
  const { layout } = spec;
  const timers = timerParameters(spec.bound.spec, layout, settings);
  if (timers.length === 0) return undefined;
  const namesOf = (parameters: readonly ProgramParameter[]): ReadonlySet<string> =>
    new Set(parameters.map(({ variable }) => variable.name));
  const ofEnvironment = variablesSetByProcesses(spec);
  const shared = timers.filter(
    ({ mapping, variable }) => mapping.isShared === true || ofEnvironment.has(variable),
  );
  const heldOff = timers.filter((timer) => shared.includes(timer) || hasOwnRestart(timer, layout));
  const seen = new Set([...variablesSeenWhole(spec), ...variablesPassedWithoutTimer(layout)]);
  return {
    all: namesOf(timers),
    shared: namesOf(shared),
    mayBeHeldOff: heldOff.length > 0,
    exposed: namesOf(heldOff.filter(({ variable }) => seen.has(variable))),
  };
}

/** True if a timer is shared, or if a step that reads one may restart it before its expiry, and then repeat. */
export function mayHoldOffTimer(spec: Spec): boolean {
  return timersOf(spec, undefined)?.mayBeHeldOff === true;
}

/** The global variables that ordinary processes assign, as in `t := NewTimer`. */
function variablesSetByProcesses({ layout, sections }: Spec): ReadonlySet<ModelVariable> {
  const steps = sections.flatMap(({ section }) => stepsWithin(section.body));
  const assigned = steps.flatMap((step) =>
    step.kind === 'set' ? (layout.bySymbol.get(step.target) ?? []) : [],
  );
  return new Set(assigned);
}

/**
 * The global variables that the code of a step names. `t.expired` and `t[i].expired` do not count, since they show no mark.
 * Neither does `t[i] := NewTimer`.
 */
function variablesSeenWhole(spec: Spec): readonly (ModelVariable | undefined)[] {
  const { layout, sections } = spec;
  const steps = [
    ...sections.flatMap(({ section }) => section.body),
    ...layout.mappingMacros.flatMap(({ read, write }) => [...read, ...write]),
  ];
  const nodes = nodesBehind(spec, stepsWithin(steps).flatMap(stepExpressions));
  const harmless = new Set([
    ...nodes.flatMap((node) => (node.kind === 'field' ? [rootOf(node.record)] : [])),
    ...stepsWithin(steps).flatMap(mapWithReplacedElements),
  ]);
  return nodes.flatMap((node) =>
    node.kind === 'name' && node.symbol.kind === 'variable' && !harmless.has(node)
      ? [layout.bySymbol.get(node.symbol)]
      : [],
  );
}

/**
 * For `t[i] := e`, which has become `t := [t EXCEPT ![i] = e]`, the second `t`. Nothing if the update would keep the mark: if
 * it uses `@`, or sets only the field `expired`. timer-assignments.ts has rewritten that if the value is TRUE or FALSE.
 */
function mapWithReplacedElements(step: Step): readonly Core[] {
  if (step.kind !== 'set' || step.value.kind !== 'except') return [];
  const { base, updates } = step.value;
  const replacesWhole = ({ path, value }: (typeof updates)[number]): boolean =>
    !path.some((key) => key.kind === 'string' && key.value === 'expired') &&
    !anyCore(value, ({ kind }) => kind === 'atSign');
  return base.kind === 'name' && base.symbol === step.target && updates.every(replacesWhole) ? [base] : [];
}

/** The `t` of `t[i][j]`. */
function rootOf(core: Core): Core {
  return core.kind === 'functionApplication' ? rootOf(core.function) : core;
}

function variablesPassedWithoutTimer(layout: ModelLayout): readonly (ModelVariable | undefined)[] {
  return layout.declarations.flatMap(
    ({ instance }) =>
      instance?.args.flatMap((argument, position) =>
        argument.kind === 'variable' && !isTimer(instance.mappings[position])
          ? [layout.bySymbol.get(argument.variable)]
          : [],
      ) ?? [],
  );
}

/** True if a section reads the timer, may restart it before its expiry, and may then run again. */
function hasOwnRestart({ declaration, parameter }: ProgramParameter, layout: ModelLayout): boolean {
  const bodies = [layout.declarations[declaration]?.body ?? [], layout.procedures].flat();
  const aliases = withPassedOn([parameter], bodies);
  return bodies
    .flatMap(({ sections }) => sections)
    .some(({ label, body }) => {
      const steps = stepsWithin(body);
      const repeats = steps.some(
        (step) => step.kind === 'jump' && step.target.kind === 'section' && step.target.label === label,
      );
      const reads = steps
        .filter((step) => step.kind === 'read')
        .filter((step) => aliases.has(step.parameter));
      const writes = writesBeforeExpiry(body, reads, []);
      return repeats && reads.length > 0 && writes.some((step) => aliases.has(step.parameter));
    });
}

/**
 * The writes among `steps`, without the restarts that follow an expiry, as in `await t; t := FALSE` and
 * `if (t) { t := FALSE }`. `reads` are all reads of the timer, and `expired` those that are known to have given TRUE.
 */
function writesBeforeExpiry(
  steps: readonly Step[],
  reads: readonly ReadStep[],
  expired: readonly ReadStep[],
): readonly WriteStep[] {
  const known = [...expired];
  const provedBy = (condition: Core): readonly ReadStep[] =>
    conjunctsOf(condition).flatMap((part) =>
      reads.filter(({ temporary }) => part.kind === 'temporary' && part.temporary === temporary),
    );
  const within = (block: readonly Step[], condition?: Core): readonly WriteStep[] =>
    writesBeforeExpiry(block, reads, condition === undefined ? known : [...known, ...provedBy(condition)]);

  const writes: WriteStep[] = [];
  for (const step of steps) {
    if (step.kind === 'await') known.push(...provedBy(step.condition));
    if (step.kind === 'write' && !known.some((read) => isSameElement(read, step))) writes.push(step);
    if (step.kind === 'either') writes.push(...step.branches.flatMap((branch) => within(branch)));
    if (step.kind === 'bind' || step.kind === 'choose') writes.push(...within(step.body));
    if (step.kind === 'if')
      writes.push(...within(step.then, step.condition), ...within(step.else, negatedBy(step.condition)));
  }
  return writes;
}

/** The `p` of `~p`. */
function negatedBy(condition: Core): Core | undefined {
  return condition.kind === 'primitive' && condition.operator === '~' ? condition.args[0] : undefined;
}

function isSameElement(read: ReadStep, write: WriteStep): boolean {
  const textOf = ({ indices }: ReadStep | WriteStep): string =>
    indices.map(({ span }) => spanText(span)).join();
  return read.parameter === write.parameter && textOf(read) === textOf(write);
}

function timerParameters(
  spec: LoweredSpec,
  layout: ModelLayout,
  settings: ProgramSettings | undefined,
): readonly ProgramParameter[] {
  // Binding the parameters of a large spec takes time.
  const hasTimer = layout.declarations.some(({ instance }) => instance?.mappings.some(isTimer));
  if (!hasTimer) return [];
  return programParameters(spec, layout, settings)
    .map(withAnyResource)
    .filter(({ model }) => isTimer(model));
}
