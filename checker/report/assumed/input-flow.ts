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
  isSelf,
  modelTraits,
} from '../../../compiler/internals.ts';
import type { Core, SpecType } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { Assignments } from './assignments.ts';
import type { Holder } from './assignments.ts';
import type { CheckedProgram } from './checked-program.ts';
import { partsOfResult } from './data-flow.ts';
import { mayHold, partsIn, refusedValue, samePath, startsWith } from './input-parts.ts';
import type { Part, Path } from './input-parts.ts';

/** A part of what a read of an endpoint, an input channel or a task gives. */
export interface Input extends Part {
  readonly source: ProgramParameter;
}

/** A value has this input at this path. */
export interface Passed {
  readonly input: Input;
  readonly path: Path;
}

/** `list := [rest |-> list]` would make ever longer paths. */
const longestPath = 6;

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

/** The arguments that may read a message of this one. A single process is taken to write to itself only as `self`. */
export function receiversOf(program: CheckedProgram, sender: ProgramParameter): readonly ProgramParameter[] {
  const mayReceiveOwn = (): boolean =>
    sender.instance.relation === '\\in' ||
    program.steps.some(
      (step) =>
        step.kind === 'write' && program.symbolsOf(sender).has(step.parameter) && step.indices.some(isSelf),
    );
  return program.parameters.filter(
    (one) =>
      isMailbox(one.model) &&
      one.variable === sender.variable &&
      one.mapping.uses.includes('r') &&
      (one !== sender || mayReceiveOwn()),
  );
}

export class InputFlow {
  private readonly program: CheckedProgram;
  private readonly inputs: readonly Input[];
  private readonly held = new Map<Holder, Passed[]>();

  constructor(program: CheckedProgram, inputs: readonly Input[]) {
    this.program = program;
    this.inputs = inputs;
    // The name of a field is no holder here, because the paths tell where a value is.
    const assignments = new Assignments(program).all.filter(([target]) => typeof target !== 'string');
    for (let hasGrown = true; hasGrown;) {
      hasGrown = false;
      for (const [target, value] of assignments)
        hasGrown = this.add(target, this.passedIn(value)) || hasGrown;
    }
  }

  passedIn(core: Core): readonly Passed[] {
    switch (core.kind) {
      case 'name':
        return this.heldBy(core.symbol);
      case 'temporary':
        return this.heldBy(core.temporary);
      case 'nestedRead':
        return this.readFrom(core.parameter);
      case 'record':
        return core.fields.flatMap(({ name, value }) => below([name], this.passedIn(value)));
      case 'field':
        return at(core.name, this.passedIn(core.record));
      case 'tuple':
        // `<<x>>` is usually a sequence, and `<<x, y>>` a pair.
        return core.elements.flatMap((element, position) =>
          below(core.elements.length === 1 ? [] : [position + 1], this.passedIn(element)),
        );
      case 'functionApplication':
        return lookedUp(core.args, this.passedIn(core.function));
      case 'except':
        return core.updates.reduce((passed, { path, value }) => {
          const fields = path.flatMap((key) => (key.kind === 'string' ? key.value : []));
          const isReplaced = (one: Passed): boolean =>
            fields.length === path.length && startsWith(one.path, fields);
          return [...passed.filter((one) => !isReplaced(one)), ...below(fields, this.passedIn(value))];
        }, this.passedIn(core.base));
      default: {
        const used = definitionUsedBy(core);
        return used === undefined
          ? partsOfResult(core).flatMap((part) => this.passedIn(part))
          : this.heldBy(used);
      }
    }
  }

  private readFrom(parameter: object): readonly Passed[] {
    const { program } = this;
    const resources = program.parameters.filter((one) => program.symbolsOf(one).has(parameter));
    // A parameter of a procedure may stand for a local of its caller.
    if (resources.length === 0) return this.heldBy(parameter);
    return resources.flatMap((resource) => {
      const { model, variable } = resource;
      if (isMailbox(model)) return this.sentTo(resource);
      if (hasBehaviour(model, 'holdsValue') || model === 'Channel' || model === 'Replicated')
        return this.heldBy(variable);
      const inputs = this.inputs.filter(({ source }) => source === resource);
      return inputs.map((input) => ({ input, path: input.path }));
    });
  }

  /** A message that does not fit the receiver's type is meant for another, or is refused. */
  private sentTo(receiver: ProgramParameter): readonly Passed[] {
    const { program } = this;
    const { reads } = receiver;
    const fits = ({ input: { type }, path }: Passed): boolean =>
      reads === undefined || (mayHold(reads, type, path) && refusedValue(type, reads, path) === undefined);
    return program.parameters
      .filter((sender) => receiversOf(program, sender).includes(receiver))
      .flatMap((sender) => [...program.symbolsOf(sender)].flatMap((symbol) => this.heldBy(symbol)))
      .filter(fits);
  }

  private heldBy(holder: Holder): readonly Passed[] {
    return this.held.get(holder) ?? [];
  }

  /** Returns true if any of them is new. */
  private add(holder: Holder, passed: readonly Passed[]): boolean {
    const known = [...this.heldBy(holder)];
    const before = known.length;
    for (const one of passed)
      if (!known.some(({ input, path }) => input === one.input && samePath(path, one.path))) known.push(one);
    this.held.set(holder, known);
    return known.length > before;
  }
}

function below(prefix: Path, passed: readonly Passed[]): readonly Passed[] {
  return passed
    .map(({ input, path }) => ({ input, path: [...prefix, ...path] }))
    .filter(({ path }) => path.length <= longestPath);
}

function at(step: Path[number], passed: readonly Passed[]): readonly Passed[] {
  return passed
    .filter(({ path }) => path[0] === step)
    .map(({ input, path }) => ({ input, path: path.slice(1) }));
}

/** `pair[2]` and `order["count"]` follow a path. Any other lookup takes an element, which has the paths of its collection. */
function lookedUp([key, ...others]: readonly Core[], passed: readonly Passed[]): readonly Passed[] {
  if (others.length > 0 || (key?.kind !== 'integer' && key?.kind !== 'string')) return passed;
  const step = key.kind === 'integer' ? Number(key.value) : key.value;
  return [...at(step, passed), ...passed.filter(({ path }) => typeof path[0] !== typeof step)];
}
