/** Numbers the branches of a section, so that a check can tell which ones ran. */
import type { Span } from '../source/index.ts';
import type { EitherStep, IfStep, Section, Step } from './lowered-spec.ts';

export interface Branch {
  readonly statement: IfStep | EitherStep;
  /** Its position in the statement. `then` comes before `else`. */
  readonly position: number;
  /** Its first statement. Undefined for an `else` that is left out. */
  readonly opening: Span | undefined;
  /** Its steps, and those that follow the statement in the same list. */
  readonly steps: readonly Step[];
  /** The number of the branch around it. */
  readonly parent: number;
}

export interface SectionBranches {
  /** Branch n is at index n - 1, because 0 stands for the whole section. */
  readonly all: readonly Branch[];
  /** The number of each statement's first branch. Its others follow. */
  readonly first: ReadonlyMap<Step, number>;
}

const known = new WeakMap<Section, SectionBranches>();

export function branchesOf(section: Section): SectionBranches {
  const found = known.get(section) ?? numbered(section);
  known.set(section, found);
  return found;
}

function numbered({ body }: Section): SectionBranches {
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
