/**
 * A model computes the initial values of all locals at one moment, before any process takes a step. A host starts its
 * processes one after the other, and an initial value cannot wait for an input. So `variables seen = version` may see a
 * value that no initial state has, if another process writes `version`.
 */
import { anyCore, coreNodes, hasBehaviour, stepsWithin } from '../../../compiler/internals.ts';
import type { CoreArgument, ModelDeclaration, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note, notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { getsValueOfVariable } from './passed-variables.ts';

/** The macros whose reads change nothing but the time. `undefined` stands for a variable without one. */
const hasNoEffect: readonly unknown[] = [undefined, 'Clock', 'SharedVariable', 'Persistent'];

/** A read of a resource in the initial value of a local. */
interface InitialRead {
  readonly target: ProgramParameter;
  /** Such as `the initial value of A.seen reads version (Spec.tla:4:5)`. */
  readonly text: string;
}

/** Such a read of a clock that several processes use. It is the usual way to begin a timeout, so late-start-trial.ts judges it. */
export interface InitialClockRead {
  readonly text: string;
  readonly processes: readonly number[];
  /** The variables of the model whose initial values, in those processes, depend on a clock. */
  readonly dependents: readonly string[];
  /** False if the model cannot compute their initial values again, for example because a mapping macro has an effect. */
  readonly isRepeatable: boolean;
}

export function lateStartNotes(program: CheckedProgram): readonly Note[] {
  const textsOf = (reads: readonly InitialRead[]): readonly string[] => {
    const texts = reads.flatMap(({ target, text }) => {
      const assumption = assumptionAbout(program, target);
      return assumption === undefined
        ? []
        : `Assumed: ${text} ${assumption}. Read it in the first step instead`;
    });
    return [...new Set(texts)];
  };
  const reads = initialReadsOf(program);
  // Without settings, nothing says that a program binds a macro of the user's.
  const isUnbound = ({ target }: InitialRead): boolean =>
    target.mapping.isOwnMacro === true && !program.hasSettings;
  return [
    ...notesOfKind('late-start', textsOf(reads.filter((read) => !isUnbound(read)))),
    ...notesOfKind('scope', textsOf(reads.filter(isUnbound))),
  ];
}

export function initialClockReadsOf(program: CheckedProgram): readonly InitialClockRead[] {
  if (program.parametersWith('Clock').length === 0) return [];
  const reads = initialReadsOf(program);
  const isRepeatable = (declaration: number): boolean =>
    !getsValueOfVariable(program, declaration) &&
    reads
      .filter(({ target }) => target.declaration === declaration)
      .every(({ target: { mapping } }) => mapping.isOwnMacro !== true && hasNoEffect.includes(mapping.macro));
  return reads
    .filter(({ target }) => target.model === 'Clock' && program.usersOf(target).length > 1)
    .map(({ text, target: { declaration } }) => ({
      text,
      processes: program.processesOf(declaration),
      dependents: localsFromClocks(program, declaration),
      isRepeatable: isRepeatable(declaration),
    }));
}

function localsFromClocks(program: CheckedProgram, declaration: number): readonly string[] {
  const { declarations, bySymbol } = program.model.spec.layout;
  const { body } = declarations[declaration] as ModelDeclaration;
  const found = new Set<object>();
  const isTime = (node: CoreArgument): boolean =>
    node.kind === 'nestedRead'
      ? program.targetsOf({ symbol: node.parameter }, declaration).some(({ model }) => model === 'Clock')
      : node.kind === 'name' && found.has(node.symbol);
  // An initial value can use only the earlier ones.
  for (const { symbol, initial } of body.variables)
    if (initial !== undefined && coreNodes([initial.value]).some(isTime)) found.add(symbol);
  return body.variables.flatMap(({ symbol }) =>
    found.has(symbol) ? (bySymbol.get(symbol)?.name ?? []) : [],
  );
}

function initialReadsOf(program: CheckedProgram): readonly InitialRead[] {
  const reads: InitialRead[] = [];
  for (const [declaration, { body }] of program.model.spec.layout.declarations.entries())
    for (const { symbol, initial } of body.variables) {
      const nodes = coreNodes(initial === undefined ? [] : [initial.value]);
      for (const { parameter, span } of nodes.filter((node) => node.kind === 'nestedRead'))
        for (const target of program.targetsOf({ symbol: parameter }, declaration)) {
          const text = `the initial value of ${body.name}.${symbol.name} reads ${target.variable.name} (${placeTextOf(span)})`;
          reads.push({ target, text });
        }
    }
  return reads;
}

/** A durable process marks a task as interrupted when it resumes, if its own stored state lists that task as under way. */
export function sharedTaskNotes(program: CheckedProgram): readonly Note[] {
  const shared = program
    .parametersWith('Task')
    .find((one) => program.isDurable(one.declaration) && program.usersOf(one).length > 1);
  if (shared === undefined) return [];
  const text = `Assumed: the processes that share the task ${shared.variable.name} all know after a restart whether it was under way. Real ones store that apart, and resume one after the other. So the result of an interrupted call may be missing, late or repeated. Give each process a task of its own`;
  return [note('late-start', text)];
}

/** Undefined if a real process reads the same as the model does, whenever it starts. */
function assumptionAbout(program: CheckedProgram, target: ProgramParameter): string | undefined {
  const { model, mapping, declaration } = target;
  if (model === 'Dummy') return undefined;
  // Only the host knows the resource behind a macro of the user's. But any such resource shows what others have done.
  const builtIn = mapping.isOwnMacro === true ? undefined : mapping.macro;
  if (
    hasBehaviour(model ?? builtIn, 'waitsForDelivery') ||
    builtIn === 'Nested' ||
    isOwnQueue(program, target)
  )
    return 'at once. A real read may have to wait, and the process then fails to start';
  if (model === 'Replicated') return 'as it is now. A real process gets its own replica, which may be stale';
  const readers = program.processesOf(declaration);
  const changers = hasChangingRead(program, target) ? program.usersOf(target) : program.writersOf(target);
  const other = changers.find((one) => readers.some((reader) => reader !== one));
  if (other === undefined) return undefined;
  return `before ${program.processName(other)} takes a step. Real processes start one after the other`;
}

/** True if a process reads the variable via a macro of the user's whose read assigns it, as one that hands out tickets does. */
function hasChangingRead(program: CheckedProgram, { variable }: ProgramParameter): boolean {
  return program.parameters.some(
    (one) => one.variable === variable && ownReadOf(program, one).some(({ kind }) => kind === 'setMapped'),
  );
}

/** True for a macro of the user's whose read waits for a value and takes it away. A claim says itself what it stands for. */
function isOwnQueue(program: CheckedProgram, argument: ProgramParameter): boolean {
  const steps = ownReadOf(program, argument);
  // `with (message \in $variable)` waits while that set is empty.
  const waits = (step: Step): boolean =>
    step.kind === 'await' || (step.kind === 'choose' && anyCore(step.set, ({ kind }) => kind === 'special'));
  return (
    argument.mapping.claim === undefined &&
    steps.some(waits) &&
    steps.some(({ kind }) => kind === 'setMapped')
  );
}

/** The statements in the read of an argument's macro. None unless that macro is the user's. */
function ownReadOf({ model }: CheckedProgram, { mapping }: ProgramParameter): readonly Step[] {
  if (mapping.isOwnMacro !== true) return [];
  return stepsWithin(model.spec.layout.mappingMacros.find(({ name }) => name === mapping.macro)?.read ?? []);
}
