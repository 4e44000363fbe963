import type { SourcePosition } from '../trace/index.ts';

/** A run as the trace view draws it. Plain JSON. Values are texts in TLA+ notation, or in JSON for step logs. */
export interface Diagram {
  readonly title: string;
  readonly verdict: string;
  readonly notes: readonly string[];
  /** The names of the processes. */
  readonly lanes: readonly string[];
  /** For each lane, the first lane of the same node. Omitted if the run does not identify nodes. */
  readonly nodes?: readonly number[];
  /** From top to bottom. */
  readonly boxes: readonly Box[];
  readonly arrows: readonly Arrow[];
  /** The box at which the page opens. */
  readonly focus: number | undefined;
  /** The box `from` leads to the state of the earlier box `to`. */
  readonly loop?: { readonly from: number; readonly to: number } | undefined;
  /** The files that the boxes point to. */
  readonly sources?: readonly SourceText[] | undefined;
}

export interface SourceText {
  readonly name: string;
  readonly text: string;
}

export type Detail = readonly [name: string, value: string];

/** A part of a variable gets a new value (`=`), gains an element (`+`), loses one (`-`), or is described in words (`:`). */
export type BoxChange = readonly [path: string, sign: '=' | '+' | '-' | ':', value: string, before?: string];

/** One event or step. */
export interface Box {
  readonly lane: number;
  readonly label: string;
  readonly kind: 'step' | 'aborted' | 'marker';
  /** The position in the log or in the spec. */
  readonly place: string;
  /** Everything about the box as one list. For a box with a `state`, the view shows the fields below instead. */
  readonly details: readonly Detail[];
  /** The explanation of a failure at this box. */
  readonly problem?: string | undefined;
  /** The milliseconds since the first event of a recorded run. */
  readonly time?: number | undefined;
  /** True at the last event of a process that was killed: its log has no end, and it started again later. */
  readonly diesAfter?: true | undefined;
  /** True if the label did not run. A resource has changed while the process waits there. */
  readonly isWait?: true | undefined;
  /** The label or action in the spec. */
  readonly source?: SourcePosition | undefined;
  /** The arguments and choices of the step. A branch, and an argument given by position, have an empty name. */
  readonly args?: readonly Detail[] | undefined;
  readonly changes?: readonly BoxChange[] | undefined;
  /** The messages that the step sent and that nobody has received, each with its name and arguments. */
  readonly unread?: readonly Detail[] | undefined;
  /** The variables after the step. */
  readonly state?: readonly Detail[] | undefined;
  readonly expressions?: readonly Detail[] | undefined;
}

/** Connects two boxes. A dependency that is not a message comes from a shared variable or from the clocks. */
export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly isMessage: boolean;
  /** The type of the message, or else its fields or the variable that carried it. */
  readonly name?: string;
  /** The rest of the message, in one line. */
  readonly args?: string;
}
