/** Decides whether a step is a shortcut in a state, and remembers that by the parts that the step reads. */
import type { ExecutableModel } from '../executable-model.ts';
import type { ModelStep } from '../model.ts';
import { unlessStepFails } from '../model.ts';
import { stepActivity } from '../profiler.ts';
import { Decisions, UNKNOWN } from '../rows/decisions.ts';
import type { RowChange } from '../rows/observed-machine.ts';
import type { MutableRow, Row } from '../rows/row.ts';
import type { Word } from '../words/word.ts';
import type { Accesses, MailboxUses } from './accesses.ts';
import type { CrashParts } from './crash-parts.ts';
import type { Ledger } from './ledger.ts';
import { Access } from './ledger.ts';
import type { Visibility } from './visibility.ts';

/** The answer of a diagram for a step that is no shortcut. */
const NONE = 0;
/** A step with more outcomes is no shortcut. */
const MOST_OUTCOMES = 64;
/** A step that has never been a shortcut is abandoned after this many trials. */
const MOST_TRIALS = 64;

export interface Shortcut {
  readonly step: number;
  readonly process: number;
  readonly outcomes: readonly RowChange[];
  readonly usesMailbox: boolean;
  /** True if it may be taken while a crash can still come. */
  readonly survivesCrashes: boolean;
}

export interface ShortcutTools {
  readonly model: ExecutableModel;
  readonly ledger: Ledger;
  readonly accesses: Accesses;
  readonly visibility: Visibility;
  readonly crashes: CrashParts | undefined;
}

/** The result of running a step in one state. */
interface Trial extends MailboxUses {
  /** The parts that it reads or assigns to, in order. */
  readonly parts: readonly number[];
  /** Without the writes that change nothing. */
  readonly outcomes: readonly RowChange[];
}

export class Shortcuts {
  private readonly tools: ShortcutTools;
  /** The root of a step's diagram is the number of the step. */
  private readonly decisions: Decisions;
  /** Indexed by the answer of a diagram. */
  private readonly found: (Shortcut | undefined)[] = [undefined];
  /** By step. */
  private readonly trials: Int32Array;

  constructor(tools: ShortcutTools) {
    const { engine, steps } = tools.model;
    this.tools = tools;
    this.decisions = new Decisions(engine.rows.size);
    this.trials = new Int32Array(steps.length);
    steps.forEach(() => this.decisions.add());
  }

  /** The process of the step must be at its label. */
  of(step: number, row: Row): Shortcut | undefined {
    const { ledger, model } = this.tools;
    if (ledger.isAbandoned(step) || model.allowed?.[step] === false) return undefined;
    const answer = this.decisions.find(step, row, row);
    if (answer !== UNKNOWN) return this.found[answer];
    const shortcut = this.learn(step, row);
    if (((this.trials[step] as number) += 1) >= MOST_TRIALS) ledger.abandon(step);
    return shortcut;
  }

  private learn(step: number, row: Row): Shortcut | undefined {
    const { ledger, model } = this.tools;
    const { process } = model.steps[step] as ModelStep;
    const trial = this.tried(step, row);
    if (trial === undefined) return undefined;
    // The first shared part settles the matter, so the diagram ends there. That keeps it small.
    const shared = trial.parts.findIndex(
      (part) => !ledger.isPrivate(process, part, trial.accesses.get(part)?.[0] ?? Access.read),
    );
    if (shared >= 0) return this.remembered(step, trial.parts.slice(0, shared), row, undefined);
    const watched = this.watchedParts(step, trial.outcomes);
    const read = [...new Set([...trial.parts, ...(watched ?? [])])];
    const shortcut = watched && this.claimed(step, row, trial, read, watched.length > 0);
    return this.remembered(step, shortcut === undefined ? trial.parts : read, row, shortcut);
  }

  /** Undefined if the step fails, or may depend on more than it reads. */
  private tried(step: number, row: Row): Trial | undefined {
    const { model, accesses } = this.tools;
    const { machine, runner } = model.engine.trialObserver();
    const outcomes: RowChange[] = [];
    const keep = (outcome: RowChange): void =>
      void (outcomes.length <= MOST_OUTCOMES && outcomes.push(outcome));
    const { profiler } = model.parts;
    const outer = profiler?.call(stepActivity(step));
    machine.beginStep(row);
    // The search meets a failure again when it expands this state.
    const uses = unlessStepFails<MailboxUses | undefined>(undefined, () =>
      accesses.during(() => runner.observe(step, keep)),
    );
    if (outer !== undefined) profiler?.enter(outer);
    const footprint = uses && machine.footprint();
    if (uses === undefined || footprint === undefined) return undefined;
    return {
      ...uses,
      // A write that changes nothing is no write. That depends on the old word, so it counts as a read.
      parts: [...new Set([...footprint.parts, ...outcomes.flatMap(({ parts }) => parts)])],
      outcomes: outcomes.map((outcome) => changesIn(outcome, row)),
    };
  }

  /** The parts that invariants read together with the changes. Undefined if a change must not be hidden. */
  private watchedParts(step: number, outcomes: readonly RowChange[]): readonly number[] | undefined {
    const { model, visibility } = this.tools;
    const { label } = model.steps[step] as ModelStep;
    const found = outcomes.flatMap(({ parts, words }) =>
      parts.map((part, index) => visibility.readWith(label, part, words[index] as Word)),
    );
    return found.every((parts) => parts !== undefined) ? found.flat() : undefined;
  }

  private claimed(
    step: number,
    row: Row,
    { outcomes, accesses, awaited }: Trial,
    read: readonly number[],
    isWatched: boolean,
  ): Shortcut | undefined {
    const { ledger, model, crashes } = this.tools;
    const { process } = model.steps[step] as ModelStep;
    if (ledger.forbidsAll || outcomes.length === 0 || outcomes.length > MOST_OUTCOMES) return undefined;
    const written = outcomes.flatMap(({ parts }) => parts);
    const claims = read.flatMap((part) => {
      const plain = written.includes(part) ? Access.write : Access.read;
      const kinds = awaited.has(part) ? [Access.write] : (accesses.get(part) ?? [plain]);
      return kinds.map((access) => [part, access] as const);
    });
    if (!claims.every(([part, access]) => ledger.isPrivate(process, part, access))) return undefined;
    if ((isWatched && !this.mayHide(row, outcomes)) || !ledger.adopt(step)) return undefined;
    for (const [part, access] of claims) {
      if (!accesses.has(part)) ledger.note(process, part, access);
      ledger.claim(process, part, access);
    }
    for (const { words } of outcomes) for (const word of words) model.engine.rows.heap.pin(word);
    const survivesCrashes = crashes?.allows(process, read, written) ?? true;
    return { step, process, outcomes, usesMailbox: accesses.size > 0, survivesCrashes };
  }

  /** The successors are checked too, since a constraint may keep the full search from them. */
  private mayHide(row: Row, outcomes: readonly RowChange[]): boolean {
    const { model, visibility } = this.tools;
    const successors = outcomes.map(({ parts, words }) => {
      const next = row.slice() as MutableRow;
      parts.forEach((part, index) => model.engine.rows.set(next, part, words[index] as Word));
      return next;
    });
    return [row, ...successors].every((each) => visibility.mayHide(each));
  }

  private remembered(
    step: number,
    parts: readonly number[],
    row: Row,
    shortcut: Shortcut | undefined,
  ): Shortcut | undefined {
    const { decisions } = this;
    if (!decisions.hasRoom) return shortcut;
    const words = parts.map((part) => this.tools.model.engine.rows.heap.pin(row[part] as Word));
    const answer = shortcut === undefined ? NONE : this.found.push(shortcut) - 1;
    // Earlier paths may go past a part that has turned out to be shared.
    if (!decisions.learn(step, parts, words, answer)) decisions.forget(step);
    return shortcut;
  }
}

function changesIn({ parts, words, branches }: RowChange, row: Row): RowChange {
  const isChanged = (_: number, index: number): boolean => row[parts[index] as number] !== words[index];
  return { parts: parts.filter(isChanged), words: words.filter(isChanged), branches };
}
