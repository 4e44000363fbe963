/** Asks the checker about a system. */
import { checkModel } from '../../checker/index.ts';
import type { CheckReport, PreparedModel } from '../../checker/index.ts';
import { awaitsCrash, ownStepCount, StepFailure } from '../../checker/model/index.ts';
import type { State } from '../../checker/model/index.ts';
import { applyFunction, toTlaString } from '../../runtime/tla/index.ts';
import { expectReplay, prepared } from '../checker/reduction/compare.ts';
import { idsText, specText, twinsText } from './spec-text.ts';
import type { System } from './system.ts';

/** Expressions of the spec, each with the value that a run has shown. */
export type Facts = readonly (readonly [expression: string, value: string])[];

const mostStates = 1500;

export function factsText(facts: Facts): string {
  return facts.map(([expression, value]) => `${expression} = ${value}`).join(' /\\ ');
}

export class SystemModel {
  /** `fails` means that an assertion or an expression does. */
  readonly extent: 'whole' | 'fails' | 'too large';
  private readonly system: System;
  private readonly safety: PreparedModel;
  /** The states that only a crash can change. */
  private readonly resting: State[] = [];
  private readonly answers = new Map<string, boolean>();

  constructor(system: System) {
    this.system = system;
    this.safety = this.prepare(this.claims);
    this.extent = this.explore();
  }

  /** A deadlock would hide most violations of the invariant from the comparison of verdicts. */
  get checksDeadlock(): boolean {
    return this.system.forbidden.length === 0;
  }

  async verdict(): Promise<CheckReport> {
    return (await checkModel(this.safety)).report;
  }

  /** Also expects that each counterexample replays. */
  async reducedVerdicts(): Promise<readonly CheckReport[]> {
    const models = [this.safety];
    if (this.system.processes.some(({ hasTwin }) => hasTwin))
      models.push(
        this.prepare(`${this.claims} SYMMETRY Swaps`, 'Swaps == Permutations(Twins)', '{one, two}'),
      );
    const reports: CheckReport[] = [];
    for (const model of models) {
      const { report } = await checkModel(model, { reduce: true });
      expectReplay(model, report);
      reports.push(report);
    }
    return reports;
  }

  /** Notes the ends that a resting state shows, which spares `mayEndWith` a check. Call it before any search. */
  lookUp(ends: readonly Facts[]): void {
    const expressions = [...new Set(ends.flat().map(([expression]) => expression))];
    const evaluate = this.safety.model.traceExpression(`<<${expressions.join(', ')}>>`);
    const rows = this.resting
      .map((state) => evaluate(state, state))
      .map((tuple) => expressions.map((_, place) => toTlaString(applyFunction(tuple, place + 1))));
    for (const facts of ends)
      if (
        rows.some((row) =>
          facts.every(([expression, value]) => row[expressions.indexOf(expression)] === value),
        )
      )
        this.answers.set(factsText(facts), true);
  }

  /** False if the checker proves that the facts cannot hold for ever under fairness. */
  async mayEndWith(facts: Facts): Promise<boolean> {
    const text = factsText(facts);
    if (!this.answers.has(text)) {
      const { report } = await checkModel(
        this.prepare('PROPERTY Leaves CHECK_DEADLOCK FALSE', `Leaves == []<>~(${text})`),
      );
      if (report.result !== 'ok' && report.result !== 'property') throw new Error(report.message);
      this.answers.set(text, report.result === 'property');
    }
    return this.answers.get(text) as boolean;
  }

  /** True if the checker promises, without a doubt, that all processes end unless a clock does first. */
  async promisesEnd(clock: string): Promise<boolean> {
    const allDone = String.raw`\A p \in ${idsText(this.system.processes)} : pc[p] = "Done"`;
    const property = String.raw`Ends == <>[]((${allDone}) \/ TimeIsUp(${clock}))`;
    const { report } = await checkModel(this.prepare('PROPERTY Ends CHECK_DEADLOCK FALSE', property));
    return report.result === 'ok' && !report.notes.some((note) => note.includes('TimeIsUp'));
  }

  private get claims(): string {
    return `INVARIANT Inv CHECK_DEADLOCK ${this.checksDeadlock ? 'TRUE' : 'FALSE'}`;
  }

  private prepare(claims: string, definitions = '', twins = twinsText(this.system)): PreparedModel {
    const { nodes, processes, restarts } = this.system;
    const groups = nodes.map((node) => idsText(processes.filter((one) => one.node === node))).filter(Boolean);
    return prepared({
      spec: specText(this.system, definitions),
      config: `SPECIFICATION Spec CONSTANTS Twins = ${twins} Origin = 0 Unit = 1 Latest = 2 Pause = 0 ${claims}`,
      ...(restarts > 0 && {
        restarts,
        durable: processes.filter(({ life }) => life !== 'volatile').map(({ id }) => `A${id}`),
        assumptions: { restarts: { nodes: `{${groups.join(', ')}}` } },
      }),
    });
  }

  private explore(): SystemModel['extent'] {
    const { model } = this.safety;
    const [states, print, ownSteps] = [new Map<string, State>(), { low: 0, high: 0 }, ownStepCount(model)];
    const visit = (state: State): string => {
      model.fingerprint(state, print);
      const key = `${print.low} ${print.high}`;
      if (!states.has(key)) states.set(key, state.slice());
      return key;
    };
    model.initialStates(visit);
    try {
      for (const [key, state] of states) {
        if (states.size > mostStates) return 'too large';
        let rests = !awaitsCrash(model, state);
        model.successors(state, (next, step) => {
          if (visit(next) !== key && step < ownSteps) rests = false;
        });
        if (rests) this.resting.push(state);
      }
    } catch (error) {
      if (error instanceof StepFailure) return 'fails';
      throw error;
    }
    return 'whole';
  }
}
