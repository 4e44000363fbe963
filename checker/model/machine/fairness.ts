import type { ModelLayout, ModelSection } from '../../../compiler/internals.ts';
import type { ProcessPlace } from './machine.ts';
import type { ModelStep, StepFairness } from '../model.ts';

/**
 * The fairness conditions that pcal.trans writes into Spec. A fair algorithm has weak fairness of all steps. A fair
 * process has weak fairness of its steps and those of the procedures it calls, except labels marked `-`. `fair+` makes
 * that strong. Each label marked `+` in a fair process also gets strong fairness. Without processes, the marks are
 * ignored.
 */
export function algorithmFairness(
  layout: ModelLayout,
  sections: readonly ModelSection[],
  places: readonly ProcessPlace[],
  steps: readonly ModelStep[],
): readonly StepFairness[] {
  const bySpan = new Map(sections.map((each) => [each.section.span, each]));
  const numbered = steps.map((step, number) => {
    const { body, section } = bySpan.get(step.span) ?? {};
    return { step, number, body: body?.name ?? '', fairness: section?.fairness ?? 'none' };
  });
  const fairness: StepFairness[] = [];
  if (layout.isFair) fairness.push({ strong: false, steps: new Set(numbered.map(({ number }) => number)) });
  places.forEach(({ declaration }, process) => {
    const { fairness: kind = 'unfair', unfairProcedures = [] } = layout.declarations[declaration] ?? {};
    if (kind === 'unfair') return;
    const own = numbered.filter(
      ({ step, body }) => step.process === process && !unfairProcedures.includes(body),
    );
    const fair = own.filter((entry) => entry.fairness !== 'unfair').map(({ number }) => number);
    if (fair.length > 0) fairness.push({ strong: kind === 'strong', steps: new Set(fair) });
    if (kind === 'strong') return;
    for (const { number } of own.filter((entry) => entry.fairness === 'strong'))
      fairness.push({ strong: true, steps: new Set([number]) });
  });
  return fairness;
}
