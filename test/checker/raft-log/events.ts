/** A line of the log that ReplicasLog.tla reads. */
export interface RaftEvent {
  readonly tag: 'raft';
  readonly name: string;
  readonly node: string;
  readonly peer: string | undefined;
  readonly term: number;
  readonly length: number;
  readonly commit: number;
}

const nodes = ['1', '2', '3'];
const ENTRIES_PER_TERM = 10;

/** The first events of a run of three nodes that lead in turns. An entry takes eight events. */
export function raftEvents(count: number): readonly RaftEvent[] {
  const events: RaftEvent[] = [];
  const commits = new Map<string, number>();
  let length = 0;
  for (let term = 2; events.length < count; term += 1) {
    const log = (name: string, node: string, peer?: string): void => {
      events.push({ tag: 'raft', name, node, peer, term, length, commit: commits.get(node) ?? 0 });
    };
    const leader = nodes[term % nodes.length] as string;
    const followers = nodes.filter((node) => node !== leader);
    const roundTrip = (follower: string): void => {
      log('receive', follower, leader);
      log('receive', leader, follower);
    };
    log('campaign', leader);
    followers.forEach(roundTrip);
    log('lead', leader);
    for (let entry = 0; entry < ENTRIES_PER_TERM; entry += 1) {
      length += 1;
      log('propose', leader);
      for (const follower of followers) {
        log('send', leader, follower);
        commits.set(follower, Math.max(commits.get(follower) ?? 0, commits.get(leader) ?? 0));
        roundTrip(follower);
      }
      commits.set(leader, length);
      log('commit', leader);
    }
  }
  return events.slice(0, count);
}

export function ndjson(events: readonly unknown[]): string {
  return events.map((event) => `${JSON.stringify(event)}\n`).join('');
}
