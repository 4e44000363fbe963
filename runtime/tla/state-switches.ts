/**
 * A lazy value reads variables when it is used, but it belongs to the states in which it was made. A prime, ENABLED and
 * `\cdot` *switch* to other states in between:
 *
 *     \E S \in {{i \in Nat : i = x}} : (x \in S)'      the filter must read x, and not x'
 *
 * So the value remembers how many switches were around it, and steps out of any later ones to compute. Only the checker
 * has switches.
 */

/** Evaluates something in the states from before a switch. */
type SwitchBack = <T>(evaluate: () => T) => T;

interface Switch {
  readonly depth: number;
  readonly outer: Switch | undefined;
  readonly switchBack: SwitchBack;
}

let innermost: Switch | undefined;

/** The number of switches around the running evaluation. Only differences count, since a time limit may leave some behind. */
export function switchDepth(): number {
  return innermost?.depth ?? 0;
}

/** Evaluates something that runs in other states. The caller sets those. */
export function underSwitch<T>(evaluate: () => T, switchBack: SwitchBack): T {
  return withInnermost({ depth: switchDepth() + 1, outer: innermost, switchBack }, evaluate);
}

/** Applies `compute` outside of all but the first `depth` switches. */
export function atSwitchDepth<A, T>(depth: number, compute: (argument: A) => T, argument: A): T {
  if (innermost === undefined || innermost.depth <= depth) return compute(argument);
  const { outer, switchBack } = innermost;
  return withInnermost(outer, () => switchBack(() => atSwitchDepth(depth, compute, argument)));
}

function withInnermost<T>(inner: Switch | undefined, evaluate: () => T): T {
  const before = innermost;
  innermost = inner;
  try {
    return evaluate();
  } finally {
    innermost = before;
  }
}
