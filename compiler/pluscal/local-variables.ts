/**
 * Declares the locals of a process set whose initial values PlusCal cannot express.
 *
 * pcal.trans turns `variable v \in S` into `v \in [P -> S]`, where S cannot mention `self`. If it must, the locals
 * become global functions of the process instead. `v \in S(self)` then chooses from those functions f with
 * `f[self] \in S(self)` for every process.
 */
import type { Expression, StateVariable } from '../syntax/index.ts';
import type { Initial } from './body-translator.ts';
import type { FreshNames } from './names.ts';
import { boundIn, functionOn, infix, mappedSet, mentionsAny, name, nowhere, variable } from './trees.ts';

/** A local variable of a process, under its name in the PlusCal form, with its initial value if it has one. */
export interface Local {
  readonly name: string;
  readonly initial: Initial | undefined;
}

export function declaration({ name: text, initial }: Local): StateVariable {
  return { kind: 'stateVariable', name: name(text), initial, span: nowhere };
}

/**
 * True if the processes of a set choose initial values from different sets. PlusCal cannot declare that: it chooses a
 * local from `[processes -> S]`, where S can mention neither `self` nor other locals.
 */
export function choosesByProcess(locals: readonly Local[]): boolean {
  const own = ['self', ...locals.map((local) => local.name)];
  return locals.some(({ initial }) => initial?.relation === '\\in' && mentionsAny(initial.value, own));
}

/**
 * Turns the initialised locals of a process set into global functions. `self` is the name that their initialisers use
 * for the process.
 */
export function asFunctions(
  locals: readonly Local[],
  processes: Expression,
  self: string,
  fresh: FreshNames,
): readonly StateVariable[] {
  const own = [self, ...locals.map((local) => local.name)];
  return locals.flatMap(({ name: text, initial }) => {
    if (initial === undefined) return [];
    const chosen = (value: Expression): Expression =>
      ({ kind: 'functionSet', domain: processes, range: value, span: nowhere }) as const;
    const made = ((): Initial => {
      const { relation, value } = initial;
      if (relation === '=') return { relation, value: functionOn(self, processes, value) };
      if (!mentionsAny(value, own)) return { relation, value: chosen(value) };
      const all = fresh.like(text);
      const one: Expression = {
        kind: 'functionApplication',
        function: variable(all),
        args: [variable(self)],
        span: nowhere,
      };
      return {
        relation,
        value: {
          kind: 'setFilter',
          pattern: name(all),
          set: chosen(mappedSet(value, self, processes)),
          predicate: {
            kind: 'quantifier',
            quantifier: '\\A',
            bounds: [boundIn(self, processes)],
            names: [],
            body: infix('\\in', one, value),
            span: nowhere,
          },
          span: nowhere,
        },
      };
    })();
    return [declaration({ name: text, initial: made })];
  });
}
