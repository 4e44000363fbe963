/** Reads calls and inputs as lines of JSON, and hands each to its node. */
import { reasonOf } from '../../kernel/errors.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import type { Value } from '../../tla/index.ts';
import { jsonLine, nameOf } from '../json.ts';
import type { PlannedNode } from '../planning/deployment.ts';
import { at, listed, Refusal, requireAmong } from '../refusal.ts';
import type { Delivery } from './link.ts';

interface Port {
  readonly node: string;
  readonly title: string;
  readonly self: Value;
  readonly param: string;
  readonly kind: 'call' | 'input';
}

interface Outlets {
  deliver(node: string, delivery: Delivery): Promise<void>;
  print(line: string): Promise<void>;
  complain(text: string): void;
}

const mostPending = 4096;
const longestLine = 16 * 1024 * 1024;
const deepestLine = 1000;
const mostContainers = 1_000_000;

export class InputLines {
  /** The form of a line. Undefined if the nodes take none. */
  readonly example: string | undefined;
  /** The calls without a reply, and the inputs that wait for room. */
  pending = 0;
  hasEnded = false;
  private readonly ports: readonly Port[];
  private readonly outlets: Outlets;
  private onRoom: (() => void) | undefined;

  constructor(nodes: readonly PlannedNode[], outlets: Outlets) {
    this.outlets = outlets;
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
    return this.hasEnded || this.pending >= mostPending;
  }

  /** Reads until the input ends, or `hasEnded` is set. */
  async read(chunks: AsyncIterable<string>): Promise<void> {
    let number = 0;
    for await (const line of linesIn(chunks)) {
      number += 1;
      while (this.pending >= mostPending) await new Promise<void>((resume) => (this.onRoom = resume));
      if (this.hasEnded) return;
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
      requireModest(line, place);
      const fields = at(place, () => JSON.parse(line.trim()) as unknown, remedy);
      if (!isPlainObject(fields) || 'call' in fields === 'input' in fields)
        throw new Refusal(`${place}: a line needs either "call" or "input". ${remedy}`);
      if ('call' in fields) id = number;
      if (!['string', 'number'].includes(typeof (fields['id'] ?? 0)))
        throw new Refusal(`${place}: the id must be a string or a number.`);
      if (Math.abs(Number(fields['id'])) > Number.MAX_SAFE_INTEGER && typeof fields['id'] === 'number')
        throw new Refusal(
          `${place}: the id is too large for a number, and would come back rounded. Write it as a string.`,
        );
      id = fields['id'] ?? id;
      const { node, title, param, kind } = this.portOf(fields, place);
      await this.outlets.deliver(node, { title, param, place, id, data: fields[kind] });
    } catch (cause) {
      const error = cause instanceof Refusal ? cause.message : `${place}: ${reasonOf(cause)}`;
      this.outlets.complain(error);
      // A caller waits for a line with its id.
      if (id !== undefined) await this.outlets.print(jsonLine({ id, error }));
    }
    this.pending -= 1;
    this.onRoom?.();
  }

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
      const nameAt = ({ self, param }: Port): string =>
        key === 'param' ? param : typeof given === 'object' ? JSON.stringify(self) : nameOf(self);
      requireAmong(name, ports.map(nameAt), `${what} that takes this ${kind}`, place);
      ports = ports.filter((port) => nameAt(port) === name);
    }
    if (ports.length === 1) return ports[0] as Port;
    const choices = ports.map(({ self, param }) => jsonLine({ to: self, param }));
    throw new Refusal(
      `${place}: the ${kind} has several possible receivers. Add the fields of one: ${listed(choices)}.`,
    );
  }
}

/** Throws a Refusal for a line whose parts could exhaust the stack or the heap. */
function requireModest(line: string, place: string): void {
  if (line.length <= deepestLine) return;
  let depth = 0;
  let containers = 0;
  let isInString = false;
  for (let position = 0; position < line.length; position += 1) {
    const character = line[position];
    if (character === '"') isInString = !isInString;
    else if (isInString) position += Number(character === '\\');
    else if (character === ']' || character === '}') depth -= 1;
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

/** A line that is too long is cut, so that it cannot fill the memory. */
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
