/** Finds the timers that restarts may keep from expiring. machine/timer-restarts.ts has the reason. */
import { stepsWithin, withPassedOn } from '../../../compiler/internals.ts';
import type { LoweredSpec, ModelLayout, Step } from '../../../compiler/internals.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { programParameters } from './program-plan.ts';
import type { ProgramParameter } from './program-plan.ts';

export function isTimer(macro: string | undefined): boolean {
  return macro === 'Timer' || macro === 'ElectionTimer';
}

export interface SharedTimers {
  /** The names of the variables with timers that several processes use. */
  readonly all: ReadonlySet<string>;
  /** Those of them that some label may write after it has read FALSE. Such a restart may end with the expiry. */
  readonly renewed: ReadonlySet<string>;
}

export function sharedTimersOf(
  spec: LoweredSpec,
  layout: ModelLayout,
  settings: ProgramSettings | undefined,
): SharedTimers {
  const shared = timersOf(spec, layout, settings).filter(({ mapping }) => mapping.isShared === true);
  const renewed = shared.filter((timer) => {
    const { sections, has } = usesOf(timer, layout);
    return sections.some(({ body }) => mayRenew(body, has, false));
  });
  const namesOf = (timers: readonly ProgramParameter[]): ReadonlySet<string> =>
    new Set(timers.map(({ variable }) => variable.name));
  return { all: namesOf(shared), renewed: namesOf(renewed) };
}

/** True if a timer is shared, or if a step reads one and has a branch that restarts it and repeats the step. */
export function mayHoldOffTimer(spec: LoweredSpec, layout: ModelLayout): boolean {
  return timersOf(spec, layout, undefined).some((timer) => {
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

/**
 * True if the steps may write the timer after a read of FALSE. The usual `await timer; timer := FALSE` and
 * `if (timer) { timer := FALSE }` do not.
 */
function mayRenew(steps: readonly Step[], has: TimerUses['has'], mayHaveReadFalse: boolean): boolean {
  let isRunning = mayHaveReadFalse;
  for (const [position, step] of steps.entries()) {
    const previous = steps[position - 1];
    const followsRead = previous?.kind === 'read' && has('read', [previous]);
    const testsRead = followsRead && 'condition' in step && step.condition.kind === 'temporary';
    if (step.kind === 'await' && testsRead) return false;
    if (step.kind === 'write' && isRunning && has('write', [step])) return true;
    const inner = step.kind === 'if' && testsRead ? [step.else] : blocksIn(step);
    if (inner.some((block) => mayRenew(block, has, isRunning))) return true;
    isRunning ||= has('read', [step]);
  }
  return false;
}

function blocksIn(step: Step): readonly (readonly Step[])[] {
  if (step.kind === 'either') return step.branches;
  if (step.kind === 'if') return [step.then, step.else];
  return 'body' in step ? [step.body] : [];
}

function branchesOf(step: Step): readonly (readonly Step[])[] {
  if (step.kind === 'either') return step.branches;
  if (step.kind !== 'if') return [];
  // The usual `if (timer) { timer := FALSE }` restarts a timer only after its expiry.
  return step.condition.kind === 'temporary' ? [step.else] : [step.then, step.else];
}

function timersOf(
  spec: LoweredSpec,
  layout: ModelLayout,
  settings: ProgramSettings | undefined,
): readonly ProgramParameter[] {
  // Binding the parameters of a large spec takes time.
  const hasTimer = layout.declarations.some(({ instance }) => instance?.mappings.some(isTimer));
  return hasTimer ? programParameters(spec, layout, settings).filter(({ model }) => isTimer(model)) : [];
}
