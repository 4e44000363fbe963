/** Finds the timers that restarts may keep from expiring. machine/timer-restarts.ts has the reason. */
import { stepsWithin, withPassedOn } from '../../../compiler/internals.ts';
import type { LoweredSpec, ModelLayout, Step } from '../../../compiler/internals.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { programParameters } from './program-plan.ts';
import type { ProgramParameter } from './program-plan.ts';

export function isTimer(macro: string | undefined): boolean {
  return macro === 'Timer' || macro === 'ElectionTimer';
}

/** The names of the variables with timers that several processes use. */
export function sharedTimersOf(
  spec: LoweredSpec,
  layout: ModelLayout,
  settings: ProgramSettings | undefined,
): ReadonlySet<string> {
  const shared = timersOf(spec, layout, settings).filter(({ mapping }) => mapping.isShared === true);
  return new Set(shared.map(({ variable }) => variable.name));
}

/** True if a timer is shared, or if a step reads one and has a branch that restarts it and repeats the step. */
export function mayHoldOffTimer(spec: LoweredSpec, layout: ModelLayout): boolean {
  return timersOf(spec, layout, undefined).some(({ declaration, parameter, mapping }) => {
    if (mapping.isShared === true) return true;
    const bodies = [layout.declarations[declaration]?.body ?? [], layout.procedures].flat();
    const aliases = withPassedOn(parameter, bodies);
    const has = (kind: 'read' | 'write', steps: readonly Step[]): boolean =>
      stepsWithin(steps).some((step) => step.kind === kind && aliases.has(step.parameter));
    return bodies
      .flatMap(({ sections }) => sections)
      .some(({ label, body }) => {
        const steps = stepsWithin(body);
        const repeats = steps.some(
          (step) => step.kind === 'jump' && step.target.kind === 'section' && step.target.label === label,
        );
        const restarts = steps.flatMap(branchesOf).some((own) => has('write', own) && !has('read', own));
        return repeats && restarts && has('read', body);
      });
  });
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
