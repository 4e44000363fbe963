/** The facts about a spec's archetypes that several rules need. */
import { coreNodes, stepExpressions, stepsWithin } from '../../../compiler/internals.ts';
import type { LoweredArchetype, Span, Step } from '../../../compiler/internals.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import type { ModelProcess } from '../../model/index.ts';
import { programParameters } from '../../model/plan/program-plan.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { placeOf, placeText, stepName } from '../../trace/index.ts';

/** A read or a write of a `ref` parameter, in an archetype or in a procedure. */
export interface Access {
  readonly symbol: object;
  readonly isWrite: boolean;
  readonly span: Span;
}

export class CheckedProgram {
  readonly model: ExecutableModel;
  /** The `ref` arguments of all instances that run, with the resources that a node binds to them. */
  readonly parameters: readonly ProgramParameter[];
  /** For each argument, its parameter and the parameters of the procedures that it is passed on to. */
  private readonly symbols: ReadonlyMap<ProgramParameter, ReadonlySet<object>>;

  constructor(model: ExecutableModel) {
    const { spec, lowered } = model;
    this.model = model;
    this.parameters = programParameters(spec.bound.spec, spec.layout, lowered.settings);
    this.symbols = new Map(this.parameters.map((one) => [one, this.symbolsOf(one)]));
  }

  /** The numbers of the processes that a declaration starts. */
  processesOf(declaration: number): readonly number[] {
    const { places } = this.model.parts.population;
    return places.flatMap((place, process) => (place.declaration === declaration ? [process] : []));
  }

  /** Such as `Worker(1)`. */
  processName(process: number): string {
    const { name, self } = this.model.processes[process] as ModelProcess;
    return stepName({ process: name, self });
  }

  /** The archetype of a declaration, and the procedures that it can call. */
  bodiesOf(declaration: number): readonly LoweredArchetype[] {
    const { declarations, procedures } = this.model.spec.layout;
    const bodies = new Set([declarations[declaration]?.body as LoweredArchetype]);
    // Iterating over a Set also visits the elements added on the way.
    for (const body of bodies)
      for (const step of allStepsOf(body))
        for (const procedure of procedures)
          if (step.kind === 'call' && step.procedure === procedure.name) bodies.add(procedure);
    return [...bodies];
  }

  /** The arguments of a declaration that an access may reach. A procedure may be called with several. */
  targetsOf({ symbol }: Pick<Access, 'symbol'>, declaration: number): readonly ProgramParameter[] {
    return this.parameters.filter(
      (one) => one.declaration === declaration && this.symbols.get(one)?.has(symbol) === true,
    );
  }

  /** The processes that write the global variable of an argument. None if each process has its own variable or element. */
  writersOf({ mapping }: ProgramParameter): readonly number[] {
    if (mapping.variable === undefined || mapping.isOwnElement === true) return [];
    const writing = this.parameters.filter(
      (other) => other.mapping.variable === mapping.variable && other.mapping.uses.includes('w'),
    );
    return [...new Set(writing.flatMap(({ declaration }) => this.processesOf(declaration)))];
  }

  private symbolsOf({ parameter, declaration }: ProgramParameter): ReadonlySet<object> {
    const bodies = this.bodiesOf(declaration);
    const calls = bodies.flatMap(allStepsOf).filter((step) => step.kind === 'call');
    const symbols = new Set<object>([parameter]);
    for (const symbol of symbols)
      for (const { procedure, args } of calls) {
        const params = bodies.find(({ name }) => name === procedure)?.params ?? [];
        for (const [position, argument] of args.entries())
          if (argument.kind === 'reference' && argument.parameter === symbol)
            symbols.add(params[position] as object);
      }
    return symbols;
  }
}

export function allStepsOf({ sections }: Pick<LoweredArchetype, 'sections'>): readonly Step[] {
  return sections.flatMap(({ body }) => stepsWithin(body));
}

/** The accesses of one statement, without those of the statements inside it. */
export function accessesOf(step: Step): readonly Access[] {
  const accesses = coreNodes(stepExpressions(step)).flatMap((node): Access[] =>
    node.kind === 'nestedRead' ? [{ symbol: node.parameter, isWrite: false, span: node.span }] : [],
  );
  if (step.kind === 'read' || step.kind === 'write')
    accesses.push({ symbol: step.parameter, isWrite: step.kind === 'write', span: step.span });
  return accesses;
}

/** Such as `pay.tla:12:5`. */
export function placeTextOf(span: Span): string {
  return placeText(placeOf(span));
}
