/**
 * A model computes the initial values of all locals before any process takes a step. A host starts its processes one after
 * the other. So `variables seen = version` may see a value that no initial state has, if another process writes `version`.
 */
import { coreNodes } from '../../../compiler/internals.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

export function lateStartNotes(program: CheckedProgram): readonly Note[] {
  const texts = new Set<string>();
  for (const [declaration, { body }] of program.model.spec.layout.declarations.entries()) {
    const readers = program.processesOf(declaration);
    for (const { symbol, initial } of body.variables) {
      const reads = coreNodes(initial === undefined ? [] : [initial.value]).filter(
        (node) => node.kind === 'nestedRead',
      );
      for (const { parameter, span } of reads)
        for (const target of program.targetsOf({ symbol: parameter }, declaration)) {
          const writer = program.writersOf(target).find((one) => readers.some((reader) => reader !== one));
          if (writer === undefined || target.model === 'Dummy') continue;
          texts.add(
            `Assumed: the initial value of ${body.name}.${symbol.name} reads ${target.variable.name} (${placeTextOf(span)}) before ${program.processName(writer)} takes a step. Real processes start one after the other. Read it in the first step instead`,
          );
        }
    }
  }
  return [...texts].map((text) => note('late-start', text));
}
