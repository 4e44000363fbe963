import { firstPosition } from '../protocol/key-order.ts';

interface Place {
  readonly revision: number;
  readonly onFirst: () => void;
}

/**
 * The waiting contenders of one connection, for each lock in the order of their keys. A look at a lock's queue costs the
 * leader time for each key in it. So only the first of a line looks: the others know that they are behind.
 */
export class LockLines {
  private readonly lines = new Map<string, Place[]>();

  /** `turn` resolves once the contender is the first, and is undefined if it is so now. Call `leave` once. */
  join(
    name: string,
    revision: number,
  ): { readonly turn: Promise<void> | undefined; readonly leave: () => void } {
    const line = this.lines.get(name) ?? [];
    this.lines.set(name, line);
    const position = (): number =>
      firstPosition(line.length, (at) => (line[at] as Place).revision >= revision);
    const turn = new Promise<void>((onFirst) => void line.splice(position(), 0, { revision, onFirst }));
    const leave = (): void => {
      line.splice(position(), 1);
      if (line.length === 0) this.lines.delete(name);
      line[0]?.onFirst();
    };
    return { turn: position() === 0 ? undefined : turn, leave };
  }
}
