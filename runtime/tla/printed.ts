/**
 * The texts of a value. `toTlaString` shows how a set was built, as `1..3` or `{1, 2, 3}`, which suits a message. But a
 * checker, a mailbox or a disk may hand back an equal set in another form. So a text that a spec can compute with must
 * depend only on the value.
 */
import { DeferredSet } from './sets/deferred-set.ts';
import { TlaEvaluationError } from './errors.ts';
import { TlaFunctionLike } from './functions/function-like.ts';
import { LazyFunction } from './functions/lazy-function.ts';
import { showFunction } from './functions/record.ts';
import { TlaTuple } from './functions/tuple.ts';
import { EnumeratedSet } from './sets/enumerated-set.ts';
import { ENUMERATION_LIMIT, TlaSet } from './sets/set.ts';
import { asChecked } from './stand-ins.ts';
import type { Value } from './value.ts';
import { toTlaString } from './value.ts';

/** A longer run of consecutive integers is written as an interval. */
const MOST_LISTED_IN_RUN = 256;

/** The text of `ToString`. It is the same for equal values, except for sets that can never be listed. */
export function printed(value: Value): string {
  return canonicalText(asChecked(value));
}

function canonicalText(value: Value): string {
  if (value instanceof TlaSet) return value.size === Infinity ? constructionOf(value) : finiteSetText(value);
  if (value instanceof LazyFunction)
    return value.size === Infinity
      ? `[x \\in ${printed(value.domainSet)} |-> ...]`
      : printed(value.evaluated());
  if (value instanceof TlaTuple) return `<<${value.toArray().map(canonicalText).join(', ')}>>`;
  return value instanceof TlaFunctionLike ? showFunction(value, canonicalText) : toTlaString(value);
}

function finiteSetText(set: TlaSet): string {
  if (set.size > MOST_LISTED_IN_RUN && Number.isSafeInteger(set.size)) {
    const first = set.elementAt(0);
    const last = set.elementAt(set.size - 1);
    if (typeof first === 'number' && last === first + set.size - 1) return `${first}..${last}`;
  }
  if (set.size > ENUMERATION_LIMIT && set.constructedBy !== '') return constructionOf(set);
  // `asChecked` does not look into a large set before it is listed.
  if (!(set instanceof EnumeratedSet)) return printed(EnumeratedSet.ofSorted(set.toArray()));
  return `{${set.toArray().map(canonicalText).join(', ')}}`;
}

/** Nothing can list such a set, so it keeps its operator wherever it is stored. Only its parts may change their form. */
function constructionOf({ constructedBy, parts }: TlaSet): string {
  const texts = parts.map(printed);
  switch (constructedBy) {
    case 'SUBSET':
      return `SUBSET ${texts[0]}`;
    case 'Seq':
      return `Seq(${texts[0]})`;
    case '->':
      return `[${texts.join(' -> ')}]`;
    case ':': {
      const names = parts.filter((part) => typeof part === 'string');
      return `[${names.map((name, position) => `${name} : ${texts[names.length + position]}`).join(', ')}]`;
    }
    case 'filter':
      return `{x \\in ${texts[0]} : ...}`;
    default:
      return parts.length === 0 ? constructedBy : `(${texts.join(` ${constructedBy} `)})`;
  }
}

/** A value as `Print` shows it. A deferred set is listed first, whereas an error message shows its construction. */
export function displayed(value: Value): string {
  listDeferredSets(value);
  return textAsChecked(value);
}

/** The notation of a value, with the model values that the check had in place of a program's strings. */
export function textAsChecked(value: Value): string {
  return toTlaString(asChecked(value));
}

function listDeferredSets(value: Value): void {
  if (value instanceof TlaFunctionLike && value.size !== Infinity) {
    const table = value.evaluated();
    for (let position = 0; position < table.size; position++) listDeferredSets(table.valueAt(position));
  }
  try {
    if (value instanceof DeferredSet) value.evaluated();
  } catch (error) {
    if (!(error instanceof TlaEvaluationError && error.code === 'too-large')) throw error;
  }
  if (value instanceof TlaSet) value.listed?.forEach(listDeferredSets);
}
