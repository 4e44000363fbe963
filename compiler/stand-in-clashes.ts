/**
 * With `Nodes = {n1, n2}` in the configuration, the test `self = "n1"` is never true in the model. But a program has the
 * string `"n1"` for that model value, so it takes a branch that the check has not seen. This rule warns of such a string,
 * and of a field or a computed text that a program could not tell from that id.
 */
import type { GivenValue } from './constants.ts';
import { relatedAt, warningAt } from './diagnostics/index.ts';
import type { Diagnostic } from './diagnostics/index.ts';
import { reachableOperators } from './emit/index.ts';
import { coreNodes, definitionChildren } from './lower/index.ts';
import type { CoreArgument, LoweredSpec } from './lower/index.ts';
import { programExpressions } from './program-expressions.ts';
import { spanText } from './source/index.ts';
import type { Span } from './source/index.ts';
import { keptTextOfId } from './texts-of-ids.ts';

/** The strings and model values inside the value of a constant. */
export interface Leaves {
  readonly strings: readonly string[];
  readonly modelValues: readonly string[];
  /** The value is a model value, and no set or function of them. It then is a marker, unless it is an id. */
  readonly isModelValue: boolean;
}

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

  const standIns = new Map<string, Span>();
  for (const { name, value, span } of constants) {
    if (value.isModelValue && !namesInIds.includes(name.text)) continue;
    for (const text of value.modelValues) {
      const isMarker = !value.isModelValue && spec.constants.some((constant) => constant.name === text);
      if (!isMarker) standIns.set(text, span);
    }
  }
  const keys = new Set([...standIns.keys(), ...strings.keys()]);
  const ofIds = constants.flatMap(({ name, value }) =>
    value.modelValues.some((one) => standIns.has(one)) ? name.text : [],
  );
  const isSelfAnId = namesInIds.some((name) => ofIds.includes(name));
  const withoutIds = constants.map(({ name }) => name.text).filter((name) => !ofIds.includes(name));
  const textOfId = keptTextOfId(algorithm, nodes, ({ kind, name }) =>
    kind === 'self' ? isSelfAnId : kind !== 'constant' || !withoutIds.includes(name),
  );
  const clashes = [...standIns].flatMap(([text, constant]) => {
    const string = strings.get(text);
    if (string !== undefined) return clashAt(string, text, constant);
    const field = ambiguousField(nodes, text, keys);
    return field === undefined ? [] : fieldClashAt(field, text, constant);
  });
  return textOfId === undefined || standIns.size === 0 ? clashes : [...clashes, textClashAt(textOfId)];
}

/**
 * The records of a program in which some fields have the names of stand-ins, each as its list of fields. Their other
 * fields tell them from functions on ids.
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
 * The place of a record whose fields could all be the keys of a function, or of an access to a field that no record of the
 * spec has. DOMAIN may take a field out of its record, and then any record counts.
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

function clashAt(string: Span, text: string, constant: Span): Diagnostic {
  const message = `The string "${text}" differs from the model value ${text} in a check, but a program has one value for both.`;
  return warningAt('MP110', string, message, {
    hint: `Rename the model value, or write "${text}" in the configuration too if they should be equal.`,
    related: relatedAt(constant, 'the model value'),
  });
}

/** The inputs of a model count too, since the program gets such values. */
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
