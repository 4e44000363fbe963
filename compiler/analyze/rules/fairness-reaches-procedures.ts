/** A fair process is fair in the procedures that it calls. pcal.trans omits those that only a macro calls. */
import { warningAt } from '../../diagnostics/index.ts';
import { unfairProcedures } from '../../resolve/index.ts';
import { fairnessOf } from '../../syntax/index.ts';
import type { Rule } from '../analysis.ts';

export const fairnessReachesProcedures: Rule = ({ algorithm }) =>
  algorithm.processes
    .filter(({ fairness }) => fairnessOf(algorithm).ofProcess(fairness) !== 'unfair')
    .flatMap((process) =>
      unfairProcedures(process, algorithm).map((name) =>
        warningAt(
          'MP913',
          process.name.span,
          `Process ${process.name.text} is not fair in procedure ${name}, because pcal.trans overlooks calls in macros.`,
          { hint: 'Move the `call` out of the macro.' },
        ),
      ),
    );
