/**
 * Random deterministic statements, each with its meaning as a JavaScript function. That meaning owes nothing to the
 * compiler: it evaluates everything at once, in the order of the text, and never changes a value in place.
 */
import { Random } from '../../../../checker/model/index.ts';

const tla = String.raw;

/** A table, a queue, or the elements of a set in ascending order. */
type List = readonly number[];

/** The value of each place and each bound name, by its text. */
export type State = Readonly<Record<string, number | List>>;

export interface Expression<T> {
  readonly text: string;
  readonly valueIn: (state: State) => T;
}

export interface Statement {
  readonly text: string;
  readonly after: (state: State) => State;
}

type Kind = 'number' | 'table' | 'queue' | 'set';

/** The names that a `with`, a LET or a quantifier has bound. */
type Scope = readonly (readonly [name: string, kind: Kind])[];

/** The places that can be read and assigned. The parameter `cells[_]` is a further table, of which only elements can. */
export const places: Readonly<Record<Kind, readonly string[]>> = {
  number: ['count', 'sharedCount'],
  table: ['mine', 'spare', 'given', 'sharedTable', 'pair.left', 'pair.right', 'rows[1]', 'rows[2]'],
  queue: ['queue', 'sharedQueue'],
  set: ['set', 'sharedSet'],
};

/** A step may assign each of these only once. */
const locals: readonly string[] = ['count', 'mine', 'spare', 'given', 'pair', 'queue', 'set'];

export const definitions = tla`
  Sum(list) == FoldLeft(LAMBDA a, b : (a + b) % 97, 0, list)
  Bumped(table, at) == [table EXCEPT ![at] = (@ + 1) % 97]
  Pick(test, a, b) == IF test THEN a ELSE b
  Tabulated(Op(_)) == [at \in 1..Size |-> Op(at)]
  Recursed(Op(_)) == LET f[at \in 1..Size] == IF at > Size THEN f[1] ELSE Op(at) IN f
  Ramp(first) == LET f[at \in 1..Size] == IF at = 1 THEN first ELSE (f[at - 1] + 1) % 97 IN f`;

const sumOf = (list: List): number => list.reduce((a, b) => a + b, 0) % 97;
const setOf = (list: List): List => [...new Set(list)].sort((a, b) => a - b);

/** An expression whose value is a function of its operands' values. */
function combined<Operands extends readonly unknown[], T>(
  operands: { readonly [Position in keyof Operands]: Expression<Operands[Position]> },
  text: (...texts: string[]) => string,
  value: (...values: Operands) => T,
): Expression<T> {
  return {
    text: `(${text(...operands.map((operand) => operand.text))})`,
    valueIn: (state) => value(...(operands.map((operand) => operand.valueIn(state)) as unknown as Operands)),
  };
}

export class RandomStatements {
  private readonly random: Random;
  /** The length of every table. */
  private readonly size: number;
  /** The places of this seed. With few of them, the statements meet at one more often. */
  private readonly used: ReadonlySet<string>;
  private names = 0;

  constructor(seed: number, size: number) {
    this.random = new Random(seed);
    this.size = size;
    const some = (all: readonly string[]): readonly string[] => [this.oneOf(all), this.oneOf(all)];
    this.used = new Set(Object.values(places).flatMap(some));
  }

  /** The initial value of a last variable. It may read all places. */
  initialTable(): Expression<List> {
    return this.table(2, []);
  }

  /** The body of one label. */
  step(): Statement {
    return this.block(2, [], new Set());
  }

  private oneOf<T>(choices: readonly T[]): T {
    return choices[this.random.below(choices.length)] as T;
  }

  private any<T>(...makers: readonly (() => T)[]): T {
    return this.oneOf(makers)();
  }

  private fresh(): string {
    return `v${(this.names += 1)}`;
  }

  private placesOf(kind: Kind): readonly string[] {
    return places[kind].filter((place) => this.used.has(place));
  }

  // --- expressions ---

  private name<T>(kind: Kind, scope: Scope): Expression<T> {
    const bound = scope.filter(([, other]) => other === kind).map(([name]) => name);
    const text = this.oneOf([...this.placesOf(kind), ...bound, ...bound]);
    return { text, valueIn: (state) => state[text] as T };
  }

  private of(kind: Kind, depth: number, scope: Scope): Expression<number | List> {
    return this[kind](depth, scope);
  }

  /** The forms that every kind has. */
  private general<T>(kind: Kind, depth: number, scope: Scope): Expression<T> {
    const same = (inner = scope): Expression<T> => this.of(kind, depth - 1, inner) as Expression<T>;
    const branches = (text: (...texts: string[]) => string): Expression<T> =>
      combined([this.test(depth - 1, scope), same(), same()], text, (test, a, b) => (test ? a : b));
    return this.any(
      () => branches((test, a, b) => `IF ${test} THEN ${a} ELSE ${b}`),
      () => branches((test, a, b) => `Pick(${test}, ${a}, ${b})`),
      () => {
        const name = this.fresh();
        const boundKind = this.oneOf<Kind>([kind, 'number', 'table']);
        const bound = this.of(boundKind, depth - 1, scope);
        const body = same([...scope, [name, boundKind]]);
        return {
          text: `(LET ${name} == ${bound.text} IN ${body.text})`,
          valueIn: (state) => body.valueIn({ ...state, [name]: bound.valueIn(state) }),
        };
      },
    );
  }

  private index(depth: number, scope: Scope): Expression<number> {
    const fixed = 1 + this.random.below(2);
    if (this.random.below(2) === 0) return { text: String(fixed), valueIn: () => fixed };
    return combined(
      [this.number(depth, scope)],
      (n) => `1 + (${n} % Size)`,
      (n) => 1 + (n % this.size),
    );
  }

  private number(depth: number, scope: Scope): Expression<number> {
    if (depth <= 0) return this.name('number', scope);
    const number = (): Expression<number> => this.number(depth - 1, scope);
    const elementOf = (table: Expression<List>): Expression<number> =>
      combined(
        [table, this.index(depth - 1, scope)],
        (list, at) => `${list}[${at}]`,
        (list, at) => list[at - 1] as number,
      );
    return this.any(
      () => this.general<number>('number', depth, scope),
      () =>
        combined(
          [number(), number()],
          (a, b) => `(3 * ${a} + ${b} + 1) % 97`,
          (a, b) => (3 * a + b + 1) % 97,
        ),
      () => elementOf(this.table(depth - 1, scope)),
      () => elementOf({ text: 'cells', valueIn: (state) => state['cells'] as List }),
      () => combined([this.table(depth - 1, scope)], (list) => `Sum(${list})`, sumOf),
      () => combined([this.queue(depth - 1, scope)], (list) => `Sum(${list})`, sumOf),
      () =>
        combined(
          [this.set(depth - 1, scope)],
          (set) => `Cardinality(${set}) % 97`,
          (set) => set.length % 97,
        ),
    );
  }

  /** A number for each index of a table. `text` gets the name of that index, and the number's text. */
  private forEachIndex(
    depth: number,
    scope: Scope,
    text: (name: string, body: string) => string,
  ): Expression<List> {
    const name = this.fresh();
    const cell = { text: `cells[${name}]`, valueIn: (state: State) => cellIn(state, state[name] as number) };
    const number = this.number(Math.min(depth - 1, 1), [...scope, [name, 'number']]);
    const sum = (): Expression<number> =>
      combined(
        [cell, number],
        (a, b) => `(${a} + ${b}) % 97`,
        (a, b) => (a + b) % 97,
      );
    const body = this.any(() => number, sum);
    return {
      text: `(${text(name, body.text)})`,
      valueIn: (state) =>
        Array.from({ length: this.size }, (_, at) => body.valueIn({ ...state, [name]: at + 1 })),
    };
  }

  private table(depth: number, scope: Scope): Expression<List> {
    if (depth <= 0) return this.name('table', scope);
    const table = (): Expression<List> => this.table(depth - 1, scope);
    const index = (): Expression<number> => this.index(depth - 1, scope);
    const local = this.fresh();
    return this.any(
      () => this.name<List>('table', scope),
      () => this.general<List>('table', depth, scope),
      () =>
        combined(
          [table(), index(), this.number(depth - 1, scope)],
          (list, at, n) => `[${list} EXCEPT ![${at}] = (@ + ${n}) % 97]`,
          (list, at, n) => list.with(at - 1, ((list[at - 1] as number) + n) % 97),
        ),
      () =>
        combined(
          [table(), index()],
          (list, at) => `Bumped(${list}, ${at})`,
          (list, at) => list.with(at - 1, ((list[at - 1] as number) + 1) % 97),
        ),
      () =>
        combined(
          [this.number(depth - 1, scope)],
          (first) => `Ramp(${first})`,
          (first) => Array.from({ length: this.size }, (_, at) => (first + at) % 97),
        ),
      () =>
        this.forEachIndex(
          depth,
          scope,
          this.oneOf([
            (name: string, body: string) => tla`[${name} \in 1..Size |-> ${body}]`,
            (name: string, body: string) => tla`LET ${local}[${name} \in 1..Size] == ${body} IN ${local}`,
            (name: string, body: string) =>
              tla`LET ${local}[${name} \in 1..Size] == IF ${name} > Size THEN ${local}[1] ELSE ${body} IN ${local}`,
            (name: string, body: string) =>
              tla`LET ${local}[${local}Row \in 1..1] == [${name} \in 1..Size |-> IF ${name} > 1 /\ ${local}[${local}Row][1] < 0 THEN 0 ELSE ${body}] IN ${local}[1]`,
            (name: string, body: string) => `Tabulated(LAMBDA ${name} : ${body})`,
            (name: string, body: string) => `Recursed(LAMBDA ${name} : ${body})`,
          ]),
        ),
    );
  }

  private queue(depth: number, scope: Scope): Expression<List> {
    if (depth <= 0) return this.name('queue', scope);
    const queue = (): Expression<List> => this.queue(depth - 1, scope);
    return this.any(
      () => this.general<List>('queue', depth, scope),
      () =>
        combined(
          [queue(), this.number(depth - 1, scope)],
          (list, n) => `Append(${list}, ${n})`,
          (list, n) => [...list, n],
        ),
      () =>
        combined(
          [queue(), this.number(depth - 1, scope)],
          (list, n) => tla`Tail(${list}) \o <<${n}>>`,
          (list, n) => [...list.slice(1), n],
        ),
      () => this.table(depth - 1, scope),
    );
  }

  private set(depth: number, scope: Scope): Expression<List> {
    if (depth <= 0) return this.name('set', scope);
    const operands = () => [this.set(depth - 1, scope), this.number(depth - 1, scope)] as const;
    const name = this.fresh();
    return this.any(
      () => this.general<List>('set', depth, scope),
      () =>
        combined(
          operands(),
          (set, n) => tla`${set} \cup {${n}}`,
          (set, n) => setOf([...set, n]),
        ),
      () =>
        combined(
          operands(),
          (set, n) => tla`${set} \ {${n}}`,
          (set, n) => set.filter((each) => each !== n),
        ),
      () =>
        combined(
          operands(),
          (set, n) => tla`{${name} \in ${set} : ${name} % 5 # ${n} % 5}`,
          (set, n) => set.filter((each) => each % 5 !== n % 5),
        ),
      () => {
        const { text, valueIn } = this.forEachIndex(depth, scope, (at, n) => tla`{${n} : ${at} \in 1..Size}`);
        return { text, valueIn: (state: State) => setOf(valueIn(state)) };
      },
    );
  }

  private test(depth: number, scope: Scope): Expression<boolean> {
    const number = (): Expression<number> => this.number(depth, scope);
    return this.any(
      () =>
        combined(
          [number(), number()],
          (a, b) => `${a} <= ${b}`,
          (a, b) => a <= b,
        ),
      () =>
        combined(
          [number(), this.set(depth, scope)],
          (n, set) => tla`${n} \in ${set}`,
          (n, set) => set.includes(n),
        ),
    );
  }

  // --- statements ---

  /** `assigned` has the locals that the step has assigned so far, and gets those of this block. */
  private block(depth: number, scope: Scope, assigned: Set<string>): Statement {
    const parts = Array.from({ length: 1 + this.random.below(3) }, () =>
      this.statement(depth, scope, assigned),
    );
    return {
      text: parts.map(({ text }) => text).join('; '),
      after: (state) => parts.reduce((before, part) => part.after(before), state),
    };
  }

  private statement(depth: number, scope: Scope, assigned: Set<string>): Statement {
    const assignment = (): Statement => this.assignment(1 + this.random.below(2), scope, assigned);
    if (depth <= 0) return assignment();
    const block = (inner = scope): Statement => this.block(depth - 1, inner, assigned);
    const named = (): Statement => {
      const name = this.fresh();
      const kind = this.oneOf<Kind>(['number', 'table', 'queue', 'set']);
      const value = this.of(kind, this.random.below(3), scope);
      const body = block([...scope, [name, kind]]);
      const binding = this.oneOf([`= ${value.text}`, `= ${value.text}`, tla`\in {${value.text}}`]);
      return {
        text: `with (${name} ${binding}) { ${body.text} }`,
        after: (state) => body.after({ ...state, [name]: value.valueIn(state) }),
      };
    };
    return this.any(
      assignment,
      named,
      named,
      () => {
        const test = this.test(1, scope);
        const yes = block();
        const no = block();
        return {
          text: `if ${test.text} { ${yes.text} } else { ${no.text} }`,
          after: (state: State) => (test.valueIn(state) ? yes : no).after(state),
        };
      },
      () => {
        const undone = block();
        const done = block();
        return { text: `either { ${undone.text}; await Size < 0 } or { ${done.text} }`, after: done.after };
      },
    );
  }

  /** One assignment, or two that are joined with `||`. */
  private assignment(count: number, scope: Scope, assigned: Set<string>): Statement {
    const variables = new Set<string>();
    const parts = Array.from({ length: count }, () => this.write(scope)).filter(({ place }) => {
      const variable = variableOf(place);
      if (variables.has(variable) || assigned.has(variable)) return false;
      variables.add(variable);
      if (locals.includes(variable)) assigned.add(variable);
      return true;
    });
    return {
      text: parts.map(({ text }) => text).join(' || ') || 'skip',
      after: (state) => ({
        ...state,
        ...Object.fromEntries(parts.map(({ place, valueIn }) => [place, valueIn(state)])),
      }),
    };
  }

  /** The text of an assignment, and the value that it gives to the whole place. */
  private write(scope: Scope): Expression<number | List> & { readonly place: string } {
    const depth = this.random.below(3);
    if (this.random.below(2) === 0) {
      const kind = this.oneOf<Kind>(['number', 'table', 'queue', 'set']);
      const place = this.oneOf(this.placesOf(kind));
      const { text, valueIn } = this.of(kind, depth, scope);
      return { place, text: `${place} := ${text}`, valueIn };
    }
    // A resource can only be written whole.
    const own = this.placesOf('table').filter((table) => locals.includes(variableOf(table)));
    const place = this.oneOf([...own, ...own, 'cells']);
    const index = this.index(1, scope);
    const value = this.number(depth, scope);
    return {
      place,
      text: `${place}[${index.text}] := ${value.text}`,
      valueIn: (state) => (state[place] as List).with(index.valueIn(state) - 1, value.valueIn(state)),
    };
  }
}

function variableOf(place: string): string {
  return place.split(/\W/u)[0] as string;
}

function cellIn(state: State, index: number): number {
  return (state['cells'] as List)[index - 1] as number;
}
