/**
 * A server may gather calls, and answer them together:
 *
 *     take: while (Len(waiting) < Batch) { waiting := Append(waiting, api) }
 *
 * A program takes no further call once too many are open. So this loop never ends if the settings make `Batch` larger than that.
 */
import { grouped } from '../../../compiler/internals.ts';
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import { defaultEndpointCapacity, mostPendingLines } from '../../../runtime/load-limits.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { smallestCapacityOf } from '../../model/plan/capacities.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { countersIn, resultsOf } from './counters.ts';
import { DataFlow, isComparison, isOne, operandsOf, operatorOf } from './data-flow.ts';
import { givenValuesOf } from './given-values.ts';

const enlarging: readonly unknown[] = ['Append', '\\o', '\\cup', '\\union', '@@'];

export function gatheredCallNotes(program: CheckedProgram): readonly Note[] {
  const { lowered, parts } = program.model;
  const { settings } = lowered;
  if (settings === undefined || !parts.waiting.checksProgress) return [];
  const texts = program
    .parametersWith('Endpoint')
    .flatMap((endpoint) => textsOn(program, settings, endpoint));
  return notesOfKind('large-batch', [...new Set(texts)]);
}

function textsOn(
  program: CheckedProgram,
  settings: ProgramSettings,
  endpoint: ProgramParameter,
): readonly string[] {
  const capacity = smallestCapacityOf([endpoint], settings, 'capacity', defaultEndpointCapacity);
  const room = Math.min(capacity, mostPendingLines);
  const limit = room === capacity ? 'its endpoint has the capacity' : 'run keeps at most';
  return testsOfGathered(program, endpoint).flatMap((test) => {
    const needed = givenValuesOf(program, settings).largestIn(test);
    if (needed <= room) return [];
    return `Assumed: ${endpoint.name} can keep ${grouped(needed)} calls open for the test at ${placeTextOf(test.span)}, but ${limit} ${grouped(room)}. Gather fewer, or accept this if no step waits for that many`;
  });
}

/** If the code collects calls, the comparisons of their number. Any variable that counts up by one may hold that number. */
function testsOfGathered(program: CheckedProgram, endpoint: ProgramParameter): readonly CoreArgument[] {
  const calls = callsOf(program, endpoint);
  const hasCalls = (node: CoreArgument): boolean =>
    operandsOf(node).some((operand) => calls.carries(operand));
  if (!program.expressions.some((node) => enlarging.includes(operatorOf(node)) && hasCalls(node))) return [];

  const sizes = resultsOf(
    program,
    (core) => ['Len', 'Cardinality'].includes(operatorOf(core) ?? '') && hasCalls(core),
  );
  const counters = [...countersIn(program)]
    .filter(([sum]) => operandsOf(sum).some(isOne))
    .map(([, flow]) => flow);
  const isNumber = (core: Core): boolean => [sizes, ...counters].some((flow) => flow.carries(core));
  return program.expressions.filter((node) => isComparison(node) && operandsOf(node).some(isNumber));
}

/** Follows the calls and their ids, also into records and into the keys of tables. */
function callsOf(program: CheckedProgram, endpoint: ProgramParameter): DataFlow {
  return new DataFlow(program, {
    resources: [endpoint],
    decide(core, flow) {
      if (core.kind === 'field') return (core.name === 'id' && flow.carries(core.record)) || undefined;
      const keepsAll = core.kind === 'record' || [':>', 'DOMAIN'].includes(operatorOf(core) ?? '');
      return keepsAll ? operandsOf(core).some((operand) => flow.carries(operand)) : undefined;
    },
  });
}
