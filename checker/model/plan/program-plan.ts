/**
 * Describes the program that `run` would start from a spec: the resource that a node creates for each `ref` parameter.
 * The facts are those that the compiler writes into a module, so a check and a run cannot disagree on them.
 */
import type {
  BoundParameter,
  Core,
  LoweredAlgorithm,
  LoweredSpec,
  ModelLayout,
  ModelVariable,
} from '../../../compiler/internals.ts';
import {
  Bindings,
  Computable,
  SpecTypes,
  bindableModelOf,
  hasBehaviour,
  substituted,
  variableUses,
  withClaims,
} from '../../../compiler/internals.ts';
import type { ProgramSettings } from '../../config/index.ts';
import type { Expressions } from './expressions.ts';
import type { PlannedUse } from './restart-plan.ts';

/** A `ref` argument of an instance that runs. */
export interface ProgramParameter extends Omit<BoundParameter, 'elements'> {
  /** Such as `AClient.net`. */
  readonly name: string;
  /** Its index among the archetype's parameters. */
  readonly position: number;
  /** The index of its instance in the layout. */
  readonly declaration: number;
  readonly variable: ModelVariable;
  /** The mailboxes that a process reads, or the elements that it uses, as sets in terms of `self` and constants. */
  readonly elements: readonly Core[] | undefined;
}

/** A parameter whose `elements` are indices into the program's expressions. */
export interface PlannedParameter extends Omit<ProgramParameter, 'elements'> {
  readonly elements: readonly number[] | undefined;
}

export interface ProgramPlan {
  readonly settings: ProgramSettings | undefined;
  readonly parameters: readonly PlannedParameter[];
  /** The accesses of each declaration. Empty unless the spec has a nested archetype, since only a rule on those needs them. */
  readonly uses: readonly (readonly PlannedUse[])[];
}

/** True for the parameter from which a nested archetype reads its requests, and for the one to which it writes its answers. */
export function isNestedChannel({ mapping }: Pick<ProgramParameter, 'mapping'>): boolean {
  return mapping.macro === 'Nested' && mapping.isOwnMacro !== true;
}

/** The spec must have an algorithm. */
export function planProgram(
  spec: LoweredSpec,
  layout: ModelLayout,
  settings: ProgramSettings | undefined,
  expressions: Expressions,
): ProgramPlan {
  const parameters = programParameters(spec, layout, settings).map((one) => ({
    ...one,
    elements: one.elements?.map((set) => expressions.addOnce(set)),
  }));
  const hasNested = parameters.some(isNestedChannel);
  return { settings, parameters, uses: hasNested ? planUses(spec, layout, expressions) : [] };
}

function planUses(spec: LoweredSpec, layout: ModelLayout, expressions: Expressions): ProgramPlan['uses'] {
  const computable = new Computable(spec);
  const isConstant = (core: Core): boolean => computable.obstacleIn(core) === undefined;
  return layout.declarations.map((declaration) =>
    variableUses(declaration, layout, isConstant).map((use) => ({
      ...use,
      keys: use.keys && expressions.addOnce(use.keys),
    })),
  );
}

export function isLeftOut(declaration: string, settings: ProgramSettings | undefined): boolean {
  return settings?.leaveOut.some(({ name }) => name === declaration) ?? false;
}

/** The plan, the timers and each kind of note ask for the same parameters, and binding those of a large spec takes time. */
const knownParameters = new WeakMap<
  ModelLayout,
  Map<ProgramSettings | undefined, readonly ProgramParameter[]>
>();

/** The spec must have an algorithm, and `layout` must be that of this spec. */
export function programParameters(
  spec: LoweredSpec,
  layout: ModelLayout,
  settings: ProgramSettings | undefined,
): readonly ProgramParameter[] {
  let bySettings = knownParameters.get(layout);
  if (bySettings === undefined) knownParameters.set(layout, (bySettings = new Map()));
  const parameters = bySettings.get(settings) ?? boundParameters(spec, layout, settings);
  bySettings.set(settings, parameters);
  return parameters;
}

function boundParameters(
  spec: LoweredSpec,
  layout: ModelLayout,
  settings: ProgramSettings | undefined,
): readonly ProgramParameter[] {
  const claimed = withClaims(spec, settings?.claims ?? []);
  const whole = claimed.algorithm as LoweredAlgorithm;
  const algorithm = { ...whole, processes: whole.processes.filter(({ name }) => !isLeftOut(name, settings)) };
  const program = { ...claimed, algorithm };
  const computable = new Computable(program);
  const { parameters } = new Bindings(program, algorithm, new SpecTypes(program), computable);
  return parameters
    .filter(({ instance }) => !isLeftOut(instance.name, settings))
    .map((one) => {
      const { instance, parameter } = one;
      const declaration = layout.declarations.findIndex((each) => each.instance?.span === instance.span);
      const params = layout.declarations[declaration]?.body.params ?? [];
      const position = params.indexOf(parameter);
      const argument = instance.args[position];
      const symbol = argument?.kind === 'variable' ? argument.variable : parameter;
      const withArguments = (set: Core): Core | undefined =>
        computable.initially(
          substituted(
            set,
            params,
            instance.args.map((given) => (given.kind === 'value' ? given.value : one.argument)),
          ),
        );
      const elements = one.elements?.map(withArguments);
      return {
        ...one,
        name: `${instance.archetype}.${parameter.name}`,
        position,
        declaration,
        variable: layout.bySymbol.get(symbol) as ModelVariable,
        elements: elements?.every((set) => set !== undefined) === true ? elements : undefined,
      };
    });
}

/**
 * Gives a parameter its built-in `model` also if a node cannot create the resource, for example because its initial value
 * is written by hand. The host then creates the same kind of resource, which has the same limits.
 */
export function withAnyResource(parameter: ProgramParameter): ProgramParameter {
  const model = parameter.model ?? bindableModelOf(parameter.mapping);
  return model === undefined ? parameter : { ...parameter, model };
}

/** True if a node keeps the variable in memory, and a process changes it. */
export function changesMemory({ model, mapping }: Pick<BoundParameter, 'model' | 'mapping'>): boolean {
  return (model === 'SharedVariable' || model === 'Channel') && mapping.uses.includes('w');
}

/** True if a claim of the settings puts the variable where a crash cannot reach it. */
export function isStoredByClaim({ model, mapping }: Pick<BoundParameter, 'model' | 'mapping'>): boolean {
  return mapping.claim !== undefined && hasBehaviour(model, 'survivesCrash');
}

/** True if a claim of the settings makes the variable a record of the world outside, which no crash takes back. */
export function isOutsideByClaim({ model, mapping }: Pick<BoundParameter, 'model' | 'mapping'>): boolean {
  return mapping.claim !== undefined && ['OutputChannel', 'Statements', 'Clock'].includes(model ?? '');
}
