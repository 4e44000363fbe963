import type { Core, LoweredOperator } from '../../compiler/internals.ts';
import { levelOf } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { toTlaString } from '../../runtime/tla/index.ts';
import { suggestion } from '../config/assumptions.ts';
import { CheckerError } from '../errors.ts';
import type { BuiltModel, ModelStep } from '../model/index.ts';
import { NOBODY } from '../model/index.ts';
import type { Branch, ValueModel } from '../model/internals.ts';
import { placeOf, placeText } from '../trace/index.ts';

/** An action or a label, with its arguments. */
export interface Call {
  readonly action: string;
  readonly args: ReadonlyMap<string, Value>;
  /** `Put(key = "a", value = 1)`. It identifies the call. */
  readonly text: string;
}

export interface ActionSettings {
  /** The actions to use, among those that a step passes through. Without handlers, other steps get default names. */
  readonly names: readonly string[];
  readonly needsHandlers: boolean;
  /** The arguments to leave out: `worker`, or `Assign.worker`. */
  readonly programChooses: readonly string[];
}

/** The definitions whose calls a model must note for `Actions`. */
export function namesToNote(model: BuiltModel, { names, needsHandlers }: ActionSettings): readonly string[] {
  const labels = model.steps.filter(({ process }) => process === NOBODY).map(({ label }) => label);
  const all = [...labels, ...names, ...(needsHandlers ? [] : labels.flatMap((name) => partsOf(name, model)))];
  return [...new Set(all)].filter((name) => definitionOf(name, model) !== undefined);
}

/** Names the branches of a model's steps. */
export class Actions {
  /** The names that the user gave. */
  readonly given: readonly string[];
  private readonly model: BuiltModel;
  private readonly values: ValueModel;
  private readonly settings: ActionSettings;
  private readonly wanted: ReadonlySet<string>;
  private readonly defaults: ReadonlySet<string>;
  /** By step: its name unless a branch passes through a wanted action. */
  private readonly labels: readonly string[];
  private readonly parameters: ReadonlyMap<string, readonly string[]>;

  /** Throws CheckerError if a name is wrong or missing. */
  constructor(model: BuiltModel, values: ValueModel, settings: ActionSettings) {
    const { names, needsHandlers } = settings;
    this.model = model;
    this.values = values;
    this.settings = settings;
    this.given = names;
    this.labels = model.steps.map((step) => this.labelOf(step));
    const defaults = needsHandlers ? [] : this.labels.flatMap((label) => partsOf(label, model));
    this.defaults = new Set(defaults);
    this.wanted = new Set(names);
    this.parameters = new Map(
      namesToNote(model, settings).map((name) => [
        name,
        definitionOf(name, model)?.params.map((parameter) => parameter.name) ?? [],
      ]),
    );
    this.checkNames();
    this.checkChoices();
  }

  /** Throws CheckerError if the branch has no handler. */
  callOf(step: number, { calls, choices }: Branch): Call {
    const { process, label: own } = this.model.steps[step] as ModelStep;
    const label = this.labels[step] as string;
    if (process !== NOBODY) return this.call(label, this.values.labelArguments(step, choices));
    // The calls from `at` on enclose the whole branch. Several inner ones may each be only a conjunct of it.
    const at = calls.findLastIndex(({ name }) => name === own);
    const among = (names: ReadonlySet<string>): Branch['calls'][number] | undefined => {
      const found = calls.filter(({ name }) => names.has(name));
      const outer = at < 0 ? undefined : calls.slice(at).findLast(({ name }) => names.has(name));
      return outer ?? (found.length === 1 ? found[0] : undefined);
    };
    const call = among(this.wanted) ?? among(this.defaults) ?? calls[at];
    const name = call?.name ?? label;
    if (this.settings.needsHandlers && !this.wanted.has(name)) throw this.missing([step]);
    const parameters = this.parameters.get(name) ?? [];
    return this.call(name, new Map(call?.args.map((value, index) => [parameters[index] as string, value])));
  }

  /** The position of an action or label in the spec. */
  placeOf(action: string): string {
    const span =
      definitionOf(action, this.model)?.symbol.span ?? this.model.steps[this.labels.indexOf(action)]?.span;
    return span === undefined ? this.model.name : placeText(placeOf(span));
  }

  private call(action: string, all: ReadonlyMap<string, Value>): Call {
    const { programChooses } = this.settings;
    const args = [...all].filter(
      ([name]) => !programChooses.includes(name) && !programChooses.includes(`${action}.${name}`),
    );
    const list = args.map(([name, value]) => `${name} = ${toTlaString(value)}`).join(', ');
    return { action, args: new Map(args), text: list === '' ? action : `${action}(${list})` };
  }

  /** Archetypes may have labels of the same name. */
  private labelOf({ process, owner, label }: ModelStep): string {
    const qualified = `${owner}.${label}`;
    const isShared = this.model.steps.some((other) => other.label === label && other.owner !== owner);
    return process !== NOBODY && (isShared || this.given.includes(qualified)) ? qualified : label;
  }

  private checkNames(): void {
    const { model, labels, given } = this;
    const stepsOf = (name: string): readonly number[] => [
      ...[...labels.keys()].filter((step) => labels[step] === name),
      ...this.values.stepsThrough(name).filter((step) => model.steps[step]?.process === NOBODY),
    ];
    const handled = new Set(given.flatMap(stepsOf));
    const unhandled = [...labels.keys()].filter(
      (step) => !handled.has(step) && model.steps[step]?.isForFailures !== true,
    );
    const unknown = given.find((name) => stepsOf(name).length === 0);
    if (unknown !== undefined) {
      const place = this.settings.needsHandlers ? `actions.${unknown}` : '--step';
      const known = labels.flatMap((label) => [...partsOf(label, model), label]);
      const qualified = known.filter((name) => name.endsWith(`.${unknown}`));
      throw new CheckerError(
        'DRIVER_INVALID',
        definitionOf(unknown, model) === undefined
          ? `${place}: ${model.name} has no action or label ${unknown}. ${suggestion(qualified.length > 0 ? '' : unknown, qualified.length > 0 ? qualified : known)}`
          : `${place}: ${unknown} (${this.placeOf(unknown)}) is not an action of the next-state relation. Remove it, or check the configuration.`,
      );
    }
    if (this.settings.needsHandlers && unhandled.length > 0) throw this.missing(unhandled);
  }

  private checkChoices(): void {
    const ofLabels = this.values.labelParameters();
    for (const entry of this.settings.programChooses) {
      const dot = entry.lastIndexOf('.');
      const action = entry.slice(0, Math.max(dot, 0));
      const name = entry.slice(dot + 1);
      const known = (dot < 0 ? this.given : [action]).flatMap((one) => this.parameters.get(one) ?? ofLabels);
      const problem =
        dot >= 0 && !this.given.includes(action)
          ? `there is no handler ${action}. ${suggestion(action, this.given)}`
          : known.includes(name) || ofLabels.includes(name.replace(/_\d+$/, ''))
            ? undefined
            : `${dot < 0 ? 'no action has an' : `${action} has no`} argument ${name}. ${suggestion(name, known)}`;
      if (problem !== undefined) throw new CheckerError('DRIVER_INVALID', `programChooses: ${problem}`);
    }
  }

  private missing(steps: readonly number[]): CheckerError {
    const lines = [...new Set(steps.map((step) => this.labels[step] as string))].flatMap((label) => {
      const parts = partsOf(label, this.model).filter((name) => !this.wanted.has(name));
      return (parts.length > 0 ? parts : [label]).map((name) => `  ${name}  ${this.placeOf(name)}`);
    });
    return new CheckerError(
      'DRIVER_INVALID',
      [
        `actions: these steps of ${this.model.name} have no handler:`,
        ...new Set(lines),
        'Add one for each. If the program does nothing in a step, write `() => {}`.',
      ].join('\n'),
    );
  }
}

function definitionOf(name: string, { spec }: BuiltModel): LoweredOperator | undefined {
  return spec.operators.find(
    ({ symbol }) => symbol.name === name && spec.levels.ofDefinition(symbol) === levelOf.action,
  );
}

/** The actions that stand for one without parameters: A and B for `Next == \E m \in messages : A(m) \/ B(m)`. */
function partsOf(name: string, model: BuiltModel): readonly string[] {
  const definition = definitionOf(name, model);
  const isSplit =
    definition?.params.length === 0 && !('recursive' in definition.symbol && definition.symbol.recursive);
  const parts = isSplit ? disjunctsOf(definition.definition.body, model) : [];
  return parts.length === 0 ? [name] : parts.flatMap((part) => partsOf(part, model));
}

/** The actions that a definition calls as alternatives. */
function disjunctsOf(core: Core, model: BuiltModel): readonly string[] {
  if (core.kind === 'quantifier' || core.kind === 'let') return disjunctsOf(core.body, model);
  if (core.kind === 'primitive' && core.operator === '\\/')
    return core.args.flatMap((part) => disjunctsOf(part, model));
  return core.kind === 'apply' && definitionOf(core.operator.name, model) ? [core.operator.name] : [];
}
