/**
 * `ToString` shows how a set was built, as in TLC: equal sets may print as `1..3` or as `{1, 2, 3}`. A model keeps one form
 * for equal sets, so it forgets that. A program remembers it, unless the set passes through a mailbox or a disk.
 *
 *     variables free = 1..3;  { name: out := ToString(free) }      \* "{1, 2, 3}" in the model, "1..3" in a run
 *
 * This rule finds a `ToString` whose operand may get such a set from a variable.
 */
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, operandsOf, operatorOf } from './data-flow.ts';
import { toKey } from './paths.ts';

/** The expressions whose result prints as its construction. The `DOMAIN` of a sequence is an interval. */
const unlistedKinds: readonly unknown[] = ['product', 'functionSet', 'recordSet'];
const unlistedOperators: readonly unknown[] = ['..', 'SUBSET', 'DOMAIN', 'kSubset'];
/** These may return an operand as it is, as in `(1..3) \ {}`. */
const keepingOperators: readonly unknown[] = ['\\cup', '\\cap', '\\', 'UNION'];

export function setTextNotes(program: CheckedProgram): readonly Note[] {
  const operands = program.expressions
    .filter((node) => operatorOf(node) === 'ToString')
    .flatMap(operandsOf)
    .filter((operand) => !isUnlisted(operand) && program.unfoldings.nodesBehind([operand]).some(isFromState));
  if (operands.length === 0) return [];

  const forms = new DataFlow(program, {
    // The form of a set is like the key of a table: it stays with the whole, and no element has it.
    place: [toKey],
    followsInitialValues: true,
    decide: (core, flow) =>
      isUnlisted(core) ||
      (keepingOperators.includes(operatorOf(core)) &&
        operandsOf(core).some((one) => flow.carriesInKey(one))) ||
      undefined,
  });
  const operand = operands.find(
    (one) => forms.carries(one) || forms.carriesInKey(one) || forms.carriesInField(one),
  );
  if (operand === undefined) return [];
  return [
    note(
      program.hasSettings ? 'set-text' : 'host',
      `Assumed: nothing depends on how the ToString at ${placeTextOf(operand.span)} writes a stored set. The model lists its elements, as in {1, 2, 3}, but a program may write 1..3. List the set first, with {x : x \\in S}`,
    ),
  ];
}

function isUnlisted(core: Core): boolean {
  return unlistedKinds.includes(core.kind) || unlistedOperators.includes(operatorOf(core));
}

function isFromState(node: CoreArgument): boolean {
  return (
    node.kind === 'nestedRead' ||
    node.kind === 'temporary' ||
    (node.kind === 'name' && node.symbol.kind !== 'constant')
  );
}
