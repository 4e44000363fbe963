import { comparable, comparableEvents } from './differences.ts';
import { listOf, messageOf, numberOf, revisionOf, unaryServices } from './steps.ts';
import type { Message, Step } from './steps.ts';
import { Wire } from './wire.ts';
import type { Stream } from './wire.ts';

interface Watch {
  readonly request: Message;
  /** The store's compacted revision when the watch began. */
  readonly compacted: number;
  /** The responses since the last `WatchEvents`. */
  readonly responses: Message[];
  /** The revision of its last event, or Infinity once the store has cancelled it. */
  reached: number;
}

const noPut = 0;
const noDelete = 1;
const idOf = (message: Message): string => String(message['watch_id'] ?? '0');

/** Performs steps on one store, one at a time. Its answers do not depend on timing. */
export class Session {
  private readonly wire: Wire;
  private readonly renewals: Stream;
  private readonly watching: Stream;
  private readonly watches = new Map<string, Watch>();
  private compacted = -1;

  constructor(address: string) {
    this.wire = new Wire(address);
    this.renewals = this.wire.open('Lease', 'LeaseKeepAlive');
    this.watching = this.wire.open('Watch', 'Watch');
  }

  async perform(step: Step): Promise<Message> {
    const answer = await this.ask(step).catch((error: unknown) => ({ broken: String(error) }));
    if (step[0] === 'Compact' && 'header' in answer) this.compacted = numberOf(step[1]['revision']);
    return comparable(step, answer);
  }

  close(): void {
    for (const part of [this.renewals, this.watching, this.wire]) part.close();
  }

  private ask([call, request]: Step): Promise<Message> {
    switch (call) {
      case 'LeaseKeepAlive':
        this.renewals.send(request);
        return this.renewals.next();
      case 'WatchCreate':
        return this.createWatch(request);
      case 'WatchCancel':
        return this.cancelWatch(request);
      case 'WatchEvents':
        return this.events();
      default:
        return this.wire.call(unaryServices[call], call, request);
    }
  }

  private async createWatch(request: Message): Promise<Message> {
    this.watching.send({ create_request: request });
    const answer = await this.nextReply();
    const watch = { request, compacted: this.compacted, responses: [], reached: 0 };
    if (answer['canceled'] === undefined) this.watches.set(idOf(answer), watch);
    return answer;
  }

  /** An unknown id gets no reply, so a request follows that gets one: for progress, unless a watch starts later. */
  private async cancelWatch(request: Message): Promise<Message> {
    const next = revisionOf(await this.wire.call('KV', 'Range', { key: 'a' })) + 1;
    const isEarly = [...this.watches.values()].some(
      (watch) => numberOf(watch.request['start_revision']) > next,
    );
    this.watching.send({ cancel_request: request });
    this.watching.send(isEarly ? { create_request: { key: 'b', range_end: 'a' } } : { progress_request: {} });
    const replies = [await this.nextReply()];
    if (replies[0]?.['canceled'] && !replies[0]['created']) replies.push(await this.nextReply());
    this.watches.delete(idOf(request));
    return { replies };
  }

  /** Nothing in the protocol says that a watch has caught up, so each gets a last put and a last delete to wait for. */
  private async events(): Promise<Message> {
    const keys = new Set([...this.watches.values()].map(({ request }) => request['key'] || '\0'));
    const write = async (kind: string): Promise<number> =>
      revisionOf(
        await this.wire.call('KV', 'Txn', { success: [...keys].map((key) => ({ [kind]: { key } })) }),
      );
    const put = await write('request_put');
    const deleted = await write('request_delete_range');
    for (const watch of this.watches.values()) {
      const filters = (watch.request['filters'] ?? []) as readonly number[];
      const last = !filters.includes(noDelete) ? deleted : !filters.includes(noPut) ? put : -Infinity;
      while (last >= numberOf(watch.request['start_revision']) && watch.reached < last) {
        const reply = await this.receive();
        if (reply !== undefined) return { unexpected: reply };
      }
    }
    const watches = [...this.watches].map(([id, { request, compacted, responses }]) => ({
      watch_id: id,
      received: comparableEvents(request, compacted, responses.splice(0)),
    }));
    return { header: { revision: String(deleted) }, watches };
  }

  private async nextReply(): Promise<Message> {
    for (;;) {
      const reply = await this.receive();
      if (reply !== undefined) return reply;
    }
  }

  /** Gives the next response to its watch, or returns it if it is the reply to a request. */
  private async receive(): Promise<Message | undefined> {
    const response = await this.watching.next();
    const watch = this.watches.get(idOf(response));
    const events = listOf(response['events']);
    if (watch === undefined || (events.length === 0 && !('compact_revision' in response))) return response;
    const revisions = events.map((event) => numberOf(messageOf(event['kv'])['mod_revision']));
    if (revisions.some((revision) => revision <= watch.reached || revision > revisionOf(response)))
      throw new Error(`a response splits a revision or is ahead of its header: ${JSON.stringify(response)}`);
    watch.responses.push(response);
    watch.reached = revisions.at(-1) ?? Infinity;
    return undefined;
  }
}
