/**
 * Lets a call arrive at a process that does not get to its read. The macro Endpoint creates a call only when it is read,
 * so "every call is answered" would hold for a server that has stopped reading.
 *
 * A call arrives only where it might stay unread: at a step that blocks, or in a loop that can avoid the read.
 */
import type { ModelDeclaration, ModelLayout, Section, Step } from '../../../compiler/internals.ts';
import { variableUses } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  domain,
  elements,
  isFunctionLike,
  makeRecordFromObject,
  makeTupleFrom,
  sameValue,
} from '../../../runtime/tla/index.ts';
import type { Machine } from './machine.ts';
import { MappedReference } from './reference.ts';
import type { RunnerProcess } from './runner-process.ts';

/** A parameter through which a process reads calls. */
export interface Served {
  readonly reference: MappedReference;
  readonly parameter: { readonly arity: number };
  /** True if each read has the first index `self`. */
  readonly isAtSelf: boolean;
}

export function servedBy(
  process: Pick<RunnerProcess, 'declaration' | 'references'>,
  layout: ModelLayout,
): readonly Served[] {
  const declaration = layout.declarations[process.declaration] as ModelDeclaration;
  return declaration.body.params.flatMap((parameter, position) => {
    const reference = process.references[position];
    if (!(reference instanceof MappedReference) || reference.builtIn !== 'Endpoint') return [];
    const reads = variableUses(declaration, layout, () => false).filter(
      (use) => use.parameter === parameter && !use.isWrite,
    );
    const isAtSelf = reads.every(
      ({ keys }) =>
        keys?.kind === 'set' &&
        keys.elements.every((key) => key.kind === 'name' && key.symbol.kind === 'self'),
    );
    return reads.length === 0 ? [] : [{ reference, parameter, isAtSelf }];
  });
}

/** The elements of a variable that is mapped with `arity` indices. */
export function elementsOf(
  whole: Value,
  arity: number,
): readonly (readonly [indices: readonly Value[], Value])[] {
  if (arity === 0) return [[[], whole]];
  if (!isFunctionLike(whole)) return [];
  return elements(domain(whole)).flatMap((key) =>
    elementsOf(whole.get(key) as Value, arity - 1).map(([rest, value]) => [[key, ...rest], value] as const),
  );
}

export class Callers {
  private readonly machine: Machine;
  private readonly served = new Map<
    RunnerProcess,
    readonly (Served & { readonly loops: ReadonlySet<Value> })[]
  >();
  /** The endpoints whose read the current step has reached. */
  private reached: (readonly [MappedReference, readonly Value[]])[] = [];

  constructor(machine: Machine, processes: readonly RunnerProcess[]) {
    const { layout } = machine;
    const all = processes.map((process) => [process, servedBy(process, layout)] as const);
    const slots = all.flatMap(([, served]) => served.map(({ reference }) => reference.slot));
    this.machine = machine;
    for (const [process, served] of all) {
      const { body } = layout.declarations[process.declaration] as ModelDeclaration;
      const sections = [body, ...layout.procedures].flatMap((each) => each.sections);
      this.served.set(
        process,
        served.map((one) => ({
          ...one,
          // Of a map with several readers, only that element is known to be its own.
          isAtSelf: one.isAtSelf || slots.filter((slot) => slot === one.reference.slot).length > 1,
          loops: loopsAvoiding(one, sections),
        })),
      );
    }
  }

  begin(): void {
    this.reached = [];
  }

  noteRead(reference: MappedReference, indices: readonly Value[]): void {
    if (reference.builtIn === 'Endpoint') this.reached.push([reference, indices]);
  }

  /** Call this after the last run of a step. Each result changes `machine.next`. */
  arrivals(process: RunnerProcess, isBlocked: boolean): readonly (() => void)[] {
    const label = this.machine.state[process.pcSlot] as Value;
    return (this.served.get(process) ?? []).flatMap((served) =>
      isBlocked || served.loops.has(label) ? this.changes(served, 'busy') : [],
    );
  }

  /** Call this after a run. A process that finishes rejects the calls that it has not looked at. */
  finish(process: RunnerProcess): void {
    if (this.machine.next[process.pcSlot] !== 'Done') return;
    for (const served of this.served.get(process) ?? [])
      for (const change of this.changes(served, 'done')) change();
  }

  private changes(
    { reference, parameter, isAtSelf }: Served,
    kind: 'busy' | 'done',
  ): readonly (() => void)[] {
    const { machine } = this;
    const { self } = machine;
    const accesses = makeTupleFrom([makeRecordFromObject({ kind, self })]);
    const isReached = (indices: readonly Value[]): boolean =>
      this.reached.some(
        ([other, read]) =>
          other === reference && read.every((index, at) => sameValue(index, indices[at] ?? index)),
      );
    return elementsOf(reference.whole(machine), parameter.arity).flatMap(([indices, state]) => {
      if (isAtSelf && !sameValue(indices[0] ?? self, self)) return [];
      // The read itself explains a wrong initial value.
      if (!isFunctionLike(state) || state.get('calls') === undefined) return [];
      if (kind === 'busy' && isReached(indices)) return [];
      return elements(reference.refused(machine, state, accesses)).map(
        (after) => () => reference.asReader(machine, indices, (part) => part.set(machine, after)),
      );
    });
  }
}

/** The labels to which a process may come back without a read of the parameter. Reads in procedures do not count. */
function loopsAvoiding({ parameter, isAtSelf }: Served, sections: readonly Section[]): ReadonlySet<Value> {
  const exitsOf = ({ label, body }: Section): readonly string[] => {
    const exits: string[] = [];
    const passes = (step: Step): boolean => {
      if (step.kind === 'read') return step.parameter !== parameter || parameter.arity > Number(isAtSelf);
      if (step.kind === 'bind' || step.kind === 'choose') return step.body.every(passes);
      if (step.kind === 'if' || step.kind === 'either')
        return (step.kind === 'if' ? [step.then, step.else] : step.branches)
          .map((branch) => branch.every(passes))
          .includes(true);
      if (step.kind !== 'jump' && step.kind !== 'call') return true;
      const target = step.kind === 'jump' ? step.target : step.returnTo;
      // A tail call may be a loop.
      if (target === undefined) exits.push(label);
      else if (target.kind === 'section') exits.push(target.label);
      return false;
    };
    body.every(passes);
    return exits;
  };
  const exits = new Map(sections.map((section) => [section.label, exitsOf(section)]));
  const isInLoop = (label: string): boolean => {
    const ahead = new Set(exits.get(label));
    for (const next of ahead) for (const exit of exits.get(next) ?? []) ahead.add(exit);
    return ahead.has(label);
  };
  return new Set([...exits.keys()].filter(isInLoop));
}
