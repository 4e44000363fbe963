import type { ModelVariable } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaAssertionError, TlaEvaluationError, sameValue } from '../../../runtime/tla/index.ts';
import type { ExecutableModel } from '../executable-model.ts';
import { ownersAmong } from '../machine/machine.ts';
import { StepFailure } from '../model.ts';
import type { Row } from '../rows/row.ts';
import { unpack } from '../words/packing.ts';
import type { Word } from '../words/word.ts';
import type { Ledger } from './ledger.ts';
import type { Watcher } from './sight.ts';
import { isReadBy } from './sight.ts';

export function isFailureOfSpec(error: unknown): boolean {
  return [TlaEvaluationError, TlaAssertionError, StepFailure].some((kind) => error instanceof kind);
}

/** A part of a row, as a formula knows it. */
interface Element {
  readonly part: number;
  readonly variable: string;
  /** Undefined for the part that holds the whole variable, unless that is split. */
  readonly key: Value | undefined;
}

/** Tells which formulas see a change of a row, and checks the invariants in the states that the search will not see. */
export class Visibility {
  private readonly model: ExecutableModel;
  private readonly watchers: readonly Watcher[];
  private readonly ledger: Ledger;
  private readonly elements: ReadonlyMap<number, Element>;
  /** By part: the watchers that read it, with the parts of their instances that do. */
  private readonly readers = new Map<number, readonly (readonly [Watcher, readonly number[]])[]>();

  constructor(model: ExecutableModel, watchers: readonly Watcher[], ledger: Ledger) {
    this.model = model;
    this.watchers = watchers;
    this.ledger = ledger;
    const elements = model.parts.layout.variables.flatMap((variable) => this.elementsOf(variable));
    this.elements = new Map(elements.map((element) => [element.part, element]));
  }

  /**
   * The parts that invariants read together with one that a step from `label` changes. Empty if no formula sees the
   * change, and undefined if it must not be hidden.
   */
  readWith(label: string, part: number, word: Word): readonly number[] | undefined {
    const isPc = this.elements.get(part)?.variable === 'pc';
    const next = isPc ? (unpack(this.model.engine.rows.heap, word) as string) : label;
    const isAlike = (labels: readonly string[]): boolean => labels.includes(label) === labels.includes(next);
    const seeing = this.readersOf(part).filter(
      ([{ labelSets }]) => !isPc || labelSets?.every(isAlike) !== true,
    );
    const mayHide = seeing.every(([{ isCheckable }]) => isCheckable && !this.ledger.showsAll);
    return mayHide ? seeing.flatMap(([, parts]) => parts) : undefined;
  }

  /** False if an invariant fails. The search must then start again, to find out whether it reaches such a state. */
  mayHide(row: Row): boolean {
    try {
      if (this.model.invariants.every((invariant) => invariant.holds(row))) return true;
    } catch (error) {
      if (!isFailureOfSpec(error)) throw error;
    }
    this.ledger.showAll();
    return false;
  }

  private readersOf(part: number): readonly (readonly [Watcher, readonly number[]])[] {
    const element = this.elements.get(part);
    if (element === undefined) return [];
    const readers =
      this.readers.get(part) ??
      this.watchers
        .filter((watcher) => isReadBy(watcher, element.variable))
        .map((watcher) => [watcher, this.partsOfInstances(watcher, element)] as const);
    this.readers.set(part, readers);
    return readers;
  }

  private partsOfInstances({ whole, indexed }: Watcher, changed: Element): readonly number[] {
    const instance = whole.has(changed.variable) ? undefined : changed.key;
    const isRead = ({ variable, key }: Element): boolean =>
      whole.has(variable) ||
      (indexed.has(variable) && (instance === undefined || key === undefined || sameValue(key, instance)));
    return [...this.elements.values()].filter(isRead).map(({ part }) => part);
  }

  private elementsOf(variable: ModelVariable): readonly Element[] {
    const { rows } = this.model.engine;
    const { name, place } = variable;
    if (place.kind !== 'shared')
      return ownersAmong(variable, this.model.parts.population.places).flatMap(({ slot, self }) =>
        rows.partsOf(slot).map((part) => ({ part, variable: name, key: self })),
      );
    const keys = [undefined, ...rows.keysOf(place.slot)];
    return rows.partsOf(place.slot).map((part, index) => ({ part, variable: name, key: keys[index] }));
  }
}
