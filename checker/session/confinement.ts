import type { Surroundings } from '../../runtime/tla/index.ts';

/**
 * The surroundings of a session. The explorer tries steps that nobody takes, so written files stay in memory. An
 * expression that comes from the page reads only what the spec itself has read.
 */
export class Confinement implements Surroundings {
  private readonly outer: Surroundings;
  private readonly files = new Map<string, string | undefined>();
  private hasReadEnvironment = false;
  private isSealed = false;

  constructor(outer: Surroundings) {
    this.outer = outer;
  }

  /** Runs code that comes from the page. */
  sealed<T>(run: () => T): T {
    this.isSealed = true;
    try {
      return run();
    } finally {
      this.isSealed = false;
    }
  }

  readText(path: string): string | undefined {
    if (this.files.has(path)) return this.files.get(path);
    if (this.isSealed) throw new Error('an expression may read only the files that the spec reads');
    const text = this.outer.readText(path);
    this.files.set(path, text);
    return text;
  }

  writeText(path: string, text: string, mode: 'replace' | 'append'): void {
    if (this.isSealed) throw new Error('an expression may not write files');
    this.files.set(path, (mode === 'append' ? (this.readText(path) ?? '') : '') + text);
  }

  environment(): Readonly<Record<string, string | undefined>> {
    this.hasReadEnvironment ||= !this.isSealed;
    return this.hasReadEnvironment ? this.outer.environment() : {};
  }

  milliseconds(): number {
    return this.outer.milliseconds();
  }
}
