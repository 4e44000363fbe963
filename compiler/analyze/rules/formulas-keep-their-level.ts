/**
 * Primed, assumed, ENABLED and substituted expressions stay within their allowed levels. `[]` and `<>` apply to actions
 * only as `[][A]_v` and `<><<A>>_v` (Specifying Systems, sections 17.2 and 16.2.4).
 */
import { errorAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import { levelOf } from '../../resolve/index.ts';
import type { ModuleAnalysis, Rule } from '../analysis.ts';
import { LevelChecker } from '../level-checker.ts';
import type { LevelProblem } from '../level-checker.ts';

export const formulasKeepTheirLevel: Rule<ModuleAnalysis> = ({ spec }) => {
  const checker = new LevelChecker(spec.bindings);
  do {
    checker.begin();
    checker.topLevel(spec.operators);
    for (const assumption of spec.assumptions)
      checker.require(
        assumption,
        levelOf.constant,
        'An assumption',
        'Move conditions on variables to an invariant or a property.',
      );
    checker.substitutions();
  } while (checker.needsAnotherPass);
  return checker.problems.map(diagnosticOf);
};

function diagnosticOf({ span, message, hint, related }: LevelProblem): Diagnostic {
  return errorAt('MP213', span, message, { hint, related });
}
