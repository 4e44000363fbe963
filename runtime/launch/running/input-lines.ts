/**
 * All processes of a run share one stdin, and anything may arrive on it. This is the supervisor's end: it splits the
 * input into lines, finds the parameter that each line is for, and passes the line to that parameter's node.
 *
 *     {"to": 1, "param": "api", "id": "a", "call": 5}     `to` and `param` may be left out where only one fits
 *
 * A bad line is reported and skipped, and no input can exhaust the memory. This file checks only the envelope. The node
 * checks the data against the spec (line-receiver.ts).
 */
import { mostPendingLines } from '../../load-limits.ts';
import { reasonOf } from '../../kernel/errors.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import type { Value } from '../../tla/index.ts';
import { jsonLine, nameOf } from '../json.ts';
import type { PlannedNode } from '../planning/deployment.ts';
import { formatList, orRefuse, Refusal, requireAmong } from '../refusal.ts';
import type { Delivery } from './rpc.ts';

/** A parameter of a process that takes lines. */
interface Port {
  readonly node: string;
  readonly title: string;
  readonly self: Value;
  readonly param: string;
  readonly kind: 'call' | 'input';
}

interface LineHandlers {
  deliver(node: string, delivery: Delivery): Promise<void>;
  /** Writes the error for a line with an id to stdout. */
  print(line: string): Promise<void>;
  /** Reports a line that was not delivered or not answered. */
  complain(text: string): void;
}

const longestLine = 16 * 1024 * 1024;
const deepestLine = 1000;
/** The arrays and objects in one line. */
const mostContainers = 1_000_000;

export class InputLines {
  /** A sample line for messages, such as `{"to":1,"param":"api","call":...}`. Undefined if no process takes lines. */
  readonly example: string | undefined;
  /** The calls without a reply, and the inputs that wait for room in their channel. It never exceeds `mostPendingLines`. */
  pending = 0;
  /** True once no further line will be read. The supervisor sets it to stop the reading. */
  hasEnded = false;
  private readonly ports: readonly Port[];
  private readonly handlers: LineHandlers;
  /** Resumes `read` when a pending line has settled. */
  private onRoom: (() => void) | undefined;

  constructor(nodes: readonly PlannedNode[], handlers: LineHandlers) {
    this.handlers = handlers;
    this.ports = nodes
      .flatMap(({ processes }) => processes)
      .flatMap(({ node, title, self, references }) =>
        references.flatMap(({ name: param, stream: kind }) =>
          kind === 'call' || kind === 'input' ? [{ node, title, self, param, kind }] : [],
        ),
      );
    const [first] = this.ports;
    this.example =
      first && `${jsonLine({ to: first.self, param: first.param }).slice(0, -1)},"${first.kind}":...}`;
    this.hasEnded = first === undefined;
  }

  /** True if no further line is read until the nodes make progress. */
  get isExhausted(): boolean {
    return this.hasEnded || this.pending >= mostPendingLines;
  }

  /** A sentence for the user if the limit on pending lines keeps further ones from being read. */
  get limitText(): string | undefined {
    if (this.pending < mostPendingLines) return undefined;
    return `Only ${mostPendingLines} lines can be pending, so any later ones were not read. Send those that the spec waits for first.`;
  }

  /** Reads until the input ends, or `hasEnded` is set. */
  async read(chunks: AsyncIterable<string>): Promise<void> {
    let number = 0;
    for await (const line of linesIn(chunks)) {
      number += 1;
      while (this.pending >= mostPendingLines)
        await new Promise<void>((resume) => {
          this.onRoom = resume;
        });
      if (this.hasEnded) return;
      // A call does not wait for the replies to earlier ones.
      if (line.trim() !== '') void this.take(line, number);
    }
    this.hasEnded = true;
  }

  private async take(line: string, number: number): Promise<void> {
    const place = `stdin:${number}`;
    const remedy = `Write one object on each line, such as ${this.example}`;
    let id: unknown;
    this.pending += 1;
    try {
      if (line.length > longestLine)
        throw new Refusal(`${place}: the line is longer than 16 MiB. Split its data.`);
      requireBoundedNesting(line, place);
      const fields = orRefuse(place, () => JSON.parse(line.trim()) as unknown, remedy);
      if (!isPlainObject(fields) || 'call' in fields === 'input' in fields)
        throw new Refusal(`${place}: a line needs either "call" or "input". ${remedy}`);
      // A call's default id is its line number. It is set first, so that a call with a bad id still gets its error.
      if ('call' in fields) id = number;
      requireUsableId(fields['id'], place);
      id = fields['id'] ?? id;
      const { node, title, param, kind } = this.portOf(fields, place);
      await this.handlers.deliver(node, { title, param, place, id, data: fields[kind] });
    } catch (cause) {
      const error = cause instanceof Refusal ? cause.message : `${place}: ${reasonOf(cause)}`;
      this.handlers.complain(error);
      // A caller waits for a line with its id.
      if (id !== undefined) await this.handlers.print(jsonLine({ id, error }));
    }
    this.pending -= 1;
    this.onRoom?.();
  }

  /** The one port that fits the `to` and `param` of a line. Throws a Refusal if there is none, or more than one. */
  private portOf(fields: Readonly<Record<string, unknown>>, place: string): Port {
    const kind = 'call' in fields ? 'call' : 'input';
    for (const key of Object.keys(fields))
      requireAmong(key, ['to', 'param', 'id', kind], 'key of a line', place);
    let ports = this.ports.filter((port) => port.kind === kind);
    if (ports.length === 0)
      throw new Refusal(`${place}: no process here takes ${kind}s. Write a line such as ${this.example}`);
    for (const [key, what] of [
      ['param', 'parameter'],
      ['to', 'process'],
    ] as const) {
      const given = fields[key];
      if (given === undefined) continue;
      const name = typeof given === 'string' ? given : JSON.stringify(given);
      const nameAt = ({ self, param }: Port): string => {
        if (key === 'param') return param;
        // An id such as <<1, 2>> may be written as JSON, or as a text in the notation of TLA+.
        return typeof given === 'object' ? JSON.stringify(self) : nameOf(self);
      };
      requireAmong(name, ports.map(nameAt), `${what} that takes this ${kind}`, place);
      ports = ports.filter((port) => nameAt(port) === name);
    }
    if (ports.length === 1) return ports[0] as Port;
    const choices = ports.map(({ self, param }) => jsonLine({ to: self, param }));
    throw new Refusal(
      `${place}: the ${kind} has several possible receivers. Add the fields of one: ${formatList(choices)}.`,
    );
  }
}

/** The reply must repeat the id exactly. Throws a Refusal if it could not. */
function requireUsableId(id: unknown, place: string): void {
  if (id === undefined || id === null || typeof id === 'string') return;
  if (typeof id !== 'number') throw new Refusal(`${place}: the id must be a string or a number.`);
  if (Math.abs(id) > Number.MAX_SAFE_INTEGER)
    throw new Refusal(
      `${place}: the id is too large for a number, and would come back rounded. Write it as a string.`,
    );
}

/** Throws a Refusal for a line whose nesting could exhaust the stack, or whose parts could exhaust the heap. */
function requireBoundedNesting(line: string, place: string): void {
  // A line cannot have more levels than characters.
  if (line.length <= deepestLine) return;
  let depth = 0;
  let containers = 0;
  let isInString = false;
  for (let position = 0; position < line.length; position += 1) {
    const character = line[position];
    if (character === '"') isInString = !isInString;
    else if (isInString) {
      // Skip an escaped character, which may be a quote.
      if (character === '\\') position += 1;
    } else if (character === ']' || character === '}') depth -= 1;
    else if (character === '[' || character === '{') {
      depth += 1;
      containers += 1;
    }
    if (depth > deepestLine)
      throw new Refusal(`${place}: the line is more than ${deepestLine} levels deep. Flatten its data.`);
    if (containers > mostContainers)
      throw new Refusal(`${place}: the line has more than a million arrays and objects. Split its data.`);
  }
}

/**
 * An overlong line is cut, so that it cannot fill the memory. It stays longer than `longestLine`, and is then refused.
 */
async function* linesIn(chunks: AsyncIterable<string>): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of chunks) {
    const lines = chunk.split('\n');
    lines[0] = rest.length > longestLine ? rest : rest + lines[0];
    rest = lines.pop() as string;
    yield* lines;
  }
  yield rest;
}
