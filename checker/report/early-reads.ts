/**
 * A statement reads its `ref` parameters before it evaluates its expression. So a test in the same expression does not
 * protect an index, and this fails while `owner` is 0:
 *
 *     await owner = 0 \/ fd[owner];
 *
 * The error only says that 0 is outside the domain, which the author believes to have ruled out.
 */
import { coreChildren, coreNodes, spanText, stepExpressions, stepsWithin } from '../../compiler/internals.ts';
import type { CoreArgument, Step } from '../../compiler/internals.ts';
import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { BuiltModel } from '../model/index.ts';
import type { SearchOutcome } from '../search/index.ts';
import { placeOf, placeText } from '../trace/index.ts';
import { note } from './notes.ts';
import type { Note } from './notes.ts';

const shortCircuits: readonly string[] = ['/\\', '\\/', '=>'];

/** If an index has failed in a step, names the first read of that step whose index only seems to be protected. */
export function earlyReadNotes(model: BuiltModel, { verdict }: SearchOutcome): readonly Note[] {
  if (verdict.kind !== 'error' || verdict.step === undefined) return [];
  if (!(verdict.cause instanceof TlaEvaluationError) || verdict.cause.code !== 'not-in-domain') return [];
  const statements = statementsOf(model, verdict.step);
  const skippable = coreNodes(coreNodes(statements.flatMap(stepExpressions)).flatMap(skippableOperandsOf));
  const temporaries = new Set(
    skippable.flatMap((node) => (node.kind === 'temporary' ? [node.temporary] : [])),
  );
  const read = statements
    .filter((statement) => statement.kind === 'read')
    .find(({ indices, temporary }) => indices.length > 0 && temporaries.has(temporary));
  if (read === undefined) return [];
  const text = `The step reads ${spanText(read.access)} (${placeText(placeOf(read.access))}) before it evaluates the expression around it, so a test there does not protect the index. Test it in an if statement`;
  return [note('counterexample', text)];
}

function statementsOf({ spec, steps }: BuiltModel, step: number): readonly Step[] {
  const { declarations, procedures } = spec.layout;
  const bodies = [...declarations.map(({ body }) => body), ...procedures];
  const section = bodies
    .find(({ name }) => name === steps[step]?.owner)
    ?.sections.find(({ label }) => label === steps[step]?.label);
  return stepsWithin(section?.body ?? []);
}

/** The operands that an expression may leave unevaluated. */
function skippableOperandsOf(node: CoreArgument): readonly CoreArgument[] {
  const isConditional =
    node.kind === 'if' ||
    node.kind === 'case' ||
    (node.kind === 'primitive' && shortCircuits.includes(node.operator));
  return isConditional ? coreChildren(node).slice(1) : [];
}
