/** The calls of the tasks that share a limit. To the spec, a call that waits here is merely slow. */
import { hasElements } from '../../kernel/durable-state/tasks.ts';
import type { Clock } from '../../kernel/environment.ts';
import type { Attempt, MPCalContext, Resource } from '../../kernel/index.ts';
import { partsOf } from '../../kernel/ending/owned-resources.ts';

/** A call from its commit to its end. */
export interface Place {
  readonly concurrency: number;
  readonly start: () => void;
}

/** Beyond those that run, as many calls and this many more may wait. They bridge the time that instances take to return. */
const spareCalls = 32;

/** Instances that cannot leave memory join even a full queue. After so many calls, an absent one returns although it is full. */
const mostCallsInFront = 2_000;

/** By the clock, which stands for a real or simulated process. An idle queue is dropped. */
const queues = new WeakMap<Clock, Map<string, TaskQueue>>();
/** By context, the parameter that leads to each resource. */
const parameters = new WeakMap<object, Map<Resource, string>>();

/** The default group of a task: its parameter, in all processes of the archetype or all instances of the name. */
export function groupOf(task: Resource, attempt: Attempt): string {
  const { archetype, refParams = new Map<string, Resource>() } = attempt as Partial<MPCalContext>;
  const maps = [...refParams].filter(([, resource]) => hasElements(resource));
  let known = parameters.get(attempt);
  // A map may have grown. If there is only one, it need not be searched.
  if (known === undefined || (!known.has(task) && maps.length > 1)) {
    known = new Map(
      [...refParams].flatMap(([name, whole]) => partsOf(whole).map((part) => [part, name] as const)),
    );
    parameters.set(attempt, known);
  }
  return `${attempt.supervisor?.name ?? archetype?.name}.${known.get(task) ?? maps[0]?.[0]}`;
}

export class TaskQueue {
  private readonly drop: () => void;
  private readonly places = new Set<Place>();
  private readonly waiting = new Set<Place>();
  private readonly running = new Set<Place>();
  /** Each brings back an instance, and resolves once that has had its chance to call. */
  private readonly absent = new Set<() => Promise<void>>();
  private returning = 0;
  private capacity = spareCalls;
  /** The calls that have ended since an absent instance last had its turn. */
  private endedInFront = 0;
  private isAdvancing = false;

  private constructor(drop: () => void) {
    this.drop = drop;
  }

  static find(clock: Clock, group: string): TaskQueue | undefined {
    return queues.get(clock)?.get(group);
  }

  static of(clock: Clock, group: string): TaskQueue {
    const all = queues.get(clock) ?? new Map<string, TaskQueue>();
    const queue = all.get(group) ?? new TaskQueue(() => all.delete(group));
    queues.set(clock, all.set(group, queue));
    return queue;
  }

  get isFull(): boolean {
    return this.places.size + this.returning >= this.capacity;
  }

  reserve(place: Place): void {
    this.capacity = 2 * place.concurrency + spareCalls;
    this.places.add(place);
  }

  /** The call's commit is on disk. */
  ready(place: Place): void {
    if (!this.places.has(place)) return;
    this.waiting.add(place);
    this.advance();
  }

  release(place: Place): void {
    for (const places of [this.places, this.waiting, this.running]) places.delete(place);
    if (this.absent.size > 0) this.endedInFront += 1;
    this.advance();
  }

  /** @param bringBack Must not reject. */
  whenRoom(bringBack: () => Promise<void>): void {
    this.absent.add(bringBack);
    this.advance();
  }

  private advance(): void {
    if (this.isAdvancing) return;
    this.isAdvancing = true;
    for (const place of this.waiting) {
      if (this.running.size >= place.concurrency) break;
      this.waiting.delete(place);
      this.running.add(place);
      place.start();
    }
    this.isAdvancing = false;
    for (const bringBack of this.absent) {
      if (this.isFull && this.endedInFront < mostCallsInFront) break;
      this.endedInFront = 0;
      this.absent.delete(bringBack);
      this.returning += 1;
      void Promise.resolve()
        .then(bringBack)
        .then(() => {
          this.returning -= 1;
          this.advance();
        });
    }
    if (this.places.size + this.returning === 0) this.drop();
  }
}
