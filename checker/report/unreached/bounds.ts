/** The bounds that keep a model finite, and the way past each. */
import type { ModelVariable } from '../../../compiler/internals.ts';
import { slotOf } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { except, fieldOf, isFunctionLike } from '../../../runtime/tla/index.ts';
import { assemble } from '../../model/assemble.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import type { Random, State } from '../../model/index.ts';
import { historyIn } from '../../model/machine/crash-history.ts';
import { withResults } from '../../model/machine/parts-of-values.ts';
import type { MappingBodies } from '../../model/machine/reference.ts';
import type { SlotValues } from '../../model/model.ts';
import { Problems } from '../../model/problems.ts';

export interface ModelBound {
  /** `macro` is the bound that the operator `M_Overrun` of another mapping macro defines. */
  readonly kind: 'macro' | 'clock' | 'calls' | 'inputs' | 'capacity' | 'constraint' | 'restarts';
  /** The variable or the constraint. Null for restarts. */
  readonly name: string | null;
}

const boundNames: Readonly<Record<ModelBound['kind'], string>> = {
  macro: 'the bound of',
  clock: 'the end of the clock',
  calls: 'the number of calls of',
  inputs: 'the number of inputs of',
  capacity: 'the capacity of',
  constraint: 'the constraint',
  restarts: 'the number of restarts',
};

export function boundsText(bounds: readonly ModelBound[]): string {
  return bounds
    .map(({ kind, name }) => boundNames[kind] + (name === null ? '' : ` \`${name}\``))
    .sort()
    .join(' and ');
}

export interface Bound extends ModelBound {
  /** Those of its variable. */
  readonly slots?: ReadonlySet<number>;
  /** It is a capacity that only the model has. A real channel does have the capacity of its model. */
  readonly isOfMailboxes?: boolean;
  /** A state that a model with a wider bound has. `initial` is the start of the behaviour. May return `values`. */
  readonly widened?: (values: SlotValues, initial: SlotValues, random: Random) => SlotValues;
  /** True if the model ends a behaviour with this step. `before` is undefined for an initial state. */
  readonly excludes?: (before: State | undefined, after: State) => boolean;
}

/** By the macro of the module Resources. */
const kinds: ReadonlyMap<string | undefined, ModelBound['kind']> = new Map([
  ['Clock', 'clock'],
  ['Endpoint', 'calls'],
  ['Nested', 'calls'],
  ['InputChannel', 'inputs'],
  ['Channel', 'capacity'],
  ['TcpMailbox', 'capacity'],
  ['RelaxedMailbox', 'capacity'],
] as const);

/** The macros through which code can tell that its node has restarted. */
const outliveCrashes = new Set(['Task', 'Persistent', 'PersistentLog', 'FileSystem']);

const AMPLE_CAPACITY = 1000;

/** Draws a time after `end`. `hints` has the state and the constants. */
type Leap = (end: number, hints: readonly Value[], random: Random) => number;

export function boundsOf(model: ExecutableModel, leap: Leap = anyLeap): readonly Bound[] {
  return [
    ...ofResources(model, leap),
    ...model.constraints.map((each): Bound => ({
      kind: 'constraint',
      name: each.name,
      excludes: (_, after) => !each.holds(after),
    })),
    ...model.actionConstraints.map((each): Bound => ({
      kind: 'constraint',
      name: each.name,
      excludes: (before, after) => before !== undefined && !each.holds(before, after),
    })),
    ...ofRestarts(model),
  ];
}

function ofRestarts({ crashes }: ExecutableModel): readonly Bound[] {
  if (crashes === undefined || crashes.steps.length === 0) return [];
  const slot = crashes.historySlot;
  const widened: Bound['widened'] = (values, initial) =>
    historyIn(values[slot] as Value) === undefined ? values.with(slot, initial[slot] as Value) : values;
  return [{ kind: 'restarts', name: null, widened }];
}

/** For a model without restarts whose code could notice one: the same with one. It has the same steps, and then crashes. */
export function withRestart({
  lowered,
  parts,
  context,
  mostRestarts,
}: ExecutableModel): ExecutableModel | undefined {
  const { declarations, mappingMacros } = parts.layout;
  if (
    mostRestarts === undefined
      ? !mappingMacros.some(({ name, restart }) => restart !== undefined && outliveCrashes.has(name))
      : mostRestarts > 0
  )
    return undefined;
  // Only a durable archetype learns that its task was interrupted.
  const durable = declarations.flatMap(({ instance }) =>
    instance?.mappings.includes('Task') === true ? [instance.archetype] : [],
  );
  const request = { durable, assumptions: {}, ...lowered.restarts, most: 1 };
  const tuning = { ...lowered.tuning, profiles: false };
  return assemble({ ...lowered, tuning, restarts: request }, new Problems(), { context });
}

interface BoundedVariable {
  readonly kind: ModelBound['kind'];
  readonly arity: number;
  readonly slots: Set<number>;
  readonly overrun: MappingBodies[7];
  readonly isOfMailboxes: boolean;
}

function ofResources({ parts, engine: { machine } }: ExecutableModel, leap: Leap): readonly Bound[] {
  const { layout, population, program, spec } = parts;
  const found = new Map<ModelVariable, BoundedVariable>();
  for (const { declaration, base } of population.places) {
    const { body, instance } = layout.declarations[declaration] ?? {};
    body?.params.forEach((parameter, position) => {
      const argument = instance?.args[position];
      const macro = instance?.mappings[position];
      const overrun = program.mappings[layout.mappingMacros.findIndex(({ name }) => name === macro)]?.[7];
      const kind = kinds.get(macro) ?? (overrun && 'macro');
      const variable = layout.bySymbol.get(argument?.kind === 'variable' ? argument.variable : parameter);
      if (kind === undefined || variable === undefined) return;
      const slots = (found.get(variable)?.slots ?? new Set<number>()).add(slotOf(variable, base));
      const isOfMailboxes = kind === 'capacity' && macro !== 'Channel';
      found.set(variable, { kind, arity: parameter.arity, slots, overrun, isOfMailboxes });
    });
  }
  return [...found].map(([{ name }, { kind, arity, slots, overrun, isOfMailboxes }]) => ({
    kind,
    name,
    slots,
    isOfMailboxes,
    widened: (values, _, random) => {
      const widen = (state: Value): Value => {
        if (kind === 'clock') return later(state, [...values, ...spec.constants], random, leap);
        if (kind === 'macro' && overrun !== undefined) {
          const passed = (): Value => fieldOf(overrun(machine, { get: () => state }), 'passed');
          return random.below(2) === 0 ? state : machine.evaluate(passed, values, values);
        }
        return kind === 'capacity' ? atLeast(state, 'capacity', AMPLE_CAPACITY) : atLeast(state, 'left', 2);
      };
      const wider = values.map((value, slot) => (slots.has(slot) ? withEach(value, arity, widen) : value));
      return wider.every((value, slot) => value === values[slot]) ? values : wider;
    },
  }));
}

function withEach(whole: Value, depth: number, change: (element: Value) => Value): Value {
  if (depth === 0 || !isFunctionLike(whole)) return change(whole);
  return withResults(whole, (part) => withEach(part, depth - 1, change));
}

function numberIn(state: Value, field: string): number | undefined {
  const value = isFunctionLike(state) ? state.get(field) : undefined;
  return typeof value === 'number' ? value : undefined;
}

function atLeast(state: Value, field: string, least: number): Value {
  return (numberIn(state, field) ?? least) < least ? except(state, field, least) : state;
}

/** Sometimes moves a clock past its end. */
function later(clock: Value, hints: readonly Value[], random: Random, leap: Leap): Value {
  const end = numberIn(clock, 'end');
  if (end === undefined || random.below(2) === 0) return clock;
  const time = leap(end, hints, random);
  return time < Number.MAX_SAFE_INTEGER ? atLeast(atLeast(clock, 'now', time), 'end', time + 1) : clock;
}

/** A wait for a span of time needs a close hit, so numbers in `hints` are tried too. */
function anyLeap(end: number, hints: readonly Value[], random: Random): number {
  const deadlines = hints.filter((hint): hint is number => typeof hint === 'number' && hint > end);
  return deadlines[random.below(2 * deadlines.length)] ?? end + 100 ** random.below(7);
}
