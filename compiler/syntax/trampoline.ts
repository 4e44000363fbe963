/**
 * Lets a recursive-descent parser recurse without using the call stack.
 *
 * Generated specs can nest thousands of brackets, and plain recursion would overflow the stack. So each rule is a
 * generator. It yields the rule that it wants to call, and `run` keeps the suspended callers in an array:
 *
 *     const inner = this.expression();                  with the call stack
 *     const inner = yield* call(this.expression());     with the trampoline
 *
 * A plain `yield*`, without `call`, still nests on the call stack. It is safe only if each cycle of rules has a `call`.
 */

/** A parsing rule that returns a T. */
export type Rule<T> = Generator<unknown, T, unknown>;

/** `yield* call(rule)` runs another rule, and returns its result. */
export function* call<T>(rule: Rule<T>): Rule<T> {
  return (yield rule) as T;
}

/** Runs a rule and the rules it calls. Exceptions propagate through the calling rules. */
export function run<T>(root: Rule<T>): T {
  const callers: Rule<unknown>[] = [];
  let current: Rule<unknown> = root;
  let result: unknown = undefined;
  let failure: { readonly error: unknown } | undefined;
  for (;;) {
    try {
      const step: IteratorResult<unknown, unknown> =
        failure === undefined ? current.next(result) : current.throw(failure.error);
      failure = undefined;
      result = undefined;
      if (step.done !== true) {
        callers.push(current);
        current = step.value as Rule<unknown>;
        continue;
      }
      result = step.value;
    } catch (error) {
      failure = { error };
    }
    const caller = callers.pop();
    if (caller === undefined) {
      if (failure !== undefined) throw failure.error;
      return result as T;
    }
    current = caller;
  }
}
