import type { RecordingTarget } from './target.ts';

/** The lives of one scheduler. */
interface Boot {
  readonly id: string;
  lives: number;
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

/**
 * The id of the life that a starting process belongs to. The contexts of one scheduler share a life, because they crash
 * together. A process that starts a second time begins a new one: `4f2a` is followed by `4f2a_2`.
 */
export function lifeOf(scheduler: object, process: string, target: RecordingTarget): string {
  const boot = boots.get(scheduler) ?? { id: target.newLifeId(), lives: 1, processes: new Set() };
  boots.set(scheduler, boot);
  if (boot.processes.has(process)) {
    boot.lives += 1;
    boot.processes.clear();
  }
  boot.processes.add(process);
  return boot.lives === 1 ? boot.id : `${boot.id}_${boot.lives}`;
}

/** The part of a life's id that all lives of its scheduler share. */
export function bootOf(life: string): string {
  const end = life.indexOf('_');
  return end < 0 ? life : life.slice(0, end);
}
