import { isReadOnly } from '../protocol/operations.ts';
import type { Once, Operation, Result } from '../protocol/operations.ts';
import type { Answer, Failure, Request } from '../protocol/requests.ts';
import { requireAnswer } from './failures.ts';

/** Sends operations as batches and queries. */
export class Executor {
  private readonly submit: (request: Request) => Promise<Answer | Failure>;

  constructor(submit: (request: Request) => Promise<Answer | Failure>) {
    this.submit = submit;
  }

  async execute(operation: Operation, once?: Once): Promise<Result> {
    const request: Request = {
      type: once === undefined && isReadOnly(operation) ? 'query' : 'batch',
      key: '',
      ops: [operation],
      once,
    };
    return requireAnswer(request, await this.submit(request)).results[0] as Result;
  }
}
