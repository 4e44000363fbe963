/**
 * Compares the constants and resources of a logged run with what the model check assumed.
 *
 * A check proves something only for constants that satisfy the ASSUMEs, and for resources that behave like their
 * mapping macros. A run can break either without one wrong step. With `ASSUME 2 * Q > N`, a program with N = 3 and Q =
 * 1 follows the spec in every event, but the check says nothing about it.
 *
 * The headers of the logs have each context's constants and resources. They are judged by the rules that a node applies
 * when it starts a context (runtime/kernel/assumptions/findings.ts). Validation sees more than a node does: the
 * configuration's values for constants that a program omits, and the resources of all nodes together.
 */
import { assumptionsOf, Computable, mappedParameters } from '../../compiler/internals.ts';
import type { AssumptionCode, Core, LoweredSpec, MappedParameter } from '../../compiler/internals.ts';
import { unlessFailing } from '../../runtime/kernel/assumptions/declarations.ts';
import {
  assumptionFinding,
  bindingFinding,
  findingNotes,
  findingText,
  judgeAssumption,
  judgeBinding,
  waives,
} from '../../runtime/kernel/assumptions/findings.ts';
import type { Finding, ResourceDescription } from '../../runtime/kernel/assumptions/findings.ts';
import { parseTlaValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { suggestion } from '../config/assumptions.ts';
import type { CompiledSpec } from '../model/internals.ts';
import type { LoggedSpec } from './logged-spec.ts';
import { LogProblem } from './logs/log.ts';
import type { Log, LoggedStart, LogPlace } from './logs/log.ts';
import { counted } from './report/report.ts';
import type { ConformanceReport } from './report/report.ts';

/** The ASSUMEs of a spec, and its `ref` parameters with their mappings. */
interface Assumed {
  readonly assumptions: readonly AssumptionCode[];
  readonly parameters: readonly (MappedParameter & {
    readonly name: string;
    readonly initial: Core | undefined;
  })[];
}

/** A cache, because a simulation validates many runs of one spec. */
const assumedBy = new WeakMap<LoweredSpec, Assumed>();

function assumedIn(spec: LoweredSpec): Assumed {
  const known = assumedBy.get(spec);
  if (known !== undefined) return known;
  const computable = new Computable(spec);
  const parameters = (spec.algorithm === undefined ? [] : mappedParameters(spec.algorithm)).map((one) => ({
    ...one,
    name: `${one.instance.archetype}.${one.parameter.name}`,
    initial: one.mapping.macro === 'Crdt' ? computable.initially(one.argument) : undefined,
  }));
  // A configuration may have replaced all constants of an ASSUME by definitions. It is still judged if it can be
  // evaluated.
  const assumptions = assumptionsOf(spec, computable).filter(
    ({ assumption }) => assumption.constants.length > 0 || assumption.obstacle === undefined,
  );
  assumedBy.set(spec, { assumptions, parameters });
  return { assumptions, parameters };
}

/** The findings on one run. Step logs have no headers, so only the configuration's constants are judged for them. */
export class RunAudit {
  private readonly spec: CompiledSpec;
  private readonly assumed: Assumed;
  private readonly waived: readonly string[];
  private readonly starts: readonly LoggedStart[];
  private readonly firstPlace: LogPlace;
  /** For each global variable, the nodes that hold it, or its lists of replicas. */
  private readonly copies = new Map<
    string,
    { readonly holders: Set<unknown>; readonly isWritten: boolean }
  >();
  /** The distinct findings, each with the header of the first context that had it. */
  private readonly findings = new Map<
    string,
    { readonly finding: Finding; readonly start: LoggedStart | undefined }
  >();

  /**
   * Evaluates the ASSUMEs. Throws LogProblem.
   * @param loggedIds The constants that were taken from the ids in the logs.
   */
  constructor(
    spec: CompiledSpec,
    logs: readonly Log[],
    waived: readonly string[] = [],
    loggedIds: readonly string[] = [],
  ) {
    this.spec = spec;
    this.waived = waived;
    this.assumed = assumedIn(spec.bound.spec);
    this.starts = logs.flatMap(({ starts }) => starts);
    this.firstPlace = { file: logs[0]?.file ?? '', line: 1 };
    this.requireKnownWaivers();
    // Thousands of instances may have equal headers, so each ASSUME is evaluated only for the first of each kind. The
    // key must have the values of the constants: one context may break an ASSUME that the others keep.
    const keyOf = (start: LoggedStart): string =>
      JSON.stringify([[...start.constants], start.waived, start.assumptions]);
    const different = [...new Map(this.starts.toReversed().map((start) => [keyOf(start), start])).values()];
    for (const code of this.assumed.assumptions) {
      const { constants, text } = code.assumption;
      const concerned = different.filter(
        (start) =>
          constants.some((name) => start.constants.has(name)) ||
          start.assumptions?.some(([key]) => key === text) === true ||
          start.waived?.some((key) => waives(key, code.assumption)),
      );
      for (const start of concerned.length === 0 ? [undefined] : concerned)
        this.add(this.assume(code, start, loggedIds), start);
    }
  }

  /**
   * Compares the logged resources with the mappings of each process.
   * @param claimed These parameters are judged by their events alone, and the verdict names their claims.
   */
  withBindings({ processOf, population, layout }: LoggedSpec, claimed: readonly string[] = []): this {
    for (const start of this.starts) {
      const { instance } =
        layout.declarations[population.places[processOf(start.context)]?.declaration ?? -1] ?? {};
      for (const { name, parameter, mapping, initial, ...own } of this.assumed.parameters) {
        if (own.instance !== instance || claimed.includes(name)) continue;
        const resources = start.resources?.get(parameter.name) ?? inferred(start, name, mapping.macro);
        if (this.waived.includes(name) || [...this.waived, ...(start.waived ?? [])].includes(parameter.name))
          this.add(bindingFinding(name, mapping, 'waived'), start);
        else if (resources !== undefined)
          for (const resource of resources) {
            const finding = judgeBinding(
              name,
              mapping,
              resource,
              () => initial && this.spec.constantValue(initial),
            );
            this.add(finding, start);
            this.add(this.copyOf(name, mapping, resource, start), start);
          }
        else if (mapping.macro !== undefined)
          this.add(bindingFinding(name, mapping, 'unchecked', 'the log does not name the resource'), start);
      }
    }
    return this;
  }

  /** Adds the findings to a report. An event that the spec rejects stays the verdict, since it is the harder evidence. */
  appliedTo<Report extends Omit<ConformanceReport, 'seconds'>>(report: Report): Report {
    const loser = this.starts.find(({ loss }) => loss !== undefined);
    if (loser !== undefined && report.result !== 'differs') {
      const message = 'The program has lost a message that the model would have delivered';
      return rejected(report, message, loser.loss as string, loser, this.firstPlace);
    }
    const all = [...this.findings.values()];
    const broken =
      report.result === 'differs' ? undefined : all.find(({ finding }) => finding.status === 'broken');
    const others = all.filter((one) => one !== broken).map(({ finding }) => finding);
    const skips = this.starts.flatMap(({ skipped }) => skipped ?? []);
    const firstSkip = skips
      .slice(0, 1)
      .map(({ first }) => `The program skipped a line, since with it ${first.replace(/\s+/g, ' ')}`);
    const notes = [...findingNotes(others), ...firstSkip, ...report.notes];
    if (broken === undefined) {
      const waived = new Set(others.flatMap(({ status, subject }) => (status === 'waived' ? subject : [])));
      const skipped = skips.reduce((sum, { count }) => sum + count, 0);
      const caveats = [
        ...(waived.size > 0 ? [`waived: ${[...waived].join('; ')}`] : []),
        ...(skipped > 0 ? [`the program skipped ${counted(skipped, 'line')} on which the spec fails`] : []),
      ];
      const message = [report.message, ...(report.result === 'conforms' ? caveats : [])].join('; ');
      return { ...report, notes, message };
    }
    const { finding, start } = broken;
    const message = `${finding.place}: the check does not cover this run, which breaks ${finding.subject}`;
    return rejected({ ...report, notes }, message, findingText(finding), start, this.firstPlace);
  }

  /**
   * Judges one ASSUME with the constants of one header. Those that it lacks come from other headers, and then from the
   * configuration. Returns undefined if the ASSUME holds.
   */
  private assume(
    { assumption, core }: AssumptionCode,
    start: LoggedStart | undefined,
    loggedIds: readonly string[],
  ): Finding | undefined {
    if ([...this.waived, ...(start?.waived ?? [])].some((key) => waives(key, assumption)))
      return assumptionFinding(assumption, 'waived');
    // Only the program can evaluate its constant operators, so its own finding comes first.
    const [, status, reason] = start?.assumptions?.find(([key]) => key === assumption.text) ?? [];
    if (status === 'broken') return assumptionFinding(assumption, status, reason);
    const logged = new Map<string, Value>();
    for (const name of assumption.constants) {
      const text =
        start?.constants.get(name) ??
        this.starts.find(({ constants }) => constants.has(name))?.constants.get(name);
      const value = text === undefined ? undefined : unlessFailing(() => parseTlaValue(text));
      if (value !== undefined) logged.set(name, value);
    }
    const spec = this.spec.withValues(logged);
    const names = spec.bound.constants.filter(({ arity }) => arity === 0).map(({ name }) => name);
    const finding = judgeAssumption(
      assumption,
      () => spec.evaluated(core),
      (name) => spec.constants[names.indexOf(name)],
    );
    const unlogged = assumption.constants.filter((name) => !logged.has(name));
    // The real set of ids may be larger than the logged one, so an ASSUME on it cannot count as broken.
    const guessed = unlogged.find((name) => loggedIds.includes(name));
    if (finding?.status === 'broken' && guessed !== undefined)
      return {
        ...finding,
        status: 'unchecked',
        reason: `${finding.reason}, but ${guessed} has only the ids in the logs`,
      };
    if (finding !== undefined || status !== 'unchecked' || unlogged.length === 0) return finding;
    return assumptionFinding(
      assumption,
      'unchecked',
      `${reason}. It holds with the values of this validation`,
    );
  }

  /**
   * Notices a global variable of which several nodes may each have their own copy. Each resource then satisfies its
   * model, but the spec has only one variable.
   */
  private copyOf(
    name: string,
    mapping: MappedParameter['mapping'],
    { models = [], replicas = [] }: ResourceDescription,
    { node }: LoggedStart,
  ): Finding | undefined {
    const { variable, arity = 0, uses, isOwnMacro } = mapping;
    const [group, ids] = replicas;
    const isLocal =
      arity === 0 && models.some((model) => ['SharedVariable', 'Channel', 'PersistentLog'].includes(model));
    if (variable === undefined || isOwnMacro === true || (ids === undefined && !isLocal)) return undefined;
    const key = `${variable} ${group}`;
    const { holders, isWritten } = this.copies.get(key) ?? { holders: new Set<unknown>(), isWritten: false };
    this.copies.set(key, { holders: holders.add(ids ?? node), isWritten: isWritten || uses.includes('w') });
    if (holders.size < 2 || !(isWritten || uses.includes('w'))) return undefined;
    return ids === undefined
      ? bindingFinding(
          name,
          mapping,
          'unchecked',
          'several nodes have the variable, and each may have its own copy',
        )
      : bindingFinding(
          name,
          mapping,
          'broken',
          `the nodes disagree on its replicas: ${[...holders].join(' and ')}`,
        );
  }

  private add(finding: Finding | undefined, start: LoggedStart | undefined): void {
    if (finding === undefined) return;
    const key = `${finding.status} ${finding.place} ${finding.subject}`;
    if (!this.findings.has(key)) this.findings.set(key, { finding, start });
  }

  /** Throws LogProblem for a waiver that names nothing, since it is probably misspelt. */
  private requireKnownWaivers(): void {
    const { assumptions, parameters } = this.assumed;
    const names = parameters.flatMap(({ name, parameter }) => [name, parameter.name]);
    const unknown = this.waived.find(
      (key) => !names.includes(key) && !assumptions.some(({ assumption }) => waives(key, assumption)),
    );
    if (unknown === undefined) return;
    const keys = [...assumptions.map(({ assumption }) => assumption.name ?? assumption.text), ...names];
    throw new LogProblem(
      'waive',
      `The spec has no ref parameter or assumption ${unknown}. ${suggestion(unknown, keys)}`,
    );
  }
}

/** The report of a run that differs for a reason outside its events. */
function rejected<Report extends Omit<ConformanceReport, 'seconds'>>(
  report: Report,
  message: string,
  cause: string,
  start: LoggedStart | undefined,
  firstPlace: LogPlace,
): Report {
  const difference = {
    process: start?.context.name ?? 'The run',
    label: '(start)',
    explained: 0,
    reasons: [{ message: cause, place: undefined, condition: undefined, choices: [] }],
  };
  return {
    ...report,
    result: 'differs',
    message,
    differences: [{ ...(start?.place ?? firstPlace), ...difference }],
  };
}

/** The resources of a parameter in the log of an earlier release, which says only whether they were on disk. */
function inferred(
  { volatile = [], stored = [] }: LoggedStart,
  name: string,
  macro: string | undefined,
): ResourceDescription[] | undefined {
  if (macro !== 'Persistent') return undefined;
  if (stored.includes(name)) return [];
  return volatile.includes(name) ? [{ kind: 'in memory', models: ['SharedVariable'] }] : undefined;
}
