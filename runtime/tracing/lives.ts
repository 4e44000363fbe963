import type { RecordingTarget } from './target.ts';

const lives = new WeakMap<object, { readonly id: string; readonly processes: Set<string> }>();

/**
 * The id of the life that a starting process belongs to. The contexts of one scheduler share a life, because they crash together. A process that
 * starts a second time begins a new life.
 */
export function lifeOf(scheduler: object, process: string, target: RecordingTarget): string {
  let life = lives.get(scheduler);
  if (life === undefined || life.processes.has(process)) {
    life = { id: target.newLifeId(), processes: new Set() };
    lives.set(scheduler, life);
  }
  life.processes.add(process);
  return life.id;
}
