/**
 * With `Nodes = {n1, n2}` in the configuration, the test `self = "n1"` is never true in the model. But a program has the
 * string `"n1"` for that model value, so it takes a branch that the check has not seen. This rule warns of such a string.
 */
import type { GivenValue } from './constants.ts';
import { relatedAt, warningAt } from './diagnostics/index.ts';
import type { Diagnostic } from './diagnostics/index.ts';
import { archetypeExpressions } from './emit/index.ts';
import { coreChildren, definitionChildren, definitionUsedBy } from './lower/index.ts';
import type { CoreArgument, LoweredSpec } from './lower/index.ts';
import { spanText } from './source/index.ts';
import type { Span } from './source/index.ts';

/** What the rule needs to know of a constant's value. */
export interface Leaves {
  readonly strings: readonly string[];
  readonly modelValues: readonly string[];
  /** The value is a model value, and no set or function of them. It then is a marker, unless it is an id. */
  readonly isModelValue: boolean;
}

export function standInClashes(spec: LoweredSpec, constants: readonly GivenValue<Leaves>[]): Diagnostic[] {
  const { instances = [], globals = [] } = spec.algorithm ?? {};
  if (instances.length === 0 || constants.every(({ value }) => value.modelValues.length === 0)) return [];
  const ids = instances.map(({ id }) => id);
  const namesInIds = reachedFrom(ids, spec).flatMap((node) => (node.kind === 'name' ? node.symbol.name : []));
  const program = [
    ...archetypeExpressions(spec),
    ...ids,
    ...globals.flatMap(({ initial }) => initial?.value ?? []),
    ...instances.flatMap(({ args }) => args.flatMap((one) => (one.kind === 'value' ? one.value : []))),
  ];
  const strings = new Map<string, Span>();
  for (const { value, span } of constants) for (const text of value.strings) strings.set(text, span);
  for (const node of reachedFrom(program, spec))
    // The field in `r.a := 1` is lowered to a string too.
    if (node.kind === 'string' && spanText(node.span).startsWith('"')) strings.set(node.value, node.span);

  const clashes = new Map<string, Diagnostic>();
  for (const { name, value, span } of constants) {
    if (value.isModelValue && !namesInIds.includes(name.text)) continue;
    for (const text of value.modelValues) {
      const place = strings.get(text);
      const isMarker = !value.isModelValue && spec.constants.some((constant) => constant.name === text);
      if (place !== undefined && !isMarker) clashes.set(text, clashAt(place, text, span));
    }
  }
  return [...clashes.values()];
}

function clashAt(string: Span, text: string, constant: Span): Diagnostic {
  const message = `The string "${text}" differs from the model value ${text} in a check, but a program has one value for both.`;
  return warningAt('MP110', string, message, {
    hint: `Rename the model value, or write "${text}" in the configuration too if they should be equal.`,
    related: relatedAt(constant, 'the model value'),
  });
}

/** The expressions with all their parts, and those of the spec's own definitions that they use. */
function reachedFrom(roots: readonly CoreArgument[], { operators, outline }: LoweredSpec): CoreArgument[] {
  const definitions = new Map<unknown, LoweredSpec['operators'][number]['definition']>(
    operators.flatMap(({ symbol, definition }) =>
      outline.libraries.has(symbol) ? [] : [[symbol, definition]],
    ),
  );
  const reached = new Set(roots);
  for (const node of reached) {
    const definition = definitions.get(definitionUsedBy(node));
    for (const part of coreChildren(node)) reached.add(part);
    for (const part of definition === undefined ? [] : definitionChildren(definition)) reached.add(part);
  }
  return [...reached];
}
