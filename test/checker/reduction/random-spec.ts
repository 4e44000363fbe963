/**
 * Random specs for the reduction. Each body uses only a few of the shared variables, often behind a guard, so that steps
 * are independent for a while. All numbers are 0 or 1. A spec has a theme, which makes the rarer rules matter more often.
 */
import type { SpecTexts } from '../../../checker/index.ts';
import type { Draw } from '../model/rows/random-algorithms.ts';
import type { RandomMailbox } from './random-mailboxes.ts';
import { commuting, interfering } from './random-mailboxes.ts';

const tla = String.raw;

export interface RandomSpec extends Pick<SpecTexts, 'restarts' | 'durable' | 'assumptions' | 'optimize'> {
  readonly spec: string;
  readonly config: string;
  /** All that the formulas apart from the invariant can see of a state, as an expression. */
  readonly seen: string;
  /** A tuple with a function for each conjunct of the invariant. Its values are what the instances see. */
  readonly instances: string;
}

interface Body {
  readonly labels: readonly string[];
  readonly locals: readonly string[];
  readonly shared: readonly string[];
  /** Expressions that can only be read. */
  readonly others: readonly string[];
  readonly calls: readonly string[];
  readonly end: string;
}

interface Declaration {
  readonly definition: string;
  readonly process: string;
}

const themes = ['variables', 'invariants', 'calls', 'restarts', 'restarts', 'mail', 'mail', 'mail'] as const;

export function randomSpec(draw: Draw): RandomSpec {
  return new Writer(draw).spec();
}

class Writer {
  private readonly draw: Draw;
  private readonly theme: (typeof themes)[number];
  private readonly isModular: boolean;
  private readonly isSymmetric: boolean;
  private readonly hasAssertions: boolean;
  /** True if each step is one assignment, which often flips a variable. Many values then last for only one step. */
  private readonly isPlain: boolean;
  private readonly hasProcedure: boolean;
  private readonly mailbox: RandomMailbox;
  private readonly labels: string[] = [];
  private names = 0;
  /** The action of the last process. */
  private nextOfLast = 'P1';

  constructor(draw: Draw) {
    this.draw = draw;
    this.theme = this.pick(themes);
    this.isModular = this.theme === 'restarts' || this.theme === 'mail' || draw(2) === 0;
    this.isSymmetric = draw(this.theme === 'restarts' ? 24 : 8) === 0;
    this.hasAssertions = draw(8) === 0;
    this.isPlain = draw(3) < (this.theme === 'restarts' || this.theme === 'invariants' ? 2 : 1);
    this.hasProcedure = this.theme === 'calls' || (this.theme !== 'mail' && draw(12) === 0);
    this.mailbox = this.pick<RandomMailbox>(Object.values(draw(2) === 0 ? commuting : interfering));
  }

  spec(): RandomSpec {
    const { draw, isModular, isSymmetric, theme, mailbox } = this;
    const hasArchetype = [isModular, isModular && (theme === 'mail' || draw(2) === 0)];
    const bodies = hasArchetype.map((has, number) => (has ? this.archetype(number) : this.process(number)));
    const procedures = this.hasProcedure ? this.procedures() : '';
    const { seen, units, config } = this.formulas();
    const conjuncts = this.some([0, 1], theme === 'invariants' ? 1 : 6).map((number) =>
      this.conjunct(number),
    );
    const spec = tla`---- MODULE Spec ----
EXTENDS Integers, Sequences, FiniteSets, TLC${theme === 'mail' ? ', Bags' : ''}${theme === 'mail' && !mailbox.macro.includes('{') ? ', Resources' : ''}
CONSTANTS Ids, Last
(* --${isModular ? 'mpcal' : 'algorithm'} Spec {
variables g = 0, h ${draw(4) === 0 ? tla`\in {0, 1}` : '= 0'}, k = 0, f = [p \in Ids \cup {Last} |-> 0], log = f
  ${theme === 'mail' ? tla`, net = [i \in 1..2 |-> ${mailbox.initial}]` : ''};
define { Sum == (g + h) % 2  Count == Cardinality({p \in Ids : f[p] = 1}) % 2 }
${isModular ? this.macros() : ''}
${procedures}
${bodies.map(({ definition }) => definition).join('\n')}
${bodies.map(({ process }) => process).join('\n')}
} *)
${conjuncts.map(({ unit }) => unit).join('\n')}
Inv == ${['TRUE', ...conjuncts.map(({ formula }) => `(${formula})`)].join(' /\\ ')}
${units}
Symmetry == Permutations(Ids)
====`;
    const fullConfig = [
      config,
      `CONSTANTS Ids = ${isSymmetric ? '{one, two}' : theme === 'invariants' || draw(theme === 'restarts' ? 12 : 5) === 0 ? '{1, 2}' : '{1}'}`,
      `Last = ${isSymmetric ? 'last' : '3'} defaultInitValue = defaultInitValue INVARIANT Inv`,
      `CHECK_DEADLOCK ${draw(3) === 0 ? 'TRUE' : 'FALSE'}`,
      isSymmetric ? 'SYMMETRY Symmetry' : '',
    ].join('\n');
    const instances = `<<${conjuncts.map((each) => each.instances).join(', ')}>>`;
    return { spec, config: fullConfig, seen, instances, ...this.restarts() };
  }

  private restarts(): Pick<RandomSpec, 'restarts' | 'durable' | 'assumptions'> {
    const { draw, theme } = this;
    if (theme !== 'restarts' && (theme !== 'mail' || draw(8) > 0)) return {};
    const restarts = 1 + Number(draw(8) === 0);
    return draw(4) === 0
      ? { restarts, durable: ['A0'], assumptions: { restarts: { rollback: true } } }
      : { restarts, durable: ['log', ...this.some(['A0', 'g', 'f'], 2)] };
  }

  /** Each formula sees one view. */
  private formulas(): { seen: string; units: string; config: string } {
    const { draw, theme } = this;
    const labels = this.some(this.labels, 4).map((label) => `"${label}"`);
    const drawn = [
      ...this.some(['log'], theme === 'variables' || theme === 'invariants' ? 2 : 1),
      ...this.some(['g'], theme === 'calls' ? 2 : 8),
      ...this.some(['h', 'k', 'f', 'a0', 'a1', 'b1', ...(theme === 'mail' ? ['net'] : [])], 12),
      ...this.some([tla`[p \in ProcSet |-> pc[p] \in {${labels.join(', ')}}]`], 8),
      ...this.some(this.hasProcedure && !this.isSymmetric ? ['stack'] : [], 6),
      ...this.some([tla`ENABLED (\E p \in Ids : a0[p] = 1 /\ UNCHANGED g)`], 40),
    ];
    // The comparison cannot blur the ids of senders.
    const views = drawn.filter((view) => view !== 'net' || !this.isSymmetric);
    const watches = views.map((view) =>
      this.pick([
        ['PROPERTY', `[]((${view}) = (${view}))`],
        ['PROPERTY', `[][TRUE]_<<${view}>>`],
        ['CONSTRAINT', `(${view}) = (${view})`],
      ]),
    );
    const bound = this.pick([
      ...new Array<string>(9).fill(''),
      'h = 0',
      'g = 0',
      tla`\E p \in Ids : f[p] = 0`,
    ]);
    const stepBound = draw(6) > 0 ? '' : this.pick(["h' >= h", tla`h = 0 \/ h' # h`, tla`g = 0 \/ g' # g`]);
    const bounded = [bound, stepBound].flatMap((formula) => formula.match(/\b[fgh]\b/g) ?? []);
    const someSteps = this.labels.filter((label) => label.startsWith('p0') && draw(3) > 0);
    const ofFirst = [...someSteps, 'end0'].map((label) => `${label}(p)`).join(' \\/ ');
    const steps = this.pick([
      ...new Array<string>(10).fill(''),
      tla`Next /\ \E p \in Ids : a0'[p] = 0`,
      this.isModular ? '' : tla`(\E p \in Ids : ${ofFirst}) \/ ${this.nextOfLast}`,
    ]);
    return {
      seen: `<<${[...views, ...new Set(bounded)].join(', ')}>>`,
      units: [
        ...watches.map(([, formula], index) => `Watch${index} == ${formula}`),
        `Bound == ${bound || 'TRUE'}\nStepBound == ${stepBound || 'TRUE'}\nSteps == ${steps || 'TRUE'}`,
      ].join('\n'),
      config: [
        steps === '' ? 'SPECIFICATION Spec' : 'INIT Init NEXT Steps',
        ...watches.map(([role], index) => `${role} Watch${index}`),
        bound && 'CONSTRAINT Bound',
        stepBound && 'ACTION_CONSTRAINT StepBound',
      ].join('\n'),
    };
  }

  /** Most conjuncts hold whatever they see. */
  private conjunct(number: number): { unit: string; formula: string; instances: string } {
    const { draw } = this;
    const isReal = draw(3) === 0;
    if (draw(5) === 0) {
      const variable = this.pick(['a0', 'b0', 'f']);
      const formula = tla`${variable} \in [DOMAIN ${variable} -> 0..${isReal ? 0 : 1}]`;
      return { unit: '', formula, instances: variable };
    }
    const label = `(IF pc[p] = "${this.pick(this.labels)}" THEN 1 ELSE 0)`;
    const own = this.pick(['a0[p]', 'a0[p]', 'b0[p]', 'f[p]', label]);
    const other = this.pick([
      '0',
      'b0[p]',
      label,
      'g',
      'k',
      'a0[o]',
      own.replace('[p]', '[o]'),
      'f[o]',
      'f[Last]',
      own.replace('[p]', '[o]'),
    ]);
    const test = (second: string): string => `${own} + ${second} < ${isReal ? 1 + draw(2) : 3}`;
    const [unit, body] = this.pick([
      ['', test(other)],
      ['', test(other)],
      ['', tla`\A z \in {${other}} : ${test('z')}`],
      [`Holds${number}(p, z) == ${test('z')}`, `Holds${number}(p, ${other})`],
    ] as const);
    return {
      unit,
      formula: tla`\A p, o \in Ids : ${body}`,
      instances: tla`[p, o \in Ids |-> <<${own}, ${other}>>]`,
    };
  }

  /** A macro of the spec hides that of Resources. */
  private get macroName(): string {
    return this.mailbox.macro.includes('{') ? 'TcpMailbox' : this.mailbox.macro;
  }

  private macros(): string {
    const { macro, other } = this.mailbox;
    if (this.theme !== 'mail') return variableMacros;
    return `mapping macro Other { ${other} } ${macro.includes('{') ? `mapping macro ${this.macroName} { ${macro} }` : ''}`;
  }

  private header(number: number): string {
    if (number === 0) return tla`P0 \in Ids`;
    if (this.draw(2) === 0) return 'P1 = Last';
    this.nextOfLast = 'P1(Last)';
    return tla`P1 \in {Last}`;
  }

  private variables(number: number): string {
    return `variables a${number} ${this.pick(['= 0', '= 0', '= 0', tla`\in {0, 1}`])}, b${number} = ${this.pick(['0', '1', `a${number}`])};`;
  }

  /** The last step of a process, which may show what it has computed. */
  private report(number: number, target: string): string {
    const a = `a${number}`;
    const b = `b${number}`;
    const value =
      this.theme === 'mail' ? `1 + ${a} + 2 * ${b}` : `1 + ${this.pick([a, b, `${a} + 2 * ${b}`])}`;
    return `end${number}: ${target} := ${value};`;
  }

  private process(number: number): Declaration {
    const self = number === 0 ? 'self' : 'Last';
    const others = ['Sum', 'Count', 'f[Last]', `(IF pc[Last] = "p1_1" THEN 1 ELSE 0)`];
    const steps = this.body(`p${number}`, {
      locals: [`a${number}`, `b${number}`],
      shared: this.some(['g', 'h', 'k', `f[${self}]`, `f[${self}]`], 2),
      others: this.some(others, 4),
      calls: this.hasProcedure ? [`Work(1, ${this.isModular ? `ref a${number}` : `a${number}`})`] : [],
      end: `goto end${number}`,
    });
    return {
      definition: '',
      process: `process (${this.header(number)}) ${this.variables(number)} {\n${steps}\n${this.report(number, `log[${self}]`)}\n}`,
    };
  }

  private archetype(number: number): Declaration {
    const isMail = this.theme === 'mail';
    const steps = isMail
      ? this.mailSteps(number)
      : this.body(`p${number}`, {
          locals: [`a${number}`, `b${number}`],
          shared: [...this.some(['own[self]', 'own[self]', 'own[self]'], 2), ...this.some(['x', 'y'], 3)],
          others: [...this.some(['own[Last]', 'y'], 6), ...this.some(['given', 'given'], 2)],
          calls: this.hasProcedure ? [`Work(1, ref ${this.pick(['x', `a${number}`])})`] : [],
          end: `goto end${number}`,
        });
    const [params, args, mapping] = isMail
      ? [
          'ref box[_], ref raw[_]',
          'ref net[_], ref net[_]',
          `mapping @2[_] via ${this.macroName} mapping @3[_] via Other`,
        ]
      : [
          'ref x, ref y, ref own[_], given',
          `ref ${this.pick(['g', 'k'])}, ref ${this.pick(['h', 'h', 'g'])}, ref f[_], ${this.pick(['1', 'k'])}`,
          this.pick(['', '', 'mapping @2 via Flip', 'mapping @4[_] via Guarded']),
        ];
    return {
      definition: `archetype A${number}(ref out[_], ${params}) ${this.variables(number)} {\n${steps}\n${this.report(number, 'out[self]')}\n}`,
      process: `process (${this.header(number)}) == instance A${number}(ref log[_], ${args}) ${mapping};`,
    };
  }

  /** The first processes mostly send, and the last mostly receives. */
  private mailSteps(number: number): string {
    const { draw } = this;
    const steps = Array.from({ length: 2 + draw(2) }, (_, index) => {
      const local = `${index % 2 === 0 ? 'a' : 'b'}${number}`;
      const box = `${draw(16) === 0 ? 'raw' : 'box'}[${draw(8) === 0 ? 2 : 1}]`;
      const sends = (number === 0) === draw(6) > 0;
      const access = sends
        ? `${box} := ${draw(4) === 0 ? local : (index + number + 1) % 2};`
        : `${local} := ${box};`;
      this.labels.push(`p${number}_${index}`);
      return `p${number}_${index}: ${draw(4) === 0 ? `either { ${access} } or { ${local} := 1; };` : access}`;
    });
    return steps.join('\n');
  }

  /** Its tail call of another procedure leaves the parameters as they are. */
  private procedures(): string {
    const steps = this.body('work', {
      locals: ['t', ...(this.isModular ? [] : ['r'])],
      shared: this.isModular ? ['r'] : this.some(['g', 'k'], 2),
      others: ['n'],
      calls: [`Work(0, ${this.isModular ? `ref ${this.pick(['r', 't'])}` : 't'})`],
      end: 'goto leave',
    });
    const last = this.pick(['', 'if (n = 0) { tail: call Rest(); return; } else { skip; };', 'call Rest();']);
    const result = this.isModular ? 'r' : 'g';
    return `procedure Rest() { rest: return; }
procedure Work(n, ${this.isModular ? 'ref ' : ''}r) variables t = ${this.pick(['0', 'n'])}; {\n${steps}
leave: ${last || 'skip;'} back: ${this.pick(['skip', `${result} := n`, `${result} := t`])}; over: return;\n}`;
  }

  private body(prefix: string, rest: Omit<Body, 'labels'>): string {
    const { draw } = this;
    const isProcedure = prefix === 'work';
    const labels = Array.from(
      { length: isProcedure ? 1 + draw(2) : 2 + draw(this.hasProcedure || prefix === 'p1' ? 1 : 3) },
      (_, index) => `${prefix}_${index}`,
    );
    const body = { ...rest, labels };
    this.labels.push(...labels);
    return labels
      .map((label, index) => {
        const onward = index + 1 < labels.length ? `goto ${labels[index + 1]}` : body.end;
        const free = [...new Set([...body.locals, ...body.shared])];
        const statements = Array.from({ length: this.isPlain ? 1 : 1 + draw(2) }, () =>
          this.statement(body, free, 1),
        );
        const [call] = body.calls;
        let jump = `${onward};`;
        // A call assigns the callee's variables, so a recursive one stands alone.
        if (call !== undefined && draw(this.theme === 'calls' ? 2 : 3) === 0)
          return isProcedure
            ? `${label}: if (n = 1) { call ${call}; ${onward}; } else { ${onward}; };`
            : `${label}: ${statements.join(' ')} call ${call}; ${onward};`;
        if (draw(5) === 0) jump = `if (${this.test(body)}) { goto ${this.pick(labels)}; } else { ${jump} };`;
        return `${label}: ${statements.join(' ')} ${jump}`;
      })
      .join('\n');
  }

  /** Removes the variables that it assigns from `free`. */
  private statement(body: Body, free: string[], depth: number): string {
    const kind = this.draw(depth > 0 && this.draw(this.isPlain ? 5 : 2) === 0 ? 12 : 7);
    const inner = (): string => this.statement(body, free, depth - 1);
    if (kind < 6 && free.length > 0) {
      const [target] = free.splice(this.draw(free.length), 1);
      return `${target} := ${this.isPlain && this.draw(2) === 0 ? `1 - ${target}` : this.value(body)};`;
    }
    if (kind <= 6)
      return this.hasAssertions && this.draw(2) === 0
        ? `assert ${this.test(body)} \\/ ${this.test(body)};`
        : this.pick(['skip;', 'skip;', `await ${this.test(body)};`]);
    if (kind <= 8) return `if (${this.test(body)}) { ${inner()} }${this.pick(['', ` else { ${inner()} }`])};`;
    if (kind <= 10) return `either { ${inner()} } or { ${inner()} };`;
    const name = `w${(this.names += 1)}`;
    return tla`with (${name} \in {0, ${this.value(body)}}) { ${this.statement({ ...body, others: [name] }, free, depth - 1)} };`;
  }

  private test(body: Body): string {
    return `${this.operand(body)} = ${this.draw(2)}`;
  }

  private value(body: Body): string {
    return this.pick(['0', '1', this.operand(body), this.operand(body), `1 - ${this.operand(body)}`]);
  }

  private operand({ locals, shared, others }: Body): string {
    return this.pick([...locals, ...shared, ...others]);
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.draw(items.length)] as T;
  }

  /** Each item with a chance of one in `odds`. */
  private some<T>(items: readonly T[], odds: number): T[] {
    return items.filter(() => this.draw(odds) === 0);
  }
}

const variableMacros = tla`
mapping macro Flip { read { with (v = $variable) { $variable := 1 - v; yield v; }; } write { yield $value; } }
mapping macro Guarded { read { yield $variable; } write { await $value # $variable; yield $value; } }`;
