import { mapInnerStatements } from '../syntax/index.ts';
import type { Algorithm, Name, Statement } from '../syntax/index.ts';
import { labelsIn } from './labels.ts';

/** A name of an algorithm that the translation to TLA+ declares. */
interface Entry {
  readonly declaration: object;
  readonly id: string;
  /** The enclosing process or procedure. Empty for a process or procedure itself. */
  readonly context: string;
  visible: string;
}

/** The module-level names of a PlusCal algorithm, whose locals and labels all share one namespace. */
export interface PlusCalNames {
  /** The module-level name of a variable or parameter. */
  readonly of: (declaration: { readonly name: Name }) => string;
  /** The new names of a body's renamed labels. */
  readonly labelsOf: (body: readonly Statement[]) => ReadonlyMap<string, string>;
}

/**
 * Disambiguates repeated names as pcal.trans does: `x_`, then `x_` plus as many letters of the owner's name as needed.
 * Globals keep their names. The others are ordered by kind (labels, procedures, processes, variables, parameters) and
 * then by position, and the last keeps its name.
 */
export function pluscalNames(algorithm: Algorithm): PlusCalNames {
  const bodies = [...algorithm.procedures, ...algorithm.processes];
  const labels = bodies.map(
    ({ name, body }) => [body, entries(distinct(labelsIn(body)), name.text)] as const,
  );
  const named = (list: readonly { readonly name: Name }[], context = ''): readonly Entry[] =>
    list.map((declaration) => ({
      declaration,
      id: declaration.name.text,
      context,
      visible: declaration.name.text,
    }));
  const groups: readonly (readonly Entry[])[] = [
    ...labels.map(([, own]) => own),
    entries(distinct(labelsIn(algorithm.body ?? [])), ''),
    named(algorithm.procedures),
    named(algorithm.processes),
    ...algorithm.processes.map(({ name, variables }) => named(variables, name.text)),
    ...algorithm.procedures.map(({ name, variables }) => named(variables, name.text)),
    ...algorithm.procedures.map(({ name, params }) => named(params, name.text)),
  ];
  disambiguateNames(
    groups.flat(),
    algorithm.variables.map(({ name }) => name.text),
  );
  const byBody = new Map(labels);
  const byDeclaration = new Map(groups.flat().map((entry) => [entry.declaration, entry.visible]));
  return {
    of: (declaration) => byDeclaration.get(declaration) ?? declaration.name.text,
    labelsOf: (body) => {
      const own = byBody.get(body) ?? [];
      return new Map(own.filter(({ id, visible }) => id !== visible).map(({ id, visible }) => [id, visible]));
    },
  };
}

function entries(names: readonly Name[], context: string): readonly Entry[] {
  return names.map((name) => ({ declaration: name, id: name.text, context, visible: name.text }));
}

/** Removes duplicate labels, which a rule reports separately. */
function distinct(names: readonly Name[]): readonly Name[] {
  return [...new Map([...names].reverse().map((name) => [name.text, name])).values()].reverse();
}

function disambiguateNames(all: readonly Entry[], taken: readonly string[]): void {
  const uses = new Map<string, number>();
  const count = (name: string, change: number): void => {
    uses.set(name, (uses.get(name) ?? 0) + change);
  };
  for (const name of taken) count(name, 1);
  for (const { visible } of all) count(visible, 1);
  for (const entry of all) {
    for (let letters = 0; (uses.get(entry.visible) ?? 0) > 1 && letters <= entry.context.length; letters++) {
      count(entry.visible, -1);
      entry.visible = `${entry.id}_${entry.context.slice(0, letters)}`;
      count(entry.visible, 1);
    }
  }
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
