/** Random specs and algorithms with fairness, a temporal property, constraints, a VIEW and a SYMMETRY. */
import type { Draw } from '../model/rows/random-algorithms.ts';
import type { ModelFiles } from '../random-models.ts';

const tla = String.raw;

export interface TemporalModel {
  readonly files: ModelFiles;
  /** The same model without VIEW and SYMMETRY. Its verdict is the right one. */
  readonly unmerged: ModelFiles;
  readonly hasView: boolean;
  readonly hasSymmetry: boolean;
  /** True if the VIEW may hide something on which a step, a constraint or the property depends. */
  readonly hidesTooMuch: boolean;
}

/** A new value for a variable: an expression, or a set to choose from. `i` stands for a process. */
type Update = readonly [variable: string, operator: '=' | '\\in', value: string];

const variables = ['x', 'flags', 'owner', 'hidden'] as const;

class Generator {
  readsHidden = false;
  /** The actions that fairness and properties may name, without and with a process as their argument. */
  actions: readonly string[] = [];
  actionsOfOne: readonly string[] = [];
  readonly draw: Draw;
  private readonly mayReadHidden: boolean;

  constructor(draw: Draw) {
    this.draw = draw;
    this.mayReadHidden = draw(5) === 0;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.draw(items.length)] as Item;
  }

  /** Now and then one of the `items`, which depend on the hidden variable, and otherwise one of the `others`. */
  hiddenOr<Item>(items: readonly Item[], others: readonly Item[]): Item {
    if (!this.mayReadHidden || this.draw(4) > 0) return this.pick(others);
    this.readsHidden = true;
    return this.pick(items);
  }

  predicate(hasProcess: boolean): string {
    const number = this.draw(3);
    const general = [`x = ${number}`, `x # ${number}`, 'x < 2', 'flags[owner]', '~flags[owner]'];
    const quantified = [tla`(\E j \in Ids : flags[j])`, tla`(\A j \in Ids : flags[j])`];
    const own = hasProcess ? ['flags[i]', '~flags[i]', 'owner = i', 'owner # i'] : [];
    return this.hiddenOr([`hidden = ${number}`, 'hidden < 3'], [...general, ...quantified, ...own]);
  }

  updates(hasProcess: boolean): readonly Update[] {
    const target = hasProcess ? 'i' : 'owner';
    const visible: readonly (readonly Update[])[] = [
      [
        ['x', '=', '(x + 1) % 3'],
        ['x', '=', `${this.draw(3)}`],
        ['x', '\\in', '{x, 2}'],
        ['x', '\\in', '0..1'],
      ],
      ['~@', 'TRUE', 'FALSE'].map((value) => ['flags', '=', `[flags EXCEPT ![${target}] = ${value}]`]),
      [
        ['owner', '\\in', tla`Ids \ {owner}`],
        ['owner', '\\in', 'Ids'],
        ['owner', '=', target],
      ],
    ];
    const hidden = (): Update =>
      this.hiddenOr<Update>(
        [
          ['hidden', '=', '0'],
          ['hidden', '=', 'x'],
          ['hidden', '=', 'IF hidden < 3 THEN hidden + 1 ELSE 3'],
        ],
        [
          ['hidden', '=', '(hidden + 1) % 4'],
          ['hidden', '\\in', '{hidden, (hidden + 1) % 4}'],
          ['hidden', '\\in', '{(hidden + 1) % 4, (hidden + 2) % 4}'],
        ],
      );
    return [
      ...visible.flatMap((options) => (this.draw(3) === 0 ? [this.pick(options)] : [])),
      ...(this.draw(2) === 0 ? [hidden()] : []),
    ];
  }

  action(hasProcess: boolean): string {
    return this.pick([
      ...this.actions,
      ...this.actionsOfOne.map((name) => (hasProcess ? `${name}(i)` : tla`(\E i \in Ids : ${name}(i))`)),
    ]);
  }

  subscript(): string {
    return this.pick(['vars', 'vars', 'vars', 'x', 'hidden', '<<x, flags>>']);
  }

  fairness(hasProcess: boolean): string {
    return `${this.pick(['WF', 'SF'])}_${this.subscript()}(${this.action(hasProcess)})`;
  }

  /** Now and then quantifies a temporal formula over the processes. */
  quantified(formula: (hasProcess: boolean) => string): string {
    if (this.draw(4) > 0) return formula(false);
    return tla`\A i \in Ids : ${formula(true)}`;
  }

  property(hasProcess: boolean): string {
    const predicate = (): string =>
      this.draw(6) === 0
        ? `(${this.pick(['', '~'])}ENABLED <<${this.action(hasProcess)}>>_${this.subscript()})`
        : `(${this.predicate(hasProcess)})`;
    const taken = (): string => `<<${this.action(hasProcess)}>>_${this.subscript()}`;
    const allowed = (): string => `[${this.action(hasProcess)}]_${this.subscript()}`;
    return this.pick([
      () => `<>${predicate()}`,
      () => `[]<>${predicate()}`,
      () => `<>[]${predicate()}`,
      () => `${predicate()} ~> ${predicate()}`,
      () => `[]<>${taken()}`,
      () => `<>[]${allowed()}`,
      () => tla`<>[]${allowed()} \/ []<>${predicate()}`,
      () => `[]<>${taken()} => []<>${predicate()}`,
      () => tla`[]${allowed()} /\ <>${predicate()}`,
      () => this.fairness(hasProcess),
    ])();
  }
}

function plainSpec(generator: Generator): string {
  const body = (hasProcess: boolean): string => {
    const updates = generator.updates(hasProcess);
    const unchanged = variables.filter((name) => !updates.some(([variable]) => variable === name));
    return [
      ...(generator.draw(3) === 0 ? [] : [generator.predicate(hasProcess)]),
      ...updates.map(([variable, operator, value]) => `${variable}' ${operator} (${value})`),
      `UNCHANGED <<${unchanged.join(', ')}>>`,
    ].join(tla` /\ `);
  };
  generator.actions = ['A', 'B', 'Next'];
  generator.actionsOfOne = ['C', 'D'];
  const fairness = Array.from({ length: generator.draw(4) }, () =>
    generator.quantified((hasProcess) => generator.fairness(hasProcess)),
  );
  if (generator.draw(3) > 0) fairness.push('WF_vars(Next)');
  return tla`VARIABLES ${variables.join(', ')}
vars == <<${variables.join(', ')}>>
Init == x = 0 /\ flags = [i \in Ids |-> FALSE] /\ owner \in Ids /\ hidden \in ${generator.pick(['{0}', '0..1'])}
A == ${body(false)}
B == ${body(false)}
C(i) == ${body(true)}
D(i) == ${body(true)}
Next == A \/ B \/ \E i \in Ids : C(i) \/ D(i)
Spec == Init /\ [][Next]_vars${fairness.map((each) => tla` /\ (${each})`).join('')}
View == <<x, flags, owner>>`;
}

function algorithm(generator: Generator): string {
  const statements = (hasProcess: boolean): string => {
    const assignments = generator
      .updates(hasProcess)
      .map(([variable, operator, value]) =>
        operator === '='
          ? `${variable} := ${value}`
          : tla`with (value \in ${value}) { ${variable} := value }`,
      );
    const guard = generator.draw(3) === 0 ? `await ${generator.predicate(hasProcess)}` : 'skip';
    return [guard, ...assignments].join('; ');
  };
  const process = (head: string, [first, second]: readonly [string, string], hasProcess: boolean): string => {
    const fairness = generator.pick(['', 'fair ', 'fair ', 'fair+ ']);
    const block = (): string =>
      generator.draw(3) === 0
        ? `either { ${statements(hasProcess)} } or { ${statements(hasProcess)} }`
        : statements(hasProcess);
    const mark = (): string => generator.pick(['', '', '', '+', '-']);
    const loop = `${first}:${mark()} while (${generator.predicate(hasProcess)})`;
    const body = generator.pick([
      () => `${loop} { ${block()} }; ${second}:${mark()} ${block()}`,
      () => `${loop} { ${block()}; ${second}:${mark()} ${block()} }`,
      () => `${first}:${mark()} ${block()}; ${second}: ${block()}; goto ${first}`,
    ])();
    return `${fairness}process (${head}) { ${body.replace(/\bi\b/g, 'self')} }`;
  };
  generator.actions = ['Single', 'c', 'Next'];
  generator.actionsOfOne = ['Many', 'a'];
  return tla`(* --${generator.pick(['', '', 'fair '])}algorithm Root {
variables x = 0, flags = [j \in Ids |-> FALSE], owner \in Ids, hidden = 0;
${process(tla`Many \in Ids`, ['a', 'b'], true)}
${process('Single = 0', ['c', 'd'], false)}
} *)
View == <<x, flags, owner, pc>>`;
}

export function randomTemporalModel(draw: Draw): TemporalModel {
  const generator = new Generator(draw);
  const isPlain = draw(2) === 0;
  const spec = isPlain ? plainSpec(generator) : algorithm(generator);
  const property = generator.quantified((hasProcess) => generator.property(hasProcess));
  const constraints = [
    ...(draw(5) === 0
      ? [['CONSTRAINT', generator.hiddenOr(['hidden < 3'], ['x < 2', tla`\E j \in Ids : ~flags[j]`])]]
      : []),
    ...(draw(3) === 0
      ? [
          [
            'ACTION_CONSTRAINT',
            generator.pick([
              "vars' # vars",
              "x' >= x",
              tla`x' # x \/ hidden' # hidden`,
              tla`x' = x \/ hidden' = hidden`,
              "owner' = owner",
            ]),
          ],
        ]
      : []),
  ];
  const hasView = draw(5) < 3;
  const hasSymmetry = draw(3) === 0;
  const root = `---- MODULE Root ----
EXTENDS Naturals, TLC
CONSTANT Ids
${spec}
Symmetry == Permutations(Ids)
Claim == ${property}
${constraints.map(([, formula], index) => `Bound${index} == ${formula}\n`).join('')}====`;
  const config = [
    `SPECIFICATION Spec PROPERTY Claim CHECK_DEADLOCK FALSE CONSTANT Ids = {p, q${isPlain && draw(3) === 0 ? ', r' : ''}}`,
    ...constraints.map(([keyword], index) => `${keyword} Bound${index}`),
  ];
  const merging = [...(hasView ? ['VIEW View'] : []), ...(hasSymmetry ? ['SYMMETRY Symmetry'] : [])];
  return {
    files: { 'Root.tla': root, 'Root.cfg': [...config, ...merging].join('\n') },
    unmerged: { 'Root.tla': root, 'Root.cfg': config.join('\n') },
    hasView,
    hasSymmetry,
    hidesTooMuch: hasView && generator.readsHidden,
  };
}
