import { toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { checkModel, traceExpressions } from '../check.ts';
import type { CheckOptions } from '../check-options.ts';
import { counted } from '../conformance/index.ts';
import { SpecIndex, drawTrace, packDiagram } from '../diagram/index.ts';
import { hostSurroundings } from '../host.ts';
import { ExpressionProblem, readsStatistics } from '../model/index.ts';
import type { BuiltModel, State } from '../model/index.ts';
import { SpecProblem, prepareModel } from '../prepare.ts';
import type { PreparedModel, SpecTexts } from '../prepared-model.ts';
import { explain } from '../report/explain.ts';
import { explainedVerdict } from '../report/explanation-text.ts';
import { replayReport } from '../report/replay-report.ts';
import { findingOf } from '../report/report.ts';
import { checkedText } from '../report/checked.ts';
import type { CheckReport } from '../report/report.ts';
import { readTrace, replay, traceOf } from '../trace/index.ts';
import type { Path, TraceExpression } from '../trace/index.ts';
import { Confinement } from './confinement.ts';
import { continuationOf } from './continuation.ts';
import { graphOf } from './graph.ts';
import type { Answers, Finding, Route, SessionReply, SessionRequest } from './protocol.ts';
import { StepLister } from './steps.ts';
import { Walker, pathThrough, routeTo } from './walker.ts';
import type { Position } from './walker.ts';

type Send = (reply: SessionReply) => void;

const mostPrintedLines = 100;

/**
 * Returns the function that receives the view's requests. They are answered in order, through `send`. The first request
 * compiles the spec. Every error becomes a reply.
 */
export function startSession(
  texts: SpecTexts,
  send: Send,
  options: Pick<CheckOptions, 'spill'> = {},
): (request: SessionRequest) => void {
  let session: Session | undefined;
  let latest = Promise.resolve();
  const failed = (error: unknown): void => send({ kind: 'failed', message: problemText(error) });
  return (request) => {
    latest = latest
      .then(() => (session ??= new Session(texts, send, options)).answer(request))
      .then(send, failed);
  };
}

function problemText(error: unknown): string {
  if (!(error instanceof ExpressionProblem)) return error instanceof Error ? error.message : String(error);
  const lines = error.diagnostics.map(({ message, hint = '' }) => `  ${message} ${hint}`.trimEnd());
  return ['The expression is invalid:', ...lines].join('\n');
}

class Session {
  private readonly send: Send;
  private readonly options: CheckOptions;
  private readonly confinement: Confinement;
  private readonly prepared: PreparedModel;
  private readonly model: BuiltModel;
  private readonly index: SpecIndex;
  private readonly lister: StepLister;
  private readonly expressions = new Map<string, TraceExpression>();
  private readonly alias: readonly TraceExpression[];
  private readonly falseAssumption: string | undefined;
  private walker: Walker;

  constructor(texts: SpecTexts, send: Send, options: CheckOptions) {
    this.send = send;
    this.options = options;
    this.confinement = new Confinement(texts.surroundings ?? hostSurroundings());
    const { value, diagnostics } = prepareModel({ ...texts, surroundings: this.confinement });
    if (value === undefined)
      throw new SpecProblem(diagnostics.filter(({ severity }) => severity === 'error'));
    const { model, config, recipe } = value;
    const { source, modules } = recipe.spec;
    this.prepared = value;
    this.model = model;
    this.index = new SpecIndex(model.spec.bound.spec, [source, ...modules.map(([, text]) => text)]);
    this.lister = new StepLister(model, this.index);
    this.alias = traceExpressions(model, config, []);
    this.walker = new Walker(model);
    // Assumptions may set registers that the steps read.
    const assumption = this.walker.leaving(undefined, () => model.violatedAssumption());
    this.falseAssumption = assumption && findingOf(model, { kind: 'assumption', ...assumption }).message;
  }

  async answer(request: SessionRequest): Promise<SessionReply> {
    const { model, walker, lister } = this;
    switch (request.kind) {
      case 'open':
        return { kind: 'opened', name: model.name, sources: this.index.sources };
      case 'trace':
        return this.trace(request);
      case 'steps':
        return {
          kind: 'listed',
          ...lister.list(walker, this.positionsOf(request.path).at(-1), request.most),
        };
      case 'check':
        return { kind: 'checked', finding: await this.check(request.path) };
      case 'replay':
        return { kind: 'checked', finding: this.replay(request.trace) };
      case 'graph': {
        const position = this.positionsOf(request.path).at(-1);
        return { kind: 'drawn', graph: graphOf(walker, position, (step) => lister.nameOf(step)) };
      }
      default:
        throw new Error('The session does not know this request.');
    }
  }

  private positionsOf(route: Route): readonly Position[] {
    if (this.falseAssumption !== undefined) throw new Error(this.falseAssumption);
    const positions = this.walker.follow(route);
    if (positions.length < route.length) throw new Error('The path does not fit the spec. Start again.');
    return positions;
  }

  private expression(text: string): TraceExpression {
    const { model, confinement } = this;
    const known = this.expressions.get(text);
    if (known !== undefined) return known;
    const evaluate = confinement.sealed(() => model.traceExpression(text));
    const forced = (before: State, after: State): Value => {
      const value = evaluate(before, after);
      // A lazy value may fail only when it is printed.
      toTlaString(value);
      return value;
    };
    const expression: TraceExpression = {
      name: text,
      evaluate: (before, after) => confinement.sealed(() => forced(before, after)),
    };
    this.expressions.set(text, expression);
    return expression;
  }

  private trace({ path: route, expressions, finding }: SessionRequest & { kind: 'trace' }): Answers['trace'] {
    const { model, walker } = this;
    const positions = walker.follow(route);
    const shown = [...this.alias, ...expressions.map((text) => this.expression(text))];
    const path = { ...pathThrough(positions), end: finding?.end };
    const trace = traceOf(model, path, { result: 'walk', violated: undefined }, shown);
    const problem = finding?.result === 'incomplete' ? undefined : finding?.verdict;
    // Printing may evaluate the lazy parts of an expression's value again.
    const diagram = this.confinement.sealed(() => drawTrace(trace, problem, this.index));
    const problems = this.problemsOn(positions);
    const boxes = diagram.boxes.map((box, at) => ({ ...box, problem: box.problem ?? problems[at] }));
    const last = path.states.length - 1;
    const same = path.states.findIndex((state) => state.join() === path.states[last]?.join());
    const loop = diagram.loop ?? (same < last ? { from: last, to: same } : undefined);
    const ids = positions.map((position) => walker.idOf(position));
    return {
      kind: 'traced',
      path: routeTo(positions.at(-1)),
      diagram: packDiagram({ ...diagram, boxes, loop }),
      ids,
    };
  }

  /** An explanation compiles the spec again, so only the first violation gets one. */
  private problemsOn(positions: readonly Position[]): readonly (string | undefined)[] {
    const violations = positions.map((position) => this.walker.violationAt(position));
    const first = violations.findIndex((violation) => violation !== undefined);
    return violations.map((violation, at) => {
      if (violation === undefined || at > first) return violation?.message;
      const path = pathThrough(positions.slice(0, at + 1));
      return explainedVerdict(
        violation.message,
        explain(this.prepared, { ...violation, place: undefined, path }),
      );
    });
  }

  private async check(route: Route): Promise<Finding> {
    const { model, walker, prepared } = this;
    const positions = route.length === 0 ? [] : this.positionsOf(route);
    const start = positions.at(-1);
    const constraint = start && walker.excludedBy(start);
    if (constraint !== undefined)
      throw new Error(
        `Nothing was checked: the constraint ${constraint} excludes this state. Select an earlier one.`,
      );
    const searched =
      start && walker.leaving(start, () => continuationOf(model, pathThrough(positions).states));
    const printed: string[] = [];
    this.walker = new Walker(model);
    const { report } = await checkModel(
      { ...prepared, model: searched ?? model },
      {
        ...this.options,
        onPrint: (line) => {
          if (printed.length < mostPrintedLines) printed.push(`Printed: ${line}`);
          else printed[mostPrintedLines] = 'Further output is not shown.';
        },
        onProgress: ({ distinct, depth }) => this.send({ kind: 'progress', distinct, depth }),
      },
    );
    const isPartial = start !== undefined;
    const scope = isPartial ? ` from state ${route.length} on` : '';
    const notes = [
      `${counted(report.distinct, 'distinct state')}${scope}, depth ${report.depth}`,
      ...(isPartial && readsStatistics(model) ? ['TLCGet counted levels and states from that state.'] : []),
      ...report.notes,
      ...printed,
    ];
    const verdict = report.result === 'ok' ? report.message + scope : report.message;
    const message = [
      verdict,
      ...(report.checked === undefined ? [] : [checkedText(report.checked)]),
      ...(report.assumptions?.length ? [`Assumed: ${report.assumptions.join('; ')}`] : []),
    ].join('\n');
    const path =
      report.path && joined(pathThrough(this.walker.follow(route.slice(0, -1))), start?.step, report.path);
    return this.findingOf({ ...report, message, notes, path });
  }

  private replay(text: string): Finding {
    const recorded = readTrace(text);
    const outcome = replay(this.model, recorded);
    const replayed = replayReport(this.model, recorded, outcome, []);
    if (replayed.kind === 'reproduced') return this.findingOf(replayed.report);
    const path = outcome.kind === 'harmless' ? this.walker.routeOf(outcome.path) : undefined;
    return {
      result: 'incomplete',
      verdict: replayed.message,
      notes: [checkedText(replayed.checked)],
      path,
      end: undefined,
    };
  }

  private findingOf(report: CheckReport): Finding {
    const { result, message, notes, path } = report;
    const verdict = explainedVerdict(message, explain(this.prepared, report));
    const route = path === undefined || path.states.length === 0 ? undefined : this.walker.routeOf(path);
    if (route === undefined || route.length === path?.states.length)
      return { result, verdict, notes, path: route, end: path?.end, closedPath: path && this.closed(path) };
    const cut = `The steps after state ${route.length} cannot be taken again. Run mpcal-ts check to see them.`;
    return { result, verdict, notes: [...notes, cut], path: route, end: undefined };
  }

  private closed({ states, steps, end }: Path): Route | undefined {
    if (end?.kind !== 'lasso') return undefined;
    return this.walker.routeOf({
      states: [...states, end.reached ?? (states[end.backTo] as State)],
      steps: [...steps, end.step],
    });
  }
}

/** `step` leads from the last state of `prefix` to the first of `rest`. */
function joined(prefix: Path, step: number | undefined, rest: Path): Path {
  const { length } = prefix.states;
  if (length === 0 || step === undefined) return rest;
  const end = rest.end?.kind === 'lasso' ? { ...rest.end, backTo: rest.end.backTo + length } : rest.end;
  return { states: [...prefix.states, ...rest.states], steps: [...prefix.steps, step, ...rest.steps], end };
}
