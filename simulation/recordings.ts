import type { TraceSink } from '../runtime/tracing/index.ts';
import type { VirtualTime } from './virtual-time.ts';

/** The logs of one run, in memory. */
export class Recordings {
  /** The number of sections that have committed. */
  sections = 0;
  /** The same, by label. */
  readonly labels = new Map<string, number>();
  private readonly files = new Map<string, string[]>();
  private readonly time: VirtualTime;
  private readonly onSection: () => void;
  private lastMicroseconds = 0;
  private lives = 0;

  constructor(time: VirtualTime, onSection: () => void) {
    this.time = time;
    this.onSection = onSection;
  }

  readonly nowMicroseconds = (): number =>
    (this.lastMicroseconds = Math.max(
      this.lastMicroseconds + 1,
      Math.round(this.time.nowMilliseconds() * 1000),
    ));

  readonly newLifeId = (): string => (this.lives += 1).toString(16).padStart(4, '0');

  /** @param owner The log ends where its process dies. */
  newSink(owner: { readonly isAlive: boolean }, name: string, header: string): TraceSink {
    const lines: string[] = [];
    const write = (line: string): void => void (owner.isAlive && lines.push(line));
    let isOpen = false;
    return {
      open: () => {
        isOpen = owner.isAlive;
        if (isOpen) this.files.set(`${name}.log`, lines);
        write(`${header}\n`);
      },
      isRecording: () => isOpen && owner.isAlive,
      add: (line) => {
        write(line);
        const label = /,"label":"([^"]*)","choices"/u.exec(line)?.[1];
        if (label === undefined || line.includes('],"next":null')) return;
        this.labels.set(label, (this.labels.get(label) ?? 0) + 1);
        this.sections += 1;
        this.onSection();
      },
      mark: (line) => void (isOpen && write(line)),
      append: write,
      close: (trailer) => {
        if (isOpen) write(`${JSON.stringify(trailer)}\n`);
        isOpen = false;
      },
    };
  }

  /** The text of each file, by its name. */
  texts(): Record<string, string> {
    return Object.fromEntries([...this.files].map(([name, lines]) => [name, lines.join('')]));
  }
}
