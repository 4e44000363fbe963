/**
 * The arithmetic of levels for level-checker.ts. The levels are 0 (constant), 1 (state), 2 (action) and 3 (temporal).
 *
 * The level of an operator's body depends on its arguments. So a `Level` is a base, plus a table for each parameter
 * that maps the argument's level to the result's. In `Next(v) == v'`, the table of v is [0, 2, 2, 2]: a constant stays
 * constant, and a variable gives an action. A body is then examined once, and not at each application.
 */
import type { FormulaLevel, OperatorParameterSymbol } from '../resolve/index.ts';
import type { Span } from '../source/index.ts';

/** Maps the level of an operand or argument to the level of the result. */
export type Effect = readonly [FormulaLevel, FormulaLevel, FormulaLevel, FormulaLevel];

/** A lower bound on an expression's level: `base`, raised by the effect of each parameter that it mentions. */
export interface Level {
  readonly base: FormulaLevel;
  /** The subexpression that causes `base`. Undefined for constants. */
  readonly cause: Span | undefined;
  readonly params: ReadonlyMap<OperatorParameterSymbol, Effect>;
}

export const levelWords = ['constant', 'a state function', 'an action', 'a temporal formula'] as const;

/** The effect of an ordinary operator, which keeps the level of its operands. */
const same: Effect = [0, 1, 2, 3];
/** The effect of `'` and UNCHANGED. Constants stay constant. */
export const primed: Effect = [0, 2, 2, 2];
/** The effect of ENABLED. */
export const enabled: Effect = [0, 1, 1, 1];

const noParams: Level['params'] = new Map();

export const constantLevel: Level = { base: 0, cause: undefined, params: noParams };

export function fixedLevel(base: FormulaLevel, cause: Span | undefined): Level {
  return { base, cause, params: noParams };
}

export function levelOfParameter(param: OperatorParameterSymbol): Level {
  return { base: 0, cause: undefined, params: new Map([[param, same]]) };
}

/** The level of an expression whose parts have these levels. */
export function joined(levels: readonly Level[]): Level {
  let result = constantLevel;
  for (let index = 0; index < levels.length; index++) {
    const level = levels[index] as Level;
    if (level.params.size === 0 && level.base <= result.base) continue;
    if (result === constantLevel && level.base === 0 && level.cause === undefined) {
      result = level;
      continue;
    }
    const { base, cause } = level.base > result.base ? level : result;
    result = { base, cause, params: joinedParams(result.params, level.params) };
  }
  return result;
}

function joinedParams(left: Level['params'], right: Level['params']): Level['params'] {
  if (left.size === 0) return right;
  let copy: Map<OperatorParameterSymbol, Effect> | undefined;
  right.forEach((effect, param) => {
    const other = left.get(param);
    if (other === effect) return;
    copy ??= new Map(left);
    copy.set(param, other === undefined ? effect : (effect.map((n, i) => greater(n, other[i])) as never));
  });
  return copy ?? left;
}

function greater(a: FormulaLevel, b: FormulaLevel | undefined): FormulaLevel {
  return b !== undefined && b > a ? b : a;
}

/** Applies an effect to an operand's level. `span` becomes the cause if the level rises. */
export function through(effect: Effect, level: Level, span: Span): Level {
  if (effect === same && (level.base > 0 || level.cause === undefined)) return level;
  const base = effect[level.base];
  const params = new Map<OperatorParameterSymbol, Effect>();
  for (const [param, inner] of level.params) params.set(param, composed(effect, inner));
  return { base, cause: base > level.base ? span : base === 0 ? undefined : level.cause, params };
}

/** The level of a definition's body for arguments of the given levels. */
export function applied(body: Level, given: ReadonlyMap<OperatorParameterSymbol, Level>): Level {
  const rest = new Map<OperatorParameterSymbol, Effect>();
  const parts: Level[] = [{ base: body.base, cause: body.cause, params: rest }];
  body.params.forEach((effect, param) => {
    const level = given.get(param);
    if (level === undefined) rest.set(param, effect);
    else parts.push(through(effect, level, level.cause ?? body.cause ?? spanOfParameter(param)));
  });
  return joined(parts);
}

function spanOfParameter(param: OperatorParameterSymbol): Span {
  if (param.span === undefined) throw new Error('a parameter without a place');
  return param.span;
}

function composed(outer: Effect, inner: Effect): Effect {
  if (outer === same) return inner;
  return [outer[inner[0]], outer[inner[1]], outer[inner[2]], outer[inner[3]]];
}

/** The highest argument level that keeps the result at or below `max`. */
export function limitOf(effect: Effect, max: FormulaLevel): FormulaLevel {
  const allowed = ([3, 2, 1] as const).find((level) => effect[level] <= max);
  return allowed ?? 0;
}

/** True if the expression is an action for all arguments. */
export function isAction({ base, params }: Level): boolean {
  return base === 2 && [...params.values()].every((effect) => effect[3] <= 2);
}

/** Compares two levels, ignoring their causes. */
export function sameLevel(a: Level | undefined, b: Level): boolean {
  if (a?.base !== b.base || a.params.size !== b.params.size) return false;
  return [...a.params].every(([param, effect]) => {
    const other = b.params.get(param);
    return other !== undefined && effect.every((level, index) => level === other[index]);
  });
}
