/**
 * Declares the names of the TLA+ translation (translation-table.ts) where pcal.trans would. They appear in three
 * stages:
 *
 *     defineControlVariables     `pc` and `stack`, before the `define` section
 *     defineForBodies            `vars` and `ProcSet`, after it
 *     defineForModule            `Init`, `Next`, `Spec` and the actions, after the algorithm
 *
 * A name that the spec has already defined keeps its meaning.
 */
import { relatedAt, warningAt } from '../diagnostics/index.ts';
import type { Algorithm, Name } from '../syntax/index.ts';
import { labelsIn } from './labels.ts';
import type { Resolution } from './resolution.ts';
import type { Scope, Slot } from './scope.ts';
import { hasActions } from './translation-shape.ts';
import { reservedNames, translatedNames } from './translation-table.ts';

/** True if a name is undefined or hidden in a scope. */
export function isFree(name: string, scope: Scope): boolean {
  const known = scope.claimed(name);
  return known === undefined || known.entry.kind === 'hidden';
}

/** Defines a name of the translation, unless it is already defined. */
function defineTranslation(
  name: string,
  arity: number,
  scope: Scope,
  options: Partial<Pick<Slot, 'shadowable' | 'translates' | 'declared'>> = {},
): void {
  if (!isFree(name, scope)) return;
  scope.define(name, { kind: 'translation', name, span: undefined, arity }, options);
}

/** Defines `pc` and `stack`. A variable may take the name of one that pcal.trans omits. */
export function defineControlVariables(algorithm: Algorithm, scope: Scope): void {
  for (const { name, kind, exists } of translatedNames)
    if (kind === 'variable') defineTranslation(name, 0, scope, { shadowable: !exists(algorithm) });
}

/** Defines the names that initial values and statements can use. The `define` section comes before them. */
export function defineForBodies(algorithm: Algorithm, scope: Scope): void {
  for (const name of reservedNames('abbreviation', algorithm)) defineTranslation(name, 0, scope);
}

/**
 * Defines the translation's names for the rest of the module. SANY rejects redefining any of them. We allow it where
 * the intent is clear, with a warning in plain PlusCal.
 */
export function defineForModule(algorithm: Algorithm, scope: Scope, resolution: Resolution): void {
  const isPlain = algorithm.dialect === 'pluscal';
  const multiple = algorithm.body === undefined;
  for (const { name, kind, exists, alwaysResolves, isReusable } of translatedNames) {
    const isOmitted = !exists(algorithm);
    if (kind === 'constant' || (isOmitted && !alwaysResolves)) continue;
    defineTranslation(name, 0, scope, {
      shadowable: isReusable || isOmitted || kind === 'variable',
      translates: isReusable && isPlain && !isOmitted ? algorithm.name.span : undefined,
    });
  }
  /** Defines the action of a label or body. `isThere` is false if pcal.trans omits it, so that no clash is reported. */
  const action = (name: Name, arity: number, isThere = true): void => {
    const known = scope.find(name.text)?.entry;
    const translates = isPlain && isThere ? name.span : undefined;
    if (
      translates !== undefined &&
      known !== undefined &&
      ['constant', 'operator', 'function', 'standard'].includes(known.kind)
    )
      resolution.report(
        warningAt(
          'MP908',
          translates,
          `The translation defines ${name.text} here, but that name is already in use.`,
          {
            hint: 'Choose another name.',
            related: relatedAt(known.span, 'defined here'),
          },
        ),
      );
    defineTranslation(name.text, arity, scope, { shadowable: true, translates, declared: name.span });
  };
  const areLabelsThere = hasActions(algorithm);
  const bodies = [
    ...algorithm.procedures.map((procedure) => ({ ...procedure, arity: multiple ? 1 : 0 })),
    ...algorithm.archetypes.map((archetype) => ({ ...archetype, arity: 1 })),
    ...algorithm.processes.map((process) => ({ ...process, arity: process.relation === '=' ? 0 : 1 })),
    ...algorithm.instances.map((instance) => ({
      ...instance,
      body: [],
      arity: instance.relation === '=' ? 0 : 1,
    })),
  ];
  for (const { name, arity, body } of bodies) {
    action(name, arity);
    for (const label of labelsIn(body)) action(label, arity, areLabelsThere);
  }
  for (const label of labelsIn(algorithm.body ?? [])) action(label, 0, areLabelsThere);
}
