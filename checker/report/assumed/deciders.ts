/** The model changes two replicated variables in one step, but the runtime refuses such a step. */
import { deciderModels, endsPath, twoDecidersRemedy } from '../../../compiler/internals.ts';
import type { Section, Step } from '../../../compiler/internals.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { Access, CheckedProgram } from './checked-program.ts';

export function deciderNotes(program: CheckedProgram): readonly Note[] {
  const deciders = deciderModels.flatMap((model) => program.parametersWith(model));
  const texts = new Set<string>();
  for (const declaration of new Set(deciders.map((one) => one.declaration))) {
    const namesOf = (access: Access): readonly string[] =>
      program
        .targetsOf(access, declaration)
        .flatMap((target) => (deciders.includes(target) ? [target.variable.name] : []));
    for (const { name, sections } of program.bodiesOf(declaration))
      for (const section of sections) {
        const conflict = firstConflict(program, section, namesOf);
        if (conflict === undefined) continue;
        const { first, second, span } = conflict;
        texts.add(
          `Cannot run: ${name}.${section.label} uses the replicated variables ${first} and ${second} in one step (${placeTextOf(span)}), and a node refuses that. ${twoDecidersRemedy}`,
        );
      }
  }
  return [...texts].map((text) => note('two-deciders', text));
}

interface Conflict extends Pick<Access, 'span'> {
  readonly first: string;
  readonly second: string;
}

/** Two accesses on one path through the section that reach different variables. Separate branches may use one each. */
function firstConflict(
  program: CheckedProgram,
  section: Section,
  namesOf: (access: Access) => readonly string[],
): Conflict | undefined {
  let conflict: Conflict | undefined;
  const compare = (earlier: Access, later: Access): void => {
    // One parameter of a procedure stands for one variable in each call.
    if (earlier.symbol === later.symbol) return;
    for (const first of namesOf(earlier))
      for (const second of namesOf(later))
        if (first !== second) conflict ??= { first, second, span: later.span };
  };
  /** Returns the accesses on the paths that go on after the steps. */
  const visit = (steps: readonly Step[], before: readonly Access[]): readonly Access[] => {
    let accesses = before;
    for (const step of steps) {
      for (const access of program.accessesOf(step).filter((one) => namesOf(one).length > 0)) {
        for (const earlier of accesses) compare(earlier, access);
        accesses = [...accesses, access];
      }
      if (step.kind === 'bind' || step.kind === 'choose') accesses = visit(step.body, accesses);
      if (step.kind === 'if' || step.kind === 'either') {
        const branches = step.kind === 'if' ? [step.then, step.else] : step.branches;
        accesses = [...new Set(branches.flatMap((branch) => visit(branch, accesses)))];
      }
    }
    return endsPath(steps) ? [] : accesses;
  };
  visit(section.body, []);
  return conflict;
}
