/** The model changes two replicated variables in one step, but the runtime refuses such a step. */
import { deciderModels, endsPath, twoDecidersRemedy } from '../../../compiler/internals.ts';
import type { Section, Step } from '../../../compiler/internals.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { activationsOf } from './activations.ts';
import { placeTextOf } from './checked-program.ts';
import type { Access, CheckedProgram } from './checked-program.ts';

export function deciderNotes(program: CheckedProgram): readonly Note[] {
  const deciders = deciderModels.flatMap((model) => program.parametersWith(model));
  const texts = new Set<string>();
  for (const declaration of new Set(deciders.map((one) => one.declaration))) {
    const own = deciders.filter((one) => one.declaration === declaration);
    for (const { body, targets } of activationsOf(program, declaration, own))
      for (const section of body.sections) {
        const conflict = firstConflict(program, section, ({ symbol }) => targets.get(symbol)?.variable.name);
        if (conflict === undefined) continue;
        const { first, second, span } = conflict;
        texts.add(
          `Cannot run: ${body.name}.${section.label} uses the replicated variables ${first} and ${second} in one step (${placeTextOf(span)}), and a node refuses that. ${twoDecidersRemedy}`,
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
  nameOf: (access: Access) => string | undefined,
): Conflict | undefined {
  let conflict: Conflict | undefined;
  /** Returns the names of the variables on the paths that go on after the steps. */
  const visit = (steps: readonly Step[], before: readonly string[]): readonly string[] => {
    let used = before;
    for (const step of steps) {
      for (const access of program.accessesOf(step)) {
        const second = nameOf(access);
        if (second === undefined) continue;
        const first = used.find((name) => name !== second);
        if (first !== undefined) conflict ??= { first, second, span: access.span };
        used = [...used, second];
      }
      if (step.kind === 'bind' || step.kind === 'choose') used = visit(step.body, used);
      if (step.kind === 'if' || step.kind === 'either') {
        const branches = step.kind === 'if' ? [step.then, step.else] : step.branches;
        used = [...new Set(branches.flatMap((branch) => visit(branch, used)))];
      }
    }
    return endsPath(steps) ? [] : used;
  };
  visit(section.body, []);
  return conflict;
}
