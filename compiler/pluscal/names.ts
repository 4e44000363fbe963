/**
 * Keeps inlined code from capturing names.
 *
 * The translation works on syntax trees, where names are text. A macro that binds `m` may be inlined into a statement
 * that has an `m` of its own, and TLA+ forbids shadowing. So every bound name first becomes a unique placeholder, such
 * as `m§7`. At the end, each gets its written name back, with a number added only if that name is taken.
 */
import { binderOf } from '../resolve/binders.ts';
import type { Expression, Name, Statement, TreeNode, WithStatement } from '../syntax/index.ts';
import { copyTree, nameOf } from './trees.ts';

/** Marks the placeholder of a bound name. It cannot occur in a TLA+ name. */
const mark = '§';

/** Marks the placeholder of a variable or label. */
const declaredMark = '¶';

/** The part of a placeholder that the user wrote. */
function writtenName(text: string): string {
  return text.split(/[§¶]/)[0] ?? text;
}

/** Creates unique placeholders, so that expressions can be moved without capture. `withNames` chooses the final names. */
export class FreshNames {
  private count = 0;

  like(base: string): string {
    this.count += 1;
    return `${writtenName(base)}${mark}${this.count}`;
  }

  /** A placeholder for a variable, parameter or label. */
  declared(base: string): string {
    this.count += 1;
    return `${writtenName(base)}${declaredMark}${this.count}`;
  }
}

/** True for the placeholder of a bound name. It is bound once, so its value never changes. */
function isBoundPlaceholder(text: string): boolean {
  return text.includes(mark);
}

/** True for a literal or a bound placeholder, either of which can be moved anywhere. */
export function isFixed(expression: Expression): boolean {
  const text = nameOf(expression);
  return text === undefined
    ? ['number', 'string', 'boolean'].includes(expression.kind)
    : isBoundPlaceholder(text);
}

/** Returns `base` if it is free, or else `base` with the first numeric suffix that is. */
export function freeName(base: string, isTaken: (candidate: string) => boolean, firstNumber = 2): string {
  if (!isTaken(base)) return base;
  const stem = /[0-9]$/.test(base) ? `${base}_` : base;
  for (let number = firstNumber; ; number += 1) {
    const candidate = `${stem}${number}`;
    if (!isTaken(candidate)) return candidate;
  }
}

interface NameScope {
  readonly names: ReadonlyMap<string, string>;
  /** The first suffix to try for each base name. Enclosing binders have the smaller ones. */
  readonly next: ReadonlyMap<string, number>;
}

/**
 * Copies a tree, replacing its placeholders. Declarations get their names from `declared`. Bound names get one that is
 * neither taken nor bound further out.
 */
export function withNames<T>(tree: T, declared: ReadonlyMap<string, string>, taken: ReadonlySet<string>): T {
  return decide(tree, { names: declared, next: new Map() }, new Set([...taken, ...declared.values()]));
}

function decide<T>(tree: T, decided: NameScope, taken: ReadonlySet<string>): T {
  return copyTree(tree, (node) => {
    if (node.kind === 'name') {
      const text = decided.names.get((node as Name).text);
      return text === undefined ? undefined : { ...node, text };
    }
    if (node.kind === 'with') return decideWith(node as WithStatement, decided, taken);
    const binder = binderOf(node);
    if (binder === undefined) return undefined;
    const inner = bind(binder.names, decided, taken);
    return Object.fromEntries(
      Object.entries(node).map(([key, child]: [string, unknown]) => {
        // The binding occurrences are in the fields that lie outside the binder's scope.
        if (!binder.outside.includes(key)) return [key, decide(child, inner, taken)];
        return [key, decideBounds(child, decided, inner, taken)];
      }),
    );
  });
}

/** The sets of bounds are outside the scope of the names that they bind. */
function decideBounds(
  child: unknown,
  outer: NameScope,
  inner: NameScope,
  taken: ReadonlySet<string>,
): unknown {
  if (!Array.isArray(child)) return decide(child, outer, taken);
  return child.map((bound: TreeNode) =>
    bound.kind === 'bound'
      ? Object.fromEntries(
          Object.entries(bound).map(([key, part]: [string, unknown]) => [
            key,
            decide(part, key === 'patterns' ? inner : outer, taken),
          ]),
        )
      : decide(bound, outer, taken),
  );
}

function decideWith(statement: WithStatement, decided: NameScope, taken: ReadonlySet<string>): Statement {
  let inner = decided;
  const bindings = statement.bindings.map((binding) => {
    const value = decide(binding.value, inner, taken);
    inner = bind([binding.name], inner, taken);
    return {
      ...binding,
      name: { ...binding.name, text: inner.names.get(binding.name.text) ?? binding.name.text },
      value,
    };
  });
  return {
    ...statement,
    label: decide(statement.label, decided, taken),
    bindings,
    body: decide(statement.body, inner, taken),
  };
}

function bind(names: readonly Name[], decided: NameScope, taken: ReadonlySet<string>): NameScope {
  const inner = new Map(decided.names);
  const next = new Map(decided.next);
  const used = new Set(decided.names.values());
  for (const { text } of names) {
    if (!isBoundPlaceholder(text) || inner.has(text)) continue;
    const written = writtenName(text);
    const first = next.get(written) ?? 1;
    const chosen = freeName(written, (candidate) => taken.has(candidate) || used.has(candidate), first);
    if (chosen !== written) next.set(written, first + 1);
    used.add(chosen);
    inner.set(text, chosen);
  }
  return { names: inner, next };
}
