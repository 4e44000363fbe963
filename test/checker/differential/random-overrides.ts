/** Random graphs of modules, in which a configuration overrides standard operators and definitions. */
import type { Draw } from '../model/rows/random-algorithms.ts';
import type { ModelFiles } from '../random-models.ts';

const tla = String.raw;

interface Operator {
  readonly name: string;
  /** The module that defines it. */
  readonly home: string;
  /** An expression whose value reveals an override. `prefix` is empty, or an instance such as `I!`. */
  readonly use: (prefix: string) => string;
  /** Two replacements with different effects. They use no standard operator. */
  readonly replacements: readonly [string, string];
}

const operators: readonly Operator[] = [
  {
    name: 'Nat',
    home: 'Naturals',
    use: (I) => tla`<<1 \in ${I}Nat, 2 \in ${I}Nat>>`,
    replacements: ['One', 'Two'],
  },
  {
    name: 'Int',
    home: 'Integers',
    use: (I) => tla`<<1 \in ${I}Int, 2 \in ${I}Int>>`,
    replacements: ['One', 'Two'],
  },
  {
    name: '+',
    home: 'Naturals',
    use: (I) => (I === '' ? '3 + 4' : `${I}+(3, 4)`),
    replacements: ['Left', 'Right'],
  },
  {
    name: 'Seq',
    home: 'Sequences',
    use: (I) => tla`<< <<>> \in ${I}Seq({1}), <<1>> \in ${I}Seq({1})>>`,
    replacements: ['Empty', 'Single'],
  },
  { name: 'Len', home: 'Sequences', use: (I) => `Apply(${I}Len, <<1>>)`, replacements: ['Eight', 'Nine'] },
  {
    name: 'Cardinality',
    home: 'FiniteSets',
    use: (I) => `${I}Cardinality({1})`,
    replacements: ['Eight', 'Nine'],
  },
  { name: 'Size', home: 'A', use: (I) => `${I}Size`, replacements: ['One', 'Two'] },
  { name: 'Twice', home: 'B', use: (I) => `${I}Twice(1)`, replacements: ['Eight', 'Nine'] },
];

const definitions: Readonly<Record<string, string>> = { A: 'Size == {5}', B: 'Twice(n) == <<n, n>>' };

const replacements = `One == {1}
Two == {2}
Left(a, b) == a
Right(a, b) == b
Empty(S) == {<<>>}
Single(S) == {<<1>>}
Eight(a) == 8
Nine(a) == 9`;

/** The names that a module passes on, and the constants that it declares or inherits. */
interface Exports {
  readonly names: ReadonlySet<string>;
  readonly constants: ReadonlySet<string>;
}

/** Modules A, B, C and Root, each of which may import the earlier ones. Root prints the value of every use. */
export function randomOverrides(draw: Draw): ModelFiles {
  const one = <T>(...items: readonly T[]): T => items[draw(items.length)] as T;
  const chosen = [...new Set([one(...operators), one(...operators)])];
  const modules = new Map<string, Exports>();
  for (const home of ['Naturals', 'Integers', 'Sequences', 'FiniteSets']) {
    const own = chosen.filter(
      (each) => each.home === home || (home === 'Integers' && each.home === 'Naturals'),
    );
    if (own.length > 0)
      modules.set(home, { names: new Set(own.map(({ name }) => name)), constants: new Set() });
  }
  const files: Record<string, string> = {};
  /** The overrides that name an operator where it is visible. */
  const targets: (readonly [name: string, module: string, operator: Operator])[] = [];

  for (const name of ['A', 'B', 'C', 'Root']) {
    const isRoot = name === 'Root';
    const extended = [] as string[];
    const lines = [] as string[];
    const uses = [] as string[];
    const visible = new Set<string>();
    const names = new Set<string>();
    const constants = new Set<string>();
    if (draw(2) === 0) {
      lines.push(`CONSTANT K${name}`);
      constants.add(`K${name}`);
      uses.push(tla`<<1 \in K${name}, 2 \in K${name}>>`);
    }
    const reveal = (prefix: string, known: ReadonlySet<string>, module: string): void => {
      for (const each of known) {
        const operator = chosen.find((candidate) => candidate.name === each);
        if (operator === undefined) uses.push(prefix + each);
        else uses.push(operator.use(prefix).replace('Apply', `Apply${name}`));
        if (operator !== undefined && !prefix.includes('(')) targets.push([prefix + each, module, operator]);
      }
    };
    for (const [other, exports] of modules) {
      if (draw(isRoot && other === 'C' ? 20 : 2) === 1) continue;
      const isShared = [...exports.names].some((each) => visible.has(each) && !isStandard(each));
      const way = isShared
        ? one('named', 'let')
        : one('extends', 'extends', 'instance', 'instance', 'local', 'named');
      const sets = ['Nat', 'Int', 'Size'].filter((each) => visible.has(each));
      const substitutions = [...exports.constants]
        .map((constant) => `${constant} <- ${one('{}', ...sets)}`)
        .join(', ');
      const instance = `INSTANCE ${other}${substitutions === '' ? '' : ` WITH ${substitutions}`}`;
      const I = `I${other}${name}`;
      if (way === 'named') {
        lines.push(`${I} == ${instance}`);
        reveal(`${I}!`, exports.names, name);
      } else if (way === 'let') {
        if (exports.names.has(`Uses${other}`)) uses.push(`(LET ${I} == ${instance} IN ${I}!Uses${other})`);
      } else {
        if (way === 'extends') extended.push(other);
        else lines.push(`${way === 'local' ? 'LOCAL ' : ''}${instance}`);
        if (way === 'extends') for (const constant of exports.constants) constants.add(constant);
        // SANY does not pass on a name that a LOCAL instance has brought in first.
        if (way !== 'local') for (const each of exports.names) if (!visible.has(each)) names.add(each);
        for (const each of exports.names) visible.add(each);
      }
    }
    const own = chosen.find(({ home }) => home === name);
    if (own !== undefined) {
      lines.push(definitions[name] ?? '');
      for (const set of [visible, names]) set.add(own.name);
    }
    reveal('', visible, name);
    lines.push(`LOCAL Apply${name}(F(_), a) == F(a)`, `Uses${name} == <<${uses.join(', ')}>>`);
    if (isRoot)
      lines.push(
        replacements,
        'Out == INSTANCE TLC',
        'Loaded == INSTANCE Integers',
        'ASSUME Out!PrintT(<<"state", UsesRoot, "end">>)',
      );
    files[`${name}.tla`] =
      `---- MODULE ${name} ----\n${extended.length === 0 ? '' : `EXTENDS ${extended.join(', ')}\n`}${lines.join('\n')}\n====`;
    modules.set(name, { names: names.add(`Uses${name}`), constants });
  }

  const inRoot = targets.filter(([, module]) => module === 'Root');
  const settings = [0, 1].slice(0, 1 + draw(2)).map((index) => {
    const any = one(...chosen);
    const anywhere = [
      any.name,
      one(any.home, any.home === 'Naturals' ? 'Integers' : any.home, 'Root', 'C'),
      any,
    ] as const;
    const pool = one(inRoot, inRoot, inRoot, targets, targets, []);
    const [name, module, operator] = pool.length === 0 ? anywhere : one(...pool);
    const where = module === 'Root' && draw(8) > 0 ? '' : `[${module}] `;
    const isValue = operator.replacements[0] === 'One' && draw(4) === 0;
    return isValue
      ? `${name} = ${where}{${index + 1}}`
      : `${name} <- ${where}${operator.replacements[index]}`;
  });
  // Two names for one body in one module are a known deviation.
  const [first, second] = settings.map((setting) => /([\w+]+) \S+ (\[\w+\])/.exec(setting)?.slice(1).join());
  if (first !== undefined && first === second && settings.join().includes('!')) settings.pop();
  const constants = [...(modules.get('Root')?.constants ?? [])];
  // TLC caches the root's value of a definition, and wrongly uses it in an instance that has other constants.
  for (const [name, text] of Object.entries(files))
    files[name] = text.replace(/(\w+) <- \w+/g, (all, constant: string) =>
      constants.includes(constant) ? `${constant} <- {}` : all,
    );
  const values = constants.map((constant) => `${constant} = {}`);
  return { ...files, 'States.cfg': `CONSTANTS\n${[...values, ...settings].join('\n')}` };
}

function isStandard(name: string): boolean {
  return operators.some((operator) => operator.name === name && !Object.hasOwn(definitions, operator.home));
}
