/**
 * Warns where a program could behave differently from its model because it has no model values.
 *
 * With `Nodes = {n1, n2}` in the configuration, the test `self = "n1"` is never true in the model. But a program uses
 * the string `"n1"` as a *stand-in* for that model value, so it takes a branch that the check has not seen. Three
 * things can be confused with a stand-in:
 *
 * - a string with the same text, in the spec or in the configuration;
 * - a record field of that name, because a record is a function on strings;
 * - the result of `ToString` for the model value, which texts-of-ids.ts looks for.
 *
 * A model value that only serves as a marker, as in `Nil = Nil`, gets no stand-in and cannot clash.
 */
import type { GivenValue } from '../configure/constants.ts';
import { relatedAt, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { reachableOperators } from '../emit/index.ts';
import { coreNodes, definitionChildren } from '../lower/index.ts';
import type { CoreArgument, LoweredSpec } from '../lower/index.ts';
import { programExpressions } from './program-expressions.ts';
import { spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { keptTextOfId } from './texts-of-ids.ts';

/** The strings and model values inside the value of a constant. */
export interface Leaves {
  readonly strings: readonly string[];
  readonly modelValues: readonly string[];
  /** True if the whole value is one model value. It is then a marker, unless it is the id of an instance. */
  readonly isModelValue: boolean;
}

/** The warnings for a spec and the values that its configuration gives to constants. */
export function standInClashes(spec: LoweredSpec, constants: readonly GivenValue<Leaves>[]): Diagnostic[] {
  const { algorithm } = spec;
  if (algorithm === undefined || algorithm.instances.length === 0) return [];
  if (constants.every(({ value }) => value.modelValues.length === 0)) return [];
  const ids = algorithm.instances.map(({ id }) => id);
  const namesInIds = reachedFrom(ids, spec).flatMap((node) => (node.kind === 'name' ? node.symbol.name : []));
  const nodes = programNodes(spec);
  const strings = new Map<string, Span>();
  for (const { value, span } of constants) for (const text of value.strings) strings.set(text, span);
  for (const node of nodes)
    // The field in `r.a := 1` is lowered to a string too.
    if (node.kind === 'string' && spanText(node.span).startsWith('"')) strings.set(node.value, node.span);

  // The text of each stand-in, with the setting that introduces it.
  const standIns = new Map<string, Span>();
  for (const { name, value, span } of constants) {
    if (value.isModelValue && !namesInIds.includes(name.text)) continue;
    for (const text of value.modelValues) {
      const isMarker = !value.isModelValue && spec.constants.some((constant) => constant.name === text);
      if (!isMarker) standIns.set(text, span);
    }
  }
  const keys = new Set([...standIns.keys(), ...strings.keys()]);
  const constantsWithIds = constants.flatMap(({ name, value }) =>
    value.modelValues.some((one) => standIns.has(one)) ? name.text : [],
  );
  const isSelfAnId = namesInIds.some((name) => constantsWithIds.includes(name));
  const constantsWithoutIds = constants
    .map(({ name }) => name.text)
    .filter((name) => !constantsWithIds.includes(name));
  const textOfId = keptTextOfId(algorithm, nodes, ({ kind, name }) =>
    kind === 'self' ? isSelfAnId : kind !== 'constant' || !constantsWithoutIds.includes(name),
  );
  const clashes = [...standIns].flatMap(([text, constant]) => {
    const string = strings.get(text);
    if (string !== undefined) return stringClashAt(string, text, constant);
    const field = ambiguousField(nodes, text, keys);
    return field === undefined ? [] : fieldClashAt(field, text, constant);
  });
  return textOfId === undefined || standIns.size === 0 ? clashes : [...clashes, textClashAt(textOfId)];
}

/**
 * The records of a program in which some fields, but not all, have the names of stand-ins. The other fields distinguish
 * such a record from a function on ids. Each result is the sorted field names, joined by commas.
 */
export function recordsWithStandIns(spec: LoweredSpec, standIns: ReadonlySet<string>): string[] {
  if (standIns.size === 0) return [];
  const records = programNodes(spec)
    .map(fieldsOf)
    .filter(
      (fields) => fields.some((name) => standIns.has(name)) && !fields.every((name) => standIns.has(name)),
    );
  return [...new Set(records.map((fields) => fields.toSorted().join()))];
}

function fieldsOf(node: CoreArgument): string[] {
  return node.kind === 'record' || node.kind === 'recordSet' ? node.fields.map(({ name }) => name) : [];
}

/**
 * The position at which a field called `name` could be mistaken for a stand-in. That is a record whose fields could all
 * be the keys of a function, or an access to a field that no record of the spec has. If the program uses DOMAIN, which
 * turns fields into values, any record with the field counts.
 * @param keys The stand-ins and strings of the program.
 */
function ambiguousField(
  nodes: readonly CoreArgument[],
  name: string,
  keys: ReadonlySet<string>,
): Span | undefined {
  const records = nodes.filter((node) => fieldsOf(node).includes(name));
  if (records.length === 0) return nodes.find((node) => node.kind === 'field' && node.name === name)?.span;
  const listsKeys = nodes.some((node) => node.kind === 'primitive' && node.operator === 'DOMAIN');
  return records.find((node) => listsKeys || fieldsOf(node).every((field) => keys.has(field)))?.span;
}

function fieldClashAt(field: Span, text: string, constant: Span): Diagnostic {
  const message = `A program cannot tell a record with the field ${text} from a function on the model value ${text}, so ToString and CHOOSE may differ from the check.`;
  return warningAt('MP110', field, message, {
    hint: 'Rename the model value.',
    related: relatedAt(constant, 'the model value'),
  });
}

function textClashAt(text: Span): Diagnostic {
  const message =
    'This may be the text of a model value. It differs from that value in a check, but a program has one string for both.';
  return warningAt('MP110', text, message, {
    hint: 'Keep the id itself, or join its text to another, as in "to " \\o ToString(id).',
  });
}

function stringClashAt(string: Span, text: string, constant: Span): Diagnostic {
  const message = `The string "${text}" differs from the model value ${text} in a check, but a program has one value for both.`;
  return warningAt('MP110', string, message, {
    hint: `Rename the model value, or write "${text}" in the configuration too if they should be equal.`,
    related: relatedAt(constant, 'the model value'),
  });
}

/**
 * Every node that the program may evaluate. The inputs of built-in models count too, since the program receives such
 * values.
 */
function programNodes(spec: LoweredSpec): readonly CoreArgument[] {
  const { evaluated, ofModels } = programExpressions(spec);
  return reachedFrom([...evaluated, ...ofModels], spec);
}

/** The expressions with all their parts, and those of the spec's own definitions that they use. */
function reachedFrom(
  roots: readonly CoreArgument[],
  { operators, outline }: LoweredSpec,
): readonly CoreArgument[] {
  const own = reachableOperators(roots, operators).filter(({ symbol }) => !outline.libraries.has(symbol));
  return coreNodes([...roots, ...own.flatMap(({ definition }) => definitionChildren(definition))]);
}
