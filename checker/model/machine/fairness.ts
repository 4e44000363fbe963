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
  const modifier = modifiers(sections);
  const numbered = steps.map((step, number) => ({ step, number, fairness: modifier(step) }));
  const fairness: StepFairness[] = [];
  if (layout.isFair) fairness.push({ strong: false, steps: new Set(numbered.map(({ number }) => number)) });
  places.forEach(({ declaration }, process) => {
    const kind = layout.declarations[declaration]?.fairness ?? 'unfair';
    if (kind === 'unfair') return;
    const own = numbered.filter(({ step }) => step.process === process);
    const fair = own.filter((entry) => entry.fairness !== 'unfair').map(({ number }) => number);
    if (fair.length > 0) fairness.push({ strong: kind === 'strong', steps: new Set(fair) });
    if (kind === 'strong') return;
    for (const { number } of own.filter((entry) => entry.fairness === 'strong'))
      fairness.push({ strong: true, steps: new Set([number]) });
  });
  return fairness;
}

/** The `+` and `-` marks on the labels of steps. */
function modifiers(
  sections: readonly ModelSection[],
): (step: ModelStep) => ModelSection['section']['fairness'] {
  const bySpan = new Map(sections.map(({ section }) => [section.span, section.fairness]));
  return (step) => bySpan.get(step.span) ?? 'none';
}
