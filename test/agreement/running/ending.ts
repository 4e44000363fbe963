/** Describes the end of a run in the terms of its spec. */
import * as rt from '../../../runtime/index.ts';
import { requestsOf } from '../grammar/kinds.ts';
import { localText } from '../grammar/spec-text.ts';
import { processOf } from '../grammar/system.ts';
import type { System, Variable } from '../grammar/system.ts';
import type { Call } from './callers.ts';
import type { Standing } from './host.ts';

const tla = String.raw;

const textOf = (data: unknown): string => rt.toTlaString(rt.toValue(data as rt.Plain));

/** Expressions of the spec, each with the values that it keeps to from some time on. */
export class Facts {
  readonly values = new Map<string, Set<string>>();

  add(expression: string, value: string): void {
    this.values.set(expression, (this.values.get(expression) ?? new Set<string>()).add(value));
  }

  /** A state predicate. */
  get text(): string {
    const conjuncts = [...this.values].map(([expression, values]) => {
      const list = [...values].sort().join(', ');
      return values.size === 1 ? `${expression} = ${list}` : tla`${expression} \in {${list}}`;
    });
    return conjuncts.sort().join(tla` /\ `) || 'TRUE';
  }
}

export class Ending {
  readonly facts = new Facts();
  /** Formulas that the host knows to hold in every state of the run. */
  readonly limits: string[] = [];
  /** The live processes that have not finished, with their last places. */
  readonly unfinished = new Map<number, Standing>();
  /** The processes that still take steps. */
  readonly busy = new Set<number>();
  private readonly system: System;

  constructor(system: System) {
    this.system = system;
  }

  get kind(): 'done' | 'stuck' | 'busy' {
    if (this.busy.size > 0) return 'busy';
    return this.unfinished.size > 0 ? 'stuck' : 'done';
  }

  addStanding(self: number, standing: Standing): void {
    const { label, variables } = standing;
    const process = processOf(this.system, self);
    this.facts.add(`pc[${self}]`, `"${label}"`);
    for (const local of 'ab')
      this.facts.add(localText(process, local, self), textOf(variables[`${local}${process.id}`]));
    if (label === 'Done') this.unfinished.delete(self);
    else this.unfinished.set(self, standing);
  }

  addOutputs(place: string, outputs: readonly rt.Plain[]): void {
    this.facts.add(place, textOf(outputs));
    this.limits.push(`Len(${place}) <= ${outputs.length}`);
  }

  addCalls(variable: Variable, place: string, calls: readonly Call[]): void {
    for (const request of requestsOf(variable)) {
      const lost = calls.filter(
        (call) => call.request === request && call.reply === undefined && call.isSettled,
      );
      const isLost = tla`${place}.calls[c.id].status = "lost" /\ c.request = ${textOf(request)}`;
      this.limits.push(tla`Cardinality({c \in CallsSoFar(${place}) : ${isLost}}) <= ${lost.length}`);
    }
    // The model may count an answer to a caller that has left.
    if (calls.some(({ givesUp, reply }) => givesUp && reply === undefined)) return;
    const answered = calls.filter(({ reply }) => reply !== undefined);
    const pairs = new Set(answered.map(({ request, reply }) => [request, reply]));
    this.facts.add(`Cardinality(AnsweredCalls(${place}))`, `${answered.length}`);
    this.facts.add(tla`{<<c.request, c.reply>> : c \in AnsweredCalls(${place})}`, textOf(pairs));
  }

  /** Ignores a resource that does not show its value. */
  addValue({ kind, form }: Variable, place: string, resource: rt.Resource): void {
    if (!['SharedVariable', 'Persistent', 'Replicated', 'Crdt'].includes(kind) || form === 'table') return;
    const expression = kind === 'Crdt' ? `CrdtValue(${place})` : place;
    // Each copy has a fact of its own, because they must all agree with the model.
    const value = rt.toTlaString((resource as rt.Crdt).value);
    const differs = this.facts.values.get(expression)?.has(value) === false;
    this.facts.add(differs ? `(${expression})` : expression, value);
  }
}
