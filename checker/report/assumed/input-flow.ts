/**
 * Follows each part of the host's typed data to the places that it reaches unchanged. After
 *
 *     c := api;  order := [count |-> c.request.n]
 *
 * `order` has the part `request.n` of `api` at the path `count`. Like data-flow.ts, it ignores the order of statements. But
 * a path names its fields too, so two records may each have a field `count` of their own.
 */
import {
  definitionUsedBy,
  hasBehaviour,
  isExpression,
  isMailbox,
  modelTraits,
} from '../../../compiler/internals.ts';
import type { Core, SpecType, WriteStep } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { receiversOf, writesOf } from './addressees.ts';
import { assignmentsOf } from './assignments.ts';
import type { Holder } from './assignments.ts';
import { builtInCallsOf } from './built-in-calls.ts';
import type { CheckedProgram } from './checked-program.ts';
import { operandsOf, operatorOf, partsOfResult } from './data-flow.ts';
import { landingsOf, partsIn, refusalOf } from './input-parts.ts';
import { PassedSet } from './passed-inputs.ts';
import type { Input, Passed } from './passed-inputs.ts';
import { at, below, keysOfFunction, passedThrough, stepTo, updated } from './paths.ts';
import type { Tags } from './paths.ts';

interface Argument {
  readonly passed: readonly Passed[];
  /** Set if the argument is a string, which may become a tag. */
  readonly text: string | undefined;
}

/** The surroundings of an expression, mostly the application of the operator in whose body it is. */
interface Scope {
  /** The argument of each parameter. */
  readonly args: ReadonlyMap<object, Argument>;
  /** The number of such applications around it, itself included. */
  readonly depth: number;
  /** What the `@` of the innermost EXCEPT has. */
  readonly old?: readonly Passed[];
}

const outermost: Scope = { args: new Map(), depth: 0 };
/** An operator that lies deeper inside others gets one result for all its calls. */
const deepestCall = 3;

/** The parts of all calls, inputs and results of tasks that have a type. */
export function inputsOf(program: CheckedProgram): readonly Input[] {
  return (['Endpoint', 'InputChannel', 'Task'] as const).flatMap((model) =>
    program.parametersWith(model).flatMap((source) => {
      if (source.reads === undefined) return [];
      return partsIn(inField(modelTraits[model].reads, source.reads)).map((part) => ({ ...part, source }));
    }),
  );
}

/** The type of a whole read or write, given that of the host's data. See `ModelTraits.reads`. */
export function inField(name: string | undefined, type: SpecType): SpecType {
  return name === undefined || name === '' ? type : { kind: 'record', fields: [[name, type]] };
}

export class InputFlow {
  private readonly program: CheckedProgram;
  private readonly inputs: readonly Input[];
  /** The holder of a mailbox's messages is the argument that reads them. */
  private readonly held = new Map<Holder, PassedSet>();
  private hasGrown = true;

  constructor(program: CheckedProgram, inputs: readonly Input[]) {
    this.program = program;
    this.inputs = inputs;
    // The name of a field is no holder here, because the paths tell where a value is.
    const assignments = assignmentsOf(program).all.filter(([target]) => typeof target !== 'string');
    const deliveries = deliveriesIn(program);
    while (this.hasGrown) {
      this.hasGrown = false;
      for (const [target, value, part = []] of assignments)
        this.add(
          target,
          part.reduce((passed, step) => at(step, passed), this.passedIn(value)),
        );
      for (const [receiver, { value }] of deliveries)
        this.add(
          receiver,
          this.passedIn(value).filter((passed) => mayRead(receiver, passed)),
        );
    }
  }

  passedIn(core: Core, scope: Scope = outermost): readonly Passed[] {
    const passedIn = (part: Core): readonly Passed[] => this.passedIn(part, scope);
    switch (core.kind) {
      case 'name':
        return scope.args.get(core.symbol)?.passed ?? this.heldBy(core.symbol);
      case 'temporary':
        return this.heldBy(core.temporary);
      case 'nestedRead':
        return this.readFrom(core.parameter);
      case 'record': {
        const tags = core.fields.flatMap(({ name, value }): Tags => {
          const text = textOf(value, scope);
          return text === undefined ? [] : [[name, [text]]];
        });
        return core.fields.flatMap(({ name, value }) => below([{ key: name, tags }], passedIn(value)));
      }
      case 'tuple':
        return core.elements.flatMap((element, position) =>
          below([{ key: position + 1 }], passedIn(element)),
        );
      case 'set':
      case 'setMap':
        return below([{}], partsOfResult(core).flatMap(passedIn));
      case 'function':
        return [...below([{}], passedIn(core.body)), ...keysOfFunction(core, passedIn)];
      case 'field':
        return at({ key: core.name }, passedIn(core.record));
      case 'functionApplication':
        return at(stepTo(core.args), passedIn(core.function));
      case 'choose':
        return at({}, passedIn(core.set));
      case 'except':
        return core.updates.reduce((passed, { path, value }) => {
          const place = path.map((index) => stepTo([index]));
          const old = place.reduce((inner, step) => at(step, inner), passed);
          return updated(passed, place, this.passedIn(value, { ...scope, old }));
        }, passedIn(core.base));
      case 'atSign':
        return scope.old ?? [];
      default: {
        const unfolded = this.program.unfoldings.of(core);
        if (unfolded !== undefined) return this.resultOfUnfolded(core, unfolded, scope);
        const used = definitionUsedBy(core);
        if (used !== undefined) return this.resultOf(core, used, scope);
        const operator = operatorOf(core);
        if (operator === undefined) return partsOfResult(core).flatMap(passedIn);
        return [
          ...this.resultOfPassedOperators(core, scope),
          ...passedThrough(operator, operandsOf(core), passedIn),
        ];
      }
    }
  }

  /** `Message(1)` passes nothing on, even if `Message(c.request)` stands elsewhere. */
  private resultOf(application: Core, operator: object, outer: Scope): readonly Passed[] {
    const ofAllCalls = this.heldBy(operator);
    const definition = this.program.definitions.get(operator);
    // An argument with `@` is the only one that the result for all calls may lack.
    const passesNothing = ofAllCalls.length === 0 && (outer.old ?? []).length === 0;
    if (passesNothing || outer.depth === deepestCall) return ofAllCalls;
    if (application.kind !== 'apply' || definition?.kind !== 'operator') return ofAllCalls;
    // A definition in a LET also sees the parameters around it.
    const args = new Map(outer.args);
    for (const [position, parameter] of definition.params.entries()) {
      const argument = application.args[position];
      if (argument !== undefined && isExpression(argument))
        args.set(parameter, this.argumentOf(argument, outer));
    }
    return new PassedSet(this.passedIn(definition.body, { args, depth: outer.depth + 1 })).toArray();
  }

  /** The result of a fold or of `Pointwise`. Any other built-in operator gives nothing here. */
  private resultOfPassedOperators(application: Core, outer: Scope): readonly Passed[] {
    const { parameters, results } = builtInCallsOf(application, this.program.definitions);
    if (results.length === 0) return [];
    if (outer.depth === deepestCall) return this.heldBy(application);
    const args = new Map(outer.args);
    const inner = { ...outer, args, depth: outer.depth + 1 };
    for (const [parameter, value] of parameters) args.set(parameter, this.argumentOf(value, inner));
    return new PassedSet(results.flatMap((result) => this.passedIn(result, inner))).toArray();
  }

  private resultOfUnfolded(application: Core, unfolded: Core, outer: Scope): readonly Passed[] {
    if (outer.depth === deepestCall) return this.heldBy(application);
    return new PassedSet(this.passedIn(unfolded, { ...outer, depth: outer.depth + 1 })).toArray();
  }

  private argumentOf(value: Core, scope: Scope): Argument {
    return { passed: this.passedIn(value, scope), text: textOf(value, scope) };
  }

  private readFrom(parameter: object): readonly Passed[] {
    const { program } = this;
    const resources = program.parameters.filter((one) => program.symbolsOf(one).has(parameter));
    // A parameter of a procedure may stand for a local of its caller.
    if (resources.length === 0) return this.heldBy(parameter);
    return resources.flatMap((resource) => {
      const { model, variable } = resource;
      if (isMailbox(model)) return this.heldBy(resource);
      if (hasBehaviour(model, 'holdsValue') || model === 'Channel' || model === 'Replicated')
        return this.heldBy(variable);
      const inputs = this.inputs.filter(({ source }) => source === resource);
      return inputs.map((input) => ({ input, path: input.path }));
    });
  }

  private heldBy(holder: Holder): readonly Passed[] {
    return this.held.get(holder)?.toArray() ?? [];
  }

  private add(holder: Holder, passed: readonly Passed[]): void {
    const known = this.held.get(holder) ?? new PassedSet();
    this.held.set(holder, known);
    for (const one of passed) this.hasGrown = known.add(one) || this.hasGrown;
  }
}

function textOf(core: Core, { args }: Scope): string | undefined {
  if (core.kind === 'string') return core.value;
  return core.kind === 'name' ? args.get(core.symbol)?.text : undefined;
}

/** Each send, with each argument that may read its message. */
function deliveriesIn(
  program: CheckedProgram,
): readonly (readonly [receiver: ProgramParameter, send: WriteStep])[] {
  return program.parameters
    .filter(({ model }) => isMailbox(model))
    .flatMap((sender) =>
      writesOf(program, sender).flatMap((send) =>
        receiversOf(program, sender, send).map((one) => [one, send] as const),
      ),
    );
}

/** A message that does not fit the receiver's type is meant for another, or is refused. */
function mayRead({ reads }: ProgramParameter, { input: { type }, path }: Passed): boolean {
  if (reads === undefined) return true;
  return (
    landingsOf({ type, path }, [reads]).length > 0 && refusalOf({ type, path }, [reads])?.isCertain !== true
  );
}
