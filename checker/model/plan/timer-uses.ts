/** Finds the timers that restarts may keep from expiring. machine/timer-restarts.ts has the reason. */
import { anyCore, stepsWithin, withPassedOn } from '../../../compiler/internals.ts';
import type { Core, LoweredSpec, ModelLayout, Step } from '../../../compiler/internals.ts';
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
    return sections.some(({ body }) => mayRenew(body, has));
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
 * True if a section may write the timer on a path that needs it to read FALSE. The usual `await timer; timer := FALSE` and
 * `if (timer) { timer := FALSE }` do not.
 */
function mayRenew(body: readonly Step[], has: TimerUses['has']): boolean {
  const all = stepsWithin(body);
  const reads = all.flatMap((step) => (step.kind === 'read' && has('read', [step]) ? [step.temporary] : []));
  const conditions = all.flatMap((step) =>
    step.kind === 'if' || step.kind === 'await' ? [step.condition] : [],
  );
  const mentions = (core: Core, wanted: typeof reads): boolean =>
    anyCore(core, (part) => part.kind === 'temporary' && wanted.includes(part.temporary));

  /** True if a read of FALSE may be the reason why the condition has this value. */
  const mayNeedFalse = (condition: Core, value: boolean): boolean => {
    if (condition.kind === 'temporary') return !value && reads.includes(condition.temporary);
    if (condition.kind !== 'primitive' || !['~', '/\\', '\\/'].includes(condition.operator))
      return mentions(condition, reads);
    return condition.args.some((operand) =>
      mayNeedFalse(operand, condition.operator === '~' ? !value : value),
    );
  };

  const writesIn = (steps: readonly Step[], neededFalseBefore: boolean): boolean => {
    let needsFalse = neededFalseBefore;
    for (const step of steps) {
      if (step.kind === 'write' && needsFalse && has('write', [step])) return true;
      if (step.kind === 'await') needsFalse ||= mayNeedFalse(step.condition, true);
      // A read that no condition tests is stored, and a later one may test the variable.
      if (step.kind === 'read' && has('read', [step]))
        needsFalse ||= !conditions.some((condition) => mentions(condition, [step.temporary]));
      const writesInside =
        step.kind === 'if'
          ? writesIn(step.then, needsFalse || mayNeedFalse(step.condition, true)) ||
            writesIn(step.else, needsFalse || mayNeedFalse(step.condition, false))
          : blocksIn(step).some((block) => writesIn(block, needsFalse));
      if (writesInside) return true;
    }
    return false;
  };

  return writesIn(body, false);
}

function blocksIn(step: Step): readonly (readonly Step[])[] {
  if (step.kind === 'either') return step.branches;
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
