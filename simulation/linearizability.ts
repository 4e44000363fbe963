import { inspect, isDeepStrictEqual } from 'node:util';
import { serialize } from 'node:v8';
import { SimulationError } from './errors.ts';

/** The sequential object that a system claims to be. States must be plain data, and `step` must not change them. */
export interface SequentialModel<State, Request, Answer> {
  readonly initial: State;
  step(state: State, request: Request): readonly [answer: Answer, next: State];
}

interface Operation<Request, Answer> {
  readonly request: Request;
  readonly began: number;
  /** `Infinity` without an answer. */
  ended: number;
  answer?: Answer;
}

/** A point of the search. Each operation before `next` has taken effect, except the `skipped` ones. */
interface Position<State> {
  readonly state: State;
  readonly next: number;
  readonly skipped: readonly number[];
}

/** The requests of concurrent callers, with their answers. It needs no clock, so it also serves for real runs. */
export class History<Request, Answer> {
  /** In the order in which they began. */
  private readonly operations: Operation<Request, Answer>[] = [];
  private events = 0;

  /** Makes a request through `perform`. One that rejects or is never answered may take effect at any later time, or never. */
  async record(request: Request, perform: () => PromiseLike<Answer>): Promise<Answer> {
    const operation: Operation<Request, Answer> = { request, began: (this.events += 1), ended: Infinity };
    this.operations.push(operation);
    const answer = await perform();
    Object.assign(operation, { answer, ended: (this.events += 1) });
    return answer;
  }

  /**
   * Throws NOT_LINEARIZABLE unless some sequential order explains all answers. Each request must take effect between its
   * start and its answer (Wing and Gong, "Testing and Verifying Concurrent Objects", 1993).
   */
  assertLinearizable<State>(model: SequentialModel<State, Request, Answer>): void {
    const seen = new Set<string>();
    const positions: Position<State>[] = [{ state: model.initial, next: 0, skipped: [] }];
    let furthest = 0;
    for (let position = positions.pop(); position !== undefined; position = positions.pop()) {
      const { candidates, firstEnd } = this.candidatesAt(position);
      if (firstEnd === Infinity) return;
      furthest = Math.max(furthest, firstEnd);
      for (const index of candidates.toReversed()) {
        const { request, answer, ended } = this.operations[index] as Operation<Request, Answer>;
        const [expected, state] = model.step(position.state, request);
        // An unanswered request that changes nothing may as well never happen.
        if (
          ended < Infinity ? !isDeepStrictEqual(answer, expected) : isDeepStrictEqual(state, position.state)
        )
          continue;
        const next = Math.max(position.next, index + 1);
        const successor = {
          state,
          next,
          skipped: candidates.filter((other) => other !== index && other < next),
        };
        const key = serialize(successor).toString('latin1');
        if (!seen.has(key)) positions.push(successor);
        seen.add(key);
      }
    }
    throw new SimulationError('NOT_LINEARIZABLE', this.explain(furthest));
  }

  /** The open operations that began before the first of them was answered. */
  private candidatesAt({ next, skipped }: Position<unknown>): { candidates: number[]; firstEnd: number } {
    const candidates = [...skipped];
    let firstEnd = Math.min(...skipped.map((index) => this.operations[index]?.ended ?? Infinity));
    for (let index = next; (this.operations[index]?.began ?? Infinity) < firstEnd; index += 1) {
      candidates.push(index);
      firstEnd = Math.min(firstEnd, this.operations[index]?.ended ?? Infinity);
    }
    return { candidates, firstEnd };
  }

  /** @param end The first answer that no order explains. */
  private explain(end: number): string {
    const text = (value: unknown): string =>
      inspect(value, { breakLength: Infinity, compact: true, depth: 4 });
    const line = ({ request, answer, began, ended }: Operation<Request, Answer>): string =>
      `  ${began}..${ended < Infinity ? ended : ''}  ${text(request)} -> ${ended < Infinity ? text(answer) : 'no answer'}`;
    const before = this.operations.filter(({ began, ended }) => began < end && ended !== end);
    return [
      'The history is not linearizable. No order of the requests explains this answer:',
      ...this.operations.filter(({ ended }) => ended === end).map(line),
      ...(before.length === 0
        ? []
        : ['The last requests that began before it ended:', ...before.slice(-8).map(line)]),
    ].join('\n');
  }
}
