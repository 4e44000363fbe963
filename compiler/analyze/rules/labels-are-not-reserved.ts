/** No label is called `Done` or `Error` (MP305), because `pc` uses those values for a body that has ended. */
import { errorAt } from '../../diagnostics/index.ts';
import { allStatements } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

/** A process ends at `Done`. A procedure that fails to return ends at `Error`. */
export const impliedLabels: readonly string[] = ['Done', 'Error'];

export const labelsAreNotReserved: Rule = ({ bodies }) =>
  bodies.flatMap((body) =>
    allStatements(body.statements).flatMap(({ label }) =>
      label === undefined || !impliedLabels.includes(label.name.text)
        ? []
        : [
            errorAt(
              'MP305',
              label.name.span,
              `${label.name.text} is reserved and cannot be used as a label.`,
              {
                hint: 'Choose another name.',
              },
            ),
          ],
    ),
  );
