import type { RecordingTarget } from './target.ts';

/** The lives of one scheduler. */
interface Boot {
  readonly id: string;
  lives: number;
  stays: number;
  /** The processes of the latest life. */
  readonly processes: Set<string>;
}

const boots = new WeakMap<object, Boot>();
const nodes = new WeakMap<object, string>();

/** Gives the contexts of a scheduler the name by which logs recognise their node after a restart. The last name counts. */
export function nameNode(scheduler: object, name: string): void {
  nodes.set(scheduler, name);
}

/** A node without a name takes that of its first process. */
export function nodeOf(scheduler: object, process: string): string {
  if (!nodes.has(scheduler)) nameNode(scheduler, process);
  return nodes.get(scheduler) as string;
}

function bootFor(scheduler: object, target: RecordingTarget): Boot {
  const boot = boots.get(scheduler) ?? { id: target.newLifeId(), lives: 1, stays: 0, processes: new Set() };
  boots.set(scheduler, boot);
  return boot;
}

/**
 * The id of the life that a starting process belongs to. The contexts of one scheduler share a life, because they crash
 * together. A process that starts a second time begins a new one: `4f2a` is followed by `4f2a_2`.
 */
export function lifeOf(scheduler: object, process: string, target: RecordingTarget): string {
  const boot = bootFor(scheduler, target);
  if (boot.processes.has(process)) {
    boot.lives += 1;
    boot.processes.clear();
  }
  boot.processes.add(process);
  return boot.lives === 1 ? boot.id : `${boot.id}_${boot.lives}`;
}

/** Each stay of an instance in memory is a life of its own, such as `4f2a_s7`, because it can end alone. */
export function lifeOfStay(scheduler: object, target: RecordingTarget): string {
  const boot = bootFor(scheduler, target);
  boot.stays += 1;
  return `${boot.id}_s${boot.stays}`;
}

/** The part of a life's id that all lives of its scheduler share. */
export function bootOf(life: string): string {
  const end = life.indexOf('_');
  return end < 0 ? life : life.slice(0, end);
}
