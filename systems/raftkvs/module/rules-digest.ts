/**
 * The rules of a module are the part of its spec that turns log entries into data: the expressions that compute a new
 * state machine, and the definitions that they use. An edit of `WithoutValue` changes them. One of a response, of an
 * election or of a comment does not.
 *
 * Data directories store the digest, so a later release must compute the same one from the same text.
 */
import { createHash } from 'node:crypto';
import { innerStatements, nodesIn, parseModuleOnce, spanText } from '../../shared/spec-tools.ts';
import type { Algorithm, Expression, Source, Span, Statement, Unit } from '../../shared/spec-tools.ts';
import { tokensOf } from './tokens.ts';

/**
 * The digests of the rules that this package has shipped, with the current ones last. They all give the same data from
 * the entries that they have in common, so servers treat them as one. Never remove that of a release.
 */
export const shippedRulesDigests: readonly string[] = ['42fc212d56d3', 'dcaa95911bfd'];

const stateMachineVariables: readonly string[] = ['sm', 'smDomain'];

interface Code {
  readonly kind: string;
  readonly span: Span;
}

/** The code behind each name that a `with` or a macro call has bound, and behind the bound names in that code. */
type Scope = ReadonlyMap<string, readonly Code[]>;

export function rulesDigestOf(sources: readonly Source[]): string {
  const modules = sources.map((source) => parseModuleOnce(source).value);
  const units = modules.flatMap((module) => withNested(module.units));
  const algorithms = units.flatMap((unit) => (unit.kind === 'algorithmUnit' ? [unit.algorithm] : []));
  const definitions = definitionsIn(units, algorithms);
  const rules = new Set<Code>(algorithms.flatMap(stateMachineUpdates));
  // The loop also visits the definitions that it adds.
  for (const code of rules)
    for (const name of namesIn(code)) for (const used of definitions.get(name) ?? []) rules.add(used);
  const texts = [...rules].map(normalText).sort();
  return createHash('sha256').update(JSON.stringify(texts)).digest('hex').slice(0, 12);
}

function withNested(units: readonly Unit[]): readonly Unit[] {
  return units.flatMap((unit) => (unit.kind === 'nestedModule' ? withNested(unit.module.units) : [unit]));
}

/** Several modules may define one name. A constant's definition is the `WITH` clause that replaces it. */
function definitionsIn(units: readonly Unit[], algorithms: readonly Algorithm[]): Scope {
  const definitions = new Map<string, readonly Code[]>();
  const add = (name: string, code: Code): void =>
    void definitions.set(name, [...(definitions.get(name) ?? []), code]);
  for (const unit of [...units, ...algorithms.flatMap(({ define }) => define)]) {
    if (
      unit.kind === 'operatorDefinition' ||
      unit.kind === 'functionDefinition' ||
      unit.kind === 'instanceDefinition'
    )
      add(unit.name.text, unit);
    else if (unit.kind === 'instance')
      for (const substitution of unit.substitutions) add(substitution.name.text, substitution);
  }
  for (const { macros, procedures } of algorithms)
    for (const code of [...macros, ...procedures]) add(code.name.text, code);
  return definitions;
}

/** The statements that write the state machine, and the expressions whose values reach them. */
function stateMachineUpdates({ archetypes, macros }: Algorithm): readonly Code[] {
  const updates: Code[] = [];
  const visit = (statement: Statement, outer: Scope): void => {
    for (const write of writesOf(statement, outer)) updates.push(...withBound(write, outer));
    const scope = new Map(outer);
    let inner = innerStatements(statement);
    if (statement.kind === 'with') {
      for (const binding of statement.bindings) scope.set(binding.name.text, withBound(binding, scope));
    } else if (statement.kind === 'macroCall') {
      const macro = macros.find(({ name }) => name.text === statement.macro.text);
      for (const [position, { name }] of macro?.params.entries() ?? [])
        scope.set(name.text, withBound(statement.args[position] as Expression, outer));
      inner = macro?.body ?? [];
    }
    for (const next of inner) visit(next, scope);
  };
  for (const { body } of archetypes) for (const statement of body) visit(statement, new Map());
  return updates;
}

/** A procedure that gets the state machine by reference counts as a whole. */
function writesOf(statement: Statement, scope: Scope): readonly Code[] {
  const isStateMachine = (name: string): boolean => {
    const [argument] = scope.get(name) ?? [];
    const [variable = name] = argument === undefined ? [] : namesIn(argument);
    return stateMachineVariables.includes(variable);
  };
  if (statement.kind === 'assign')
    return statement.assignments.filter(({ target }) => isStateMachine(target.name.text));
  if (statement.kind !== 'call') return [];
  return statement.args.some((one) => one.kind === 'refArgument' && isStateMachine(one.name.text))
    ? [statement]
    : [];
}

function withBound(code: Code, scope: Scope): readonly Code[] {
  return [...new Set([code, ...namesIn(code).flatMap((name) => scope.get(name) ?? [])])];
}

/** Includes the symbols of operators, such as `++`. */
function namesIn(code: Code): readonly string[] {
  return nodesIn(code).flatMap((node) => {
    if (node.kind === 'name' && 'text' in node) return [String(node.text)];
    return 'operator' in node && typeof node.operator === 'string' ? [node.operator] : [];
  });
}

/** Indentation decides where a bulleted list ends, so the length of each list stands in for it. */
function normalText(code: Code): string {
  const lists = nodesIn(code).filter((node): node is Code => node.kind === 'junction');
  const lengths = lists.map(({ span }) => tokensOf(spanText(span)).length);
  return [...tokensOf(spanText(code.span)), ...lengths].join(' ');
}
