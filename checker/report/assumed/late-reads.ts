/**
 * In a model, a lazy value sees a `ref` parameter as it was when the value was built. A program reads the parameter when
 * the value is used, if it can neither compute the value at once nor copy the parameter:
 *
 *     with (old = [k \in Nat |-> balance[k]]) { balance[1] := 0; paid := old[1] }     \* pays 0 from a map of resources
 *
 * runtime/tla/late-reads.ts decides which reads are late, and the search collects them. This rule only leaves out those
 * that cannot matter.
 */
import { fileNameOf, spanText } from '../../../compiler/internals.ts';
import type { Core } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { placeOfSite } from '../../model/sites.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

type Read = Extract<Core, { kind: 'nestedRead' }>;

export function lateReadNotes(program: CheckedProgram): readonly Note[] {
  const { lateReads } = program.model;
  if (lateReads.size === 0) return [];
  const texts = program.expressions
    .filter((node) => node.kind === 'nestedRead')
    .flatMap((read) => {
      const hasCopy = lateReads.get(placeInCode(read));
      if (hasCopy === undefined) return [];
      return hasCopy ? problemsWithMap(program, read) : problemsWithoutCopy(program, read);
    });
  // The host may bind a variable, and the element that is read may be unchanged.
  return notesOfKind(program.hasSettings ? 'late-read' : 'host', [...new Set(texts)]);
}

/** A node binds an unmapped parameter to a variable, which can be copied. Only the user's code can bind a map. */
function problemsWithMap(program: CheckedProgram, read: Read): readonly string[] {
  const { settings } = program.model.lowered;
  if (settings !== undefined && settings.modulePlace === undefined) return [];
  return targetsOf(program, read)
    .filter(({ variable }) => program.mayChange(variable))
    .map(
      ({ name }) =>
        `Assumed: ${name} is bound to one variable, and not to a map of resources. With a map, the lazy value that reads ${described(read)} would see later writes. Build the value on a small finite set`,
    );
}

/** The parameter of a procedure always counts, because it may stand for a local of the caller. */
function problemsWithoutCopy(program: CheckedProgram, read: Read): readonly string[] {
  const targets = targetsOf(program, read);
  const isOfArchetype = targets.some(({ parameter }) => parameter === read.parameter);
  if (isOfArchetype && !targets.some(({ variable }) => program.mayChange(variable))) return [];
  return [
    `Assumed: the lazy initial value that reads ${described(read)} sees no later write. A program cannot compute it at once, and reads the parameter at each use. Read what you need into an earlier local, and build the value from that`,
  ];
}

function targetsOf(program: CheckedProgram, { parameter }: Read): readonly ProgramParameter[] {
  return program.parameters.filter((one) => program.symbolsOf(one).has(parameter));
}

/** Generated code names a file without its folder. */
function placeInCode({ span: { source, start } }: Read): string {
  return placeOfSite({ file: fileNameOf(source), ...source.positionAt(start) });
}

function described({ span }: Read): string {
  return `${spanText(span)} (${placeTextOf(span)})`;
}
