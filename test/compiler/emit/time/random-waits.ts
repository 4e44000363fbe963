import { LocalSharedVariable, newHashMap } from '../../../../runtime/index.ts';
import { seededRandom } from '../../../../runtime/testing/seeded-random.ts';
import { archetypesOf, Stage } from './waits.ts';

const lastMilliseconds = 120;

/** Writes sections that use the time in all kinds of ways, and never fail. */
class Writer {
  private readonly random: () => number;
  private names = 0;

  constructor(seed: number) {
    this.random = seededRandom(seed);
  }

  section(): string {
    // The last wait keeps most sections from ending at once.
    return `${this.statements(2, [], new Set(['x', 'y']))} await ${this.test(1, [])} /\\ clock > ${this.number(20)};`;
  }

  private number(limit: number): number {
    return Math.floor(this.random() * limit);
  }

  private pick(...options: readonly (string | (() => string))[]): string {
    const option = options[this.number(options.length)] as string | (() => string);
    return typeof option === 'string' ? option : option();
  }

  private binding(
    names: readonly string[],
    write: (name: string, names: readonly string[]) => string,
  ): string {
    const name = `n${(this.names += 1)}`;
    return write(name, [...names, name]);
  }

  private integer(depth: number, names: readonly string[]): string {
    const leaf = (): string =>
      this.pick(
        'clock',
        'clock',
        'x',
        'y',
        'other',
        `${this.number(100)}`,
        `${this.number(100)}`,
        ...names,
        ...names,
      );
    if (depth === 0 || this.random() < 0.35) return leaf();
    const part = (): string => this.integer(depth - 1, names);
    return `(${this.pick(
      () => `${part()} + ${part()}`,
      () => `${part()} - ${part()}`,
      () => `${part()} - ${part()}`,
      () => `${this.number(4)} * ${part()}`,
      () => `-${part()}`,
      () => `${part()} \\div ${this.pick('1', '2', '7', '20', '(-3)')}`,
      () => `(${part()} \\div ${2 + this.number(9)}) ${this.pick('%', '\\div')} ${1 + this.number(6)}`,
      () => `${part()} % ${1 + this.number(50)}`,
      () => `IF ${this.test(depth - 1, names)} THEN ${part()} ELSE ${part()}`,
      () => `Left([deadline |-> ${this.number(100)}], ${part()})`,
      () => this.binding(names, (n, inner) => `LET ${n} == ${part()} IN ${this.integer(depth - 1, inner)}`),
      () => `Cardinality(${this.set(depth - 1, names)})`,
      () => this.pick(`${leaf()} * ${leaf()}`, `<<${leaf()}>>[1]`),
    )})`;
  }

  private set(depth: number, names: readonly string[]): string {
    const plain = this.pick(
      'large',
      'DOMAIN map',
      'DOMAIN list',
      `{${this.number(100)}, ${this.number(100)}}`,
    );
    if (this.random() < 0.5) return plain;
    return this.binding(
      names,
      (n, inner) => `{${n} \\in ${plain} : ${this.test(Math.max(0, depth - 1), inner)}}`,
    );
  }

  private test(depth: number, names: readonly string[]): string {
    const integer = (): string => this.integer(depth + 1 > 2 ? 2 : depth, names);
    const comparison = (): string =>
      `${integer()} ${this.pick('<', '<=', '>', '>=', '>=', '=', '#')} ${integer()}`;
    if (depth === 0 || this.random() < 0.4) return `(${comparison()})`;
    const part = (): string => this.test(depth - 1, names);
    return `(${this.pick(
      () => `${part()} ${this.pick('/\\', '\\/', '=>', '<=>')} ${part()}`,
      () => `~${part()}`,
      () => `${integer()} ${this.pick('\\in', '\\notin')} ${integer()}..${integer()}`,
      () => `IsDue([deadline |-> ${this.number(100)}], ${integer()})`,
      () => `AnyDue(<<${this.number(100)}, ${this.number(100)}>>, ${integer()})`,
      () =>
        this.binding(
          names,
          (n, inner) => `Holds(LAMBDA ${n} : ${this.test(depth - 1, inner)}, ${integer()})`,
        ),
      () => this.binding(names, (n) => `\\E ${n} \\in DOMAIN map : map[${n}] <= ${integer()}`),
      () =>
        this.binding(
          names,
          (n, inner) =>
            `${this.pick('\\E', '\\A')} ${n} \\in ${this.set(0, names)} : ${this.test(depth - 1, inner)}`,
        ),
    )})`;
  }

  /** A variable is assigned at most once on a path. */
  private statements(depth: number, names: readonly string[], free: Set<string>): string {
    const inside = (inner = names): string => `{ ${this.statements(depth - 1, inner, free)} }`;
    const assignment = (name: string) => (): string =>
      free.delete(name) ? `${name} := ${this.integer(2, names)};` : 'skip;';
    const simple = [() => `await ${this.test(2, names)};`, assignment('x'), assignment('y')];
    const compound = [
      () => `if (${this.test(1, names)}) ${inside()} else ${inside()};`,
      () => `either ${inside()} or ${inside()};`,
      () => this.binding(names, (n, inner) => `with (${n} = ${this.integer(2, names)}) ${inside(inner)};`),
      () =>
        this.binding(
          names,
          (n, inner) =>
            `with (${n} \\in ${this.set(1, names)}) { await ${this.test(1, inner)}; await ${this.pick('TRUE', () => this.test(0, inner))}; ${this.statements(0, inner, free)} };`,
        ),
    ];
    const one = (): string => this.pick(...simple, ...(depth > 0 ? compound : []));
    return this.random() < 0.5 ? one() : `${one()} ${one()}`;
  }
}

/** Runs random sections with their deadlines, and with a tick of 1 ms. Returns those that end at different times. */
export function compareWithTick(seed: number, count: number) {
  const writer = new Writer(seed);
  const bodies = Array.from({ length: count }, () => writer.section());
  const variables =
    'x = 30; y = 70; large = {3 * i : i \\in 10..44}; map = [i \\in 20..54 |-> ((i * 37) % 101) + 15]; list = [i \\in 1..34 |-> i];';
  const outcomes = archetypesOf(bodies, variables).map((archetype, at) => {
    const [sleeper, poller] = [false, true].map((polls) => {
      const stage = new Stage();
      const context = stage.start(
        archetype,
        { other: new LocalSharedVariable(50), many: newHashMap([]) },
        { polls },
      );
      let end = Infinity;
      let sleeps = false;
      stage.runUntil(lastMilliseconds, 1, (now) => {
        if (context.currentLabel === undefined) end = Math.min(end, now);
        sleeps ||= (stage.clock.deadlineOf(context) ?? 0) > now + 1;
      });
      return { end, sleeps };
    });
    return { body: bodies[at], end: sleeper?.end, expected: poller?.end, sleeps: sleeper?.sleeps === true };
  });
  return {
    different: outcomes.filter(({ end, expected }) => end !== expected),
    woken: outcomes.filter(({ sleeps, end }) => sleeps && end !== Infinity).length,
  };
}
