/** Finds the timers that restarts may keep from expiring. machine/timer-restarts.ts has the reason. */
import { stepExpressions, stepsWithin, withPassedOn } from '../../../compiler/internals.ts';
import type { Core, LoweredSpec, ModelLayout, ModelVariable, Step } from '../../../compiler/internals.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { programParameters } from './program-plan.ts';
import type { ProgramParameter } from './program-plan.ts';
import { nodesBehind } from './time-uses.ts';
import type { Spec } from './time-uses.ts';

export function isTimer(macro: string | undefined): boolean {
  return macro === 'Timer' || macro === 'ElectionTimer';
}

/** The timers of a model whose liveness is checked, by the names of their variables. */
export interface Timers {
  readonly all: ReadonlySet<string>;
  /** Those that several processes use. */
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
  const heldOff = timers.filter((timer) => mayBeHeldOff(timer, layout));
  const seen = new Set(variablesSeenWhole(spec));
  return {
    all: namesOf(timers),
    shared: namesOf(timers.filter(({ mapping }) => mapping.isShared === true)),
    mayBeHeldOff: heldOff.length > 0,
    exposed: namesOf(heldOff.filter(({ variable }) => seen.has(variable))),
  };
}

/** True if a timer is shared, or if a step reads one and has a branch that restarts it and repeats the step. */
export function mayHoldOffTimer(spec: Spec): boolean {
  return timersOf(spec, undefined)?.mayBeHeldOff === true;
}

/** The global variables that the code of a step names. `t.expired` and `t[i].expired` do not count, since they show no mark. */
function variablesSeenWhole(spec: Spec): readonly (ModelVariable | undefined)[] {
  const { layout, sections } = spec;
  const steps = [
    ...sections.flatMap(({ section }) => section.body),
    ...layout.mappingMacros.flatMap(({ read, write }) => [...read, ...write]),
  ];
  const nodes = nodesBehind(spec, stepsWithin(steps).flatMap(stepExpressions));
  const selectedFrom = new Set(nodes.flatMap((node) => (node.kind === 'field' ? [rootOf(node.record)] : [])));
  return nodes.flatMap((node) =>
    node.kind === 'name' && node.symbol.kind === 'variable' && !selectedFrom.has(node)
      ? [layout.bySymbol.get(node.symbol)]
      : [],
  );
}

/** The `t` of `t[i][j]`. */
function rootOf(core: Core): Core {
  return core.kind === 'functionApplication' ? rootOf(core.function) : core;
}

function mayBeHeldOff(timer: ProgramParameter, layout: ModelLayout): boolean {
  if (timer.mapping.isShared === true) return true;
  const { sections, has } = usesOf(timer, layout);
  return sections.some(({ label, body }) => {
    const steps = stepsWithin(body);
    const repeats = steps.some(
      (step) => step.kind === 'jump' && step.target.kind === 'section' && step.target.label === label,
    );
    const restarts = steps.flatMap(branchesOf).some((own) => has('write', own) && !has('read', own));
    return repeats && restarts && has('read', body);
  });
}

type LoweredSections = ModelLayout['procedures'][number]['sections'];

interface TimerUses {
  /** The sections that can reach the timer. */
  readonly sections: LoweredSections;
  /** True if one of the steps, or of those inside them, accesses the timer in this way. */
  has(kind: 'read' | 'write', steps: readonly Step[]): boolean;
}

function usesOf({ declaration, parameter }: ProgramParameter, layout: ModelLayout): TimerUses {
  const bodies = [layout.declarations[declaration]?.body ?? [], layout.procedures].flat();
  const aliases = withPassedOn(parameter, bodies);
  return {
    sections: bodies.flatMap(({ sections }) => sections),
    has: (kind, steps) =>
      stepsWithin(steps).some((step) => step.kind === kind && aliases.has(step.parameter)),
  };
}

function branchesOf(step: Step): readonly (readonly Step[])[] {
  if (step.kind === 'either') return step.branches;
  if (step.kind !== 'if') return [];
  // The usual `if (timer) { timer := FALSE }` restarts a timer only after its expiry.
  return step.condition.kind === 'temporary' ? [step.else] : [step.then, step.else];
}

function timerParameters(
  spec: LoweredSpec,
  layout: ModelLayout,
  settings: ProgramSettings | undefined,
): readonly ProgramParameter[] {
  // Binding the parameters of a large spec takes time.
  const hasTimer = layout.declarations.some(({ instance }) => instance?.mappings.some(isTimer));
  return hasTimer ? programParameters(spec, layout, settings).filter(({ model }) => isTimer(model)) : [];
}
