/** The grammar of random systems. The statements know no particular resource: those come from kinds.ts. */
import { modelsOfInstances } from '../../runtime/node/binding/types.ts';
import type { Draw } from '../checker/model/rows/random-algorithms.ts';
import { kinds } from './kinds.ts';
import type { KindName, Site } from './kinds.ts';
import { statement, withoutUnused } from './system.ts';
import type { Block, Process, Section, Statement, System, Variable } from './system.ts';

const tla = String.raw;
const fair = '\n      \\* @fair\n      ';

const weightedKinds = Object.entries(kinds).flatMap(([name, { weight }]) =>
  new Array<KindName>(weight).fill(name as KindName),
);

const compounds = ['either', 'if', 'with'] as const;
type Construct = (typeof compounds)[number] | 'access' | 'assignment';

interface Scope {
  readonly id: number;
  /** The bits that enclosing statements have read or chosen, the innermost first. */
  readonly bits: readonly string[];
  readonly depth: number;
  readonly isRepeated: boolean;
}

export function randomSystem(draw: Draw): System {
  return new Writer(draw).system();
}

class Writer {
  private readonly draw: Draw;
  /** The ids of the processes that may use each variable. */
  private readonly users = new Map<Variable, readonly number[]>();
  /** The queues that earlier sections have written. Reads prefer them, so that many systems end. */
  private readonly filled: string[] = [];
  private readonly filling: string[] = [];
  /** One in this many reads and choices has a guard. */
  private readonly guardOdds: number;
  private readonly hasAssertions: boolean;
  /** Each system has much of one construct, since an even mix seldom nests or repeats any. */
  private readonly favourite: Construct | 'loop';
  private names = 0;

  constructor(draw: Draw) {
    this.draw = draw;
    this.guardOdds = this.pick([2, 2, 3, 12]);
    this.favourite = this.pick(['access', 'either', 'with', 'loop']);
    this.hasAssertions = draw(7) === 0;
  }

  system(): System {
    const { draw, pick } = this;
    const ids = [1, 2, 3].slice(0, pick([1, 1, 2, 2, 2, 2, 3]));
    const processes = ids.map((id) => ({
      id,
      node: pick([1, 1, id, id, id]),
      life: pick(['volatile', 'volatile', 'volatile', 'durable', 'durable', 'instance'] as const),
      hasTwin: id === 1 && ids.length < 3 && draw(5 * ids.length) === 0,
      hasParameter: draw(4) === 0,
      sections: [] as Section[],
    }));
    for (let count = pick([1, 2, 2, 3, 3, 4]); this.users.size < count;) this.addVariable(processes);
    const turns = [...processes, ...Array.from({ length: 1 + draw(2) }, () => pick(processes))];
    for (const { id, sections } of turns) sections.push(this.section(id, `s${id}_${sections.length}`));
    const variables = [...this.users.keys()];
    const homes = new Set(processes.map(({ node }) => node));
    // A node without a process still has a replica.
    const spares = variables.some(({ kind }) => kind === 'Replicated') ? [8, 9].slice(draw(3)) : [];
    const locals = draw(5) === 0 ? [...'ab'] : [];
    return withoutUnused({
      nodes: [...homes, ...spares].slice(0, 3),
      processes,
      variables,
      restarts: pick([0, 1, 1, ids.length === 1 ? 2 : 0]),
      forbidden: locals.map((local, place) => ({ id: pick(ids), local, value: place === 0 ? 1 : draw(2) })),
    });
  }

  /** Adds none if the manual rules out the one that it draws. */
  private addVariable(processes: readonly Process[]): void {
    const { draw, pick, users } = this;
    // Several processes that share nothing would only multiply the states.
    const mustJoin = users.size === 0 && processes.length > 1 && draw(3) > 0;
    const kind = pick(
      weightedKinds.filter((name) => !mustJoin || ['all', 'replicas'].includes(kinds[name].reach)),
    );
    const { reach, hasIndex, second } = kinds[kind];
    const isSingle = kind === 'Replicated' || kind === 'Clock' || kind === 'Endpoint';
    if (isSingle && [...users.keys()].some((other) => other.kind === kind)) return;
    const able = processes.filter(
      ({ life, hasTwin }) =>
        (life !== 'instance' || modelsOfInstances.includes(kind as never)) &&
        !(hasTwin && (reach === 'replicas' || (reach === 'all' && hasIndex))),
    );
    if (able.length === 0) return;
    const first = pick(able);
    const chosen = {
      process: [first],
      node: able.filter(({ node }) => node === first.node),
      replicas: able.filter((one) => one === able.find(({ node }) => node === one.node)),
      all: !hasIndex && draw(3) === 0 ? [first] : able,
    }[reach];
    const forms: Variable['form'][] =
      reach === 'process' && first.hasTwin && !hasIndex ? [] : ['global', 'global'];
    const mayBeOwn = !hasIndex && !second && !['Replicated', 'Crdt', 'Nested'].includes(kind);
    if (mayBeOwn && chosen.length === 1)
      forms.push('expression', kind === 'Endpoint' && first.life === 'instance' ? 'expression' : 'element');
    const variable = { name: `r${users.size}`, kind, variant: draw(12), form: pick(forms) };
    users.set(
      variable,
      chosen.map(({ id }) => id),
    );
  }

  private section(id: number, label: string): Section {
    const scope = { id, bits: [], depth: 2, isRepeated: false };
    const retry = this.draw(3) === 0 ? this.retry(id) : undefined;
    const body =
      retry ??
      (this.draw(this.favourite === 'loop' ? 2 : 12) === 0 ? [this.loop(scope, label)] : this.block(scope));
    this.filled.push(...this.filling.splice(0));
    return { label, body, isCalled: this.draw(8) === 0 };
  }

  private retry(id: number): Block | undefined {
    const [task, clock] = ['Task', 'Clock'].map((wanted) =>
      this.variablesOf(id).find(({ kind, form }) => kind === wanted && form !== 'element'),
    );
    return (
      task &&
      clock && [statement(`call Retry(ref ${task.name}, ref ${clock.name}, 0, 2, Pause, ref result${id});`)]
    );
  }

  private loop(scope: Scope, label: string): Statement {
    const { draw } = this;
    const again = this.block({ ...scope, depth: 1, isRepeated: true });
    return draw(3) === 0
      ? statement(`while (a${scope.id} = 0) { § };`, again)
      : statement(
          `${draw(4) > 0 ? fair : ''}either { § goto ${label}; } or { § };`,
          again,
          this.block(scope),
        );
  }

  private block(scope: Scope): Block {
    return Array.from({ length: 1 + this.draw(scope.depth > 1 ? 3 : 1) }, () => this.statement(scope));
  }

  private statement(scope: Scope): Statement {
    const { draw, pick } = this;
    const inner = (): Block => this.block({ ...scope, depth: scope.depth - 1 });
    if (this.hasAssertions && draw(5) === 0) return statement(`assert ${this.test(scope)};`);
    switch (this.construct(scope)) {
      case 'assignment':
        return this.assignment(scope);
      case 'either':
        return statement(`${pick(['', '', fair])}either { § } or { § };`, inner(), inner());
      case 'if':
        return statement(`if (${this.test(scope)}) { § } else { § };`, inner(), inner());
      case 'with': {
        const [name, bit] = [this.newName(), this.operand(scope)];
        const set = pick([`${bit}..1`, `{0, 1 - ${bit}}`, tla`{n \in {0, 1} : n >= ${bit}}`]);
        return statement(tla`with (${name} \in ${set}) { § };`, this.using(scope, name));
      }
      default:
        return this.access(scope) ?? this.assignment(scope);
    }
  }

  private construct({ depth, bits, isRepeated }: Scope): Construct {
    const { draw, pick, favourite } = this;
    if (depth <= 0) return pick(['access', 'access', 'assignment']);
    if (favourite !== 'loop' && draw(4) < (bits.length > 0 ? 3 : 1)) return favourite;
    if (draw(isRepeated ? 2 : 12) === 0) return 'assignment';
    return draw(5) === 0 ? pick(compounds) : 'access';
  }

  private access(scope: Scope): Statement | undefined {
    const { draw, pick, filled } = this;
    const { id } = scope;
    const variables = this.variablesOf(id);
    if (variables.length === 0) return undefined;
    const variable = pick(variables);
    const { name, kind, form, variant } = variable;
    const { read, write, isQueue, isOnce, grows, hasIndex, reach } = kinds[kind];
    const peer = pick(this.users.get(variable) as number[]);
    const site: Site = { at: form === 'element' ? `${name}[self]` : name, variant, id, peer, pick };
    const [source, target] = hasIndex ? [`${name} ${id}`, `${name} ${peer}`] : [name, name];
    const prefersRead = isQueue ? filled.includes(source) || draw(8) === 0 : draw(5) < 3;
    const mayWrite = write !== undefined && !(grows && scope.isRepeated);
    // A second access to a task in the step that starts it only fails.
    if (isQueue && reach === 'process' && this.filling.includes(target) && draw(8) > 0) return undefined;
    if (read !== undefined && (prefersRead || !mayWrite)) {
      if (filled.includes(source)) filled.splice(filled.indexOf(source), 1);
      const bound = this.newName();
      const [from, bit, last] = read(site, bound);
      const body = [...this.using(scope, bit), ...(last === undefined ? [] : [statement(last)])];
      return statement(`with (${bound} = ${from}) { § };`, body);
    }
    if (!mayWrite || (isOnce && [...filled, ...this.filling].includes(target))) return undefined;
    this.filling.push(target);
    return statement(write(site, this.value(scope)));
  }

  /** The statements after a read or a choice. */
  private using(outer: Scope, bit: string): Block {
    const { draw, pick } = this;
    const scope = { ...outer, bits: [bit, ...outer.bits], depth: outer.depth - 1 };
    const guard = statement(`await ${bit} = ${pick(['1', '1', '0', this.operand(outer)])};`);
    const rest = scope.depth >= 0 && draw(2) === 0 ? this.statement(scope) : this.assignment(scope);
    return draw(this.guardOdds) === 0 ? [guard, rest] : [rest];
  }

  private assignment(scope: Scope): Statement {
    const local = `${this.pick([...'aab'])}${scope.id}`;
    return statement(`${local} := ${this.pick([scope.bits[0] ?? `1 - ${local}`, this.value(scope)])};`);
  }

  private test(scope: Scope): string {
    return `${this.operand(scope)} = ${this.draw(2)}`;
  }

  private value(scope: Scope): string {
    return this.pick(['1', this.operand(scope), `1 - ${this.operand(scope)}`]);
  }

  private operand({ id, bits }: Scope): string {
    return this.pick(bits.length > 0 && this.draw(4) > 0 ? bits : [`a${id}`, `a${id}`, `b${id}`]);
  }

  private variablesOf(id: number): readonly Variable[] {
    return [...this.users].flatMap(([variable, ids]) => (ids.includes(id) ? [variable] : []));
  }

  private newName(): string {
    return `v${(this.names += 1)}`;
  }

  private readonly pick = <T>(items: readonly T[]): T => items[this.draw(items.length)] as T;
}
