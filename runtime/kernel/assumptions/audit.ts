/**
 * Compares a new context with what the check assumed, and warns or refuses.
 *
 * A check proves a spec only under its ASSUMEs and its mapping macros. A host can break both without an error: it may
 * pass `N = 0` despite `ASSUME N > 0`, or bind a lossy mailbox where the spec has a reliable one. A compiled module
 * lists those assumptions, so each new context evaluates the ASSUMEs with its constants, and asks its resources for
 * their models.
 *
 * A broken assumption is a warning, or an error on a strict node, unless the host has waived it. The audit trusts a
 * resource's `satisfiedModels`. findings.ts has the rules, which validation shares.
 */
import { isNames, nearestWord } from '../../option-faults.ts';
import { sameValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type {
  ArchetypeInterface,
  CompiledAssumption,
  MPCalArchetype,
  MPCalSystem,
  ProcessDeclaration,
} from '../archetype.ts';
import { boundValue } from '../setup/binding.ts';
import type { ContextSettings } from '../config.ts';
import { ContextConfigError } from '../errors.ts';
import type { Resource } from '../resource.ts';
import type { Scheduler } from '../scheduling/scheduler.ts';
import {
  assumptionFinding,
  bindingFinding,
  FindingError,
  judgeAssumption,
  judgeBinding,
  waives,
} from './findings.ts';
import type { Finding, ResourceDescription } from './findings.ts';
import { declarationsOf } from './declarations.ts';
import { volatileVariableWarning } from './volatile-variables.ts';

/**
 * The schedulers of the nodes with the option `strict`. Instances and nested archetypes inherit the option this way.
 */
export const strictSchedulers = new WeakSet<Scheduler>();

/** The warnings that each node has given. Their keys omit values, because those may differ in every instance. */
const warned = new WeakMap<Scheduler, Set<string>>();

/**
 * The last result for each assumption. Instances start again and again with the same constants, and it may be costly.
 */
const lastJudged = new WeakMap<
  object,
  { readonly given: readonly unknown[]; readonly finding: Finding | undefined }
>();

/** An assumption about all quorums takes a moment in a model, and may take hours in a large cluster. */
const mostMilliseconds = 1000;

/** The audit of one context. A recording copies its public fields into the log. */
export class Audit {
  /** The different kinds of resource that each `ref` parameter has had so far. A map may add more. */
  readonly resources = new Map<string, ResourceDescription[]>();
  /** The ASSUMEs that are broken or unchecked. */
  readonly assumptions: Finding[] = [];
  readonly waived: readonly string[];
  /** Called for each new kind of element in a map. */
  onResource: ((parameter: string, resource: ResourceDescription) => void) | undefined = undefined;
  private readonly archetype: MPCalArchetype;
  private readonly iface: ArchetypeInterface;
  private readonly settings: ContextSettings;
  private readonly scheduler: Scheduler;
  private readonly declarations: readonly ProcessDeclaration[];

  /** Throws an AssumptionError if the context is strict, and a ContextConfigError for a wrong waiver. */
  constructor(
    archetype: MPCalArchetype,
    iface: ArchetypeInterface,
    settings: ContextSettings,
    scheduler: Scheduler,
  ) {
    const system = archetype.module.system?.();
    this.archetype = archetype;
    this.iface = iface;
    this.settings = settings;
    this.scheduler = scheduler;
    this.waived = settings.waived ?? [];
    this.declarations = declarationsOf(system, archetype.name, iface);
    if (system !== undefined) requireKnownWaivers(archetype, system, this.waived);
    for (const assumption of system?.assumptions ?? []) this.assume(assumption);
    for (const [name, resource] of settings.refParams) this.bind(name, resource);
  }

  /** Checks one ASSUME with the context's constants, and with each argument that stands for one of them. */
  private assume(assumption: CompiledAssumption): void {
    if (this.waived.some((key) => waives(key, assumption)))
      return this.report(assumptionFinding(assumption, 'waived'));
    const passed = this.passedConstants(assumption);
    const own = this.judge(assumption, new Map());
    // Two arguments may stand for one constant. The later entry of a map wins, so each is put last once.
    const findings = passed.map((last) => this.judge(assumption, new Map([...passed, last])));
    const finding =
      [own, ...findings].find((one) => one?.status === 'broken') ?? (passed.length === 0 ? own : findings[0]);
    if (finding === undefined) return;
    this.assumptions.push(finding);
    this.report(finding, true);
  }

  /** After `instance ADesk(Seats)`, what the spec assumes of `Seats` applies to the host's argument. */
  private passedConstants({ constants }: CompiledAssumption): readonly [string, Value][] {
    const passed: [string, Value][] = [];
    for (const [name, given] of this.settings.valueParams) {
      const [constant, ...others] = new Set(this.declarations.map(({ values }) => values[name]?.constant));
      if (constant !== undefined && others.length === 0 && constants.includes(constant))
        passed.push([constant, boundValue(this.archetype, `the parameter ${name}`, given)]);
    }
    return passed;
  }

  /**
   * Returns undefined if the assumption holds or does not concern this context.
   * @param passed Values that replace constants.
   */
  private judge(assumption: CompiledAssumption, passed: ReadonlyMap<string, Value>): Finding | undefined {
    const { constantNames, defaultOperators } = this.archetype.module;
    const valueOf = (name: string): Value | undefined =>
      passed.get(name) ?? this.iface.constants[constantNames.indexOf(name)];
    const given = assumption.constants.map(
      (name) => valueOf(name) ?? this.settings.constantOperators.get(name) ?? defaultOperators?.[name],
    );
    const missing = assumption.constants.filter((_, position) => given[position] === undefined);
    // The context has none of the assumption's constants, so nothing in it depends on the assumption.
    if (missing.length === given.length) return undefined;
    if (missing.length > 0)
      return assumptionFinding(assumption, 'unchecked', `the program's constants lack ${missing.join(', ')}`);
    const last = lastJudged.get(assumption);
    const isSame = (one: unknown, position: number): boolean =>
      one === given[position] ||
      (typeof one !== 'function' && sameValue(one as Value, given[position] as Value));
    if (last?.given.every(isSame) === true) return last.finding;
    const scope = {
      constants: constantNames.map(valueOf),
      constantOperators: this.iface.constantOperators,
      memo: [],
    };
    const { withinTime } = this.scheduler.environment;
    const evaluate = (): Value | undefined => assumption.value?.(scope as never);
    const isLimited = withinTime !== undefined && assumption.hasLoop === true;
    const finding = judgeAssumption(
      assumption,
      isLimited ? () => withinTime(mostMilliseconds, evaluate) : evaluate,
      valueOf,
    );
    lastJudged.set(assumption, { given, finding });
    return finding;
  }

  /**
   * Compares a resource with the mappings of its parameter. A map without models of its own is judged by its elements.
   */
  private bind(name: string, resource: Resource): void {
    const parameter = `${this.archetype.name}.${name}`;
    const known = this.resources.get(name) ?? [];
    this.resources.set(name, known);
    const models = resource.satisfiedModels?.();
    if (models === undefined && resource.followElements !== undefined)
      return resource.followElements(parameter, (element) => this.bind(name, element));
    if (models !== undefined && !isNames(models))
      throw new ContextConfigError(
        `${parameter}: satisfiedModels must give a list of names, such as ['Persistent']`,
      );
    const { replicaGroup: replicas } = resource as {
      readonly replicaGroup?: ResourceDescription['replicas'];
    };
    const described = { kind: resource.constructor.name.replace(/^_/, ''), models, replicas };
    if (known.some((one) => one.kind === described.kind && one.models?.join() === models?.join())) return;
    this.onResource?.(name, described);
    const findings = this.declarations.map(({ mappings: { [name]: mapping } }) => {
      if (mapping === undefined) return undefined;
      if (this.waived.includes(name)) return bindingFinding(parameter, mapping, 'waived');
      return judgeBinding(parameter, mapping, described, () => mapping.initial?.(this.iface));
    });
    const finding =
      findings.find((one) => one?.status === 'broken') ?? findings.find((one) => one !== undefined);
    // The resource is certainly wrong only if it suits none of the declarations that this process may belong to.
    if (finding?.status === 'broken' && findings.some((one) => one?.status !== 'broken'))
      this.report(
        {
          ...finding,
          status: 'unchecked',
          reason: 'the id and the constants do not tell which process of the spec this is',
        },
        true,
      );
    else if (finding !== undefined) this.report(finding);
    if (finding?.status !== 'broken') this.warnIfLostAtRestart(name, resource);
    known.push(described);
  }

  /** Even a strict node only warns here, since the program may not need the variable after a restart. */
  private warnIfLostAtRestart(name: string, resource: Resource): void {
    if (this.settings.durableState === undefined || !resource.isVolatile || this.waived.includes(name))
      return;
    const mapping = this.declarations
      .map(({ mappings }) => mappings[name])
      .find((one) => one?.uses.includes('w'));
    if (mapping === undefined) return;
    const { name: archetype } = this.archetype;
    this.warnOnce(`volatile ${archetype} ${mapping.variable ?? name}`, () =>
      volatileVariableWarning(archetype, name, mapping),
    );
  }

  /** @param isLoud False if the host gets no warning. Only the verdicts of validation and simulation list it then. */
  private report(finding: Finding, isLoud = finding.status === 'broken'): void {
    const { scheduler } = this;
    scheduler.environment.simulation?.doubt(finding);
    if (!isLoud) return;
    const isBroken = finding.status === 'broken';
    const problem = (): Error => new FindingError(finding);
    if (isBroken && (this.settings.isStrict ?? strictSchedulers.has(scheduler))) throw problem();
    this.warnOnce(`${finding.status} ${finding.place} ${finding.subject}`, problem);
  }

  private warnOnce(key: string, problem: () => Error): void {
    const { scheduler } = this;
    const given = warned.get(scheduler) ?? new Set<string>();
    if (given.has(key)) return;
    warned.set(scheduler, given.add(key));
    scheduler.environment.warn?.(problem());
  }
}

/** Throws for a waiver that names nothing, since a misspelt one would have no effect. */
function requireKnownWaivers(
  { name, requiredRefParams }: MPCalArchetype,
  { assumptions }: MPCalSystem,
  waived: readonly string[],
): void {
  const unknown = waived.find(
    (key) => !requiredRefParams.includes(`${name}.${key}`) && !assumptions.some((one) => waives(key, one)),
  );
  if (unknown === undefined) return;
  const keys = [
    ...requiredRefParams.map((one) => one.slice(name.length + 1)),
    ...assumptions.flatMap((one) => [one.name ?? [], one.text].flat()),
  ];
  const near = nearestWord(unknown, keys);
  const remedy = near === undefined ? 'Remove it.' : `Did you mean ${JSON.stringify(near)}?`;
  throw new ContextConfigError(
    `${name}: waive has ${JSON.stringify(unknown)}, which is no ref parameter and no assumption. ${remedy}`,
  );
}
