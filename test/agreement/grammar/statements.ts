/** The grammar of the statements in one step. It knows no particular resource: those come from kinds.ts. */
import type { Draft } from './draft.ts';
import { kinds } from './kinds.ts';
import type { Site } from './kinds.ts';
import { statement } from './system.ts';
import type { Block, Statement, Variable } from './system.ts';

const tla = String.raw;

export interface Scope {
  readonly id: number;
  /** The bits that enclosing statements have read or chosen, the innermost first. */
  readonly bits: readonly string[];
  /** The levels of statements that may still nest inside. */
  readonly depth: number;
  readonly repeats: 'once' | 'counted' | 'endlessly';
}

export class Statements {
  private readonly draft: Draft;
  /** The queues that earlier steps have written. Reads prefer them, so that many systems end. */
  private readonly filled: string[] = [];
  private readonly filling: string[] = [];

  constructor(draft: Draft) {
    this.draft = draft;
  }

  /** The statements of a whole step. */
  step(scope: Scope): Block {
    const block = this.block(scope);
    this.filled.push(...this.filling.splice(0));
    return block;
  }

  /** `either`, with `@fair` if the system has that feature. */
  either(...branches: readonly Block[]): Statement {
    const comment = this.draft.uses('fairChoices') ? '\n      \\* @fair\n      ' : '';
    return statement(`${comment}either ${branches.map(() => '{ § }').join(' or ')};`, ...branches);
  }

  /** Reads a resource. `body` gets the scope with the bit that was read, and the name of the whole value. */
  reading(
    { kind }: Variable,
    site: Site,
    outer: Scope,
    body: (scope: Scope, name: string) => Block = (scope) => this.reaction(scope),
  ): Statement {
    const name = `v${this.draft.newNumber()}`;
    const [source, bit, last] = kinds[kind].read?.(site, name) ?? [];
    const block = [
      ...body(within(outer, bit as string), name),
      ...(last === undefined ? [] : [statement(last)]),
    ];
    const text = `with (${name} = ${source}) { § };`;
    const read = (guard: string): string => `with (${name}x = ${source}) { ${guard} };`;
    return { ...statement(text, block), stressedText: this.falseStart(site, read) + text };
  }

  writing({ kind }: Variable, site: Site, scope: Scope): Statement {
    const { id } = site;
    const bit = this.value(scope);
    const stamped = kinds[kind].stampedWrite?.(site, `Stamp(serial${id}, self, ${bit})`);
    return {
      ...statement(kinds[kind].write?.(site, bit) as string),
      stressedText:
        stamped &&
        `serial${id} := serial${id} + 1; ${this.falseStart(site, (guard) => `${stamped} ${guard}`)}${stamped}`,
    };
  }

  /** The statements after a read or a choice. */
  reaction(scope: Scope): Block {
    const { draft } = this;
    const [bit, ...older] = scope.bits;
    const expected = draft.pick(['1', '1', '0', this.operand({ ...scope, bits: older })]);
    const guard = draft.has('guards') && draft.chance(40) ? [statement(`await ${bit} = ${expected};`)] : [];
    return [...guard, scope.depth >= 0 && draft.chance(60) ? this.statement(scope) : this.assignment(scope)];
  }

  value(scope: Scope): string {
    return this.draft.pick(['1', this.operand(scope), `1 - ${this.operand(scope)}`]);
  }

  /** Perhaps a branch that makes an access and then blocks, so that the resource must undo it. */
  private falseStart({ id }: Site, access: (guard: string) => string): string {
    return this.draft.chance(35) ? `either { ${access(`await serial${id} < 0;`)} } or { skip; }; ` : '';
  }

  private block(scope: Scope): Block {
    return Array.from({ length: 1 + this.draft.draw(scope.depth > 1 ? 3 : 1) }, () => this.statement(scope));
  }

  private statement(scope: Scope): Statement {
    const { draft } = this;
    if (draft.has('assertions') && draft.chance(20)) return statement(`assert ${this.test(scope)};`);
    if (scope.depth > 0 && draft.chance(draft.has('choices') ? 50 : 10)) return this.compound(scope);
    return (draft.chance(85) ? this.access(scope) : undefined) ?? this.assignment(scope);
  }

  private compound(scope: Scope): Statement {
    const { draft } = this;
    const inner = (): Block => this.block({ ...scope, depth: scope.depth - 1 });
    switch (draft.pick(['either', 'if', 'with'] as const)) {
      case 'either':
        return this.either(inner(), inner());
      case 'if':
        return statement(`if (${this.test(scope)}) { § } else { § };`, inner(), inner());
      case 'with': {
        const name = `v${draft.newNumber()}`;
        const bit = this.operand(scope);
        const set = draft.pick([`${bit}..1`, `{0, 1 - ${bit}}`, tla`{n \in {0, 1} : n >= ${bit}}`]);
        return statement(tla`with (${name} \in ${set}) { § };`, this.reaction(within(scope, name)));
      }
    }
  }

  private access(scope: Scope): Statement | undefined {
    const { draft, filled, filling } = this;
    const { id, repeats } = scope;
    const variables = draft.variablesOf(id);
    if (variables.length === 0) return undefined;
    const variable = draft.pick(variables);
    const { name, kind, variant } = variable;
    const { read, write, isQueue, grows, hasIndex } = kinds[kind];
    const peer = draft.pick(draft.processes).id;
    const site = draft.siteOf(variable, id, peer, repeats === 'counted');
    const source = hasIndex ? `${name} ${id}` : name;
    const target = hasIndex ? `${name} ${peer}` : name;
    // The model fails on a second access to a task in one step, and such a check promises nothing.
    if (kind === 'Task' && filling.includes(target) && draft.chance(90)) return undefined;
    const mayWrite = write !== undefined && !(repeats === 'endlessly' && grows?.(variant) === true);
    const prefersRead = isQueue ? filled.includes(source) || draft.chance(10) : draft.chance(55);
    if (read !== undefined && (prefersRead || !mayWrite)) {
      if (filled.includes(source)) filled.splice(filled.indexOf(source), 1);
      return this.reading(variable, site, scope);
    }
    if (!mayWrite) return undefined;
    filling.push(target);
    return this.writing(variable, site, scope);
  }

  private assignment(scope: Scope): Statement {
    const { pick } = this.draft;
    const local = `${pick([...'aab'])}${scope.id}`;
    return statement(`${local} := ${pick([scope.bits[0] ?? `1 - ${local}`, this.value(scope)])};`);
  }

  private test(scope: Scope): string {
    return `${this.operand(scope)} = ${this.draft.draw(2)}`;
  }

  private operand({ id, bits }: Scope): string {
    const { draft } = this;
    return draft.pick(bits.length > 0 && draft.chance(75) ? bits : [`a${id}`, `a${id}`, `b${id}`]);
  }
}

function within(outer: Scope, bit: string): Scope {
  return { ...outer, bits: [bit, ...outer.bits], depth: outer.depth - 1 };
}
