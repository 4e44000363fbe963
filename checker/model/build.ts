import type { FindModule, LoweredSpec, PhaseResult } from '../../compiler/internals.ts';
import { Source, errorAt, hasErrors, inSourceOrder, withinStack } from '../../compiler/internals.ts';
import type { EvaluationContext } from '../../runtime/tla/hooks.ts';
import type { Config, ProgramSettings } from '../config/index.ts';
import { parseConstant } from '../config/index.ts';
import { assemble, planned } from './assemble.ts';
import { CompiledSpec } from './compiled-spec.ts';
import type { SpecSettings } from './compiled-spec.ts';
import { withConstantsDrawn } from './drawn-constants.ts';
import type { CrashSteps } from './machine/crash-steps.ts';
import type { Placement } from './machine/placement.ts';
import type { LoweredModel, Tuning } from './model-parts.ts';
import type { Model } from './model.ts';
import { capacityInvariants } from './plan/capacities.ts';
import type { CapacityInvariant } from './plan/capacities.ts';
import type { BoundSpec } from './plan/front-end.ts';
import { FrontEnd } from './plan/front-end.ts';
import type { NamedExpression } from './plan/names.ts';
import { namedExpression, writtenExpression } from './plan/names.ts';
import type { NamedRole, Role } from './plan/plan.ts';
import type { RestartRequest } from './plan/restart-plan.ts';
import { settingsErrors } from './plan/settings-names.ts';
import { UnfoldingTooLarge } from './plan/unfolding-budget.ts';
import { Problems } from './problems.ts';
import type { ValueModel } from './value-model.ts';

/** A model that was built from a spec. */
export interface BuiltModel extends Model {
  readonly lowered: LoweredModel;
  readonly spec: CompiledSpec;
  readonly context: EvaluationContext;
  /** Undefined unless restarts are explored. */
  readonly crashes: CrashSteps | undefined;
  /** The program's nodes and resources. Undefined unless restarts, settings, replicas or clocks need them. */
  readonly placement: Placement | undefined;
  /** True if it begins in the middle of a behaviour, so that earlier code does not run. */
  readonly isContinuation?: boolean;
  /** See `WaitSettings`. */
  readonly watchesTime: boolean;
  readonly watchesCalls: boolean;
  newValueModel(): ValueModel;
}

/** What the command line adds to a configuration, as texts. */
export interface ModelOverrides {
  /** Expressions; mostly names of definitions. */
  readonly invariants?: readonly string[];
  readonly properties?: readonly string[];
  /** `N = 3` or `N <- M`; instead of what the configuration says of N. */
  readonly constants?: readonly string[];
  /** See `SpecTexts.bigIntegers`. */
  readonly bigIntegers?: boolean;
  /** See `SpecTexts.seed`. */
  readonly seed?: number;
  readonly restarts?: RestartRequest;
  readonly settings?: ProgramSettings;
}

export interface BuildModelOptions extends Pick<SpecSettings, 'notedActions'> {
  /** The root module: that with the algorithm, or one that extends it. */
  readonly source: Source;
  readonly findModule: FindModule;
  readonly config: Config;
  readonly overrides?: ModelOverrides;
  readonly tuning?: Tuning;
  /** Default: a new context. */
  readonly context?: EvaluationContext;
  /** Stops before anything of the spec is evaluated, which may take forever or write files. There is no model then. */
  readonly onlyPlans?: boolean;
}

/** Makes a spec and a configuration into a model. All problems are reported together; warnings may come with a model. Pure. */
export function buildModel(options: BuildModelOptions): PhaseResult<BuiltModel | undefined> {
  try {
    return withinStack(options.source, options.findModule, (findModule) =>
      new ModelBuilder({ ...options, findModule }).build(),
    );
  } catch (error) {
    if (!(error instanceof UnfoldingTooLarge)) throw error;
    return { value: undefined, diagnostics: [error.diagnostic] };
  }
}

class ModelBuilder {
  private readonly options: BuildModelOptions;
  private readonly problems = new Problems();
  private count = 0;

  constructor(options: BuildModelOptions) {
    this.options = options;
  }

  build(): PhaseResult<BuiltModel | undefined> {
    const value = this.model();
    const failed = hasErrors(this.problems.all);
    return { value: failed ? undefined : value, diagnostics: inSourceOrder(this.problems.all) };
  }

  private model(): BuiltModel | undefined {
    const config = this.config();
    const front = new FrontEnd({ ...this.options, config });
    const capacities = this.capacities(front);
    if (capacities === undefined) return undefined;
    const roles = [...this.roles(config), ...capacities.flatMap((one) => this.roleOf(one))];
    const bound = this.problems.taken(front.bound(roles.map(({ expression }) => expression.unit)));
    if (bound === undefined) return undefined;
    const { algorithm, variables } = bound.spec;
    if (algorithm === undefined && variables.length + bound.spec.assumptions.length === 0) {
      const { source } = this.options;
      const span = { source, start: 0, end: Math.min(1, source.text.length) };
      this.problems.add(
        errorAt(
          'MP801',
          span,
          `Module ${bound.spec.moduleName} has nothing to check: no VARIABLES, no algorithm and no ASSUME.`,
          {
            hint: 'Check the module that declares the variables, or one that extends it.',
          },
        ),
      );
      return undefined;
    }
    const { source, overrides, tuning = {}, context } = this.options;
    const bigIntegers = overrides?.bigIntegers === true;
    if (this.options.onlyPlans === true) {
      planned(new CompiledSpec(bound, { source }), roles, this.problems);
      return undefined;
    }
    const draw = (spec: BoundSpec): ReturnType<typeof withConstantsDrawn> =>
      withConstantsDrawn(spec, { source, bigIntegers, context }, overrides?.seed ?? 0);
    const checksDeadlock = config.checkDeadlock ?? true;
    const { restarts, settings } = overrides ?? {};
    const requests = { checksDeadlock, bigIntegers, tuning, restarts, settings, capacities };
    return assemble({ source, ...draw(bound), roles, ...requests }, this.problems, {
      context,
      notedActions: this.options.notedActions,
      front: {
        expression: (source) => front.expression(source),
        bound: (units) => {
          const { value, diagnostics } = front.bound(units);
          return { value: value && draw(value).bound, diagnostics };
        },
      },
    });
  }

  /** The invariants that the settings need. Undefined after adding the errors of settings that do not fit the spec. */
  private capacities(front: FrontEnd): readonly CapacityInvariant[] | undefined {
    const { source, overrides: { settings } = {} } = this.options;
    if (settings === undefined) return [];
    // The spec's own errors are reported later, with those of the configuration's formulas.
    const bound = front.bound([]).value;
    if (bound === undefined) return [];
    const errors = settingsErrors(settings, front.written as LoweredSpec);
    this.problems.add(...errors);
    if (errors.length > 0) return undefined;
    if (settings.isOfLaterSpec === true) return [];
    const { value, diagnostics } = capacityInvariants(settings, new CompiledSpec(bound, { source }));
    this.problems.add(...diagnostics);
    return diagnostics.length > 0 ? undefined : value;
  }

  private roleOf({ name, text }: CapacityInvariant): readonly NamedRole[] {
    const expression = this.written('--settings', text);
    return expression === undefined ? [] : [{ role: 'invariant', expression: { ...expression, name } }];
  }

  // --- what the configuration and the command line say ---

  private config(): Config {
    const { config, overrides } = this.options;
    const given = (overrides?.constants ?? []).map((text) =>
      this.collected(parseConstant(new Source('--const', text))),
    );
    const values = given.flatMap((constant) => constant.values);
    const replacements = given.flatMap((constant) => constant.replacements);
    const names = new Set([...values, ...replacements].map(({ name }) => name.text));
    return {
      ...config,
      values: [...config.values.filter(({ name }) => !names.has(name.text)), ...values],
      replacements: [...config.replacements.filter(({ name }) => !names.has(name.text)), ...replacements],
    };
  }

  private collected<T>(result: PhaseResult<T>): T {
    this.problems.add(...result.diagnostics);
    return result.value;
  }

  private roles(config: Config): readonly NamedRole[] {
    const { overrides } = this.options;
    const named = (role: Role, names: readonly (Config['view'] | undefined)[]): readonly NamedRole[] =>
      names.flatMap((name) =>
        name === undefined ? [] : [{ role, expression: namedExpression(name, this.next()) }],
      );
    const written = (role: Role, option: string, texts: readonly string[] = []): readonly NamedRole[] =>
      texts.flatMap((text) => {
        const expression = this.written(option, text);
        return expression === undefined ? [] : [{ role, expression }];
      });
    return [
      ...named('specification', [config.specification]),
      ...named('init', [config.init]),
      ...named('next', [config.next]),
      ...named('invariant', config.invariants),
      ...written('invariant', '--inv', overrides?.invariants),
      ...named('property', config.properties),
      ...written('property', '--prop', overrides?.properties),
      ...named('constraint', config.constraints),
      ...named('actionConstraint', config.actionConstraints),
      ...named('symmetry', config.symmetry),
      ...named('view', [config.view]),
      ...named('postcondition', config.postconditions),
      ...named('possible', config.possible),
      ...(['nodes', 'mayCrash', 'recovery'] as const).flatMap((key) => {
        const text = overrides?.restarts?.assumptions.restarts?.[key];
        return text === undefined ? [] : written(key, `restarts.${key}`, [text]);
      }),
    ];
  }

  private written(option: string, text: string): NamedExpression | undefined {
    const { expression, diagnostics } = writtenExpression(new Source(option, text), this.next());
    this.problems.add(...diagnostics);
    return expression;
  }

  private next(): number {
    this.count += 1;
    return this.count;
  }
}
