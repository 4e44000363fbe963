import type { FindModule, Module, PhaseResult } from '../../compiler/internals.ts';
import { Source, commonJsOf, compile, hasErrors, parseModule } from '../../compiler/internals.ts';
import * as generated from '../../runtime/generated.ts';
import type { MPCalArchetype } from '../../runtime/kernel/index.ts';
import type { TlaTuple, Value } from '../../runtime/tla/index.ts';
import { checkModel } from '../check.ts';
import { CheckerError } from '../errors.ts';
import { awaitsCrash } from '../model/index.ts';
import { SpecProblem, prepareModel } from '../prepare.ts';
import { renderTrace } from '../trace/index.ts';
import { areAllFaults, movesFrom } from '../trace/moves.ts';
import type { ProbeDescription, ProbeVariant } from './probe-spec.ts';
import { probeSpec } from './probe-spec.ts';

/** A state in which no node can take a step. */
export interface ProbeOutcome {
  /** The label of each node, or `Done`, and the number and the result of each step that it remembers. */
  readonly nodes: readonly { readonly label: string; readonly history: Value }[];
  readonly outside: Value;
}

/** Its methods throw a SpecProblem if the description does not compile. */
export class Probe {
  private readonly description: ProbeDescription;
  private readonly home: Module | undefined;
  private readonly findModule: FindModule;
  private readonly compiled = new Map<boolean, readonly MPCalArchetype[]>();

  /** @param spec The spec that defines the macro, unless that is in `Resources`. */
  constructor(
    description: ProbeDescription,
    spec?: { readonly source: Source; readonly findModule: FindModule },
  ) {
    this.description = description;
    this.home = spec && valueOf(parseModule(spec.source));
    this.findModule = spec?.findModule ?? (() => undefined);
  }

  /** The compiled archetype of each node. */
  archetypes(isInMap: boolean): readonly MPCalArchetype[] {
    const known = this.compiled.get(isInMap);
    if (known !== undefined) return known;
    const options = { fileName: 'Probe.ts', findModule: this.findModule, checksSyntax: false };
    const { typescript } = valueOf(compile(this.source(isInMap), options));
    const exports: Record<string, MPCalArchetype> = {};
    new Function('exports', 'require', commonJsOf(typescript))(exports, () => generated);
    const count = 1 + (this.description.peers?.length ?? 0);
    const found = Array.from({ length: count }, (_, index) => exports[`ANode${index + 1}`] as MPCalArchetype);
    this.compiled.set(isInMap, found);
    return found;
  }

  /** The outcomes that `check --restarts 1` explores if node 1 may crash. */
  async outcomes({ stores, isInMap, rollsBack }: ProbeVariant): Promise<readonly ProbeOutcome[]> {
    const { macro, isDurable = false, constants = [] } = this.description;
    const durable = [
      ...(stores === 'archetype' ? ['ANode1'] : []),
      ...(stores === 'nothing' ? [] : ['history1']),
      ...(isDurable ? ['resource'] : []),
    ];
    const prepared = valueOf(
      prepareModel({
        source: this.source(isInMap),
        findModule: this.findModule,
        config: undefined,
        constants,
        deadlock: false,
        restarts: 1,
        assumptions: { restarts: { durable, nodes: '{}', mayCrash: '{1}', rollback: rollsBack } },
      }),
    );
    const { report, graph } = await checkModel(prepared, { keepGraph: true });
    if (report.result !== 'ok' || graph === undefined) {
      const trace = report.trace === undefined ? '' : `\n\n${renderTrace(report.trace)}`;
      throw new CheckerError(
        'MODEL_UNUSABLE',
        `The steps cannot be checked with ${macro}. ${report.message}${trace}`,
      );
    }
    const { model } = prepared;
    const evaluate = model.traceExpression('ProbeOutcome');
    return Array.from({ length: graph.stateCount }, (_, id) => graph.stateAt(id))
      .filter((state) => !awaitsCrash(model, state) && areAllFaults(model, movesFrom(model, state)))
      .map((state) => outcomeIn(evaluate(state, state)));
  }

  private source(isInMap: boolean): Source {
    return new Source('Probe.tla', probeSpec(this.description, isInMap, this.home));
  }
}

function outcomeIn(value: Value): ProbeOutcome {
  const [nodes, outside] = value as TlaTuple;
  return {
    nodes: [...(nodes as TlaTuple)].map((node) => {
      const [label, history] = node as TlaTuple;
      return { label: label as string, history: history as Value };
    }),
    outside: outside as Value,
  };
}

function valueOf<T>({ value, diagnostics }: PhaseResult<T | undefined>): T {
  if (value !== undefined && !hasErrors(diagnostics)) return value;
  throw new SpecProblem(diagnostics.filter(({ severity }) => severity === 'error'));
}
