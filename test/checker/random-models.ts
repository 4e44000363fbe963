/** Small random models with instances, overrides and fairness, whose verdicts are compared with TLC's. */
import type { Draw } from './model/rows/random-algorithms.ts';

/** The files of a model by name. Its root is Root.tla, with Root.cfg. */
export type ModelFiles = Readonly<Record<string, string>>;

const tla = String.raw;

export function randomModel(draw: Draw): ModelFiles {
  const one = <T>(...items: readonly T[]): T => items[draw(items.length)] as T;
  const maybe = (text: string, odds = 2): string => (draw(odds) === 0 ? text : '');
  const predicate = (a: string, b: string): string =>
    one(`${a} = ${draw(3)}`, `${b} # ${draw(3)}`, `${a} <= ${b}`, `${a} + ${b} > ${draw(3)}`, `${b} = 0`);
  const action = (a: string, b: string): string =>
    maybe(tla`${predicate(a, b)} /\ `) +
    one(
      tla`${a}' = Step(${a}) /\ UNCHANGED ${b}`,
      tla`${a}' = Step(${a}) /\ ${b}' = ${a}`,
      tla`${a}' \in 0..Top /\ ${b}' = ${b}`,
      tla`${a} < Top /\ ${a}' = ${a} + 1 /\ ${b}' \in {0, ${b}}`,
      tla`${a}' = K % 3 /\ ${b}' = Step(${b})`,
    );
  const fairness = (actions: readonly string[], subscripts: readonly string[]): string =>
    actions.map((name) => maybe(tla` /\ ${one('WF', 'WF', 'SF')}_${one(...subscripts)}(${name})`)).join('');
  const temporal = (depth: number, state: () => string, step: string): string => {
    const inner = (): string => (depth === 0 ? `(${state()})` : `(${temporal(depth - 1, state, step)})`);
    return one(
      () => `[]<>${inner()}`,
      () => `<>[]${inner()}`,
      () => `<>${inner()}`,
      () => `(${state()}) ~> ${inner()}`,
      () => tla`[]<>(${state()}) ${one('=>', '\\/', '/\\')} <>${inner()}`,
      () => `[]<><<${step}>>_<<u, v>>`,
      () => `<>[][${step}]_u`,
      () => `[](ENABLED <<${step}>>_v => <>${inner()})`,
      () => tla`\E i${depth} \in 0..1 : []<>(u = i${depth}) \/ <>${inner()}`,
    )();
  };

  const base = tla`---- MODULE Base ----
EXTENDS Naturals
CONSTANT K
VARIABLES x, y
Top == 2
Step(n) == (n + 1) % 3
Init == x = 0 /\ y \in ${one('{0}', '0..1', '0..Top')}
A == ${action('x', 'y')}
B == ${action('y', 'x')}
C(i) == ${one('x', 'y')} = i /\ ${action('x', 'y')}
Next == A \/ B \/ \E i \in 0..1 : C(i)
Fair == TRUE${fairness(['A', 'B', 'C(0)', 'Next'], ['<<x, y>>', '<<x, y>>', 'x'])}
Spec == Init /\ [][Next]_<<x, y>> /\ Fair
====`;
  const middle = tla`---- MODULE Middle ----
EXTENDS Naturals
CONSTANT K
VARIABLES x, y
${one('I == INSTANCE Base', 'I == INSTANCE Base WITH K <- K + 1', 'I == INSTANCE Base WITH x <- y, y <- x')}
Init == I!Init
A == I!A
B == I!B
C(i) == I!C(i)
Next == I!Next
Fair == ${one('I!Fair', 'WF_<<x, y>>(I!Next)', tla`\A i \in 0..1 : SF_<<x, y>>(I!C(i)) /\ WF_<<x, y>>(A)`)}
Spec == Init /\ [][Next]_<<x, y>> /\ Fair
====`;
  const module = one('Base', 'Middle');
  const [instance, M] = one(
    [`M == INSTANCE ${module} WITH x <- u, y <- v, K <- 1`, 'M!'],
    [`M(k) == INSTANCE ${module} WITH x <- u, y <- v, K <- k`, 'M(1)!'],
    [`INSTANCE ${module} WITH x <- u, y <- v, K <- N`, ''],
  );
  const state = (): string => predicate('u', 'v');
  const property = one(
    () => temporal(draw(2), state, `${M}${one('A', 'B', 'C(1)')}`),
    () => temporal(0, state, `${M}Next`),
    () => `R!${one('Spec', 'Fair', 'Fair')}`,
    () => tla`${M}Fair /\ [][${M}A \/ u' = u \/ ${state()}]_<<u, v>>`,
  )();
  const root = tla`---- MODULE Root ----
EXTENDS Naturals
CONSTANT N
VARIABLES u, v
${instance}
R == INSTANCE ${one('Base', 'Middle')} WITH K <- 1, ${one('x <- u, y <- v', 'x <- v, y <- u', 'x <- u % 2, y <- v', 'x <- u, y <- (u + v) % 3')}
One == 1
Back(n) == (n + 2) % 3
Whole == ${M}Spec${fairness([`${M}A`, `${M}B`], ['<<u, v>>'])}
Safe == ${one('TRUE', 'TRUE', 'TRUE', 'u + v < 4', `ENABLED ${M}Next`)}
Small == u + v < 4
Live == ${property}
====`;
  const unnamed = M === '' && module === 'Base';
  const overrides = [
    maybe(one('Top <- [Base] One', 'Top = [Base] 1', unnamed ? 'Top <- One' : '')),
    // TLC passes the arguments of a parameterised instance to the replacement, and fails.
    M === 'M(1)!'
      ? ''
      : maybe(unnamed ? one('Step <- Back', 'Step <- [Base] Back') : 'Step <- [Base] Back', 3),
    maybe(one('B <- [Base] FALSE', 'C <- [Base] FALSE'), 5),
  ];
  const config = `SPECIFICATION Whole
CONSTANTS ${one('N = 2', 'N <- One')} ${overrides.join(' ')}
INVARIANT Safe PROPERTY Live ${maybe('CONSTRAINT Small', 6)} ${maybe('CHECK_DEADLOCK FALSE')}`;
  return { 'Base.tla': base, 'Middle.tla': middle, 'Root.tla': root, 'Root.cfg': config };
}
