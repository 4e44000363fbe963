/**
 * Follows each part of the host's typed data to the places that it reaches unchanged. After
 *
 *     c := api;  order := [count |-> c.request.n]
 *
 * `order` has the part `request.n` of `api` at the path `count`. Like data-flow.ts, it ignores the order of statements. But
 * it keeps the whole path, so two records may each have a field `count` of their own.
 */
import {
  definitionUsedBy,
  hasBehaviour,
  isMailbox,
  modelTraits,
  substituted,
} from '../../../compiler/internals.ts';
import type { Core, CoreDefinition, SpecType, WriteStep } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { addresseesOf, argumentOf, writesOf } from './addressees.ts';
import { Assignments } from './assignments.ts';
import type { Holder } from './assignments.ts';
import type { CheckedProgram } from './checked-program.ts';
import { partsOfResult } from './data-flow.ts';
import { landingsOf, partsIn, refusalOf } from './input-parts.ts';
import type { Part, Path, PathStep, Tags } from './input-parts.ts';

/** A part of what a read of an endpoint, an input channel or a task gives. */
export interface Input extends Part {
  readonly source: ProgramParameter;
}

/** A value has this input at this path. */
export interface Passed {
  readonly input: Input;
  readonly path: Path;
}

/** `tree := [left |-> tree, right |-> tree]` would give an input ever more paths. One holder keeps this many for each. */
const mostPaths = 16;
/** An operator that lies deeper inside others gets one result for all its calls. */
const deepestCall = 3;

export function inputsOf(source: ProgramParameter): readonly Input[] {
  const { model, reads } = source;
  if (reads === undefined || (model !== 'Endpoint' && model !== 'InputChannel' && model !== 'Task'))
    return [];
  return partsIn(inField(modelTraits[model].reads, reads)).map((part) => ({ ...part, source }));
}

/** The type of a whole read or write, given that of the host's data. See `ModelTraits.reads`. */
export function inField(name: string | undefined, type: SpecType): SpecType {
  return name === undefined || name === '' ? type : { kind: 'record', fields: [[name, type]] };
}

export class InputFlow {
  private readonly program: CheckedProgram;
  private readonly inputs: readonly Input[];
  private readonly definitions: ReadonlyMap<object, CoreDefinition>;
  /** For each holder and input, the paths by their JSON. The holder of a mailbox's messages is the argument that reads them. */
  private readonly held = new Map<Holder, Map<Input, Map<string, Path>>>();
  private hasGrown = true;

  constructor(program: CheckedProgram, inputs: readonly Input[]) {
    this.program = program;
    this.inputs = inputs;
    this.definitions = new Map(program.definitions.map((one) => [one.symbol, one]));
    // The name of a field is no holder here, because the paths tell where a value is.
    const assignments = new Assignments(program).all.filter(([target]) => typeof target !== 'string');
    const deliveries = deliveriesIn(program);
    while (this.hasGrown) {
      this.hasGrown = false;
      for (const [target, value] of assignments) this.add(target, this.passedIn(value));
      for (const [receiver, { value }] of deliveries)
        this.add(
          receiver,
          this.passedIn(value).filter((passed) => mayRead(receiver, passed)),
        );
    }
  }

  /** @param calls The number of operators whose bodies lie around the expression. */
  passedIn(core: Core, calls = 0): readonly Passed[] {
    const passedIn = (part: Core): readonly Passed[] => this.passedIn(part, calls);
    switch (core.kind) {
      case 'name':
        return this.heldBy(core.symbol);
      case 'temporary':
        return this.heldBy(core.temporary);
      case 'nestedRead':
        return this.readFrom(core.parameter);
      case 'record': {
        const tags = core.fields.flatMap(({ name, value }): Tags =>
          value.kind === 'string' ? [[name, [value.value]]] : [],
        );
        return core.fields.flatMap(({ name, value }) => below([{ key: name, tags }], passedIn(value)));
      }
      case 'field':
        return at(core.name, passedIn(core.record));
      case 'tuple':
        // `<<x>>` is usually a sequence, and `<<x, y>>` a pair.
        return core.elements.flatMap((element, position) =>
          below(core.elements.length === 1 ? [] : [{ key: position + 1 }], passedIn(element)),
        );
      case 'functionApplication':
        return lookedUp(core.args, passedIn(core.function));
      case 'except':
        return core.updates.reduce(
          (passed, { path, value }) => updated(passed, path, passedIn(value)),
          passedIn(core.base),
        );
      default: {
        const used = definitionUsedBy(core);
        return used === undefined ? partsOfResult(core).flatMap(passedIn) : this.resultOf(core, used, calls);
      }
    }
  }

  /** `Message(1)` passes nothing on, even if `Message(c.request)` stands elsewhere. */
  private resultOf(call: Core, operator: object, calls: number): readonly Passed[] {
    const ofAllCalls = this.heldBy(operator);
    const definition = this.definitions.get(operator);
    if (
      ofAllCalls.length === 0 ||
      calls === deepestCall ||
      call.kind !== 'apply' ||
      definition?.kind !== 'operator'
    )
      return ofAllCalls;
    return this.passedIn(substituted(definition.body, definition.params, call.args), calls + 1);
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
    return [...(this.held.get(holder) ?? [])].flatMap(([input, paths]) =>
      Array.from(paths.values(), (path) => ({ input, path })),
    );
  }

  private add(holder: Holder, passed: readonly Passed[]): void {
    const byInput = this.held.get(holder) ?? new Map<Input, Map<string, Path>>();
    this.held.set(holder, byInput);
    for (const { input, path } of passed) {
      const paths = byInput.get(input) ?? new Map<string, Path>();
      if (paths.size === mostPaths) continue;
      const key = JSON.stringify(path);
      this.hasGrown ||= !paths.has(key);
      byInput.set(input, paths.set(key, path));
    }
  }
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

export function receiversOf(
  program: CheckedProgram,
  sender: ProgramParameter,
  send: WriteStep,
): readonly ProgramParameter[] {
  return [...new Set(addresseesOf(program, sender, send).map((one) => argumentOf(program, one)))];
}

/** A message that does not fit the receiver's type is meant for another, or is refused. */
function mayRead({ reads }: ProgramParameter, { input: { type }, path }: Passed): boolean {
  if (reads === undefined) return true;
  return (
    landingsOf({ type, path }, [reads]).length > 0 && refusalOf({ type, path }, [reads])?.isCertain !== true
  );
}

function below(prefix: Path, passed: readonly Passed[]): readonly Passed[] {
  return passed.map(({ input, path }) => ({ input, path: [...prefix, ...path] }));
}

function at(key: PathStep['key'], passed: readonly Passed[]): readonly Passed[] {
  return passed
    .filter(({ path }) => path[0]?.key === key)
    .map(({ input, path }) => ({ input, path: path.slice(1) }));
}

/** `pair[2]` and `order["count"]` follow a path. Any other lookup takes an element, which has the paths of its collection. */
function lookedUp([index, ...others]: readonly Core[], passed: readonly Passed[]): readonly Passed[] {
  if (others.length > 0 || (index?.kind !== 'integer' && index?.kind !== 'string')) return passed;
  const key = index.kind === 'integer' ? Number(index.value) : index.value;
  return [...at(key, passed), ...passed.filter(({ path }) => typeof path[0]?.key !== typeof key)];
}

/** One update of an EXCEPT. It may change a tag, so the records lose theirs. */
function updated(
  base: readonly Passed[],
  indices: readonly Core[],
  value: readonly Passed[],
): readonly Passed[] {
  const fields = indices.flatMap((index) => (index.kind === 'string' ? { key: index.value } : []));
  const isReplaced = ({ path }: Passed): boolean =>
    fields.length === indices.length && fields.every(({ key }, depth) => path[depth]?.key === key);
  const kept = base
    .filter((one) => !isReplaced(one))
    .map(({ input, path }) => ({ input, path: path.map(({ key }) => ({ key })) }));
  return [...kept, ...below(fields, value)];
}
