/**
 * Finds a statement at which TLC could miss a hang that our checker finds.
 *
 * In the PlusCal form, a guard drops the outcomes of a mapping macro that it refuses, as if the process could choose
 * its input. The checker also lets the process wait in front of them (`M_Refused`). So this follows the values that
 * such macros yield through each section, and looks for a statement that may block depending on one.
 */
import { anyCore } from '../lower/index.ts';
import type {
  Core,
  CoreArgument,
  LoweredAlgorithm,
  LoweredArchetype,
  LoweredSpec,
  Step,
} from '../lower/index.ts';
import { coreChildren, definitionChildren } from '../lower/index.ts';
import type { Span } from '../source/index.ts';

export interface GuardedChoice {
  readonly span: Span;
  readonly macro: string;
}

/** For each name that depends on a macro's choice, that macro. `isReading` is true if it is exactly the value read. */
type Origins = Map<object, { readonly macro: string; readonly isReading: boolean }>;
type Macros = ReadonlyMap<object, string | undefined>;

/** The built-in macros that never block for good, whatever their code says. */
const alwaysReady =
  /^(Clock|(Election)?Timer|FailureDetector|MailboxLength|Crdt|(Single)?OutputChannel|FileSystem|PersistentLog)$/;
const alwaysWritable = /^(RelaxedMailbox|Nested)$/;

/** The first statement that may block for only some of the outcomes of an earlier read. */
export function guardedChoiceIn({ algorithm, operators }: LoweredSpec): GuardedChoice | undefined {
  if (algorithm === undefined || algorithm.mappingMacros.every(({ refused }) => refused === undefined))
    return undefined;
  const hasCapacities = [
    ...algorithm.globals.flatMap(({ initial }) => initial?.value ?? []),
    ...operators.flatMap(({ definition }) => definitionChildren(definition)),
  ].some((core) => anyCore(core, (node) => operatorOf(node) === 'NewBoundedMailboxes'));
  const finder = new GuardFinder(algorithm, hasCapacities);
  for (const { archetype, mappings } of algorithm.instances)
    finder.visit(
      algorithm.archetypes.find(({ name }) => name === archetype),
      mappings,
    );
  return finder.found;
}

class GuardFinder {
  found: GuardedChoice | undefined;
  private readonly algorithm: LoweredAlgorithm;
  private readonly hasCapacities: boolean;
  private readonly visited = new Set<string>();

  constructor(algorithm: LoweredAlgorithm, hasCapacities: boolean) {
    this.algorithm = algorithm;
    this.hasCapacities = hasCapacities;
  }

  visit(body: LoweredArchetype | undefined, mappings: readonly (string | undefined)[]): void {
    const key = `${body?.name} ${mappings.join()}`;
    if (body === undefined || this.visited.has(key)) return;
    this.visited.add(key);
    const macros = new Map(body.params.map((parameter, at) => [parameter, mappings[at]]));
    for (const section of body.sections) this.follow(section.body, macros, new Map(), undefined);
  }

  /** `control` is the macro whose choice decides whether the steps run. */
  private follow(
    steps: readonly Step[],
    macros: Macros,
    origins: Origins,
    control: string | undefined,
  ): void {
    const causeOf = (...cores: readonly CoreArgument[]): string | undefined =>
      control ?? originOf(cores, origins);
    const note = (name: object, macro: string | undefined, isReading = false): void => {
      if ((macro ??= origins.get(name)?.macro) !== undefined) origins.set(name, { macro, isReading });
    };
    const copy = (name: object, value: Core): void =>
      note(
        name,
        causeOf(value),
        control === undefined && !origins.has(name) && readingOf(value, origins) !== '',
      );
    const branch = (branches: readonly (readonly Step[])[], cause: string | undefined): void => {
      const copies = branches.map((each) => [each, new Map(origins)] as const);
      for (const [each, own] of copies) this.follow(each, macros, own, cause);
      for (const [, own] of copies)
        for (const [name, origin] of own) if (origins.get(name) !== origin) note(name, origin.macro);
    };
    for (const step of steps) {
      let guarded: string | undefined;
      if (step.kind === 'read' || step.kind === 'write') {
        const macro = this.algorithm.mappingMacros.find(({ name }) => name === macros.get(step.parameter));
        const cause = causeOf(...step.indices) ?? origins.get(step.parameter)?.macro;
        if (macro !== undefined && this.mayBlock(macro.name, step.kind, macro[step.kind])) guarded = cause;
        if (step.kind === 'read')
          note(step.temporary, cause ?? (macro?.refused && macro.name), cause === undefined);
        else if (macro?.refused === undefined) note(step.parameter, cause ?? causeOf(step.value));
      } else if (step.kind === 'await') guarded = control ?? this.refusedBy(step.condition, origins);
      else if (step.kind === 'choose') guarded = causeOf(step.set);
      else if (step.kind === 'evaluate') copy(step.temporary, step.value);
      else if (step.kind === 'set') copy(step.target, step.value);
      else if (step.kind === 'bind') copy(step.symbol, step.value);
      else if (step.kind === 'if') branch([step.then, step.else], causeOf(step.condition));
      else if (step.kind === 'either') branch(step.branches, control);
      else if (step.kind === 'call')
        this.visit(
          this.algorithm.procedures.find(({ name }) => name === step.procedure),
          step.args.map((each) => (each.kind === 'reference' ? macros.get(each.parameter) : undefined)),
        );
      if (guarded !== undefined) this.found ??= { span: step.span, macro: guarded };
      if ('body' in step) this.follow(step.body, macros, origins, control);
    }
  }

  private mayBlock(macro: string, kind: 'read' | 'write', body: readonly Step[]): boolean {
    if (body[0]?.span.source.name === 'Resources.tla') {
      if (alwaysReady.test(macro) || (kind === 'write' && alwaysWritable.test(macro))) return false;
      if (kind === 'write' && macro === 'TcpMailbox') return this.hasCapacities;
    }
    return body.some((step) => step.kind !== 'yield');
  }

  /** A condition refuses nothing if it only waits for a timer, or for a time or a length to be reached. */
  private refusedBy(condition: CoreArgument, origins: Origins): string | undefined {
    const operator = operatorOf(condition);
    const operands = coreChildren(condition);
    if (readingOf(condition, origins).endsWith('Timer')) return undefined;
    if (operator === '/\\' || operator === '\\/')
      return operands.map((each) => this.refusedBy(each, origins)).find((macro) => macro !== undefined);
    const [larger, ...rest] = /^>=?$/.test(operator)
      ? operands
      : /^<=?$/.test(operator)
        ? operands.toReversed()
        : [];
    const isGrowing = larger !== undefined && /^(Clock|MailboxLength)$/.test(readingOf(larger, origins));
    return originOf(isGrowing ? rest : [condition], origins);
  }
}

function operatorOf(core: CoreArgument): string {
  if (core.kind === 'apply') return core.operator.name;
  return 'operator' in core && typeof core.operator === 'string' ? core.operator : '';
}

function nameOf(core: CoreArgument): object {
  return core.kind === 'name' ? core.symbol : core.kind === 'temporary' ? core.temporary : core;
}

/** The macro that gave exactly this value, or ''. */
function readingOf(core: CoreArgument, origins: Origins): string {
  const origin = origins.get(nameOf(core));
  return origin?.isReading === true ? origin.macro : '';
}

function originOf(cores: readonly CoreArgument[], origins: Origins): string | undefined {
  let macro: string | undefined;
  for (const core of cores)
    anyCore(core, (node) => (macro ??= origins.get(nameOf(node))?.macro) !== undefined);
  return macro;
}
