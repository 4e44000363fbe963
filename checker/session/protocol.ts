/**
 * The messages between the explorer's view and its session, in plain JSON. Every request names the state that it is
 * about, so a new session can take over at any time. To stop an endless evaluation, end the session's thread.
 */
import type { BoxChange, Detail, PackedDiagram, SourceText } from '../diagram/index.ts';
import type { ExplainedProcess } from '../report/explanation.ts';
import type { CheckResult } from '../report/report.ts';
import type { PathEnd, SourcePosition } from '../trace/index.ts';

/** A behaviour: the index of an initial state, and then of each move. The empty route lies before the initial states. */
export type Route = readonly number[];

export type SessionRequest =
  | { readonly kind: 'open' }
  /** Draws a behaviour as far as it fits the spec. `finding` is the one whose counterexample this is. */
  | {
      readonly kind: 'trace';
      readonly path: Route;
      readonly expressions: readonly string[];
      readonly finding?: Finding | undefined;
    }
  /** Lists the steps after a behaviour, each with up to `most` moves. */
  | { readonly kind: 'steps'; readonly path: Route; readonly most: number }
  /** Checks all behaviours that begin with this one. */
  | { readonly kind: 'check'; readonly path: Route }
  /** Follows the text of a trace file, as `check --replay` does. */
  | { readonly kind: 'replay'; readonly trace: string }
  | { readonly kind: 'graph'; readonly path: Route };

/** The reply to each kind of request, unless it fails. */
export interface Answers {
  readonly open: { readonly kind: 'opened'; readonly name: string; readonly sources: readonly SourceText[] };
  readonly trace: {
    readonly kind: 'traced';
    /** The part of the requested route that fits. */
    readonly path: Route;
    readonly diagram: PackedDiagram;
    /** For each state, the id of its node in a graph. */
    readonly ids: readonly string[];
  };
  readonly steps: { readonly kind: 'listed' } & Steps;
  readonly check: { readonly kind: 'checked'; readonly finding: Finding };
  readonly replay: Answers['check'];
  readonly graph: { readonly kind: 'drawn'; readonly graph: Graph };
}

/** Each request gets any number of `progress` replies, and then one other. */
export type SessionReply =
  | Answers[keyof Answers]
  | { readonly kind: 'progress'; readonly distinct: number; readonly depth: number }
  | { readonly kind: 'failed'; readonly message: string };

/** The data in the page of `mpcal-ts explore`. */
export interface ExplorerPage {
  readonly title: string;
  /** Counts the edits of the spec. The server refuses a page that shows an earlier text. */
  readonly version: number;
  readonly check: boolean;
  readonly replay: string | undefined;
}

/** From the view in VS Code to the extension. `connection` numbers the view's sessions. */
export type PanelRequest =
  | { readonly kind: 'ask'; readonly connection: number; readonly request: SessionRequest }
  | { readonly kind: 'stop' }
  | { readonly kind: 'source'; readonly place: SourcePosition };

export type PanelReply =
  | { readonly kind: 'reply'; readonly connection: number; readonly reply: SessionReply }
  | { readonly kind: 'edited' };

export interface Steps {
  readonly enabled: readonly EnabledStep[];
  readonly blocked: readonly BlockedStep[];
  /** True if every process is done. */
  readonly isTerminated: boolean;
}

/** One label of one process, one action, or the initial predicate. */
export interface EnabledStep {
  /** Empty for an action. */
  readonly process: string;
  readonly label: string;
  readonly source: SourcePosition | undefined;
  /** The number of moves, including those that are not listed. */
  readonly count: number;
  readonly moves: readonly OfferedMove[];
  /** The error with which a further branch of the step fails. */
  readonly failure: string | undefined;
}

/** One way to take a step. */
export interface OfferedMove {
  /** Append this to the route to take the move. */
  readonly index: number;
  /** The id of the state that it leads to. */
  readonly id: string;
  /** See `Box`. */
  readonly isWait?: true | undefined;
  readonly args: readonly Detail[];
  readonly changes: readonly BoxChange[];
  /** The constraint that keeps a search from going this way. */
  readonly excludedBy: string | undefined;
}

/** Processes or instances of an action that the same guards disable. The values are those of the first. */
export interface BlockedStep extends Pick<ExplainedProcess, 'place' | 'waitsFor'> {
  readonly names: readonly string[];
}

export interface Finding {
  readonly result: CheckResult;
  /** One line, and any explanation below it. */
  readonly verdict: string;
  /** The size of the search, caveats, and the spec's output. */
  readonly notes: readonly string[];
  /** The counterexample, from an initial state. */
  readonly path: Route | undefined;
  readonly end: PathEnd | undefined;
  /** For a lasso: the route with the step that closes the loop, so that a link shows the loop too. */
  readonly closedPath?: Route | undefined;
}

/** States and steps with their layout, in pixels. */
export interface Graph {
  /** False if the model is too large, so that the graph has only the states just after the requested one. */
  readonly isWhole: boolean;
  /** True if the states are too large for their nodes, which then list the changes of the step that led there. */
  readonly showsChanges: boolean;
  readonly width: number;
  readonly height: number;
  readonly nodes: readonly GraphNode[];
  readonly edges: readonly GraphEdge[];
}

export interface GraphNode {
  readonly id: string;
  readonly path: Route;
  /** The variables that differ between the states of the graph, or the changes. */
  readonly lines: readonly string[];
  /** A violated invariant, a failing step or a deadlock. */
  readonly problem: string | undefined;
  /** True if some successors are not drawn. */
  readonly isCut: boolean;
  /** The centre. */
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface GraphEdge {
  readonly from: string;
  readonly to: string;
  readonly label: string;
  /** True if it leads to a state that is no deeper. */
  readonly isMinor: boolean;
  /** True if the layout has left room for the label. */
  readonly isNamed: boolean;
  /** The centre of the label. */
  readonly x: number;
  readonly y: number;
  readonly points: readonly { readonly x: number; readonly y: number }[];
}
