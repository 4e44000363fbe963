/** Resets and recovers the variables of a node after a crash. The checker and log validation share it. */
import type { ModelLayout } from '../../../compiler/internals.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import {
  domain,
  elements,
  except,
  applyFunction,
  fail,
  isFunctionLike,
  makeSet,
  sameValue,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import { noteEnumeration } from '../../../runtime/tla/enumeration-meter.ts';
import { suggestion } from '../../config/index.ts';
import type { SlotValues } from '../model.ts';
import type { Machine, ProcessPlace } from './machine.ts';
import type { Program } from './program.ts';
import type { Crash, MappedRestart } from './references.ts';
import { restartsOf } from './references.ts';

/** A whole slot, or the element of it at `index`. */
export interface StatePart {
  readonly slot: number;
  readonly index: Value | undefined;
}

/** Undefined if there is no such element. */
export function partIn(state: SlotValues, { slot, index }: StatePart): Value | undefined {
  const whole = state[slot] as Value;
  if (index === undefined) return whole;
  return isFunctionLike(whole) ? whole.get(index) : undefined;
}

/** Does nothing if `value` is undefined. */
export function setPart(state: Value[], part: StatePart, value: Value | undefined): void {
  const { slot, index } = part;
  if (value !== undefined && value !== partIn(state, part))
    state[slot] = index === undefined ? value : except(state[slot] as Value, index, value);
}

/** A variable whose mapping macro defines its state after a particular crash. */
export interface ModelledCrash extends MappedRestart {
  /** The crash as the element at these indices meets it. */
  crashAt(indices: readonly Value[]): Crash;
  /** Caches the outcomes of a value, by its indices. Only for an operator that depends on its arguments alone. */
  readonly known?: WeakMap<object, Map<string, readonly Value[]>> | undefined;
}

/** An instance of an archetype that may read or write an element. */
export interface ElementUse {
  readonly process: number;
  readonly isWrite: boolean;
}

/** The variables that `processes` map through macros with a restart operator. `durable` are those that resume. */
export function modelledCrashes(
  { layout, program, places }: { layout: ModelLayout; program: Program; places: readonly ProcessPlace[] },
  processes: readonly number[],
  durable: readonly number[],
  usesOf: (slot: number, indices: readonly Value[]) => readonly ElementUse[],
): readonly ModelledCrash[] {
  const idsOf = (some: readonly number[]): Value => makeSet(some.map((each) => places[each]?.self as Value));
  const ids = idsOf(processes);
  const others = idsOf([...places.keys()].filter((process) => !processes.includes(process)));
  const found = new Map<string, { readonly restart: MappedRestart; readonly mappers: readonly number[] }>();
  for (const process of processes)
    for (const restart of restartsOf(places[process] as ProcessPlace, layout, program)) {
      const key = `${restart.slot} ${restart.macro}`;
      found.set(key, { restart, mappers: [...(found.get(key)?.mappers ?? []), process] });
    }
  return [...found.values()].map(({ restart, mappers }) => ({
    ...restart,
    crashAt: (indices) => {
      const uses = usesOf(restart.slot, indices);
      const users = uses.map(({ process }) => process);
      const readers = uses.filter(({ isWrite }) => !isWrite).map(({ process }) => process);
      const own = mappers.filter((process) => users.includes(process));
      const isDurable = (own.length > 0 ? own : mappers).some((process) => durable.includes(process));
      return { ids, others, users: idsOf(users), readers: idsOf(readers), durable: isDurable };
    },
  }));
}

/**
 * Every state that the restart operators allow. Their number is a product, which the enumeration meter sees before they are
 * listed. Throws TlaEvaluationError.
 */
export function afterModelledCrashes(
  machine: Machine,
  state: SlotValues,
  crashes: readonly ModelledCrash[],
): readonly SlotValues[] {
  let states = [state];
  for (const { slot, arity, after, crashAt, known } of crashes) {
    const computed = (value: Value, indices: readonly Value[], place: string): readonly Value[] => {
      if (indices.length === arity)
        return machine
          .evaluate(() => after(machine, value, indices, crashAt(indices)), state, state)
          .map((outcome) => (sameValue(outcome, value) ? value : outcome));
      let wholes = [value];
      for (const key of elements(domain(value))) {
        const old = applyFunction(value, key);
        const own = outcomes(old, [...indices, key], `${place} ${toTlaString(key)}`);
        noteEnumeration(wholes.length * own.length);
        wholes = wholes.flatMap((whole) => own.map((one) => (one === old ? whole : except(whole, key, one))));
      }
      return wholes;
    };
    const outcomes: typeof computed = (value, indices, place) => {
      if (known === undefined || typeof value !== 'object') return computed(value, indices, place);
      const byPlace = known.get(value) ?? new Map<string, readonly Value[]>();
      if (!byPlace.has(place)) known.set(value, byPlace.set(place, computed(value, indices, place)));
      return byPlace.get(place) as readonly Value[];
    };
    const { length } = states;
    states = states.flatMap((each) => {
      const values = outcomes(each[slot] as Value, [], '');
      noteEnumeration(length * values.length);
      return values.map((value) => (value === each[slot] ? each : each.with(slot, value)));
    });
  }
  return states;
}

/**
 * The state with the variables of `record`, the value of `restarts.recovery`. A restart passes its `volatile` parts, and
 * only those change. Throws TlaEvaluationError.
 */
export function recovered(
  state: SlotValues,
  record: Value,
  layout: ModelLayout,
  volatile?: readonly StatePart[],
  site?: Site,
): Value[] {
  if (!isFunctionLike(record))
    fail('not-a-record', 'The value must be a record of variables, such as [cache |-> disk].', [], site);
  const computed = state.slice();
  const shared = layout.variables.flatMap(({ name, place }) =>
    place.kind === 'shared' ? [{ name, slot: place.slot }] : [],
  );
  for (let field = 0; field < record.size; field += 1) {
    const name = String(record.keyAt(field));
    const slot = shared.find((variable) => variable.name === name)?.slot;
    if (slot === undefined) {
      const hint = suggestion(
        name,
        shared.map((variable) => variable.name),
      );
      fail('unknown-variable', `The spec has no global variable ${name}. ${hint}`, [], site);
    }
    if (isLocal(layout, slot))
      fail(
        'unknown-variable',
        `restarts.recovery names the local variable ${name}, which every start gives its initial value. ` +
          `Compute it in its declaration instead, as in "variables ${name} = disk".`,
        [],
        site,
      );
    computed[slot] = record.valueAt(field);
  }
  if (volatile === undefined) return computed;
  const result = state.slice();
  for (const part of volatile) setPart(result, part, partIn(computed, part));
  return result;
}

/** The label and the locals of an archetype with a single instance are in shared slots. */
function isLocal({ globals, declarations, bySymbol, variables }: ModelLayout, slot: number): boolean {
  const variable = variables.find(({ place }) => place.kind === 'shared' && place.slot === slot);
  const references = declarations.flatMap(({ body }) => body.params.filter(({ ref }) => ref));
  return (
    variable?.isBeside !== true &&
    [...globals.map(({ symbol }) => symbol), ...references].every(
      (symbol) => bySymbol.get(symbol) !== variable,
    )
  );
}
