/**
 * A step that has read a stale replica runs again, and the other nodes leave it one timeout for that. In the model it takes
 * no time. If the real one needs longer for a file or a nested archetype, busy writers on other nodes overtake it each time.
 * The host chooses both the resources and the timeout, so this is no doubt about the spec.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { accessesOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

export function replicaTurnNotes(program: CheckedProgram): readonly Note[] {
  if (program.model.parts.waiting.checksLiveness !== true) return [];
  for (const replicated of program.parametersWith('Replicated')) {
    const { declaration, variable } = replicated;
    for (const { name, sections } of program.bodiesOf(declaration))
      for (const { label, body } of sections) {
        const used = [...stepsWithin(body)]
          .flatMap(accessesOf)
          .flatMap((access) => program.targetsOf(access, declaration));
        const slow = used.find(mayBeSlow);
        if (slow === undefined || !used.includes(replicated)) continue;
        const text = `Assumed: ${slow.name} answers ${name}.${label} within the timeoutMilliseconds of ${variable.name}. Otherwise other nodes that keep writing ${variable.name} starve that step`;
        return [note('host', text)];
      }
  }
  return [];
}

/** Behind a user's macro, the host may bind any resource. */
function mayBeSlow({ model }: ProgramParameter): boolean {
  return model === undefined || model === 'FileSystem';
}
