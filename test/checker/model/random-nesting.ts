/**
 * Makes random integer expressions that nest EXCEPT, LET, LAMBDA, functions, recursions and primes. Each comes with its meaning
 * as a closure, so the expected value owes nothing to the compiler.
 */
import { Random } from '../../../checker/model/random.ts';

/** The values of `x`, `f[1]` and `f[2]`. */
type State = readonly [number, number, number];

export const states: readonly State[] = [
  [0, 11, 22],
  [1, 11, 35],
  [2, 46, 35],
  [3, 46, 22],
];

type Meaning = (now: State, next: State) => number;
type Names = Readonly<Record<string, Meaning>>;

interface Term {
  readonly text: string;
  readonly meaning: (names: Names) => Meaning;
}

interface Scope {
  /** For each visible name, true if it may contain a prime. */
  readonly names: Readonly<Record<string, boolean>>;
  readonly allowsPrimes: boolean;
}

export class RandomNesting {
  private readonly random: Random;
  private readonly definitions: string[] = [];
  private nameCount = 0;

  constructor(seed: number) {
    this.random = new Random(seed);
  }

  /** Definitions that end in `Claim`, an action that holds from each of the `states` to the next. */
  claim(): string {
    const { text, meaning } = this.term(4, { names: {}, allowsPrimes: true });
    const values = states.map((now, at) => meaning({})(now, states[(at + 1) % states.length] as State));
    return [...this.definitions, `Claim == ${text} = <<${values.join(', ')}>>[x + 1]`].join('\n');
  }

  private term(depth: number, scope: Scope): Term {
    if (depth === 0) return sum(this.leaf(scope), this.leaf(scope));
    this.nameCount += 1;
    const name = `n${this.nameCount}`;
    const operator = `Op${this.nameCount}`;
    const form = this.pick([
      'except',
      'except',
      'prime',
      'let',
      'operator',
      'lambda',
      'function',
      'recursion',
    ] as const);
    const hasPrimes =
      scope.allowsPrimes && form !== 'prime' && form !== 'recursion' && this.pick([true, false]);
    const argument = this.term(form === 'prime' ? depth - 1 : this.random.below(depth), {
      ...scope,
      allowsPrimes: hasPrimes,
    });
    const isTopLevel = (form === 'operator' || form === 'function') && this.pick([true, false]);
    const isValue = form === 'except' || form === 'function';
    const binding = (bound: string, write: (body: string) => string): Term => {
      const names = { ...(isTopLevel ? {} : scope.names), [bound]: hasPrimes && form !== 'function' };
      const body = this.term(depth - 1, { ...scope, names });
      return {
        text: write(body.text),
        meaning: (outer) => (now, next) => {
          const given = argument.meaning(outer);
          return body.meaning({ ...outer, [bound]: isValue ? () => given(now, next) : given })(now, next);
        },
      };
    };
    const defined = (definition: string, use: string, isOutside = isTopLevel): string => {
      if (isOutside) this.definitions.push(definition);
      return isOutside ? use : `(LET ${definition} IN ${use})`;
    };
    switch (form) {
      case 'prime':
        return scope.allowsPrimes ? primed(argument) : argument;
      case 'except':
        return binding('@', (body) => `[<<${argument.text}>> EXCEPT ![1] = ${body}][1]`);
      case 'let':
        return binding(name, (body) => defined(`${name} == ${argument.text}`, body));
      case 'recursion': {
        // The name is used as `name(1)`, so that a prime falls on the call itself.
        const count = `k${name}`;
        const recursion = `${name}(${count}) == IF ${count} = 0 THEN ${argument.text} ELSE ${name}(${count} - 1)`;
        return binding(`${name}(1)`, (body) => defined(`RECURSIVE ${name}(_) ${recursion}`, body));
      }
      case 'operator':
        return binding(name, (body) =>
          defined(`${operator}(${name}) == ${body}`, `${operator}(${argument.text})`),
        );
      case 'function':
        return binding(name, (body) =>
          defined(`${operator}[${name} \\in Nat] == ${body}`, `${operator}[${argument.text}]`),
        );
      case 'lambda':
        return binding(name, (body) =>
          defined(
            `${operator}(G(_), v) == G(v)`,
            `${operator}(LAMBDA ${name} : ${body}, ${argument.text})`,
            this.pick([true, false]),
          ),
        );
    }
  }

  private leaf(scope: Scope): Term {
    if (scope.allowsPrimes && this.random.below(3) === 0)
      return primed(this.leaf({ ...scope, allowsPrimes: false }));
    const visible = Object.keys(scope.names).filter(
      (name) => scope.allowsPrimes || scope.names[name] === false,
    );
    if (visible.length > 0 && this.random.below(4) > 0) {
      const text = this.pick(visible);
      return { text, meaning: (names) => names[text] as Meaning };
    }
    const index = this.pick([0, 1, 2] as const);
    return { text: index === 0 ? 'x' : `f[${index}]`, meaning: () => (now) => now[index] };
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.random.below(items.length)] as T;
  }
}

function primed({ text, meaning }: Term): Term {
  return { text: `((${text})')`, meaning: (names) => (_, next) => meaning(names)(next, next) };
}

function sum(left: Term, right: Term): Term {
  return {
    text: `((${left.text} + 2 * ${right.text}) % 97)`,
    meaning: (names) => (now, next) =>
      (left.meaning(names)(now, next) + 2 * right.meaning(names)(now, next)) % 97,
  };
}
