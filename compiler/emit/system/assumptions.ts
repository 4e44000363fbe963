import type { Assumption } from '../../../catalogue/resource-models.ts';
import { conjunctsOf, definitionUsedBy } from '../../lower/index.ts';
import type { Core, LoweredSpec } from '../../lower/index.ts';
import { spanText } from '../../source/index.ts';
import { constantNamesIn } from '../program/needed-constants.ts';
import { placeOf } from '../program/section-helpers.ts';
import type { Computable } from './computable.ts';

export interface AssumptionCode {
  readonly assumption: Assumption;
  readonly core: Core;
}

/** The conjuncts of the ASSUMEs. They stand apart, so that a missing constant hides no other conjunct. */
export function assumptionsOf(spec: LoweredSpec, computable: Computable): readonly AssumptionCode[] {
  const split = (core: Core, name: string | undefined, outer: readonly unknown[]): AssumptionCode[] =>
    conjunctsOf(core).flatMap((part) => {
      const used = definitionUsedBy(part);
      const { definition } = spec.operators.find(({ symbol }) => symbol === used) ?? {};
      if (definition?.kind === 'operator' && definition.params.length === 0 && !outer.includes(used))
        return split(definition.body, name ?? used?.name, [...outer, used]);
      const constants = constantNamesIn([part], spec);
      const obstacle = computable.obstacleIn(part);
      const assumption: Assumption = {
        place: placeOf(part.span),
        ...(name !== undefined && { name }),
        text: spanText(part.span).replace(/\s+/g, ' '),
        constants,
        ...(part.kind === 'primitive' &&
          ['\\in', '\\subseteq'].includes(part.operator) && { isMembership: true }),
        ...(obstacle !== undefined && { obstacle }),
      };
      return [{ assumption, core: part }];
    });
  return spec.assumptions.flatMap((core, position) =>
    split(core, spec.outline.assumptionNames[position], []),
  );
}
