import type { ModelStep } from '../../model/index.ts';
import { placeOf } from '../../trace/index.ts';
import type { SourcePosition } from '../../trace/index.ts';
import type { KnownDifference } from '../../config/assumptions.ts';
import type { LogPlace } from '../logs/log.ts';
import { placeText } from '../logs/log.ts';

export type ConformanceResult =
  /** Some behaviour of the spec explains all judged events. */
  | 'conforms'
  /** No behaviour does. */
  | 'differs'
  /** A limit prevented a verdict; see `notes`. */
  | 'undecided'
  /** There was no event to judge. */
  | 'nothing-checked';

/** A false condition or an empty set in the spec, with the values that it reads. */
export interface Condition {
  readonly text: string;
  readonly place: SourcePosition;
  readonly values: readonly { readonly name: string; readonly value: string }[];
}

/** The reason why one alternative of a step does not match an event. */
export interface Reason {
  readonly message: string;
  /** The position in the spec. */
  readonly place: SourcePosition | undefined;
  readonly condition: Condition | undefined;
  /** The choices of this alternative: `x = 3`, `branch 2 of either (line 7)`. */
  readonly choices: readonly string[];
  /** The mapping macro that disagrees with the program's resource. */
  readonly macro?: { readonly name: string; readonly place: SourcePosition } | undefined;
}

/** An event that the spec does not allow. */
export interface Difference extends LogPlace {
  readonly process: string;
  readonly label: string;
  /** The number of events that were explained at this point of the search. */
  readonly explained: number;
  /** One for each alternative, the closest first. */
  readonly reasons: readonly Reason[];
}

/** The number of committed events at a label. */
export interface LabelEvents {
  readonly process: string;
  readonly label: string;
  readonly place: SourcePosition;
  readonly events: number;
}

export interface KnownDifferenceUse extends KnownDifference {
  readonly count: number;
  readonly first: LogPlace | undefined;
}

/** The result of a validation. */
export interface ConformanceReport {
  readonly spec: string;
  readonly result: ConformanceResult;
  /** The verdict in one sentence. */
  readonly message: string;
  /** The number of explained events; equal to `judged` if the logs conform. */
  readonly events: number;
  readonly judged: number;
  /** The number of events that depend on missing ones. */
  readonly unjudged: number;
  /** The most likely culprit first, then the other stuck events at the furthest points of the search. */
  readonly differences: readonly Difference[];
  readonly knownDifferences: readonly KnownDifferenceUse[];
  readonly coverage: readonly LabelEvents[];
  /** Everything that limits the verdict. */
  readonly notes: readonly string[];
  readonly seconds: number;
}

/** An event with the step of the spec that explains it. */
export interface ExplainedEvent {
  readonly place: LogPlace;
  /** Undefined for an aborted attempt. */
  readonly step: number | undefined;
  readonly known: readonly KnownDifference[];
}

/** The result of a search, for either kind of log. */
export interface Findings extends Pick<
  ConformanceReport,
  'spec' | 'result' | 'judged' | 'unjudged' | 'differences' | 'notes' | 'seconds'
> {
  readonly explained: readonly ExplainedEvent[];
  readonly steps: readonly ModelStep[];
  readonly listed: readonly KnownDifference[];
  /** The end of some log was not read or not recorded. */
  readonly isTruncated: boolean;
}

export function reportOf(findings: Findings): ConformanceReport {
  const { spec, result, judged, unjudged, differences, notes, seconds, explained, listed } = findings;
  const knownDifferences = listed.map((entry) => {
    const uses = explained.filter(({ known }) => known.includes(entry));
    return { ...entry, count: uses.length, first: uses[0]?.place };
  });
  const coverage = coverageOf(findings);
  return {
    spec,
    result,
    message: messageOf(findings),
    events: explained.length,
    judged,
    unjudged,
    differences,
    knownDifferences,
    coverage,
    notes,
    seconds,
  };
}

/** `1 event`, `2,000 events` */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`;
}

function messageOf({
  spec,
  result,
  judged,
  unjudged,
  explained,
  isTruncated,
  differences: [first],
}: Findings): string {
  switch (result) {
    case 'nothing-checked':
      return 'Nothing was checked: the logs have no event to judge';
    case 'conforms': {
      const excused = explained.filter(({ known }) => known.length > 0).length;
      const isPartial = isTruncated || unjudged > 0;
      return (
        `${spec} has a behaviour that explains ${isPartial || judged === 1 ? '' : 'all '}${counted(judged, 'event')}` +
        (excused > 0 ? `, ${excused} of them by known differences` : '') +
        (isPartial ? '; the rest of the run was not judged' : '')
      );
    }
    case 'undecided':
      return `No verdict: ${spec} explains ${counted(explained.length, 'event')}, and a limit left the rest open`;
    case 'differs':
      return `${first === undefined ? '' : `${placeText(first)}: `}${spec} has no behaviour that explains this event`;
  }
}

function coverageOf({ steps, explained }: Findings): readonly LabelEvents[] {
  const labels = new Map<string, LabelEvents & { events: number }>();
  const byStep = steps.map(({ owner, label, span }) => {
    const entry = labels.get(`${owner}.${label}`) ?? {
      process: owner,
      label,
      place: placeOf(span),
      events: 0,
    };
    labels.set(`${owner}.${label}`, entry);
    return entry;
  });
  for (const { step = -1 } of explained) {
    const entry = byStep[step];
    if (entry !== undefined) entry.events += 1;
  }
  return [...labels.values()];
}

/** Joins the differences of several prefixes, so that each event and each reason appears once. */
export function mergedDifferences(differences: readonly Difference[]): readonly Difference[] {
  const merged = new Map<string, Difference>();
  for (const difference of differences) {
    const known = merged.get(placeText(difference)) ?? { ...difference, reasons: [] };
    const reasons = new Map(
      [...known.reasons, ...difference.reasons].map((reason) => [JSON.stringify(reason), reason]),
    );
    merged.set(placeText(difference), { ...known, reasons: [...reasons.values()] });
  }
  return [...merged.values()];
}
