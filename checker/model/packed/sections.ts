/**
 * Compiles the sections and initial values of PlusCal processes. Choices become loops. Prints and failures bail
 * out. Archetypes are not compiled: they always run the code that programs run.
 */
import type {
  LoweredArchetype,
  ModelDeclaration,
  ModelVariable,
  Section,
  Step,
} from '../../../compiler/internals.ts';
import { branchesOf, parameterVariables, programCounter, slotOf } from '../../../compiler/internals.ts';
import type { ProcessPlace } from '../machine/machine.ts';
import { delay } from './calls.ts';
import type { InitialCompiler } from './initial-states.ts';
import { MOST_CHOSEN, forEach, iterable } from './loops.ts';
import { bail, boolOf, literal, toWord, word } from './operands.ts';
import { compileCall, compileReturn } from './procedures.ts';
import type { Binding, Operand, Scope } from './scope.ts';
import type { undetermined } from './scope.ts';
import { SELF, withName } from './scope.ts';
import { read, write } from './variables.ts';
import { defaultInitValue, emptyTuple } from '../../../runtime/tla/index.ts';
import type { Branches } from '../branches.ts';
import { RAN, withBranch } from '../branches.ts';

/** `self` is the identity of the process, and `base` the first of its parts. */
export function compileSection(
  body: LoweredArchetype,
  section: Section,
  declaration: number,
  self: string,
  base: string,
  outer: Scope,
): void {
  const { code } = outer;
  const { layout } = outer.subject;
  const names = new Map<object, Binding>().set(SELF, word(self));
  for (const [symbol, { place, owners }] of layout.bySymbol) {
    if (place.kind === 'shared') continue;
    const isOwn = owners?.includes(declaration) === true;
    names.set(symbol, isOwn ? word(`row[${base} + ${place.offset}]`) : unreadable(section.body, outer));
  }
  const store = (variable: ModelVariable, value: Operand): void => {
    if (variable.place.kind === 'shared') write(variable, value, outer);
    else code.add(`out.put(${base} + ${variable.place.offset}, ${toWord(value, outer)});`);
  };
  const stack = (scope: Scope): string => {
    const variable = layout.stack as ModelVariable;
    const { place } = variable;
    return place.kind === 'shared'
      ? toWord(read(variable, 'row', scope), scope)
      : `row[${base} + ${place.offset}]`;
  };
  const finish = (pc: Operand, scope: Scope, branches: Branches): void => {
    for (const [symbol, variable] of layout.bySymbol) {
      const value = scope.names.get(symbol);
      if (value !== names.get(symbol)) store(variable, value as Operand);
    }
    store(programCounter(layout), pc);
    code.give(typeof branches === 'number' ? String(branches) : code.external(branches));
  };
  compileSteps(section, section.body, RAN, { ...outer, names }, (last, scope, branches) => {
    if (last.kind === 'jump') {
      const { target } = last;
      if (target.kind === 'fellOff') return void bail(scope, 'error');
      return finish(literal(target.kind === 'done' ? 'Done' : target.label, scope), scope, branches);
    }
    const transfer =
      last.kind === 'call'
        ? compileCall(last, body, stack(scope), scope)
        : compileReturn(body, stack(scope), scope);
    if (transfer === undefined) return;
    store(layout.stack as ModelVariable, word(transfer.stack));
    finish(word(transfer.pc), transfer.scope, branches);
  });
}

/** A variable of other processes. Reading it bails out. */
function unreadable([first]: readonly Step[], scope: Scope): Binding {
  return delay({ kind: 'unbounded', construct: '', span: (first as Step).span }, scope);
}

/** An assignment rebinds the variable's name. Definitions do not see these names, so they read the state before the step. */
function compileSteps(
  section: Section,
  [step, ...later]: readonly Step[],
  branches: Branches,
  scope: Scope,
  finish: (
    last: Extract<Step, { kind: 'jump' | 'call' | 'return' }>,
    scope: Scope,
    branches: Branches,
  ) => void,
): void {
  const { code } = scope;
  const proceed = (inner: Scope, first: readonly Step[] = [], taken = branches): void =>
    compileSteps(section, [...first, ...later], taken, inner, finish);
  const branch = (steps: readonly Step[], position: number): void =>
    proceed(
      scope,
      steps,
      withBranch(branches, (branchesOf(section).first.get(step as Step) as number) + position),
    );
  code.span = step?.span;
  switch (step?.kind) {
    case 'evaluate':
      return proceed(withName(scope, step.temporary, scope.compile(step.value, scope)));
    case 'set':
      return proceed(withName(scope, step.target, scope.compile(step.value, scope)));
    case 'bind':
      return proceed(withName(scope, step.symbol, delay(step.value, scope)), step.body);
    case 'choose':
      return forEach(iterable(scope.compile(step.set, scope), scope, MOST_CHOSEN), scope, (element) =>
        proceed(withName(scope, step.symbol, element), step.body),
      );
    case 'either':
      return step.branches.forEach(branch);
    case 'if':
      code.block(`if (${boolOf(step.condition, scope)})`, () => branch(step.then, 0));
      return code.block('else', () => branch(step.else, 1));
    case 'await':
      return code.block(`if (${boolOf(step.condition, scope)})`, () => proceed(scope));
    case 'assert':
      code.bailIf(`!${boolOf(step.condition, scope)}`, 'error');
      return proceed(scope);
    case 'jump':
    case 'call':
    case 'return':
      return finish(step, scope, branches);
    default:
  }
  bail(scope, step?.kind === 'print' ? 'side-effect' : 'construct');
}

type Initial = LoweredArchetype['variables'][number]['initial'];

/** One variable to initialise, of a process or of all. */
interface Initialiser {
  readonly symbol: object;
  readonly initial: Initial;
  readonly process?: ProcessPlace;
}

/** The initial states of an algorithm without archetypes, in the order of `SectionRunner.initialStates`. */
export function compileInitialValues(
  processes: readonly ProcessPlace[],
  choices: InitialCompiler,
  outer: Scope,
): void {
  const { code } = outer;
  const { layout } = outer.subject;
  const bodyOf = ({ declaration }: ProcessPlace): LoweredArchetype =>
    (layout.declarations[declaration] as ModelDeclaration).body;
  const put = (variable: ModelVariable, process: ProcessPlace | undefined, value: Operand): string =>
    `out.putSlot(${slotOf(variable, process?.base ?? 0)}, ${toWord(value, outer)});`;
  const initialise = (
    [first, ...others]: readonly Initialiser[],
    scope: Scope,
    writes: readonly string[],
  ): void => {
    if (first === undefined) {
      code.add(writes.join('\n'));
      return code.give();
    }
    const { symbol, initial, process } = first;
    const variable = layout.bySymbol.get(symbol) as ModelVariable;
    const inner = withName(scope, SELF, literal(process?.self ?? false, scope));
    const proceed = (value: Operand): void => {
      const isLast = others[0]?.process !== process;
      const state = new Map(scope.state as typeof undetermined);
      if (variable.place.kind === 'shared') state.set(variable, value);
      const { names } = isLast ? outer : withName(scope, symbol, value);
      initialise(others, { ...scope, state, names }, [...writes, put(variable, process, value)]);
    };
    if (initial?.relation === '\\in') forEach(choices.elements(initial.value, inner), inner, proceed);
    else
      proceed(initial === undefined ? literal(defaultInitValue, scope) : inner.compile(initial.value, inner));
  };
  const locals = processes.flatMap((process) =>
    bodyOf(process).variables.map((variable) => ({ ...variable, process })),
  );
  const ofProcedures = processes.flatMap((place) =>
    layout.procedures.flatMap((procedure) => {
      // The copy gives each procedure its own names.
      const process = { ...place };
      return [...parameterVariables(procedure), ...procedure.variables].map((variable) => ({
        ...variable,
        process,
      }));
    }),
  );
  const control = processes.flatMap((process) => [
    put(programCounter(layout), process, literal(bodyOf(process).sections[0]?.label ?? 'Done', outer)),
    ...(layout.stack === undefined ? [] : [put(layout.stack, process, literal(emptyTuple, outer))]),
  ]);
  const own = layout.isSequential ? [...locals, ...ofProcedures] : [...ofProcedures, ...locals];
  initialise([...layout.globals, ...own], outer, control);
}
