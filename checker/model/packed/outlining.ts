/** Splits long code into functions. All uses of a costly expression, in all steps and formulas, call the same one. */
import type { Code, Mark, Outline } from './code.ts';
import { namesIn, normalised } from './code.ts';
import type { Inputs } from './inputs.ts';
import { toScalar } from './operands.ts';
import type { Operand, Scalar, Scope } from './scope.ts';
import type { SharedFunction } from './subject.ts';

/** Shorter code stays in place. The first limit is for costly expressions, whose time hides that of a call. */
const FEWEST_COSTLY_LINES = 20;
const FEWEST_LINES = 150;

/** Moves the code of an expression, which starts at `mark`, into a function if it is long. */
export function outlinedIfLong(operand: Operand, mark: Mark, code: Code): Operand {
  if (code.lines.length - mark.line < FEWEST_LINES || !('text' in operand)) return operand;
  return { type: operand.type, text: code.call(code.outline(mark, operand.text)) };
}

/** Writes statements, in a function of their own if they are long. They must not jump to a label outside. */
export function outlineIfLong(code: Code, write: () => void): void {
  const mark = code.mark();
  write();
  if (code.lines.length - mark.line >= FEWEST_LINES) code.call(code.outline(mark));
}

/** Compiles a costly expression, unless a function for it exists. Expressions with the same `key` are the same function of their inputs. */
export function shared(
  key: string | undefined,
  inputs: Inputs,
  scope: Scope,
  compile: () => Operand,
): Operand {
  const { code, subject } = scope;
  const text = [...inputs.words, ...inputs.caches].join();
  const names = namesIn(text);
  // A condition such as `(c3 < v5)` names a constant of this code, which is no argument.
  const identity =
    key === undefined || code.usesPrelude(text) ? undefined : `${key} ${normalised(text, names)}`;
  const known = identity === undefined ? undefined : subject.functions.get(identity);
  // A function that belongs to other code exists only if that code was loaded.
  if (known !== undefined && (known.code === code || known.run !== undefined)) {
    const name = known.code === code ? known.outline.name : code.external(known.run);
    return { type: known.type, text: code.call({ ...renamed(known, names), name }) };
  }
  const mark = code.mark();
  const value = code.sealed((): Scalar => toScalar(compile(), scope));
  if (code.lines.length - mark.line < FEWEST_COSTLY_LINES) return value;
  const outline = code.outline(mark, value.text);
  // The expression may also call the function of a recursion that it stands in.
  if (identity !== undefined && outline.free.every((name) => names.includes(name))) {
    const made: SharedFunction = { code, outline, names, type: value.type, run: undefined };
    subject.functions.set(identity, made);
    code.prelude.push(`${code.external(made)}.run = ${outline.name};`);
  }
  return { type: value.type, text: code.call(outline) };
}

function renamed({ outline, names: old }: SharedFunction, names: readonly string[]): Omit<Outline, 'name'> {
  const rename = (name: string): string => names[old.indexOf(name)] as string;
  return { free: outline.free.map(rename), fills: outline.fills.map(rename) };
}
