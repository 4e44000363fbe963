/**
 * Random specs for the reduction. Each body uses only a few of the shared variables, often behind a guard, so that steps
 * are independent for a while. All numbers are 0 or 1.
 */
import type { SpecTexts } from '../../../checker/index.ts';
import type { Draw } from '../model/rows/random-algorithms.ts';

const tla = String.raw;

export interface RandomSpec extends Pick<SpecTexts, 'restarts' | 'durable' | 'assumptions' | 'optimize'> {
  readonly spec: string;
  readonly config: string;
  /** All that the formulas can see of a state, as an expression. */
  readonly seen: string;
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

export function randomSpec(draw: Draw): RandomSpec {
  return new Writer(draw).spec();
}

class Writer {
  private readonly draw: Draw;
  private readonly isModular: boolean;
  private readonly isSymmetric: boolean;
  private readonly hasAssertions: boolean;
  private readonly labels: string[] = [];
  private names = 0;

  constructor(draw: Draw) {
    this.draw = draw;
    this.isModular = draw(3) > 0;
    this.isSymmetric = draw(5) === 0;
    this.hasAssertions = draw(6) === 0;
  }

  spec(): RandomSpec {
    const { draw, isModular, isSymmetric } = this;
    const hasProcedure = draw(3) === 0;
    const hasArchetype = [isModular, isModular && draw(2) === 0];
    const bodies = [0, 1].map((number) =>
      hasArchetype[number] === true
        ? this.archetype(number, hasProcedure)
        : this.process(number, hasProcedure),
    );
    const procedure = hasProcedure ? this.procedure() : '';
    const labels = this.some(this.labels, 4).map((label) => `"${label}"`);
    const views = [
      ...this.some(['g', 'h', 'k', 'f', 'q', 'a0', 'b1'], 4),
      ...(labels.length > 0 && draw(3) === 0
        ? [tla`[p \in ProcSet |-> pc[p] \in {${labels.join(', ')}}]`]
        : []),
    ];
    const bound = this.pick(['', '', '', '', 'g + h < 2', tla`\E p \in Ids : f[p] = 0`]);
    const stepBound = this.pick(['', '', '', '', '', '', "h' >= h", tla`g = 0 \/ g' # g \/ h' # h`]);
    const seen = `<<${[...views, ...(bound + stepBound === '' ? [] : ['g', 'h']), ...(bound.includes('f[') ? ['f'] : [])].join(', ')}>>`;
    const restarts = isModular && draw(3) === 0 ? 1 + Number(draw(4) === 0) : undefined;
    const durable = this.some(['A0', 'g', 'f'], 2);
    const spec = tla`---- MODULE Spec ----
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANTS Ids, Last
(* --${isModular ? 'mpcal' : 'algorithm'} Spec {
variables g = 0, h ${draw(4) === 0 ? tla`\in {0, 1}` : '= 0'}, k = 0, f = [p \in Ids \cup {Last} |-> 0], q = <<>>;
define { Sum == (g + h) % 2  Count == Cardinality({p \in Ids : f[p] = 1}) % 2 }
${isModular ? macros : ''}
${procedure}
${bodies.map(({ definition }) => definition).join('\n')}
${bodies.map(({ process }) => process).join('\n')}
} *)
Inv == ${seen} = ${seen} /\ (${this.pick(['TRUE', 'TRUE', ...views.filter((view) => /^[ghk]$/.test(view)).map((view) => `${view} = 0`)])})
Bound == ${bound || 'TRUE'}
StepBound == ${stepBound || 'TRUE'}
Symmetry == Permutations(Ids)
====`;
    const config = [
      `SPECIFICATION Spec CONSTANTS Ids = ${isSymmetric ? '{one, two}' : this.pick(['{1}', '{1, 2}'])}`,
      `Last = ${isSymmetric ? 'last' : '3'} defaultInitValue = defaultInitValue INVARIANT Inv`,
      `CHECK_DEADLOCK ${draw(2) === 0 ? 'TRUE' : 'FALSE'}`,
      bound && 'CONSTRAINT Bound',
      stepBound && 'ACTION_CONSTRAINT StepBound',
      isSymmetric ? 'SYMMETRY Symmetry' : '',
    ].join('\n');
    if (restarts === undefined) return { spec, config, seen };
    return draw(3) === 0
      ? { spec, config, seen, restarts, durable: ['A0'], assumptions: { restarts: { rollback: true } } }
      : { spec, config, seen, restarts, durable };
  }

  private header(number: number): string {
    return number === 0 ? tla`P0 \in Ids` : this.pick([tla`P1 \in {Last}`, 'P1 = Last']);
  }

  private variables(number: number): string {
    return `variables a${number} ${this.pick(['= 0', '= 0', tla`\in {0, 1}`])}, b${number} = ${this.pick(['0', '1', `a${number}`])};`;
  }

  private process(number: number, hasProcedure: boolean): { definition: string; process: string } {
    const self = number === 0 ? 'self' : 'Last';
    const others = ['Sum', 'Count', 'f[Last]', `(IF pc[Last] = "Done" THEN 1 ELSE 0)`];
    const steps = this.body(`p${number}`, {
      locals: [`a${number}`, `b${number}`],
      shared: this.some(['g', 'h', 'k', `f[${self}]`, `f[${self}]`], 2),
      others: this.some(others, 5),
      calls: hasProcedure ? [`Work(1, ${this.isModular ? `ref a${number}` : `a${number}`})`] : [],
      end: 'goto Done',
    });
    return {
      definition: '',
      process: `process (${this.header(number)}) ${this.variables(number)} {\n${steps}\n}`,
    };
  }

  private archetype(number: number, hasProcedure: boolean): { definition: string; process: string } {
    const shared = this.some(['x', 'y', 'own[self]', 'own[self]', 'box'], 2);
    const steps = this.body(`p${number}`, {
      locals: [`a${number}`, `b${number}`],
      shared,
      others: this.some(['own[Last]', 'y', 'given'], 4),
      calls: hasProcedure ? [`Work(1, ref ${this.pick(['x', `a${number}`])})`] : [],
      end: 'goto Done',
    });
    const mapping = this.pick(['', '', 'mapping @1 via Flip', 'mapping @3[_] via Guarded']);
    return {
      definition: `archetype A${number}(ref x, ref y, ref own[_], ref box, given) ${this.variables(number)} {\n${steps}\n}`,
      process: `process (${this.header(number)}) == instance A${number}(ref ${this.pick(['g', 'k'])}, ref h, ref f[_], ref q, ${this.pick(['1', '1', 'k'])}) mapping @4 via Queue ${mapping};`,
    };
  }

  private procedure(): string {
    const steps = this.body('work', {
      locals: ['t', ...(this.isModular ? [] : ['r'])],
      shared: this.isModular ? ['r'] : this.some(['g', 'k'], 3),
      others: ['n'],
      calls: [`Work(0, ${this.isModular ? `ref ${this.pick(['r', 't'])}` : 't'})`],
      end: 'return',
    });
    return `procedure Work(n, ${this.isModular ? 'ref ' : ''}r) variables t = ${this.pick(['0', 'n'])}; {\n${steps}\n}`;
  }

  private body(prefix: string, rest: Omit<Body, 'labels'>): string {
    const { draw } = this;
    const isProcedure = rest.end === 'return';
    const labels = Array.from(
      { length: (isProcedure ? 1 : 2) + draw(isProcedure ? 2 : 4) },
      (_, index) => `${prefix}_${index}`,
    );
    const body = { ...rest, labels };
    this.labels.push(...labels);
    return labels
      .map((label, index) => {
        const onward = index + 1 < labels.length ? `goto ${labels[index + 1]}` : body.end;
        const free = [...new Set([...body.locals, ...body.locals, ...body.shared])];
        const statements = Array.from({ length: 1 + draw(2) }, () => this.statement(body, free, 1));
        const [call] = body.calls;
        let jump = `${onward};`;
        // A call assigns the callee's variables, so a recursive one stands alone.
        if (call !== undefined && draw(3) === 0)
          return isProcedure
            ? `${label}: if (n = 1) { call ${call}; ${onward}; } else { ${onward}; };`
            : `${label}: ${statements.join(' ')} call ${call}; ${onward};`;
        if (draw(4) === 0) jump = `if (${this.test(body)}) { goto ${this.pick(labels)}; } else { ${jump} };`;
        // So does a return.
        return `${label}: ${onward === 'return' ? `await ${this.test(body)} \\/ TRUE;` : statements.join(' ')} ${jump}`;
      })
      .join('\n');
  }

  /** Removes the variables that it assigns from `free`. */
  private statement(body: Body, free: string[], depth: number): string {
    const kind = this.draw(depth > 0 ? 12 : 7);
    const inner = (): string => this.statement(body, free, depth - 1);
    if (kind < 6 && free.length > 0) {
      const [target] = free.splice(this.draw(free.length), 1);
      return `${target} := ${this.value(body)};`;
    }
    if (kind <= 6)
      return this.hasAssertions && this.draw(2) === 0
        ? `assert ${this.test(body)} \\/ ${this.test(body)};`
        : this.pick(['skip;', `await ${this.test(body)};`]);
    if (kind <= 9) return `if (${this.test(body)}) { ${inner()} }${this.pick(['', ` else { ${inner()} }`])};`;
    if (kind === 10) return `either { ${inner()} } or { ${inner()} };`;
    const name = `w${(this.names += 1)}`;
    return tla`with (${name} \in {0, ${this.value(body)}}) { ${this.statement({ ...body, others: [name] }, free, depth - 1)} };`;
  }

  private test(body: Body): string {
    return `${this.operand(body)} = ${this.draw(2)}`;
  }

  private value(body: Body): string {
    return this.pick(['0', '1', '1', this.operand(body), `1 - ${this.operand(body)}`]);
  }

  private operand({ locals, shared, others }: Body): string {
    return this.pick([...locals, ...locals, ...shared, ...others]);
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.draw(items.length)] as T;
  }

  /** Each item with a chance of one in `odds`. */
  private some<T>(items: readonly T[], odds: number): T[] {
    return items.filter(() => this.draw(odds) === 0);
  }
}

const macros = tla`
mapping macro Queue {
  read { await $variable # <<>>; with (v = Head($variable)) { $variable := Tail($variable); yield v; }; }
  write { await Len($variable) < 1; yield Append($variable, $value); }
}
mapping macro Flip { read { with (v = $variable) { $variable := 1 - v; yield v; }; } write { yield $value; } }
mapping macro Guarded { read { yield $variable; } write { await $value # $variable; yield $value; } }`;
