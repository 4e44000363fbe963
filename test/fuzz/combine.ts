import type { Random } from '../seeded-random.ts';
import { below, oneOf } from './mutate.ts';

/** A spec and a configuration made of whole expressions, definitions and statements. */
export interface Combined {
  readonly spec: string;
  readonly config: string;
}

/** The intended type of an expression. The generator occasionally ignores it. */
type Sort = 'number' | 'truth' | 'set' | 'function' | 'action' | 'formula';

const sorts: readonly Sort[] = ['number', 'truth', 'set', 'function', 'action', 'formula'];
/** Names that must be defined before a form can use them. */
const givenNames =
  /\b(?:[xyfr]|Op|Small|Range|Twice|Step|Apply|Rec|Later|Named|Thm|[IJ]|View|Live|g|l|pc|stack|vars|Next|Spec|Termination|ProcSet|self)\b|m\(|call p|return|yield|\?\?/g;
const locals = ['x', 'y', 'f', 'r'] as const;
const headers = ['--algorithm', '--fair algorithm'] as const;

/**
 * Templates for mostly valid text, so that inputs get past the parser. Names are defined, and parts of the same sort
 * are interchangeable. `#e` is a placeholder for an expression of sort e; the letters are listed below.
 */
const forms: Readonly<Record<Sort, readonly string[]>> = {
  number: [
    '0',
    '1',
    '2',
    'x',
    'y',
    'N',
    '-#n',
    '#n + #n',
    '#n - #n',
    '#n * #n',
    '#n % 2',
    '#n \\div #n',
    '#n ?? #n',
    'f[#n]',
    '#f[#n]',
    'Op(#n, #n)',
    'Rec(#n)',
    'Cardinality(#s)',
    'Len(#f)',
    'Head(#f)',
    'CHOOSE B \\in #s : #t^',
    'IF #t THEN #n ELSE #n',
    'CASE #t -> #n [] OTHER -> #n',
    'LET B == #n IN #n^',
    'I!Up(#n)',
    'J(#n)!Up(#n)',
    "(#n)'",
    'LET C[B \\in #s] == #n^ IN C[#n]',
    'Apply(LAMBDA B : #n^, #n)',
    'Apply(Twice, #n)',
    'r.p',
    '#f.p',
    'Twice(#n)!:',
    'lab :: #n',
  ],
  truth: [
    'TRUE',
    'FALSE',
    '#n = #n',
    '#n < #n',
    '#n \\in #s',
    '#s \\subseteq #s',
    '~#t',
    '#t /\\ #t',
    '#t \\/ #t',
    '(#t => #t)',
    '\\A B \\in #s : #t^',
    '\\E B, C \\in #s : #t^',
    '\\E <<B, C>> \\in #s \\X #s : #t^',
    'IF #t THEN #t ELSE #t',
    'Small',
    'Named',
    'Thm!:',
    '#s = #s',
    '#f = #f',
    'ENABLED #a',
    'I!Ok',
    'J(#n)!Ok',
    'pc = "l"',
    'x \\notin #s',
    'IsFiniteSet(#s)',
    '\\E B : #t^',
  ],
  set: [
    '{}',
    '{#n}',
    '{#n, #n}',
    '1..#n',
    '#s \\cup #s',
    '#s \\cap #s',
    '#s \\ #s',
    'SUBSET #s',
    'UNION {#s}',
    'DOMAIN #f',
    '{B \\in #s : #t^}',
    '{#n^ : B \\in #s}',
    '[#s -> #s]',
    '#s \\X #s',
    '[p : #s]',
    'Seq(#s)',
    'Nat',
    'BOOLEAN',
    'ProcSet',
    'Range',
    'STRING',
  ],
  function: [
    'f',
    '<<>>',
    '<<#n>>',
    '<<#n, #t>>',
    '[B \\in #s |-> #n^]',
    '[f EXCEPT ![#n] = #n]',
    '[f EXCEPT ![#n] = @ + 1]',
    '[p |-> #n]',
    'r',
    '#f \\o #f',
    'Append(#f, #n)',
    'Tail(#f)',
    '#n :> #n',
    '#f @@ #f',
    'IF #t THEN #f ELSE #f',
    '"text"',
    'stack',
    '[#f EXCEPT !.p = #n]',
  ],
  action: [
    'TRUE',
    "x' = #n",
    "x' \\in #s",
    'UNCHANGED x',
    'UNCHANGED <<x, f>>',
    '#a /\\ #a',
    '#a \\/ #a',
    '#t /\\ #a',
    '\\E B \\in #s : #a^',
    'Next',
    '[#a]_x',
    '<<#a>>_vars',
    "f' = #f",
    'IF #t THEN #a ELSE #a',
    'Step(#n)',
    'I!Go',
    'J(#n)!Go',
    "LET B == #n IN x' = #n^",
    'l',
    "Op(x', #n) = x",
  ],
  formula: [
    'TRUE',
    '[]#t',
    '<>#t',
    '#t ~> #t',
    '[][#a]_x',
    '[][#a]_vars',
    '<><<#a>>_x',
    'WF_vars(#a)',
    'SF_x(#a)',
    'Spec',
    'Termination',
    '#l /\\ #l',
    '#l \\/ #l',
    '~#l',
    '#t => #l',
    '\\A B \\in #s : #l^',
    'IF #t THEN #l ELSE #l',
    'I!Live',
    'J(#n)!Live',
    'Later(#n)',
    'LET B == #l IN B',
    '[]<>#t',
  ],
};
const letters: Readonly<Record<string, Sort>> = {
  n: 'number',
  t: 'truth',
  s: 'set',
  f: 'function',
  a: 'action',
  l: 'formula',
};

const definitions = [
  'Op(a, b) == #n',
  'Small == #t',
  'Range == #s',
  'Twice(a) == #n',
  'Step(a) == #a',
  'Apply(F(_), a) == F(a)',
  'a ?? b == #n',
  'RECURSIVE Rec(_)\nRec(a) == IF a < 1 THEN #n ELSE Rec(a - 1)',
  'RECURSIVE Later(_)\nLater(a) == IF a = 0 THEN #l ELSE Later(a - 1)',
  'ASSUME Named == #t',
  'THEOREM Thm == #t',
  'LEMMA #t',
  'ASSUME #t',
  'CONSTANT M',
  'VARIABLE h',
  'g[B \\in #s] == #n^',
  'I == INSTANCE Inner WITH v <- #n',
  'J(a) == INSTANCE Inner WITH v <- x + a',
  'INSTANCE Inner WITH v <- x',
  'View == #n',
  'Live == #l',
] as const;
/** Statements that may appear anywhere in a step. */
const simple = [
  'x := #n;',
  'f[#n] := #n;',
  'f := #f;',
  'x := #n || y := #n;',
  'r.p := #n;',
  'skip;',
  'await #t;',
  'assert #t;',
  'print #n;',
  'm(#n);',
  'if (#t) { #S } else { #S };',
  'either { #S } or { #S };',
  'with (B \\in #s) { #S };',
  'with (B = #n) { #S };',
] as const;
/** Statements that contain a label or need one after them. */
const others = [
  'goto l;',
  'call p(#n);',
  'return;',
  'while (#t) { #S };',
  'while (#t) { #L: #S };',
  'if (#t) { #L: #S } else { goto l; };',
  'yield #n;',
] as const;
const inner = `---- MODULE Inner ----
EXTENDS Naturals
VARIABLE v
Up(a) == a + v
Ok == v < 3
Go == v' = Up(1)
Live == WF_v(Go) /\\ []Ok
====`;
const configLines = [
  'SPECIFICATION Spec',
  'INIT Init\nNEXT Next',
  'INVARIANT Small',
  'PROPERTY Live',
  'CONSTRAINT Small',
  'ACTION_CONSTRAINT Step',
  'VIEW View',
  'SYMMETRY Range',
  'CONSTANT N <- Range',
  'CONSTANT M = 1',
  'CONSTANT Twice <- Rec',
  'POSTCONDITION Small',
  'ALIAS View',
  'CHECK_DEADLOCK FALSE',
  'INVARIANT Thm',
  'PROPERTY Later',
  'INVARIANT Live',
  'CONSTANT f = {a1, a2}',
  'PROPERTY Spec',
  'CONSTRAINT Live',
  'INVARIANT Named',
] as const;

export function combined(random: Random): Combined {
  return new Combiner(random).whole();
}

class Combiner {
  private readonly random: Random;
  private labels = 0;
  private binders = 0;
  private bound: readonly string[] = [];
  private readonly known = new Set(['N', 'M', 'Inner', 'v']);

  constructor(random: Random) {
    this.random = random;
  }

  whole(): Combined {
    const before = this.some(definitions, 5);
    const algorithm = this.algorithm();

    for (const name of ['pc', 'vars', 'Next', 'Spec', 'Termination']) this.known.add(name);
    const after = this.some(
      definitions.filter((each) => !each.startsWith('ASSUME') || below(20, this.random) === 0),
      10,
    );
    const lines = Array.from({ length: below(5, this.random) }, () => oneOf(configLines, this.random));
    const config = ['CONSTANT N = 2', ...new Set(lines)].join('\n');
    const spec = `---- MODULE Fuzz ----
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANT N
${inner}
${before.join('\n')}
(*
${algorithm}
*)
${after.join('\n')}
====
`;
    return { spec, config: `${config}\n` };
  }

  /** Fills in the `#` placeholders, nesting at most `depth` levels. */
  filled(text: string, depth = 4): string {
    const names = ['B', 'C'].filter((name) => new RegExp(`\\b${name}\\b`).test(text));
    const fresh = new Map(names.map((name) => [name, `b${(this.binders += 1)}`]));
    const named = text.replace(/\b[BC]\b/g, (name) => fresh.get(name) ?? name);
    return named.replace(/#([a-zSL])(\^?)/g, (_, letter: string, inside: string) => {
      if (letter === 'L') return `s${(this.labels += 1)}`;
      const outside = this.bound;
      if (inside === '^' || letter === 'S') this.bound = [...outside, ...fresh.values()];
      const part =
        letter === 'S' ? this.body(depth - 1) : this.expression(letters[letter] ?? 'number', depth);
      this.bound = outside;
      return part;
    });
  }

  private expression(wanted: Sort, depth: number): string {
    const { random } = this;
    const sort = below(30, random) === 0 ? oneOf(sorts, random) : wanted;
    if (sort === 'number' && this.bound.length > 0 && below(3, random) === 0)
      return oneOf(this.bound, random);
    const all = forms[sort].filter((form) => this.isKnown(form));
    const choices = depth <= 0 ? all.filter((form) => !form.includes('#')) : all;
    const text = this.filled(oneOf(choices.length > 0 ? choices : all, random), depth - 1);
    return /^\w+$/.test(text) ? text : `(${text})`;
  }

  /** True if all names in a form are defined. Occasionally it lets an undefined name through. */
  private isKnown(form: string): boolean {
    const used = form.match(givenNames) ?? [];
    return used.every((name) => this.known.has(name)) || below(300, this.random) === 0;
  }

  private some(choices: readonly string[], most: number): readonly string[] {
    const count = below(most + 1, this.random);
    const chosen = new Set(Array.from({ length: count }, () => oneOf(choices, this.random)));
    return choices
      .filter((choice) => chosen.has(choice) && this.isKnown(choice.replace(/^.*?==/s, '')))
      .flatMap((choice) => {
        const [name] = choice.match(/^(?:RECURSIVE |ASSUME |THEOREM )?(?:a )?(\?\?|\w+)/)?.slice(1) ?? [];
        if (name !== undefined && this.known.has(name) && !choice.startsWith('CONSTANT')) return [];
        const isRecursive = choice.startsWith('RECURSIVE');
        const parameters = /\(a|a \?\?/.test(choice) ? ['a', ...(/a, b|\?\?/.test(choice) ? ['b'] : [])] : [];
        this.bound = parameters;
        const text = this.filled(choice, isRecursive ? 2 : 3);
        this.bound = [];
        if (name !== undefined && name !== 'CONSTANT' && name !== 'ASSUME' && name !== 'INSTANCE')
          this.known.add(name);
        return [text];
      });
  }

  private body(depth: number): string {
    const isOutermost = depth === 2;
    return Array.from({ length: 1 + below(3, this.random) }, () => {
      const isOther = below(isOutermost ? 3 : 60, this.random) === 0;
      const known = (isOther ? others : simple).filter((form) => this.isKnown(form));
      const choices = depth <= 0 ? known.filter((form) => !form.includes('#S')) : known;
      const text = this.filled(oneOf(choices.length > 0 ? choices : ['skip;'], this.random), depth);
      return isOutermost ? `${this.filled('#L')}: ${text}` : text;
    }).join(' ');
  }

  private algorithm(): string {
    return below(4, this.random) === 0 ? this.modular() : this.plain();
  }

  private modular(): string {
    const read = this.filled('#n');
    const write = this.filled('#n');
    const value = this.filled('#n', 1);
    const mapped = below(2, this.random) === 0 ? ' mapping z via MM' : '';
    for (const name of locals) this.known.add(name);
    const body = this.start('l');
    for (const name of locals) this.known.delete(name);
    return `--mpcal Fuzz {
mapping macro MM { read { yield ${read}; } write { yield ${write}; } }
archetype A(ref x, y) variable f = <<1, 2>>, r = [p |-> 1]; ${body}
variables z = 0;
fair process (P \\in 0..1) == instance A(ref z, ${value})${mapped};
}`;
  }

  private plain(): string {
    const { random } = this;
    const maybe = (make: () => string): string => (below(2, random) === 0 ? make() : '');
    const variables = this.filled(
      'variables x = #n, y \\in {0, 1}, f = [i \\in 0..2 |-> #n], r = [p |-> 1];',
    );
    for (const name of locals) this.known.add(name);
    const macro = maybe(() => 'macro m(a) { x := a; }');
    if (macro !== '') this.known.add('m(');
    const procedure = maybe(() => {
      this.known.add('call p').add('return');
      return `procedure p(e = 0) variable q = 1; ${this.start('p1').replace(/\}$/, 'p2: return; }')}`;
    });
    this.known.delete('return');
    const heads = ['', 'fair process (P = 3)', 'process (P \\in 0..1) variable k = 0;'] as const;
    return `${oneOf(headers, random)} Fuzz {
${variables}
${macro}
${procedure}
${oneOf(heads, random)} ${this.start('l')}
}`;
  }

  private start(label: string): string {
    return `{ ${label}: skip; ${this.body(2)} }`;
  }
}
