import { isSlotBeside, slotOf } from '../../compiler/internals.ts';
import { shortName } from '../../runtime/kernel/setup/binding.ts';
import { settingsOf } from '../../runtime/kernel/config.ts';
import {
  Scheduler,
  defineConstantValue,
  ensureArchetypeRefParam,
  ensureArchetypeValueParam,
  withScheduler,
} from '../../runtime/kernel/index.ts';
import type { MPCalArchetype, MPCalContextConfig } from '../../runtime/kernel/index.ts';
import { sameValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { CheckerError } from '../errors.ts';
import { DID_NOT_RUN } from '../model/branches.ts';
import { Random, withHooks } from '../model/index.ts';
import type { BuiltModel, ModelStep, State, SuccessorSink } from '../model/index.ts';
import { SectionRunner, populationOf } from '../model/internals.ts';
import type {
  LoadedProgram,
  Machine,
  Population,
  Reference,
  RunnerProcess,
  SlotValues,
} from '../model/internals.ts';
import { MappedContext, MappedResource } from './mapped-context.ts';

/** Lets the mapping macros run for a process outside its sections. */
class OpenRunner extends SectionRunner {
  enterAt(step: number): RunnerProcess {
    const process = this.parts(step).process as RunnerProcess;
    this.enter(process);
    return process;
  }
}

/** Takes the steps of archetypes on the compiled module, and all others on the model. It serves a single walk. */
export class CompiledSteps {
  private readonly model: BuiltModel;
  private readonly archetypes: ReadonlyMap<string, MPCalArchetype>;
  private readonly machine: Machine;
  private readonly runner: OpenRunner;
  private readonly scheduler: Scheduler;
  private readonly onPrint: (line: string) => void;
  private readonly contexts = new Map<RunnerProcess, MappedContext>();
  /** A context cannot take back its step from this state. The walk asks again only if a constraint forbids that step. */
  private left: State | undefined;

  constructor(
    model: BuiltModel,
    exports: Readonly<Record<string, unknown>>,
    seed: number,
    onPrint: (line: string) => void,
  ) {
    const { spec } = model;
    const { program } = spec.program().value as LoadedProgram;
    const population = populationOf(spec, program).value as Population;
    const random = new Random(seed);
    const never = (): void => undefined;
    this.model = model;
    this.onPrint = onPrint;
    this.archetypes = new Map(
      Object.values(exports)
        .filter(isArchetype)
        .map((one) => [one.name, one]),
    );
    this.machine = spec.newMachine({ program, population });
    this.runner = new OpenRunner(this.machine, program, spec.layout, spec.sections, population.places);
    this.scheduler = new Scheduler({
      clock: { nowMilliseconds: () => 0, setTimer: () => ({ cancel: never }) },
      random: () => random.fraction(),
      defer: never,
      print: never,
    });
  }

  successorsOf(state: State, step: number, sink: SuccessorSink): void {
    const { model, machine, runner } = this;
    const printing = { output: this.onPrint };
    if (state === this.left) return;
    const { isOfArchetype, label, owner } = model.steps[step] as ModelStep;
    if (isOfArchetype !== true)
      return withHooks(model, printing, () => model.successorsOf(state, step, sink));
    const process = runner.enterAt(step);
    const before = model.valuesOf(state);
    if (before[process.pcSlot] !== label) return;
    // The model goes first, so that it reports a failing step.
    const allowed: SlotValues[] = [];
    model.successorsOf(state, step, (next, _, branches) => {
      if (branches !== DID_NOT_RUN) allowed.push([...model.valuesOf(next)]);
    });
    const context = this.contexts.get(process) ?? this.start(process, state);
    const choices = context.step(before);
    if (choices === undefined && allowed.length === 0) return;

    const outcome = (pc: Value | undefined): readonly Value[] => [
      pc as Value,
      ...process.references.flatMap((reference) =>
        reference === undefined ? [] : [reference.whole(machine)],
      ),
    ];
    const actual = outcome(shortName(context.currentLabel ?? 'Done'));
    let after: SlotValues | undefined;
    const follow = (next: SlotValues): void => {
      if (!outcome(next[process.pcSlot]).every((value, at) => sameValue(value, actual[at] as Value))) return;
      after = allowed.find((one) =>
        next.every(
          (value, slot) => isSlotBeside(model.spec.layout, slot) || sameValue(value, one[slot] as Value),
        ),
      );
    };
    if (choices !== undefined) {
      const script = [...choices];
      machine.choose = (_site, ceiling) => (script.shift() ?? 0) % ceiling;
      withHooks(model, printing, () => runner.successorsOf(before, step, follow));
    }
    if (after === undefined)
      throw new CheckerError(
        'NOT_CONFORMING',
        `The compiled code and the model disagree at the label ${label} of ${owner}. Compiled code does not see the ` +
          'definitions that a configuration overrides, and it draws other random values. Explore the model instead.',
      );
    this.left = state;
    sink(model.stateOf(after), step);
  }

  /** Creates the context of a process that has taken no step yet. Its variables are those of the model. */
  private start(process: RunnerProcess, state: State): MappedContext {
    const { model, machine } = this;
    const { layout } = model.spec;
    const { body } = layout.declarations[process.declaration] as (typeof layout.declarations)[number];
    const archetype = this.archetypes.get(body.name) as MPCalArchetype;
    const values = model.valuesOf(state);
    const valueOf = (symbol: object): Value =>
      values[slotOf(layout.bySymbol.get(symbol) as (typeof layout.variables)[number], process.base)] as Value;
    const params = body.params.map((parameter, position) =>
      parameter.ref
        ? ensureArchetypeRefParam(
            parameter.name,
            new MappedResource(process.references[position] as Reference, machine),
          )
        : ensureArchetypeValueParam(parameter.name, valueOf(parameter)),
    );
    const fields = body.variables.map(({ symbol }) => [
      archetype.fieldNames?.[symbol.name] ?? symbol.name,
      valueOf(symbol),
    ]);
    const context = new MappedContext(
      process.self as Value,
      { ...archetype, preAmble: (_iface, frame) => Object.assign(frame, Object.fromEntries(fields)) },
      settingsOf([withScheduler(this.scheduler), ...this.constantsOf(archetype, state), ...params]),
      machine,
    );
    this.contexts.set(process, context);
    return context;
  }

  private constantsOf(
    { name, module, optionalConstantNames = module.optionalConstantNames ?? [] }: MPCalArchetype,
    state: State,
  ): readonly MPCalContextConfig[] {
    const isNeeded = (constant: string): boolean => !optionalConstantNames.includes(constant);
    const operator = module.constantOperatorNames.find(isNeeded);
    if (operator !== undefined)
      throw new CheckerError(
        'MODEL_UNUSABLE',
        `${name} needs a function for the constant ${operator}, which only a host program can give. Explore the model instead.`,
      );
    return module.constantNames.filter(isNeeded).map((constant) => {
      const { model } = this;
      const given = [...model.spec.bound.values].find(([symbol]) => symbol.name === constant)?.[1];
      // A configuration may replace a constant by a definition.
      return defineConstantValue(constant, given ?? model.traceExpression(constant)(state, state));
    });
  }
}

function isArchetype(exported: unknown): exported is MPCalArchetype {
  return typeof exported === 'object' && exported !== null && 'preAmble' in exported;
}
