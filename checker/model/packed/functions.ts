/** Function application, DOMAIN and EXCEPT. */
import type { Core } from '../../../compiler/internals.ts';
import { elementAt, indexOfKey } from './variables.ts';
import { lazy, pinned, requireSplit, toLazy, toWord, word, wordOf } from './operands.ts';
import type { Operand, Scalar, Scope } from './scope.ts';
import { AT_SIGN, withName } from './scope.ts';

export function elementOf(f: Operand, key: string, scope: Scope): Scalar {
  if (f.type === 'spread') return elementAt(f, indexOfKey(f, key, scope), scope);
  return word(scope.code.compute(`apply(heap, ${toLazy(f, scope)}, ${key})`));
}

export function domainOfFunction(f: Operand, scope: Scope): Scalar {
  if (f.type !== 'spread') return lazy(scope.code.compute(`domain(heap, ${toLazy(f, scope)})`));
  requireSplit(f, scope);
  return pinned(f.storage.domain, scope);
}

/** A key outside the domain throws when the old value is read. The generated code then takes over, and warns. */
export function except({ base, updates }: Extract<Core, { kind: 'except' }>, scope: Scope): Operand {
  const update = (f: Operand, [key, ...deeper]: readonly string[], value: Core): Operand => {
    if (key === undefined) return scope.compile(value, withName(scope, AT_SIGN, f));
    const element = toWord(update(elementOf(f, key, scope), deeper, value), scope);
    if (f.type === 'spread')
      return { ...f, updates: [...f.updates, { index: indexOfKey(f, key, scope), word: element }] };
    return word(scope.code.compute(`except(heap, ${toLazy(f, scope)}, ${key}, ${element})`));
  };
  return updates.reduce(
    (f, { path, value }) =>
      update(
        f,
        path.map((key) => wordOf(key, scope)),
        value,
      ),
    scope.compile(base, scope),
  );
}
