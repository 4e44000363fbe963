/**
 * A host that awaits `endpoint.call(...)` or `output.receive()` would hang for ever if the archetype on the other side
 * has finished, has failed, or never started. We call such a resource a *host end*. The node counts the starts that
 * serve each one, and makes the host's waits reject when none is left.
 *
 * | event | effect on a host end that no other start serves |
 * | --- | --- |
 * | a start is refused | an endpoint is suspended, with the refusal as the cause |
 * | the archetype finishes | it is suspended, unless another archetype is expected to take it over |
 * | a later start is given it | it is resumed |
 *
 * If the node fails, all its endpoints close with that failure. The node only guesses whether another archetype will
 * come (see `launch` in node.ts), and an endpoint from `node.endpoint` always waits for one.
 */
import { Resource } from '../kernel/index.ts';
import { partsOf } from '../kernel/ending/owned-resources.ts';
import { Endpoint, OutputChannel, SingleOutputChannel } from '../resources/index.ts';

/** A resource on which the host waits for an archetype. */
type HostEnd = Endpoint | OutputChannel | SingleOutputChannel;

/** The use of some host ends by one start. Call at most one of the methods, once. */
export interface Attachment {
  /** The start was refused. */
  refuse(cause: unknown): void;
  /** The archetype has finished. `isLast` means that no other is expected to take over. */
  finish(isLast: boolean): void;
}

/** The endpoints and output channels of a node. It tells the host when no archetype will serve them. */
export class HostEnds {
  /**
   * The number of unfinished starts that were given each end. An end without any has no entry, so it can be collected.
   */
  private readonly starts = new Map<HostEnd, number>();
  /** The ends that some start has been given. */
  private readonly attached = new WeakSet<Resource>();
  /** The results of `node.endpoint`. They keep accepting calls between two runs. */
  private readonly madeByNode = new WeakSet<Resource>();

  add(endpoint: Resource): void {
    this.madeByNode.add(endpoint);
  }

  /** Counts a start as serving the host ends among its parameters. */
  attach(params: object | undefined): Attachment {
    const ends = Object.values(params ?? {}).flatMap(endsIn);
    for (const end of ends) {
      this.attached.add(end);
      this.count(end, 1);
      end.resume();
    }
    // Takes the start off the counts, and returns the ends that no start serves any more.
    const detach = (): HostEnd[] => ends.filter((end) => this.count(end, -1) === 0);
    return {
      refuse: (cause) => {
        for (const end of detach()) if (end instanceof Endpoint) end.suspend(cause);
      },
      finish: (isLast) => {
        for (const end of detach())
          if (isLast && !this.madeByNode.has(end))
            end.suspend(new Error('its archetype has finished or was stopped'));
      },
    };
  }

  /**
   * Closes the endpoints of a node that has failed, so that their calls reject with `cause`.
   * @param kept The resources of the node that are still in memory.
   */
  close(cause: unknown, kept: readonly Resource[]): void {
    const known = kept.filter((resource) => this.madeByNode.has(resource) || this.attached.has(resource));
    for (const end of [...known, ...this.starts.keys()]) if (end instanceof Endpoint) void end.close(cause);
  }

  private count(end: HostEnd, change: number): number {
    const starts = (this.starts.get(end) ?? 0) + change;
    if (starts === 0) this.starts.delete(end);
    else this.starts.set(end, starts);
    return starts;
  }
}

function endsIn(parameter: unknown): HostEnd[] {
  const isEnd = (part: Resource): part is HostEnd =>
    [Endpoint, OutputChannel, SingleOutputChannel].some((kind) => part instanceof kind);
  return parameter instanceof Resource ? partsOf(parameter).filter(isEnd) : [];
}
