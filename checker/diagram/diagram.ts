/** A run as the page draws it. Plain JSON. */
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
}

/** One event or step. */
export interface Box {
  readonly lane: number;
  readonly label: string;
  readonly kind: 'step' | 'aborted' | 'marker';
  /** The position in the log or in the spec. */
  readonly place: string;
  readonly details: readonly (readonly [name: string, value: string])[];
  /** The explanation of a failure at this box. */
  readonly problem?: string | undefined;
}

/** Connects two boxes. A dependency that is not a message comes from a shared variable or from the clocks. */
export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly isMessage: boolean;
}
