import { randomBytes } from 'node:crypto';

const lives = new WeakMap<object, { readonly id: string; readonly processes: Set<string> }>();

/**
 * The id of the life that a starting process belongs to. The contexts of one scheduler share a life, because they crash together. A process that
 * starts a second time begins a new life.
 */
export function lifeOf(scheduler: object, process: string): string {
  let life = lives.get(scheduler);
  if (life === undefined || life.processes.has(process)) {
    life = { id: randomBytes(5).toString('hex'), processes: new Set() };
    lives.set(scheduler, life);
  }
  life.processes.add(process);
  return life.id;
}
