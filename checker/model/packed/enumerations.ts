/** Tests on tuples, records and sets that are written out, which build none of them. */
import type { Core } from '../../../compiler/internals.ts';
import { compare, makeSet } from '../../../runtime/tla/index.ts';
import { LONGEST_RECORD, LONGEST_TUPLE } from '../words/comparable.ts';
import { Matches } from '../words/matches.ts';
import { areEqual } from './equality.ts';
import { inputsOf } from './inputs.ts';
import { lazyOf, literal, toScalar, wordOf } from './operands.ts';
import type { Operand, Scope } from './scope.ts';

/** Each pair of elements is compared, so a longer enumeration is built. */
const MOST_ELEMENTS = 3;

/** The elements of `{a, b}`, which fail if they cannot be compared. Undefined for any other set, and for a constant. */
export function enumerated(set: Core, scope: Scope): readonly Operand[] | undefined {
  if (set.kind !== 'set' || set.elements.length > MOST_ELEMENTS || inputsOf(set, scope)?.words.length === 0)
    return undefined;
  const elements = set.elements.map((element) => toScalar(scope.compile(element, scope), scope));
  elements.forEach((element, index) =>
    elements.slice(0, index).forEach((other) => areEqual(element, other, scope)),
  );
  return elements;
}

/** `<<a, x>> \in S` or `[f |-> a, g |-> x] \in S` in a loop that changes only x. Undefined for any other test. */
export function matchInLoop(element: Core, set: Core, scope: Scope): string | undefined {
  const { code, subject } = scope;
  const isRecord = element.kind === 'record' && element.fields.length <= LONGEST_RECORD;
  const fields = isRecord ? element.fields.toSorted((a, b) => compare(a.name, b.name)) : [];
  const isTuple = element.kind === 'tuple' && element.elements.length <= LONGEST_TUPLE;
  const items = isTuple ? element.elements : fields.map(({ value }) => value);
  const changes = (core: Core): boolean => {
    const inputs = inputsOf(core, scope);
    return inputs === undefined || code.changesInLoop(inputs.words);
  };
  const changing = items.map(changes);
  const open = changing.indexOf(true);
  if (open < 0 || open !== changing.lastIndexOf(true) || changes(set)) return undefined;
  const link = isTuple ? 0 : Number(literal(makeSet(fields.map(({ name }) => name)), scope).text);
  const matches = new Matches(subject.rows.heap, link, items.length, open);
  const name = code.external(matches);
  const key = code.external(matches.key);
  const words = [...items.map((item) => wordOf(item, scope)), lazyOf(set, scope)];
  const each = (operator: string): readonly string[] =>
    words.flatMap((word, index) => (index === open ? [] : [`${key}[${index}] ${operator} ${word}`]));
  code.add(`if (${each('!==').join(' || ')}) { ${each('=').join('; ')}; ${name}.select(heap); }`);
  return code.declare(`${name}.has(heap, ${words[open]})`);
}
