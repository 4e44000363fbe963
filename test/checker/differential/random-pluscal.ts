/** Random PlusCal algorithms that exercise the rules of pcal.trans. All numbers are 0, 1 or 2, so the models are small. */
import type { Draw } from '../model/rows/random-algorithms.ts';
import type { ModelFiles } from '../random-models.ts';

const tla = String.raw;

/** A search that finds more states stops, with a violation of `Small`. */
const mostStates = 1000;

/**
 * Root.tla with two configurations. States.cfg prints every reachable state. Verdict.cfg checks one kind of property,
 * so its result does not depend on the order of the search.
 */
export function randomAlgorithm(draw: Draw): ModelFiles {
  return new AlgorithmWriter(draw).files();
}

interface Procedure {
  readonly name: string;
  /** The first parameter bounds the depth of recursion. */
  readonly params: readonly string[];
  readonly locals: readonly string[];
}

interface Macro {
  readonly name: string;
  /** The step at its end. Its first parameter, `t`, is a variable that it may assign. */
  readonly end: Step;
  /** True if only procedures can use it. */
  readonly returns: boolean;
}

/** The context of a statement. */
interface Place {
  readonly readable: readonly string[];
  readonly assignable: readonly string[];
  /** The labels of the body so far. */
  readonly labels: string[];
  readonly procedure?: Procedure;
  readonly isInMacro?: boolean;
  readonly isInWith?: boolean;
}

/** The current step. It decides where labels must stand, if pcal.trans is not to add them. */
interface Step {
  assigned: readonly string[];
  needsLabel: boolean;
  hasJumps: boolean;
}

class AlgorithmWriter {
  private readonly draw: Draw;
  private readonly isC: boolean;
  private readonly processes: number;
  private readonly labelling: 'all' | 'some' | 'none';
  private readonly globals: readonly string[];
  private readonly hasDefinitions: boolean;
  private readonly hasOnlySets: boolean;
  private readonly procedures: readonly Procedure[];
  private readonly macros: Macro[] = [];
  private readonly ofProcesses: string[] = [];
  private names = 0;

  constructor(draw: Draw) {
    this.draw = draw;
    this.isC = this.chance(2);
    this.processes = this.one(0, 0, 0, 1, 2, 2);
    this.labelling = this.processes === 0 ? this.one('all', 'some', 'none', 'none') : this.one('all', 'some');
    this.globals = ['x', 'y', ...this.one([], [], ['f[0]', 'f[1]', 'f[x % 2]'], ['r.a', 'r.b'])];
    this.hasDefinitions = this.chance(3);
    this.hasOnlySets = this.chance(3);
    this.procedures = Array.from({ length: this.one(0, 0, 1, 1, 2, 2) }, (_, index) => {
      const own = this.chance(4) ? '' : String(index);
      const params = [`d${own}`, `p${own}`].slice(0, this.one(0, 1, 1, 2));
      return { name: `Proc${index}`, params, locals: this.one([], [`k${own}`], [`k${own}`], ['a']) };
    });
  }

  private one<const T>(...items: readonly T[]): T {
    return items[this.draw(items.length)] as T;
  }

  private chance(odds: number): boolean {
    return this.draw(odds) === 0;
  }

  private maybe(text: string, odds = 2): string {
    return this.chance(odds) ? text : '';
  }

  // --- the module ---

  files(): ModelFiles {
    const options = [
      this.labelling === 'some' ? this.one('-label', 'label') : '',
      this.maybe(this.one('-wf', '-sf', '-wfNext', '-nof', '-termination'), 4),
      this.maybe('-noDoneDisjunct', 15),
      this.maybe('-labelRoot Step', 10),
    ].filter((option) => option !== '');
    const macros = Array.from({ length: this.one(0, 1, 1, 2, 3) }, () => this.macro());
    const procedures = this.procedures.map((procedure) => this.procedure(procedure));
    const inMain = [...this.globals, ...this.foreign()];
    const bodies =
      this.processes === 0
        ? [this.unit('', '', this.body({ readable: inMain, assignable: inMain, labels: [] }))]
        : Array.from({ length: this.processes }, (_, index) => this.process(index));
    const definitions = 'Sum == (x + y) % 3\nNextOf(n) == (n + 1) % 3';
    const sections = [
      `variables x = ${this.draw(3)}, y ${this.one('= 0', '= x', tla`\in 0..1`, tla`\in {x, 2}`)}`,
      this.globals.includes('f[0]') ? tla`, f = [i \in 0..1 |-> i]` : '',
      this.globals.includes('r.a') ? ', r = [a |-> 0, b |-> 1]' : '',
      ';\n',
      !this.hasDefinitions
        ? ''
        : this.isC
          ? `define {\n${definitions}\n}\n`
          : `define\n${definitions}\nend define;\n`,
      [...macros, ...procedures, ...bodies].join('\n'),
    ].join('');
    const place = { readable: this.globals, assignable: [], labels: [] };
    const state = (): string => this.condition(place);
    const done = this.processes === 0 ? 'pc = "Done"' : 'pc[1] = "Done"';
    const mayEnd = !bodies.some((body) => /while \(?TRUE/.test(body));
    const live = [`<>(${state()})`, `[]<>(${state()})`, `<>[](${state()})`, `(${state()}) ~> (${state()})`];
    // pcal.trans omits pc if every process is an endless loop. Its versions order `vars` differently.
    const hasCounter = this.procedures.length > 0 || bodies.some((body) => !/while \(?TRUE/.test(body));
    const shown = [
      ...new Set(this.globals.map(variableOf)),
      ...(hasCounter ? ['pc'] : []),
      ...(this.procedures.length > 0 ? ['stack'] : []),
    ];
    const root = tla`${options.length === 0 ? '' : `PlusCal options (${options.join(this.one(' ', ', '))})`}
---- MODULE Root ----
EXTENDS Naturals, Sequences, TLC
CONSTANT Lenient
(* --${this.maybe('fair ', this.processes === 0 ? 2 : 6)}algorithm Root ${this.isC ? `{\n${sections}\n}` : `\n${sections}\nend algorithm;`} *)
Shown == PrintT("state" \o ToString(<<${[...shown, ...this.localNames()].join(', ')}>>) \o "end")
Small == TLCGet("level") < 2 \/ TLCGet("distinct") <= ${mostStates}
Safe == ${state()} \/ ${state()} \/ ${state()}
Live == ${mayEnd ? this.one('Termination', 'Termination', `<>(${done})`, this.one(...live)) : this.one(...live)}
====`;
    const checked = this.one('INVARIANT Safe', 'deadlock', 'PROPERTY Live', 'PROPERTY Live', 'assertions');
    const config = (what: string): string =>
      `SPECIFICATION Spec
CONSTANTS defaultInitValue = defaultInitValue Lenient = ${what === 'assertions' ? 'FALSE' : 'TRUE'}
INVARIANT Small
CHECK_DEADLOCK ${what === 'deadlock' ? 'TRUE' : 'FALSE'}
${/^[A-Z]/.test(what) ? what : ''}`;
    return {
      'Root.tla': root,
      'States.cfg': config('INVARIANT Shown'),
      'Verdict.cfg': config(checked === 'assertions' && !root.includes('assert') ? 'deadlock' : checked),
    };
  }

  /** The names of the locals in the translation. Of those that it renames, only the first is listed. */
  private localNames(): readonly string[] {
    const all = [
      ...this.ofProcesses,
      ...this.procedures.flatMap(({ params, locals }) => [...params, ...locals]),
    ];
    return [...new Set(all.map((name, index) => (all.indexOf(name) === index ? name : `${name}_`)))];
  }

  /** Now and then, a body also uses the local of a procedure. */
  private foreign(): readonly string[] {
    const locals = this.procedures.flatMap((procedure) => procedure.locals).filter((name) => /\d/.test(name));
    return locals.length > 0 && this.chance(4) ? [this.one(...locals)] : [];
  }

  /** A branch in C syntax. A simple statement needs no braces, but pcal.trans misreads a call without them. */
  private braced(statements: string): string {
    return /^[^;{]*;$/.test(statements) && this.chance(2) && !/(^|: |\) )call/.test(statements)
      ? statements
      : `{ ${statements} };`;
  }

  /** A macro, procedure, process or main body. */
  private unit(kind: string, head: string, body: string): string {
    const start = `${kind} ${head}`.trim();
    if (this.isC) return `${start} {\n${body}\n}`;
    return `${start} begin\n${body}${kind === '' ? '' : `\nend ${kind.replace(/.* /, '')};`}`;
  }

  private macro(): string {
    const name = `Mac${this.macros.length}`;
    const assignable = [...this.globals, 't', 't'];
    const end: Step = { assigned: [], needsLabel: false, hasJumps: false };
    const body = this.sequence(
      { readable: [...assignable, 'e'], assignable, labels: [], isInMacro: true },
      end,
      1,
    );
    const returns =
      this.procedures.length > 0 && (this.labelling !== 'all' || !end.needsLabel) && this.chance(6);
    if (returns) Object.assign(end, { needsLabel: true, hasJumps: true });
    this.macros.push({ name, end, returns });
    return this.unit('macro', `${name}(t, e)`, returns ? `${body}\nreturn;` : body);
  }

  private procedure(procedure: Procedure): string {
    const { name, params, locals } = procedure;
    const self = this.processes === 0 ? [] : ['(self % 3)'];
    const outer = { readable: [...this.globals, ...params, ...self], assignable: [], labels: [] };
    // pcal.trans leaves `self` undefined in an initial value if a single process makes the call.
    const known = { ...outer, readable: [...this.globals, ...params, ...(this.hasOnlySets ? self : [])] };
    const variables = locals.map((local) => ` variable ${local} = ${this.expression(known)};`);
    const assignable = [...this.globals, ...params.slice(1), ...locals, ...locals];
    const place = { readable: [...outer.readable, ...locals], assignable, labels: [], procedure };
    // Initial values are also evaluated in the initial state, so the parameters need values there.
    const heads = params.map((param) => (locals.length > 0 || this.chance(3) ? `${param} = 0` : param));
    return this.unit('procedure', `${name}(${heads.join(', ')})${variables.join('')}`, this.body(place));
  }

  private process(index: number): string {
    const isSet = this.hasOnlySets || this.chance(3);
    const ids =
      index === 0
        ? this.one('{1}', this.processes === 1 ? '1..2' : '{1}', '{1, 2}')
        : this.one('{3}', '{3}', '{3}', '{}');
    const head = `P${index} ${isSet ? tla`\in ${ids}` : `= ${1 + 2 * index}`}`;
    const outer = {
      readable: [...this.globals, ...(isSet ? ['(self % 3)'] : [])],
      assignable: [],
      labels: [],
    };
    const locals = this.one([], ['a'], [`b${index}`]);
    this.ofProcesses.push(...locals);
    const variables = locals.map(
      (local) => ` variable ${local} ${this.chance(5) ? tla`\in {0, x}` : `= ${this.expression(outer)}`};`,
    );
    const foreign = this.foreign();
    const assignable = [...this.globals, ...locals, ...locals, ...foreign];
    const observed =
      this.procedures.length > 0 && this.chance(3) ? ['(IF pc[1] = "Done" THEN 1 ELSE 0)'] : [];
    return this.unit(
      this.one('process', 'fair process', 'fair process', 'fair+ process'),
      `${this.isC ? `(${head})` : head}${variables.join('')}`,
      this.body({
        readable: [...outer.readable, ...locals, ...foreign, ...observed],
        assignable,
        labels: [],
      }),
    );
  }

  private body(place: Place): string {
    const step: Step = { assigned: [], needsLabel: true, hasJumps: false };
    const depth = this.processes === 0 && place.procedure === undefined ? 2 : this.one(1, 1, 2);
    const parts =
      place.procedure !== undefined
        ? [
            this.sequence(place, step, depth),
            this.chance(3) ? this.call(place, step, 'return') : this.return(place, step),
          ]
        : this.chance(6)
          ? [this.loop(place, step, depth, 'TRUE')]
          : [this.sequence(place, step, depth), this.processes < 2 ? this.sequence(place, step, 1) : ''];
    // A goto may lead forwards, so its target is chosen when all labels are known.
    return parts.join('\n').replaceAll('TARGET', () => {
      const isDone = place.labels.length === 0 || this.chance(place.procedure === undefined ? 4 : 12);
      return isDone ? 'Done' : this.one(...place.labels);
    });
  }

  // --- statements ---

  private sequence(place: Place, step: Step, depth: number): string {
    const statements: string[] = [];
    for (let left = 1 + this.draw(depth + 2); left > 0; left--) {
      if (step.needsLabel && !this.canBeLabelled(place)) break;
      statements.push(this.statement(place, step, depth));
    }
    return statements.join('\n');
  }

  private canBeLabelled({ isInMacro, isInWith }: Place): boolean {
    return isInWith !== true && (isInMacro !== true || this.labelling !== 'all');
  }

  /** Begins a statement that assigns these variables, and returns its label. Now and then a required label is missing. */
  private begin(place: Place, step: Step, assigned: readonly string[] = [], isWanted = false): string {
    const isNeeded = isWanted || step.needsLabel || assigned.some((name) => step.assigned.includes(name));
    const isWritten =
      place.isInMacro !== true &&
      place.isInWith !== true &&
      this.labelling !== 'none' &&
      (this.labelling === 'all' && isNeeded ? !this.chance(100) : this.chance(5));
    if (isNeeded || isWritten) Object.assign(step, { assigned: [], needsLabel: false, hasJumps: true });
    step.assigned = [...step.assigned, ...assigned];
    if (!isWritten) return '';
    // Bodies share some names, which pcal.trans then changes.
    const shared = `${this.one('S', 'S', 'Lbl_')}${place.labels.length + 1}`;
    const name = this.chance(4) ? shared : `L${++this.names}`;
    place.labels.push(name);
    return `${name}:${this.maybe(this.one('+', '+', '-'), 6)} `;
  }

  private statement(place: Place, step: Step, depth: number): string {
    const simple = (text: string): string => `${this.begin(place, step)}${text};`;
    const mayJump = place.isInMacro !== true || this.chance(3);
    const kind = this.one(
      ...([
        'assign',
        'assign',
        'assign',
        'assign',
        'macro',
        'macro',
        'macro',
        'call',
        'call',
        'other',
        'jump',
      ] as const),
      ...(depth > 0 ? (['if', 'if', 'either', 'either', 'with', 'with', 'while', 'block'] as const) : []),
    );
    if (kind === 'macro' && this.macros.length > 0) return this.macroCall(place, step);
    if (kind === 'call' && mayJump && this.procedures.length > 0)
      return this.call(
        place,
        step,
        this.one('', '', '', 'goto', place.procedure === undefined ? '' : 'return'),
      );
    if (kind === 'jump' && place.procedure !== undefined && this.chance(2)) return this.return(place, step);
    if (kind === 'jump' && mayJump && (depth === 0 || this.chance(3))) {
      const text = simple(place.isInMacro === true ? 'goto Done' : 'goto TARGET');
      Object.assign(step, { needsLabel: true, hasJumps: true });
      return text;
    }
    if (kind === 'other') {
      const first = this.condition(place);
      const second = this.condition(place);
      return simple(
        this.one(
          'skip',
          'print x',
          tla`${this.one('await', 'when')} ${first} \/ ${second}`,
          tla`assert Lenient \/ ${first}`,
        ),
      );
    }
    if (kind === 'if') return this.if(place, step, depth);
    if (kind === 'either') {
      const label = this.begin(place, step);
      const branches = this.branches(place, step, depth, this.one(2, 2, 3));
      return this.isC
        ? `${label}either ${branches.map((branch) => this.braced(branch)).join('\nor ')}`
        : `${label}either ${branches.join('\nor ')}\nend either;`;
    }
    if (kind === 'with') return this.with(place, step, depth);
    if (kind === 'while' && this.canBeLabelled(place))
      return this.loop(place, step, depth, this.condition(place));
    if (kind === 'block' && this.isC) return `{ ${this.sequence(place, step, depth - 1)} };`;
    return this.assignment(place, step);
  }

  /** A variable or element to assign. Where no label can stand, it is one that the step has not assigned. */
  private target(place: Place, step: Step): string | undefined {
    const free = place.assignable.filter((target) => !step.assigned.includes(variableOf(target)));
    return this.one(...(this.canBeLabelled(place) ? place.assignable : free));
  }

  private assignment(place: Place, step: Step): string {
    const first = this.target(place, step);
    const second = this.target(place, step);
    if (first === undefined) return `${this.begin(place, step)}skip;`;
    const isPair =
      second !== undefined && second !== first && ![first, second].includes('t') && this.chance(4);
    const targets = isPair ? [first, second] : [first];
    const parts = targets.map((target) => {
      const old = variableOf(target) === target ? target : '@';
      return `${target} := ${this.chance(2) ? `(${old} + 1) % 3` : this.expression(place)}`;
    });
    return `${this.begin(place, step, targets.map(variableOf))}${parts.join(' || ')};`;
  }

  private macroCall(place: Place, step: Step): string {
    const { name, end, returns } = this.one(...this.macros);
    if (returns && place.procedure === undefined) return this.assignment(place, step);
    const target = this.target(place, step) ?? 'x';
    const assigned = end.assigned.map((variable) => (variable === 't' ? variableOf(target) : variable));
    const clashes = (variable: string, index: number): boolean =>
      assigned.indexOf(variable) < index || (!this.canBeLabelled(place) && step.assigned.includes(variable));
    const needsLabels = this.labelling !== 'all' && end.hasJumps;
    if ((this.labelling === 'all' || !this.canBeLabelled(place)) && (assigned.some(clashes) || needsLabels))
      return this.assignment(place, step);
    const label = this.begin(place, step, assigned);
    Object.assign(step, { needsLabel: end.needsLabel, hasJumps: step.hasJumps || end.hasJumps });
    return `${label}${name}(${target}, ${this.expression(place)});`;
  }

  /** The variables that a call or return in a procedure may assign. */
  private frame({ procedure }: Place): readonly string[] {
    return procedure === undefined ? [] : [...procedure.params, ...procedure.locals];
  }

  private return(place: Place, step: Step): string {
    if (!this.canBeLabelled(place) && this.frame(place).some((name) => step.assigned.includes(name)))
      return 'skip;';
    const label = this.begin(place, step, this.frame(place));
    Object.assign(step, { needsLabel: true, hasJumps: true });
    return `${label}return;`;
  }

  /** Recursion ends, because only a call with a smaller first argument leads to the same or an earlier procedure. */
  private call(place: Place, step: Step, then: '' | 'goto' | 'return'): string {
    const { procedure, isInMacro } = place;
    const callee = isInMacro === true ? (this.procedures.at(-1) as Procedure) : this.one(...this.procedures);
    const isBackwards = procedure !== undefined && callee.name <= procedure.name;
    const bound = procedure?.params[0];
    const isAssigned = this.frame(place).some((name) => step.assigned.includes(name));
    if ((isBackwards && bound === undefined) || (isAssigned && !this.canBeLabelled(place)))
      return then === 'return' ? this.return(place, step) : this.assignment(place, step);
    const first = isBackwards
      ? `${bound} - 1`
      : procedure === undefined && isInMacro !== true
        ? this.one('1', '1', 'y')
        : (bound ?? '0');
    const args = [first, this.expression(place)].slice(0, callee.params.length);
    const after = { '': '', goto: isInMacro === true ? '' : ' goto TARGET;', return: ' return;' }[then];
    const call = `call ${callee.name}(${args.join(', ')});${after}`;
    const label = this.begin(place, step, this.frame(place));
    Object.assign(step, { needsLabel: true, hasJumps: true });
    if (!isBackwards) return `${label}${call}`;
    return `${label}${this.conditional(`${bound} > 0`, call, then === 'return' ? 'return;' : undefined)}`;
  }

  private branches(place: Place, step: Step, depth: number, count: number): readonly string[] {
    const ends = Array.from({ length: count }, (): Step => ({ ...step, hasJumps: false }));
    const texts = ends.map((end) => this.sequence(place, end, depth - 1));
    step.assigned = [...step.assigned, ...ends.flatMap(({ assigned }) => assigned)];
    step.needsLabel = ends.some(({ hasJumps }) => hasJumps);
    step.hasJumps ||= step.needsLabel;
    return texts;
  }

  private if(place: Place, step: Step, depth: number): string {
    const label = this.begin(place, step);
    const [then = '', otherwise, last] = this.branches(place, step, depth, this.one(1, 1, 2, 2, 3));
    const condition = this.condition(place);
    if (last === undefined) return `${label}${this.conditional(condition, then, otherwise)}`;
    const inner = this.conditional(this.condition(place), otherwise ?? '', last);
    return (
      label +
      (this.isC
        ? `if (${condition}) { ${then} }\nelse ${inner}`
        : `if ${condition} then ${then}\nels${inner}`)
    );
  }

  private conditional(condition: string, then: string, otherwise: string | undefined): string {
    return this.isC
      ? `if (${condition}) ${this.braced(then)}${otherwise === undefined ? '' : `\nelse ${this.braced(otherwise)}`}`
      : `if ${condition} then ${then}${otherwise === undefined ? '' : `\nelse ${otherwise}`}\nend if;`;
  }

  private with(place: Place, step: Step, depth: number): string {
    const readable = [...place.readable];
    const bindings = Array.from({ length: this.one(1, 1, 2) }, () => {
      const value = this.expression({ ...place, readable });
      const name = `w${++this.names}`;
      readable.push(name, name);
      return `${name} ${this.one(`= ${value}`, tla`\in {${value}, 1}`, tla`\in 1..(${value})`)}`;
    }).join(this.one(', ', '; '));
    // pcal.trans seldom adds the label that a `with` needs, and then rejects the algorithm.
    const mayReassign = this.canBeLabelled(place) && (this.labelling === 'all' || this.chance(4));
    const end: Step = { assigned: mayReassign ? [] : step.assigned, needsLabel: false, hasJumps: false };
    const body = this.sequence({ ...place, readable, isInWith: true }, end, depth - 1);
    const label = this.begin(
      place,
      step,
      end.assigned.filter((name) => mayReassign || !step.assigned.includes(name)),
    );
    step.needsLabel = end.hasJumps;
    step.hasJumps ||= end.hasJumps;
    return (
      label +
      (this.isC ? `with (${bindings}) ${this.braced(body)}` : `with ${bindings} do ${body}\nend with;`)
    );
  }

  private loop(place: Place, step: Step, depth: number, condition: string): string {
    const label = this.begin(place, step, [], true);
    const body = this.sequence(place, { ...step }, depth - 1);
    return (
      label +
      (this.isC ? `while (${condition}) ${this.braced(body)}` : `while ${condition} do ${body}\nend while;`)
    );
  }

  // --- expressions ---

  private expression(place: Place): string {
    const leaf = (): string => this.one(...place.readable, '1', '2');
    return this.one(
      leaf,
      leaf,
      () => `(${leaf()} + ${leaf()}) % 3`,
      () => `2 - ${leaf()}`,
      () =>
        this.hasDefinitions
          ? this.one('Sum', `NextOf(${leaf()})`)
          : `(IF ${leaf()} = 1 THEN ${leaf()} ELSE 0)`,
    )();
  }

  private condition(place: Place): string {
    const right = this.chance(2) ? String(1 + this.draw(2)) : this.expression(place);
    return `${this.one(...place.readable)} ${this.one('=', '#', '<', '#')} ${right}`;
  }
}

/** Returns `f` for `f[0]`. */
function variableOf(target: string): string {
  return target.replace(/\W.*/, '');
}
