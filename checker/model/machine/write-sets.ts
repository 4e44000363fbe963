import type { ModelLayout, ModelSection, Step } from '../../../compiler/internals.ts';
import { programCounter, stepsWithin, slotOf } from '../../../compiler/internals.ts';
import type { ProcessPlace } from './machine.ts';

/**
 * The distinct slots, including `pc`, that a section may change when `place` runs it. Undefined if they are unknown: in
 * procedures with references, and at calls and returns.
 */
export function writtenSlots(
  { body, section }: ModelSection,
  place: ProcessPlace,
  layout: ModelLayout,
): readonly number[] | undefined {
  const slots = new Set<number>();
  let known = true;
  const add = (symbol: object): void => {
    const variable = layout.bySymbol.get(symbol);
    if (variable === undefined) known = false;
    else slots.add(slotOf(variable, place.base));
  };
  const instance = layout.declarations[place.declaration]?.instance;
  const addReference = (step: Extract<Step, { kind: 'read' | 'write' }>): void => {
    const position = body.params.indexOf(step.parameter);
    const argument = layout.procedures.includes(body) ? undefined : instance?.args[position];
    if (argument === undefined) known = false;
    // A read can change the state only through a mapping macro.
    else if (step.kind === 'write' || instance?.mappings[position] !== undefined)
      add(argument.kind === 'variable' ? argument.variable : step.parameter);
    // The write may stay unsent.
    if (
      step.kind === 'write' &&
      instance?.mappings[position] !== undefined &&
      layout.historySlot !== undefined
    )
      slots.add(layout.historySlot);
  };
  for (const step of stepsWithin(section.body)) {
    if (step.kind === 'set') add(step.target);
    else if (step.kind === 'read' || step.kind === 'write') addReference(step);
    else if (step.kind === 'call' || step.kind === 'return') known = false;
  }
  const pc = programCounter(layout);
  slots.add(slotOf(pc, place.base));
  return known ? [...slots].sort((a, b) => a - b) : undefined;
}
