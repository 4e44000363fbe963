/** Decides whether a step is a shortcut in a state, and remembers that by the parts that the step reads. */
import type { Value } from '../../../runtime/tla/index.ts';
import type { ModelStep } from '../model.ts';
import { StepFailure } from '../model.ts';
import { Decisions, UNKNOWN } from '../rows/decisions.ts';
import type { RowLayout } from '../rows/index.ts';
import type { Outcome } from '../rows/observed-machine.ts';
import type { StepObservation } from '../rows/remembered-steps.ts';
import type { Row } from '../rows/row.ts';
import { unpack } from '../words/packing.ts';
import type { Word } from '../words/word.ts';
import type { CrashParts } from './crash-parts.ts';
import type { Ledger } from './ledger.ts';
import { READ, WRITE } from './ledger.ts';

/** The answer of a diagram for a step that is no shortcut. */
const NONE = 0;
/** A step with more outcomes is no shortcut. */
const MOST_OUTCOMES = 64;

export interface Shortcut {
  readonly outcomes: readonly Outcome[];
  /** True if it may be taken while a crash can still come. */
  readonly survivesCrashes: boolean;
}

export interface ShortcutTools {
  readonly rows: RowLayout;
  readonly steps: readonly ModelStep[];
  readonly ledger: Ledger;
  readonly crashes: CrashParts | undefined;
  /** Its machine is used by nothing else, since other steps are under way. It does not print. */
  readonly observer: StepObservation['observer'];
  /** True if a formula can see that a step from this label writes the value to the part. */
  isVisible(label: string, part: number, value: () => Value): boolean;
}

export class Shortcuts {
  private readonly tools: ShortcutTools;
  /** The root of a step's diagram is the number of the step. */
  private readonly decisions: Decisions;
  /** Indexed by the answer of a diagram. */
  private readonly found: (Shortcut | undefined)[] = [undefined];

  constructor(tools: ShortcutTools) {
    this.tools = tools;
    this.decisions = new Decisions(tools.rows.size);
    tools.steps.forEach(() => this.decisions.add());
  }

  /** The process of the step must be at its label. */
  of(step: number, row: Row): Shortcut | undefined {
    const answer = this.decisions.find(step, row, row);
    return answer === UNKNOWN ? this.learn(step, row) : this.found[answer];
  }

  private learn(step: number, row: Row): Shortcut | undefined {
    const { ledger, observer, rows, steps } = this.tools;
    const { process } = steps[step] as ModelStep;
    const { machine, runner } = observer();
    const outcomes: Outcome[] = [];
    machine.beginStep(row);
    try {
      runner.observe(step, (outcome) => void (outcomes.length <= MOST_OUTCOMES && outcomes.push(outcome)));
    } catch (error) {
      // The search meets the failure again when it expands this state.
      if (error instanceof StepFailure) return undefined;
      throw error;
    }
    const footprint = machine.footprint();
    if (footprint === undefined) return undefined;
    // A write that changes nothing is no write. That depends on the old word, so it counts as a read.
    const parts = [...new Set([...footprint.parts, ...outcomes.flatMap((outcome) => outcome.parts)])];
    // The first shared part settles the matter, so the diagram ends there. That keeps it small.
    const shared = parts.findIndex((part) => !ledger.isPrivate(process, part, READ));
    const read = shared < 0 ? parts : parts.slice(0, shared);
    const changes = outcomes.map((outcome) => changesIn(outcome, row));
    const shortcut = shared < 0 ? this.claimed(step, read, changes) : undefined;
    if (!this.decisions.hasRoom) return shortcut;
    const words = read.map((part) => rows.heap.pin(row[part] as Word));
    const answer = shortcut === undefined ? NONE : this.found.push(shortcut) - 1;
    // Earlier paths may go past a part that has turned out to be shared.
    if (!this.decisions.learn(step, read, words, answer)) this.decisions.forget(step);
    return shortcut;
  }

  private claimed(step: number, read: readonly number[], outcomes: readonly Outcome[]): Shortcut | undefined {
    const { ledger, rows, steps, crashes, isVisible } = this.tools;
    const { process, label } = steps[step] as ModelStep;
    const isHidden = ({ parts, words }: Outcome): boolean =>
      parts.every(
        (part, index) =>
          ledger.isPrivate(process, part, WRITE) &&
          !isVisible(label, part, () => unpack(rows.heap, words[index] as Word)),
      );
    if (ledger.forbidsAll || outcomes.length === 0 || outcomes.length > MOST_OUTCOMES) return undefined;
    if (!outcomes.every(isHidden)) return undefined;
    const written = outcomes.flatMap(({ parts }) => parts);
    for (const part of read) ledger.claim(process, part, READ);
    for (const part of written) ledger.claim(process, part, WRITE);
    for (const { words } of outcomes) for (const word of words) rows.heap.pin(word);
    return { outcomes, survivesCrashes: crashes?.allows(process, read, written) ?? true };
  }
}

function changesIn({ parts, words }: Outcome, row: Row): Outcome {
  const isChanged = (_: number, index: number): boolean => row[parts[index] as number] !== words[index];
  return { parts: parts.filter(isChanged), words: words.filter(isChanged) };
}
