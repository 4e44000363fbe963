/** Finds the first initial state of a model before it has rows, whose layout depends on that state. */
import { anyCore } from '../../compiler/internals.ts';
import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { Machine } from './machine/machine.ts';
import type { Stepping } from './machine/section-runner.ts';
import { sizeOf } from './machine/section-runner.ts';
import type { ModelParts } from './model-parts.ts';
import type { SlotValues } from './model.ts';
import { PackedCompiler } from './packed/index.ts';
import { RowLayout, asRow } from './rows/index.ts';
import { Successors } from './rows/successors.ts';

/**
 * The first state nearly always comes from the first elements of its sets, so the rest need not be filtered twice. Each
 * attempt cuts the sets off after so many elements that pass their filters.
 */
const ELEMENT_LIMITS = [1, 1024];

class Found extends Error {
  readonly values: SlotValues;

  constructor(values: SlotValues) {
    super();
    this.values = values;
  }
}

/** Undefined if there is none, or if it fails to evaluate. The search reports that. */
export function firstInitialState(
  parts: ModelParts,
  machine: Machine,
  stepping: Stepping,
): SlotValues | undefined {
  const found = (values: SlotValues): never => {
    throw new Found(values.slice());
  };
  try {
    if (parts.tuning.packs !== false && hasChoices(parts))
      for (const limit of ELEMENT_LIMITS) tryPacked(parts, machine, stepping, limit, found);
    stepping.initialStates(found);
  } catch (error) {
    if (error instanceof Found) return error.values;
    if (!(error instanceof TlaEvaluationError)) throw error;
  }
  return undefined;
}

function hasChoices({ layout, plan, transitions }: ModelParts): boolean {
  if (layout.pc !== undefined)
    return (
      plan.specification.initial === undefined &&
      layout.globals.some(({ initial }) => initial?.relation === '\\in')
    );
  const core = transitions[plan.specification.initial?.index ?? -1]?.core;
  return (
    core !== undefined &&
    anyCore(core, (node) =>
      node.kind === 'primitive' ? ['\\in', '\\subseteq'].includes(node.operator) : node.kind === 'quantifier',
    )
  );
}

function tryPacked(
  parts: ModelParts,
  machine: Machine,
  { steps }: Stepping,
  limit: number,
  visit: (values: SlotValues) => void,
): void {
  const rows = new RowLayout(sizeOf(parts.layout, parts.population.places), new Map());
  const compiler = new PackedCompiler(
    { ...parts, profiler: undefined },
    machine,
    rows,
    steps,
    undefined,
    undefined,
  );
  const speculation = compiler.initialStates(limit);
  const out = new Successors(rows);
  out.beginInitial((row) => visit(rows.valuesOf(asRow(row))));
  try {
    speculation?.run(rows.newRow(), out, speculation.args);
  } catch (error) {
    if (out.isGiving) throw error;
    speculation?.recover(error);
  }
}
