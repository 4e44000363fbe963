/** The branches that a step takes. `branchesOf` in the compiler numbers them. */
import type { LoweredArchetype, ModelLayout, Span } from '../../compiler/internals.ts';
import { modelSections, stepsWithin } from '../../compiler/internals.ts';

/** A set with one bit for each branch. It is a number while V8 can hold that without an object. */
export type Branches = number | bigint;

/** The step ran, and met no choice of branches. */
export const RAN = 1;
/** The successor is attributed to a step whose code did not run to its end. */
export const DID_NOT_RUN = 0;

const SMALL_BITS = 30;

export function withBranch(branches: Branches, branch: number): Branches {
  if (typeof branches === 'number' && branch < SMALL_BITS) return branches | (1 << branch);
  return BigInt(branches) | (1n << BigInt(branch));
}

export function hasBranch(branches: bigint, branch: number): boolean {
  return ((branches >> BigInt(branch)) & 1n) === 1n;
}

/** The calls of a procedure, by the label to which they return. */
export type Callers = ReadonlyMap<string, Span>;

const known = new WeakMap<LoweredArchetype, Callers>();

/**
 * A bound may cut off one call of a procedure and not another, as with two pauses for Retry. So the bits of its sections
 * are repeated for each of these callers. Empty if there is just one, or if the body is given no resource.
 */
export function callersOf(body: LoweredArchetype, layout: ModelLayout): Callers {
  const isGivenResources = body.kind === 'procedure' && body.params.some(({ ref }) => ref);
  const calls = known.get(body) ?? (isGivenResources ? callsOf(body, layout) : undefined);
  const callers = calls !== undefined && calls.size > 1 ? calls : new Map<string, Span>();
  known.set(body, callers);
  return callers;
}

export function callsOf({ name }: LoweredArchetype, layout: ModelLayout): Callers {
  const calls = new Map<string, Span>();
  const callees = new Set([name]);
  for (const callee of callees)
    for (const { body, section } of modelSections(layout))
      for (const step of stepsWithin(section.body)) {
        if (step.kind !== 'call' || step.procedure !== callee) continue;
        if (step.returnTo === undefined) callees.add(body.name);
        else calls.set(step.returnTo.kind === 'section' ? step.returnTo.label : 'Done', step.span);
      }
  return calls;
}
