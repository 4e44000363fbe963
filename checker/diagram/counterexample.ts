import type { Value } from '../../runtime/tla/index.ts';
import { toTlaString } from '../../runtime/tla/index.ts';
import { faultDetails, stepName } from '../trace/index.ts';
import type { WritableTrace, TraceEnd, TraceState, TraceStep } from '../trace/index.ts';
import type { Box, Diagram } from './diagram.ts';
import { inferredArrows } from './inferred-arrows.ts';

/** Draws a counterexample of `check` or `simulate`. The page opens at its last step. */
export function diagramOfTrace({ spec, states, end }: WritableTrace, verdict: string): Diagram {
  const lastStep = end?.kind === 'stuttering' ? undefined : end?.step;
  const names = [...states.map(({ step }) => step), lastStep].flatMap((step) =>
    step === undefined ? [] : [stepName(step)],
  );
  const lanes = names.length === 0 ? [spec] : [...new Set(names)];
  const boxOf = (step: TraceStep | undefined, marker: string, details: Box['details']): Box => {
    if (step === undefined) return { lane: 0, label: marker, kind: 'marker', place: '', details };
    const choices = step.choices.map(({ name, value }) =>
      name === undefined
        ? (['either', `branch ${Number(value) + 1}`] as const)
        : ([`with ${name}`, toTlaString(value)] as const),
    );
    const place = `${step.place.file}:${step.place.line}`;
    return {
      lane: lanes.indexOf(stepName(step)),
      label: step.label,
      kind: step.fault === undefined ? 'step' : 'marker',
      place,
      details: [...(step.fault === undefined ? choices : faultDetails(step.fault)), ...details],
    };
  };
  const boxes = states.map((state) => boxOf(state.step, '(initial state)', detailsOf(state)));
  if (end !== undefined) boxes.push(boxOf(lastStep, `(${end.kind})`, []));
  const last = boxes.pop() as Box;
  boxes.push({ ...last, problem: end === undefined ? verdict : `${verdict}\n${endText(end)}` });
  return {
    title: spec,
    verdict,
    notes: [],
    lanes,
    boxes,
    arrows: inferredArrows(states),
    focus: boxes.length - 1,
  };
}

function detailsOf(state: TraceState): Box['details'] {
  const { changes, values } = state.alias !== undefined && 'values' in state.alias ? state.alias : state;
  const text = (value: Value | undefined): string => (value === undefined ? 'absent' : toTlaString(value));
  return [
    ...changes.map(
      ({ path, before, after }) => [`changed ${path}`, `${text(before)} → ${text(after)}`] as const,
    ),
    ...state.expressions.map(
      (outcome) => [outcome.name, 'value' in outcome ? text(outcome.value) : outcome.error] as const,
    ),
    ...[...values].map(([name, value]) => [name, text(value)] as const),
  ];
}

function endText(end: TraceEnd): string {
  switch (end.kind) {
    case 'lasso':
      return `This step leads back to state ${end.backTo + 1}, and the loop repeats for ever.`;
    case 'stuttering':
      return 'No further step is taken.';
    case 'failure':
      return end.message;
  }
}
