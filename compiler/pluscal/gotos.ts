/**
 * The fallback for bodies whose translation would break PlusCal's rules for labels.
 *
 * Inlining a mapping macro can put a statement inside a `with`, or put other statements before a `while`. But a `with`
 * must not contain a label, and a `while` must have one. Such a body is flattened first, and then translated again:
 *
 *     a: while (c) { b: x := 1; }    =>    a: if (c) { goto b; } else { goto Done; };  b: x := 1; goto a;
 */
import { innerStatements, leavesStep } from '../syntax/index.ts';
import type { Statement } from '../syntax/index.ts';
import { goto, ifStatement, skip } from './trees.ts';

/**
 * Flattens a body so that no label is nested in another statement, ending every path with a `goto`. `end` is the label
 * that follows the body, if any.
 */
export function withGotos(statements: readonly Statement[], end: string | undefined): readonly Statement[] {
  return new GotoWriter().body(withoutBlocks(statements), end);
}

/** Flattens blocks. A block's label moves to its first statement. */
function withoutBlocks(statements: readonly Statement[]): readonly Statement[] {
  return statements.flatMap((statement): readonly Statement[] => {
    if (statement.kind !== 'block') return [statement];
    const [first = skip(), ...rest] = withoutBlocks(statement.body);
    if (statement.label === undefined || first.label !== undefined) return [first, ...rest];
    return [{ ...first, label: statement.label }, ...rest];
  });
}

class GotoWriter {
  private readonly sections: Statement[] = [];

  body(statements: readonly Statement[], end: string | undefined): readonly Statement[] {
    const before = this.list(statements, end);
    return [...before, ...this.sections];
  }

  /** The statements up to the first label inside the list, with a `goto` at the end of each path; the rest becomes sections. */
  private list(statements: readonly Statement[], end: string | undefined): readonly Statement[] {
    const all = withoutBlocks(statements);
    const split = all.findIndex((statement, index) => index > 0 && statement.label !== undefined);
    const own = split < 0 ? all : all.slice(0, split);
    const rest = split < 0 ? [] : all.slice(split);
    const next = rest[0]?.label?.name.text ?? end;
    const result = this.straight(own, next);
    if (rest.length > 0) {
      const place = this.sections.length;
      const section = this.list(rest, end);
      this.sections.splice(place, 0, ...section);
    }
    return result;
  }

  private straight(statements: readonly Statement[], next: string | undefined): readonly Statement[] {
    const [first, ...rest] = statements;
    const jump = next === undefined ? [] : [goto(next)];
    if (first === undefined) return jump;
    if (first.kind === 'while') {
      const back = first.label?.name.text;
      const body = this.branch(first.body, back);
      const isEndless = first.condition.kind === 'boolean' && first.condition.value;
      const [head = skip(), ...others] = isEndless
        ? body
        : [ifStatement(first.condition, body, this.straight(rest, next))];
      return [{ ...head, label: first.label }, ...others];
    }
    if (!leavesStep({ ...first, label: undefined })) return [first, ...this.straight(rest, next)];
    switch (first.kind) {
      case 'if':
        return [{ ...first, then: this.branch(first.then, next), else: this.branch(first.else ?? [], next) }];
      case 'either':
        return [{ ...first, branches: first.branches.map((branch) => this.branch(branch, next)) }];
      case 'with':
        return [{ ...first, body: this.branch(first.body, next) }];
      case 'call':
        return rest.length === 0 ? [first, ...jump] : [first, ...rest];
      default:
        return [first];
    }
  }

  private branch(statements: readonly Statement[], next: string | undefined): readonly Statement[] {
    const all = withoutBlocks(statements);
    const first = all[0];
    if (first?.label === undefined) return this.list(all, next);
    const place = this.sections.length;
    const section = this.list(all, next);
    this.sections.splice(place, 0, ...section);
    return [goto(first.label.name.text)];
  }
}

/** True if a `with` contains a label, or a loop lacks one. PlusCal allows neither. */
export function isMisplaced(statements: readonly Statement[], inWith = false): boolean {
  return statements.some((statement) => {
    if (inWith && statement.label !== undefined) return true;
    if (statement.kind === 'while' && statement.label === undefined) return true;
    return isMisplaced(innerStatements(statement), inWith || statement.kind === 'with');
  });
}
