import { toTlaString } from '../../runtime/tla/index.ts';
import { argumentsOf, boxChanges, mailboxChanges } from '../diagram/index.ts';
import type { BoxChange, SpecIndex } from '../diagram/index.ts';
import { NOBODY, unlessStepFails } from '../model/index.ts';
import type { BuiltModel, ModelStep } from '../model/index.ts';
import type { WaitingProcess } from '../model/machine/explanation.ts';
import { Reasons } from '../model/reasons/reasons.ts';
import type { ValueModel } from '../model/value-model.ts';
import { explainedProcess } from '../report/explain.ts';
import {
  differences,
  placeOf,
  placeText,
  stepName,
  stepOf,
  variableText,
  variablesIn,
} from '../trace/index.ts';
import type { BlockedStep, EnabledStep, OfferedMove, Steps } from './protocol.ts';
import type { Moves, Position, Walker } from './walker.ts';

/** Lists the enabled steps of a state with their moves, and the false guards of the others. */
export class StepLister {
  private readonly model: BuiltModel;
  private readonly index: SpecIndex;
  private reasons: Reasons | undefined;
  private values: ValueModel | undefined;

  constructor(model: BuiltModel, index: SpecIndex) {
    this.index = index;
    this.model = model;
  }

  list(walker: Walker, position: Position | undefined, most: number): Steps {
    const moves = walker.movesAfter(position);
    if (position === undefined)
      return { enabled: this.initial(walker, moves, most), blocked: [], isTerminated: false };
    return walker.leaving(position, () => ({
      enabled: this.enabled(walker, position, moves, most),
      blocked: this.blocked(position, moves),
      isTerminated: this.model.isTerminated(position.state),
    }));
  }

  /** `Client(1) request`, or `Send(2)` for an instance of an action. */
  nameOf(step: number): string {
    const { process, label } = this.model.steps[step] as ModelStep;
    if (process !== NOBODY)
      return this.model.processes.length > 1 ? `${this.processOf(step)} ${label}` : label;
    const elements = (this.values ??= this.model.newValueModel()).elementsOf(step);
    return elements.length === 0 ? label : `${label}(${elements.map(toTlaString).join(', ')})`;
  }

  private processOf(step: number): string {
    const process = this.model.processes[(this.model.steps[step] as ModelStep).process];
    return process === undefined ? '' : stepName({ process: process.name, self: process.self });
  }

  /** An initial state is described by the variables in which the listed ones differ. */
  private initial(walker: Walker, { positions }: Moves, most: number): readonly EnabledStep[] {
    const { model } = this;
    const listed = positions.slice(0, most);
    const states = listed.map(({ state }) =>
      [...variablesIn(model, state)].map(([name, value]): BoxChange => [
        name,
        '=',
        variableText(name, value),
      ]),
    );
    const varying = (states[0] ?? []).map(([, , text], at) =>
      states.some((state) => state[at]?.[2] !== text),
    );
    const moves = listed.map((position, index): OfferedMove => {
      const changes = (states[index] ?? []).filter((_, at) => listed.length === 1 || varying[at]);
      return { index, id: walker.idOf(position), args: [], changes, excludedBy: walker.excludedBy(position) };
    });
    const source = model.initialSpan && placeOf(model.initialSpan);
    return positions.length === 0
      ? []
      : [{ process: '', label: 'Init', source, count: positions.length, moves, failure: undefined }];
  }

  private enabled(
    walker: Walker,
    { state: before }: Position,
    { positions, failures }: Moves,
    most: number,
  ): readonly EnabledStep[] {
    const { model } = this;
    // The instances of an action are one entry.
    const groups = new Map<string, { step: number; moves: Position[]; failure?: string }>();
    const groupOf = (step: number): NonNullable<ReturnType<typeof groups.get>> => {
      const { process, label, span } = model.steps[step] as ModelStep;
      const key = `${process} ${label} ${span.start}`;
      const group = groups.get(key) ?? { step, moves: [] };
      groups.set(key, group);
      return group;
    };
    for (const position of positions) groupOf(position.step).moves.push(position);
    for (const [step, failure] of failures) groupOf(step).failure ??= failure;
    const values = variablesIn(model, before);
    const about = (move: Position): Pick<OfferedMove, 'args' | 'isWait'> => {
      const step = stepOf(model, move.step, { before, after: move.state });
      return { args: argumentsOf(step), isWait: step.isWait };
    };
    const offer = (move: Position): OfferedMove => ({
      index: move.index,
      id: walker.idOf(move),
      ...about(move),
      changes: differences(values, variablesIn(model, move.state)).flatMap(
        (change) =>
          mailboxChanges(change, model.steps[move.step]?.fault !== undefined, this.index) ??
          boxChanges(change),
      ),
      excludedBy: walker.excludedBy(move),
    });
    return [...groups.values()].map(({ step, moves, failure }) => {
      const { label, span, fault } = model.steps[step] as ModelStep;
      const source = fault === undefined ? placeOf(span) : undefined;
      const listed = moves.slice(0, most).map(offer);
      return { process: this.processOf(step), label, source, count: moves.length, moves: listed, failure };
    });
  }

  private blocked({ state }: Position, { positions, failures }: Moves): readonly BlockedStep[] {
    const { model } = this;
    const taken = new Set([...positions.map(({ step }) => step), ...failures.keys()]);
    const actions = model.steps.flatMap(
      ({ process, fault, isForFailures }, step): readonly WaitingProcess[] => {
        if (process !== NOBODY || fault !== undefined || isForFailures === true || taken.has(step)) return [];
        const span = unlessStepFails(undefined, () => model.falseGuard?.(state, [step]));
        return [
          {
            step,
            waits: span === undefined ? [] : [{ kind: 'await', attempts: 1, span, value: false, values: [] }],
          },
        ];
      },
    );
    if (model.processes.length > 0) this.reasons ??= Reasons.of(model.spec);
    const processes = this.reasons?.waitingIn(model.valuesOf(state)) ?? [];
    const groups = new Map<string, BlockedStep & { names: string[] }>();
    for (const waiting of [...processes.filter(({ step }) => !taken.has(step)), ...actions]) {
      const { label, place, waitsFor } = explainedProcess(model, waiting);
      const key = [
        label,
        ...[{ place }, ...waitsFor].map((part) => placeText(part.place)),
        ...waitsFor.map(({ access, text }) => access && text),
      ].join(' ');
      const group = groups.get(key) ?? { names: [], place, waitsFor };
      group.names.push(this.nameOf(waiting.step));
      groups.set(key, group);
    }
    return [...groups.values()];
  }
}
