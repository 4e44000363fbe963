/**
 * Plain PlusCal also has the labels that pcal.trans demands without need, such as one before the `return` in
 * `{ call P() }; return`. The other rules explain a missing label better, so this one waits until they are met.
 */
import { addLabel, warningAt } from '../../diagnostics/index.ts';
import { lackingLabels } from '../../resolve/index.ts';
import { headOf } from '../analysis.ts';
import type { Rule } from '../analysis.ts';
import { assignmentsAreSingle } from './assignments-are-single.ts';
import { labelsFollowJumps } from './labels-follow-jumps.ts';
import { labelsStartBodies } from './labels-start-bodies.ts';
import { labelsStartLoops } from './labels-start-loops.ts';

const labelRules = [labelsStartBodies, labelsStartLoops, labelsFollowJumps, assignmentsAreSingle];

export const labelsSuitTheTranslator: Rule = (analysis) => {
  const lacking = analysis.algorithm.dialect === 'pluscal' ? lackingLabels(analysis.algorithm) : [];
  if (lacking.length === 0 || labelRules.some((rule) => rule(analysis).length > 0)) return [];
  return lacking
    .filter(({ kind }) => kind !== 'errorStatement')
    .map((statement) =>
      warningAt('MP908', headOf(statement), 'pcal.trans requires a label before this statement.', {
        hint: 'Add a label, such as `step:`, before it.',
        fix: addLabel(statement.span),
      }),
    );
};
