import { Resource } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';

/** A value that the host sets and sections only read. Reads block while there is none. */
export class Gauge extends Resource {
  protected reading: Value | undefined = undefined;

  show(reading: Value | undefined): void {
    if (reading === this.reading) return;
    this.reading = reading;
    this.wake();
  }

  override commit(): void {
    // Sections change nothing.
  }

  override abort(): void {
    // Sections change nothing.
  }

  protected override readValue(): Value | undefined {
    return this.reading;
  }
}
