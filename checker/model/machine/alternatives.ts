import type { NotedChoice } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { elements, makeRecordFromObject, sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Alternative, Offer, SlotValues, StepAlternatives } from '../model.ts';
import { unlessStepFails } from '../model.ts';
import type { Recorder } from './choice-recorder.ts';
import type { Machine } from './machine.ts';
import { sameStates } from './step-oracle.ts';

type Noted = Machine['noted'][number];

/** A choice or an access, after particular earlier choices of the same step. */
interface Fork {
  /** The alternatives with which the step can complete. */
  readonly offers: Offer[];
  /** The alternatives with which it can change nothing. A behaviour does not show whether it takes these. */
  readonly idle: Set<Alternative>;
}

/** One way through a step. */
interface Run {
  readonly next: SlotValues;
  readonly forks: readonly Fork[];
  readonly taken: readonly Alternative[];
}

/** Finds out which alternatives a step takes, and which ones it could take instead. */
export class Alternatives {
  private readonly recorder: Recorder;
  private readonly known = new Map<string, Alternative>();
  /** Accesses through a macro with `M_Fair` stand among the machine's noted choices. These are their events. */
  private readonly accesses = new WeakMap<Noted, { isRead: boolean; events: readonly Alternative[] }>();

  constructor(recorder: Recorder) {
    this.recorder = recorder;
  }

  /**
   * Returns a function from the successors of a step to their alternatives. If several runs lead to one successor, it
   * takes what any of them takes, and is offered only what all of them are. `isAllowed` selects the successors that exist.
   */
  of(
    before: SlotValues,
    step: number,
    isAllowed: (next: SlotValues) => boolean,
  ): (isWanted: (next: SlotValues) => boolean) => StepAlternatives {
    const { machine, runner } = this.recorder;
    const runs: Run[] = [];
    let previous: readonly Noted[] = [];
    machine.onAccess = (...access) => this.watch(...access);
    unlessStepFails(undefined, () =>
      runner.successorsOf(before, step, (next) => {
        if (!isAllowed(next)) return;
        // Runs come in depth-first order. This one shares its forks with the last, up to its first different choice.
        const shared = machine.noted.findIndex(
          ({ value }, at) => !sameValue(value, previous[at]?.value ?? value),
        );
        runs.push(this.run(before, step, next, runs.at(-1)?.forks.slice(0, shared + 1) ?? []));
        previous = machine.noted;
      }),
    );
    machine.onAccess = undefined;
    return (isWanted) => {
      const wanted = runs.filter(({ next }) => isWanted(next));
      const [first = [], ...others] = wanted.map(({ forks }) =>
        forks.flatMap(({ offers, idle }) => offers.filter(([one]) => !idle.has(one))),
      );
      return {
        offered: first.filter((offer) => others.every((offers) => offers.some((one) => isSame(one, offer)))),
        taken: wanted.flatMap(({ taken }) => taken),
      };
    };
  }

  private run(before: SlotValues, step: number, next: SlotValues, inherited: readonly Fork[]): Run {
    const { machine, layout } = this.recorder;
    const { noted } = machine;
    const isIdle = sameStates(before, next, layout);
    const accesses = noted.map((one) => this.accesses.get(one));
    const taken: Alternative[] = [];
    const forks = noted.map((one, at): Fork => {
      const fork = inherited[at] ?? { offers: [], idle: new Set() };
      // A branch that awaits a timer is not starved while something else keeps restarting that timer.
      const needed = accesses[at]
        ? []
        : accesses.slice(at).flatMap((later) => (later?.isRead ? later.events : []));
      for (const alternative of accesses[at]?.events ?? this.branch(step, one)) {
        const offer: Offer = [alternative, ...needed];
        taken.push(alternative);
        if (isIdle) fork.idle.add(alternative);
        else if (!fork.offers.some((other) => isSame(other, offer))) fork.offers.push(offer);
      }
      return fork;
    });
    return { next: next.slice(), forks, taken };
  }

  /** A program keeps one order of branches for each `either`, label and process. */
  private branch(step: number, { number, value }: Noted): readonly Alternative[] {
    const { kind, span, isOfMacro, isFair = false } = this.recorder.choices[number] as NotedChoice;
    if (kind !== 'either' || isOfMacro === true) return [];
    const { line } = span.source.positionAt(span.start);
    const text = `take branch ${Number(value) + 1} of the either on line ${line}`;
    return [this.one(`${step} ${number} ${text}`, { text, isFair, step })];
  }

  /** An event of a resource is the same whichever step causes it. */
  private watch(...[name, part, [, , , , , fair], written]: Parameters<NonNullable<Machine['onAccess']>>) {
    if (fair === undefined) return undefined;
    const { machine, layout } = this.recorder;
    const before = part.get(machine);
    const noted = { number: -1, value: true };
    machine.noted.push(noted);
    return (value: Value): void => {
      const kind = written ? 'write' : 'read';
      const access = makeRecordFromObject({ kind, value, self: machine.self, after: part.get(machine) });
      const events = elements(fair(machine, { get: () => before }, access)).map((event) => {
        const text = `let ${name} ${typeof event === 'string' ? event : toTlaString(event)}`;
        return this.one(text, { text, isFair: layout.fairMark !== undefined, step: undefined });
      });
      this.accesses.set(noted, { isRead: !written, events });
    };
  }

  private one(key: string, made: Alternative): Alternative {
    if (!this.known.has(key)) this.known.set(key, made);
    return this.known.get(key) as Alternative;
  }
}

function isSame(a: Offer, b: Offer): boolean {
  return a.length === b.length && a.every((one, at) => one === b[at]);
}
