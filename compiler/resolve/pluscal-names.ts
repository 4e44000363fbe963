/**
 * In plain PlusCal, all labels, bodies and locals become names of one TLA+ module. pcal.trans renames those that clash,
 * and users write the new names in their invariants. So we must choose exactly the same ones.
 *
 * Globals keep their names. The others are ordered by kind (labels, procedures, processes, variables, parameters) and
 * then by position, and the last keeps its name. disambiguate.ts has an example.
 */
import { mapInnerStatements } from '../syntax/index.ts';
import type { Algorithm, Name, Statement } from '../syntax/index.ts';
import { disambiguate } from './disambiguate.ts';
import type { Declared } from './disambiguate.ts';
import { labelsIn } from './labels.ts';

/** A label, body or local of the algorithm. The owner of a process or procedure is the empty string. */
interface Declaration extends Declared {
  readonly node: object;
}

/** The module-level names of a PlusCal algorithm, whose locals and labels all share one namespace. */
export interface PlusCalNames {
  /** The module-level name of a variable or parameter. */
  readonly of: (declaration: { readonly name: Name }) => string;
  /** The new names of a body's renamed labels. */
  readonly labelsOf: (body: readonly Statement[]) => ReadonlyMap<string, string>;
}

export function pluscalNames(algorithm: Algorithm): PlusCalNames {
  const bodies = [...algorithm.procedures, ...algorithm.processes];
  const labels = new Map(bodies.map(({ name, body }) => [body, labelsOf(body, name.text)]));
  const byRisingPriority = [
    ...[...labels.values()].flat(),
    ...labelsOf(algorithm.body ?? [], ''),
    ...declarationsOf(algorithm.procedures, ''),
    ...declarationsOf(algorithm.processes, ''),
    ...algorithm.processes.flatMap(({ name, variables }) => declarationsOf(variables, name.text)),
    ...algorithm.procedures.flatMap(({ name, variables }) => declarationsOf(variables, name.text)),
    ...algorithm.procedures.flatMap(({ name, params }) => declarationsOf(params, name.text)),
  ];
  const globals = new Set(algorithm.variables.map(({ name }) => name.text));
  const chosen = disambiguate(
    byRisingPriority,
    (_, name) => globals.has(name),
    // When the letters run out, the last candidate stays, although it clashes.
    ({ written, owner }) => `${written}_${owner}`,
  );
  const byNode = new Map([...chosen].map(([{ node }, name]) => [node, name]));
  return {
    of: (declaration) => byNode.get(declaration) ?? declaration.name.text,
    labelsOf: (body) => {
      const renamed = new Map<string, string>();
      for (const label of labels.get(body) ?? []) {
        const name = chosen.get(label) ?? label.written;
        if (name !== label.written) renamed.set(label.written, name);
      }
      return renamed;
    },
  };
}

function declarationsOf(nodes: readonly { readonly name: Name }[], owner: string): readonly Declaration[] {
  return nodes.map((node) => ({ node, written: node.name.text, owner }));
}

function labelsOf(body: readonly Statement[], owner: string): readonly Declaration[] {
  return distinct(labelsIn(body)).map((node) => ({ node, written: node.text, owner }));
}

/** Removes duplicate labels, which a rule reports separately. */
function distinct(names: readonly Name[]): readonly Name[] {
  return [...new Map([...names].reverse().map((name) => [name.text, name])).values()].reverse();
}

/** Renames labels, and the gotos that target them. */
export function renameLabels(
  statements: readonly Statement[],
  names: ReadonlyMap<string, string>,
): readonly Statement[] {
  if (names.size === 0) return statements;
  const renamed = (name: Name): Name => ({ ...name, text: names.get(name.text) ?? name.text });
  return statements.map((statement) => {
    const label = statement.label && { ...statement.label, name: renamed(statement.label.name) };
    if (statement.kind === 'goto') return { ...statement, label, target: renamed(statement.target) };
    return mapInnerStatements({ ...statement, label }, (list) => renameLabels(list, names));
  });
}
