/**
 * Numbers the branches of a section, so that a check can report those that never ran.
 *
 * The emitted code records the numbers of the branches that it takes, and the checker's report maps them back to the
 * spec. Both get the numbers from here. All branches of a statement are numbered before those nested in them:
 *
 *     if (a) {                    1
 *       either { } or { }         3, 4
 *     } else { }                  2
 */
import type { Span } from '../source/index.ts';
import type { EitherStep, IfStep, Section, Step } from './lowered-spec.ts';

export interface Branch {
  readonly statement: IfStep | EitherStep;
  /** Its position in the statement. `then` comes before `else`. */
  readonly position: number;
  /** Its first statement. Undefined for an `else` that the spec leaves out. */
  readonly opening: Span | undefined;
  /** Its steps, and those that follow the statement in the same list. */
  readonly steps: readonly Step[];
  /** The number of the enclosing branch, or 0 if there is none. */
  readonly parent: number;
}

export interface SectionBranches {
  /** Branch n is at index n - 1, because 0 stands for the whole section. */
  readonly all: readonly Branch[];
  /** The number of each statement's first branch. Its other branches have the next numbers. */
  readonly first: ReadonlyMap<Step, number>;
}

const cache = new WeakMap<Section, SectionBranches>();

export function branchesOf(section: Section): SectionBranches {
  const found = cache.get(section) ?? numberBranches(section);
  cache.set(section, found);
  return found;
}

function numberBranches({ body }: Section): SectionBranches {
  const all: Branch[] = [];
  const first = new Map<Step, number>();
  const visit = (steps: readonly Step[], parent: number): void =>
    steps.forEach((statement, index) => {
      if (statement.kind === 'bind' || statement.kind === 'choose') visit(statement.body, parent);
      if (statement.kind !== 'if' && statement.kind !== 'either') return;
      const bodies = statement.kind === 'if' ? [statement.then, statement.else] : statement.branches;
      const number = all.length + 1;
      first.set(statement, number);
      bodies.forEach((own, position) => {
        const opening = statement.openings[position];
        all.push({ statement, position, opening, steps: [...own, ...steps.slice(index + 1)], parent });
      });
      bodies.forEach((own, position) => visit(own, number + position));
    });
  visit(body, 0);
  return { all, first };
}
