/**
 * Finds out whether a process waits for a message before it sends any. A node that does not listen then never connects, so
 * nobody can reach it:
 *
 *     take: job := net[self];
 *     give: net[boss] := job + 1;
 *
 * Conditions are ignored, and a procedure counts as sending. So the answer is true only if it is certain.
 */
import type { LoweredArchetype, Step } from '../../lower/index.ts';
import { blocksOf } from '../definitions.ts';

/** @param mailboxes The archetype's parameters that are mapped to mailboxes. */
export function waitsFirst({ sections }: LoweredArchetype, mailboxes: readonly object[]): boolean {
  if (mailboxes.length === 0) return false;
  const isReceive = (step: Step): boolean => step.kind === 'read' && mailboxes.includes(step.parameter);
  const maySend = (step: Step): boolean =>
    step.kind === 'call' || (step.kind === 'write' && mailboxes.includes(step.parameter));

  const bodies = new Map(sections.map(({ label, body }) => [label, body]));
  const labels = new Set(sections.slice(0, 1).map(({ label }) => label));
  const early: Step[] = [];
  /** Collects the statements that can run without a message. True if the one after them can too. */
  const passes = (steps: readonly Step[]): boolean =>
    steps.every((step) => {
      early.push(step);
      if (step.kind === 'jump' && step.target.kind === 'section') labels.add(step.target.label);
      if (step.kind === 'jump' || isReceive(step)) return false;
      const blocks = blocksOf(step);
      // Each branch adds its statements, so all must be visited.
      return blocks.length === 0 || blocks.map(passes).includes(true);
    });
  // Iterating over a Set also visits the elements added on the way.
  for (const label of labels) passes(bodies.get(label) ?? []);
  return early.some(isReceive) && !early.some(maySend);
}
