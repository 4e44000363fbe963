import { Resource } from '../kernel/index.ts';
import { partsOf } from '../kernel/owned-resources.ts';
import { Endpoint, OutputChannel, SingleOutputChannel } from '../resources/index.ts';

/** A resource on which the host waits for an archetype. */
type HostEnd = Endpoint | OutputChannel | SingleOutputChannel;

export interface Claim {
  /** The start was refused. */
  refuse(cause: unknown): void;
  /** The archetype has finished. `isLast` means that no other is expected to take over. */
  finish(isLast: boolean): void;
}

/** The endpoints and output channels of a node. It tells the host when no archetype will serve them. */
export class HostEnds {
  /** For each, the number of starts that were given it and have not ended, unless that is 0. */
  private readonly starts = new Map<HostEnd, number>();
  private readonly claimed = new WeakSet<Resource>();
  private readonly madeByNode = new WeakSet<Resource>();

  add(endpoint: Resource): void {
    this.madeByNode.add(endpoint);
  }

  /** Counts a start with these parameters. */
  claim(params: object | undefined): Claim {
    const ends = Object.values(params ?? {}).flatMap(endsIn);
    for (const end of ends) {
      this.claimed.add(end);
      this.count(end, 1);
      end.resume();
    }
    const unserved = (): HostEnd[] => ends.filter((end) => this.count(end, -1) === 0);
    return {
      refuse: (cause) => {
        for (const end of unserved()) if (end instanceof Endpoint) end.suspend(cause);
      },
      finish: (isLast) => {
        for (const end of unserved())
          if (isLast && !this.madeByNode.has(end))
            end.suspend(new Error('its archetype has finished or was stopped'));
      },
    };
  }

  /** @param kept The resources of the node that are still in memory. */
  close(cause: unknown, kept: readonly Resource[]): void {
    const known = kept.filter((resource) => this.madeByNode.has(resource) || this.claimed.has(resource));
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
