import { Source } from '../../../compiler/index.ts';
import type { SpecTexts } from '../../../checker/index.ts';
import { unpackDiagram } from '../../../checker/diagram/packing.ts';
import type { Diagram } from '../../../checker/diagram/index.ts';
import { startSession } from '../../../checker/session/index.ts';
import type {
  Answers,
  Finding,
  Route,
  SessionReply,
  SessionRequest,
} from '../../../checker/session/index.ts';

/** Talks to a session as the view does, through JSON. */
export class Client {
  private readonly answer: (request: SessionRequest) => void;
  private receive: (reply: SessionReply) => void = () => undefined;

  constructor(texts: SpecTexts) {
    this.answer = startSession(texts, (reply) =>
      this.receive(JSON.parse(JSON.stringify(reply)) as SessionReply),
    );
  }

  /** Rejects with the message of a failure. */
  ask<Request extends SessionRequest>(request: Request): Promise<Answers[Request['kind']]> {
    return new Promise((resolve, reject) => {
      this.receive = (reply) => {
        if (reply.kind === 'failed') reject(new Error(reply.message));
        else if (reply.kind !== 'progress') resolve(reply as Answers[Request['kind']]);
      };
      this.answer(JSON.parse(JSON.stringify(request)) as Request);
    });
  }

  steps(path: Route, most = 1e9): Promise<Answers['steps']> {
    return this.ask({ kind: 'steps', path, most });
  }

  async check(path: Route): Promise<Finding> {
    return (await this.ask({ kind: 'check', path })).finding;
  }

  async diagram(path: Route, expressions: readonly string[] = [], finding?: Finding): Promise<Diagram> {
    return unpackDiagram((await this.ask({ kind: 'trace', path, expressions, finding })).diagram);
  }
}

export function textsOf(body: string, config: string, others: Partial<SpecTexts> = {}): SpecTexts {
  const text = `---- MODULE Toy ----\nEXTENDS Integers, Sequences, TLC, Json, IOUtils\n${body}\n====`;
  return {
    source: new Source('Toy.tla', text),
    config: new Source('Toy.cfg', config),
    findModule: () => undefined,
    ...others,
  };
}

/** Follows every offered move inside the constraints, breadth-first. Returns the numbers of states and of levels. */
export async function followAll(
  client: Client,
): Promise<{ readonly distinct: number; readonly depth: number }> {
  const seen = new Set<string>();
  const queue: Route[] = [[]];
  for (const path of queue)
    for (const { index, id, excludedBy } of (await client.steps(path)).enabled.flatMap(
      ({ moves }) => moves,
    )) {
      if (excludedBy !== undefined || seen.has(id)) continue;
      seen.add(id);
      queue.push([...path, index]);
    }
  return { distinct: seen.size, depth: queue.at(-1)?.length ?? 0 };
}
