/**
 * The name of a process or label stands for its action. A formula needs the id of the process instead, and the label as
 * a string. `pc` never equals any other string, so an invariant such as `pc[1] = "typo" => P` would always hold.
 */
import { closest, errorAt, nameHint, warningAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import { labelsIn } from '../../resolve/index.ts';
import { spanText } from '../../source/index.ts';
import { walk } from '../../syntax/index.ts';
import type { Expression, Name } from '../../syntax/index.ts';
import { statementLists } from '../analysis.ts';
import type { Analysis, Rule } from '../analysis.ts';

const comparisons: ReadonlySet<string> = new Set(['=', '#', '/=', '\\in', '\\notin']);

export const labelsAndProcessesAreNoValues: Rule = (analysis) => {
  const { algorithm, spec } = analysis;
  // An instance of another algorithm may have this pc in place of its own.
  const own = spec.operators.filter(({ name }) => !name.includes('!'));
  const trees = [...own.map(({ definition }) => definition.body), ...statementLists(analysis)];
  const processProblems = (use: Expression, isCompared = false): readonly Diagnostic[] => {
    const name = actionName(use, analysis);
    if (name === undefined) return [];
    const process = [...algorithm.processes, ...algorithm.instances].find(
      (one) => one.name.text === name.text || ('archetype' in one && one.archetype.text === name.text),
    );
    if (process === undefined) return [];
    const id = spanText(process.id.span);
    const isOne = process.relation === '=';
    const message = `${name.text} names the code of a process, and is not a value.`;
    const hint = isOne
      ? `Write ${id} for its id. Formulas read its locals by their names alone.`
      : `Write an element of ${id} for an id. Formulas read a local x as x[id].`;
    // TLA+ allows a comparison of actions, although hardly anyone means one.
    const symbol = analysis.symbolOf(use);
    return isCompared && symbol?.kind === 'translation' && symbol.arity === 0
      ? [warningAt('MP916', name.span, message, { hint })]
      : [errorAt('MP211', name.span, message, { hint })];
  };
  // A cheap first filter. Only a name that is unknown or belongs to the translation can be a label, a process or `pc`.
  const isSuspect = (use: Expression): boolean => {
    let inner = use;
    while (inner.kind === 'postfix' || inner.kind === 'functionApplication')
      inner = inner.kind === 'postfix' ? inner.operand : inner.function;
    return (
      inner.kind === 'application' && (analysis.symbolOf(inner)?.kind ?? 'translation') === 'translation'
    );
  };
  const hasSuspect = (node: Expression): boolean => {
    const { kind } = node;
    if (kind === 'infix')
      return comparisons.has(node.operator) && (isSuspect(node.left) || isSuspect(node.right));
    if (kind === 'fieldAccess') return isSuspect(node.record);
    return kind === 'functionApplication' && (isSuspect(node.function) || node.args.some(isSuspect));
  };
  const suspects: Expression[] = [];
  walk(trees, (node) => {
    if (hasSuspect(node as Expression)) suspects.push(node as Expression);
  });
  return suspects.flatMap((node) => {
    if (node.kind === 'fieldAccess') return processProblems(node.record);
    if (node.kind === 'functionApplication')
      return [node.function, ...node.args].flatMap((e) => processProblems(e));
    if (node.kind !== 'infix') return [];
    return [
      ...[node.left, node.right].flatMap((side) => processProblems(side, true)),
      ...labelProblems(node.left, node.right, analysis),
      ...labelProblems(node.right, node.left, analysis),
    ];
  });
};

/** The name in an expression that is only a name, if that is unknown or belongs to the translation. */
function actionName(use: Expression, { symbolOf }: Analysis): Name | undefined {
  if (use.kind !== 'application' || use.args.length + use.steps.length > 0) return undefined;
  return (symbolOf(use)?.kind ?? 'translation') === 'translation' ? use.name : undefined;
}

/** Checks the labels in `value`, if `counter` is `pc` or an element of it, primed or not. */
function labelProblems(counter: Expression, value: Expression, analysis: Analysis): readonly Diagnostic[] {
  const { algorithm, bodies, symbolOf } = analysis;
  let pc = counter;
  let id = '';
  while (pc.kind === 'postfix' || pc.kind === 'functionApplication') {
    if (pc.kind === 'functionApplication') id = pc.args.map(({ span }) => spanText(span)).join();
    pc = pc.kind === 'postfix' ? pc.operand : pc.function;
  }
  if (symbolOf(pc)?.kind !== 'translation' || symbolOf(pc)?.name !== 'pc') return [];
  const process = [...algorithm.processes, ...algorithm.instances].find(
    (one) => one.relation === '=' && /^["\d]/.test(id) && spanText(one.id.span) === id,
  );
  const owner = process && ('archetype' in process ? process.archetype : process.name).text;
  const labels = bodies
    .filter(({ kind, name }) => owner === undefined || kind === 'procedure' || name === owner)
    .flatMap(({ statements }) => labelsIn(statements).map(({ text }) => text))
    .concat('Done', 'Error');
  const named = symbolOf(value);
  const given = named?.kind === 'operator' ? named.definition.body : value;
  return (given.kind === 'setEnumeration' ? given.elements : [given]).flatMap((element) => {
    const { span } = element;
    const name = actionName(element, analysis)?.text;
    if (name !== undefined && labels.includes(name)) {
      const details = { hint: `Write "${name}" in quotes. Labels are strings.`, fix: `"${name}"` };
      return [errorAt('MP211', span, `${name} is a label, and not a value.`, details)];
    }
    if (element.kind !== 'string') return [];
    const text = element.value;
    // The translation renames a label that several bodies use, by appending `_` and more.
    if (labels.some((label) => text === label || text.startsWith(`${label}_`))) return [];
    const near = closest(text, labels);
    const whose = process === undefined ? 'The algorithm' : `Process ${process.name.text}`;
    const known = [...new Set(labels)].filter((label) => label !== 'Error').join(', ');
    const details = nameHint(near && `"${near}"`, `Use one of ${known}.`);
    return [warningAt('MP916', span, `${whose} has no label ${text}, so pc never has this value.`, details)];
  });
}
