/**
 * A parsing rule. Rules are generators, so deeply nested brackets do not overflow the call stack. `yield* call(rule)`
 * runs another rule and returns its result.
 */
export type Rule<T> = Generator<unknown, T, unknown>;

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
