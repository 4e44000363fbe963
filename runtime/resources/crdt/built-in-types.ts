/** The counter and the two sets. Their states are counts, so all three merge in the same way. */
import { anyValue } from '../../schema/index.ts';
import type { Schema } from '../../schema/index.ts';
import { abbreviate } from '../../tla/errors.ts';
import { add, emptyTuple, isRecord, makeFunctionFromEntries, makeTuple } from '../../tla/index.ts';
import { asFunction, changesBetween, emptySet, singletonFunction, toValue } from '../../tla/index.ts';
import type { Plain, TlaSet, Value } from '../../tla/index.ts';
import { entriesOf, excess, maximum, partOf, requireCounts } from './counts.ts';
import type { CountKeys } from './counts.ts';
import { builtInLattices } from './crdt-type.ts';
import type { CrdtType, Lattice } from './crdt-type.ts';

/** 1 adds the element, and 2 removes it. */
export interface SetCommand<Element = Plain> {
  readonly cmd: 1 | 2;
  readonly elem: Element;
}

function typeOf<View, Command>(
  name: string,
  keys: CountKeys,
  make: () => Pick<Lattice<View>, 'read' | 'readPlain' | 'write'> & { check?(state: Value): void },
): CrdtType<Plain, View, Command> {
  const type: CrdtType<Plain, View, Command> = {
    initial: emptyTuple,
    read: (state) => make().readPlain(toValue(state)),
    write: (state, id, command) => make().write(toValue(state), id, toValue(command as Plain)),
    merge: (a, b) => maximum(toValue(a), toValue(b)),
  };
  builtInLattices.set(type, () => {
    const parts = make();
    const check = (state: Value): void => {
      requireCounts(state, keys, `the state of ${name}`);
      parts.check?.(state);
    };
    return { ...parts, initial: emptyTuple, merge: maximum, news: excess, check };
  });
  return type;
}

/** A counter that starts at 0. A write adds its value, which must not be negative. Each replica has a share. */
export function growOnlyCounter(): CrdtType<Plain, number, number> {
  const read = (shares: Value): number =>
    entriesOf(shares).reduce((sum, [, share]) => add(sum, share) as number, 0);
  return typeOf('a counter', ['id'], () => ({
    read,
    readPlain: read,
    write(shares, id, amount) {
      if (typeof amount !== 'number' || amount < 0)
        throw new Error(`a grow-only counter cannot add ${abbreviate(amount)}. Write a natural number.`);
      // Fails if the sum would overflow.
      add(read(shares), amount);
      return amount === 0 ? emptyTuple : singletonFunction(id, add(partOf(shares, id) ?? 0, amount));
    },
  }));
}

/** A set's operations on the entry of one element. */
interface SetRules {
  readonly keys: CountKeys;
  isPresent(entry: Value): boolean;
  /** The change of the entry, or undefined if there is none. */
  write(entry: Value | undefined, id: string, isAdd: boolean): Value | undefined;
}

const isOdd = (count: Value): boolean => (count as number) % 2 === 1;

function setType<Element>(
  name: string,
  rules: SetRules,
  elements = anyValue as Schema<Element>,
): CrdtType<Plain, Set<Element>, SetCommand<Element>> {
  const elementOf = (key: Value): Value => partOf(key, 1) as Value;
  const requireElement = (element: Value): void => {
    const problem = elements.problemWith(element, 'the element');
    if (problem !== undefined) throw problem;
  };
  const write = (state: Value, id: string, command: Value): Value => {
    const [cmd, element] = isRecord(command) ? [command.get('cmd'), command.get('elem')] : [];
    if ((cmd !== 1 && cmd !== 2) || element === undefined)
      throw new Error(
        `${name} has no command ${abbreviate(command)}. Write [cmd |-> 1, elem |-> e] to add, or cmd |-> 2 to remove.`,
      );
    requireElement(element);
    const key = makeTuple(element);
    const change = rules.write(partOf(state, key), id, cmd === 1);
    return change === undefined ? emptyTuple : singletonFunction(key, change);
  };
  return typeOf(name, ['element', ...rules.keys], () => {
    let last = { state: emptyTuple as Value, set: emptySet };
    // States share most of their structure, so the set follows from the last one at the cost of their difference.
    const read = (state: Value): TlaSet => {
      let { set } = last;
      const added: Value[] = [];
      const next = changesBetween(asFunction(last.state), asFunction(state));
      for (let change = next(); change !== undefined; change = next()) {
        const { key, after } = change;
        if (after !== undefined && rules.isPresent(after)) added.push(elementOf(key));
        else set = set.without(elementOf(key));
      }
      // The last state may be that of an aborted section, whose elements need not be comparable with these.
      for (const element of added) set = set.with(element);
      last = { state, set };
      return set;
    };
    return {
      read,
      readPlain: (state) =>
        new Set(
          read(state)
            .toArray()
            .map((element) => elements.fromValue(element)),
        ),
      write,
      check: (state) => entriesOf(state).forEach(([key]) => requireElement(elementOf(key))),
    };
  });
}

/**
 * A set in which a remove cancels only the adds that its replica has seen. An element has a count for each replica that
 * has added it. An add raises its own count to the next odd number, and a remove raises every odd count by 1.
 */
export function addWinsSet<Element = Plain>(
  elements?: Schema<Element>,
): CrdtType<Plain, Set<Element>, SetCommand<Element>> {
  const adds = (entry: Value): (readonly [Value, Value])[] =>
    entriesOf(entry).filter(([, count]) => isOdd(count));
  const rules: SetRules = {
    keys: ['id'],
    isPresent: (entry) => adds(entry).length > 0,
    write(entry = emptyTuple, id, isAdd) {
      const own = (partOf(entry, id) ?? 0) as number;
      if (isAdd) return singletonFunction(id, own + (isOdd(own) ? 2 : 1));
      const cancelled = adds(entry).map(([adder, count]) => [adder, add(count, 1)] as const);
      return cancelled.length === 0 ? undefined : makeFunctionFromEntries(cancelled);
    },
  };
  return setType('an add-wins set', rules, elements);
}

/**
 * A set in which the write with the latest stamp decides on each element, and an add wins a tie. A stamp is one more
 * than the latest that its replica has seen for the element, so no clock is involved. The count is twice the stamp, plus
 * 1 for an add.
 */
export function lastWriterWinsSet<Element = Plain>(
  elements?: Schema<Element>,
): CrdtType<Plain, Set<Element>, SetCommand<Element>> {
  const rules: SetRules = {
    keys: [],
    isPresent: isOdd,
    write: (count = 0, _id, isAdd) => (count as number) + (isOdd(count) ? 1 : 2) + Number(isAdd),
  };
  return setType('a last-writer-wins set', rules, elements);
}
