/** Compiles calls and returns. They change the same variables and stack as `Calls` does for the generated code. */
import type { LoweredArchetype, ModelVariable, Step } from '../../../compiler/internals.ts';
import { anyCore } from '../../../compiler/internals.ts';
import { defaultInitValue } from '../../../runtime/tla/index.ts';
import { force } from './calls.ts';
import { elementOf } from './functions.ts';
import { bail, literal, recordOf, toWord, tupleOf, word, wordOf } from './operands.ts';
import type { Scope } from './scope.ts';
import { withName } from './scope.ts';
import type { Subject } from './subject.ts';
import { read } from './variables.ts';

/** The end of a step that has changed the stack. The names of `scope` have the new values of the variables. */
export interface Transfer {
  readonly scope: Scope;
  readonly stack: string;
  readonly pc: string;
}

/** False if the generated code tests the types of the body's variables, or follows references. */
export function isPlain(body: LoweredArchetype, { annotations }: Subject): boolean {
  const hasTypes = annotations.some(({ target }) => target.name.startsWith(`${body.name}.`));
  return !hasTypes && !body.params.some(({ ref }) => ref);
}

/** `body` has the return. */
export function compileReturn(
  body: LoweredArchetype,
  stack: string,
  scope: Scope,
  kept: readonly object[] = [],
): Transfer {
  const { code } = scope;
  const frame = word(code.compute(`head(heap, ${stack})`));
  const field = (name: string): string => elementOf(frame, literal(name, scope).text, scope).text;
  code.bailIf(`${field('procedure')} !== ${literal(body.name, scope).text}`);
  const restored = symbolsOf(body)
    .filter((symbol) => !kept.includes(symbol))
    .reduce<Scope>(
      (inner, symbol) => withName(inner, symbol, word(field(variableFor(symbol, scope).name))),
      scope,
    );
  return { scope: restored, stack: code.compute(`tail(heap, ${stack})`), pc: field('pc') };
}

/** `body` has the call. Returns undefined after bailing out. */
export function compileCall(
  { procedure, args, returnTo }: Extract<Step, { kind: 'call' }>,
  body: LoweredArchetype,
  stack: string,
  outer: Scope,
): Transfer | undefined {
  const { code, subject } = outer;
  const callee = subject.layout.procedures.find(({ name }) => name === procedure) as LoweredArchetype;
  if (!isPlain(callee, subject)) return void bail(outer, 'annotation');
  if (returnTo?.kind === 'fellOff' || !hasSimpleValues(callee, subject)) return void bail(outer);
  const values = args.flatMap((argument) =>
    argument.kind === 'value' ? [wordOf(argument.value, outer)] : [],
  );
  const kept = subject.layout.isModular || body === callee ? [] : body.params;
  const caller: Transfer =
    returnTo === undefined
      ? compileReturn(body, stack, outer, kept)
      : { scope: outer, stack, pc: literal(returnTo.kind === 'done' ? 'Done' : returnTo.label, outer).text };
  let { scope } = caller;
  const saved = symbolsOf(callee).map((symbol): [string, string] => {
    const variable = variableFor(symbol, scope);
    const binding = scope.names.get(symbol) ?? read(variable, scope.state, scope);
    return [variable.name, toWord(force(binding, scope), scope)];
  });
  const frame = recordOf([['procedure', literal(procedure, scope).text], ['pc', caller.pc], ...saved], scope);
  for (const [position, parameter] of callee.params.entries())
    scope = withName(scope, parameter, word(values[position] as string));
  for (const { symbol, initial } of callee.variables)
    scope = withName(
      scope,
      symbol,
      initial ? word(wordOf(initial.value, scope)) : literal(defaultInitValue, scope),
    );
  return {
    scope,
    stack: code.compute(`concat(heap, ${tupleOf([frame.text], scope).text}, ${caller.stack})`),
    pc: literal(callee.sections[0]?.label ?? 'Done', scope).text,
  };
}

/** True if the initial values of a procedure involve no choice, and no variable of a process. */
export function hasSimpleValues(procedure: LoweredArchetype, { layout }: Subject): boolean {
  const own = symbolsOf(procedure);
  const isOfProcess = (symbol: object): boolean =>
    layout.bySymbol.get(symbol)?.place.kind === 'own' && !own.includes(symbol);
  return procedure.variables.every(
    ({ initial }) =>
      initial === undefined ||
      (initial.relation === '=' &&
        !anyCore(initial.value, (node) => node.kind === 'name' && isOfProcess(node.symbol))),
  );
}

function symbolsOf({ params, variables }: LoweredArchetype): readonly object[] {
  return [...params, ...variables.map(({ symbol }) => symbol)];
}

function variableFor(symbol: object, { subject }: Scope): ModelVariable {
  return subject.layout.bySymbol.get(symbol) as ModelVariable;
}
