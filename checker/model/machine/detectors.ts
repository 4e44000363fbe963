import type { Value } from '../../../runtime/tla/index.ts';
import { sameValue } from '../../../runtime/tla/index.ts';
import type { Machine } from './machine.ts';
import type { RunnerProcess } from './runner-process.ts';

/**
 * A failure detector may err, but no spec can count on that. So after a refused read it may settle. About a process of
 * the model it is then `"accurate"`, which a macro cannot express. Any other peer stays `"alive"` or `"dead"`.
 */
export class Detectors {
  private readonly machine: Machine;
  private readonly processes: readonly RunnerProcess[];

  constructor(machine: Machine, processes: readonly RunnerProcess[]) {
    this.machine = machine;
    this.processes = processes;
  }

  /** The result of a read, if the detector has settled. */
  reading(state: Value, indices: readonly Value[]): boolean | undefined {
    if (state === 'alive' || state === 'dead') return state === 'dead';
    const peer = state === 'accurate' ? this.peerAt(indices) : undefined;
    return peer && this.isDone(peer);
  }

  /** The states in which it may settle, after `reader` has refused that the peer is `"alive"` or `"dead"`. */
  settled(reader: RunnerProcess, indices: readonly Value[], refused: Value): readonly Value[] {
    const peer = this.peerAt(indices);
    if (peer === undefined) return [refused];
    // Beside fair processes, an unfair one stands for a peer that may die at any label.
    if (!this.isDone(peer) && this.isFair(reader) && !this.isFair(peer))
      return refused === 'dead' ? [refused] : [];
    return this.isDone(peer) === (refused === 'dead') ? ['accurate'] : [];
  }

  private peerAt(indices: readonly Value[]): RunnerProcess | undefined {
    const id = indices.at(-1);
    return id === undefined ? undefined : this.processes.find(({ self }) => sameValue(self as Value, id));
  }

  private isDone({ pcSlot }: RunnerProcess): boolean {
    return this.machine.state[pcSlot] === 'Done';
  }

  private isFair({ declaration }: RunnerProcess): boolean {
    return this.machine.layout.declarations[declaration]?.fairness !== 'unfair';
  }
}
