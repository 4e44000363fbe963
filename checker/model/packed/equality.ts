import { BASE, HEAD, MODEL_VALUE, STRING } from '../words/word.ts';
import { isLiteral, toWord } from './operands.ts';
import type { Operand, Scope } from './scope.ts';
import { elementAt } from './variables.ts';

/** `a = b`. Values that cannot be compared make it throw, unless it `isTotal`, as UNCHANGED is. */
export function areEqual(a: Operand, b: Operand, scope: Scope, isTotal = false): string {
  const { code } = scope;
  if (a === b) return 'true';
  if (a.type === 'spread' && b.type === 'spread' && a.storage.domain === b.storage.domain) {
    const tests = a.storage.keys.map((_, index) => {
      const [left, right] = [a, b].map((side) => elementAt(side, String(index), scope).text);
      return isTotal ? `${left} === ${right}` : `equal(heap, ${left}, ${right})`;
    });
    return code.compute(['true', ...tests].join(' && '));
  }
  const left = toWord(a, scope);
  const right = toWord(b, scope);
  const [known, other] = isLiteral(left) ? [left, right] : [right, left];
  const kind = isLiteral(known) ? scope.subject.rows.heap.kindOf(Number(known)) : undefined;
  const areAlike = a.type === b.type && (a.type === 'int' || a.type === 'bool');
  if (isTotal || areAlike || kind === MODEL_VALUE) return `(${left} === ${right})`;
  // The call only raises the error for operands of different types, so the common cases skip it.
  let mayClash = `${left} !== ${right} && (${left} >= ${BASE} || ${right} >= ${BASE})`;
  if (a.type === 'int' || b.type === 'int') mayClash = `${a.type === 'int' ? right : left} >= ${BASE}`;
  else if (kind === STRING) mayClash = `${other} < ${BASE} || heap.cells[${other} + ${HEAD}] !== ${STRING}`;
  code.add(`if (${mayClash}) equal(heap, ${left}, ${right});`);
  return `(${left} === ${right})`;
}
