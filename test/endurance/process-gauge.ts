/** Measures what the current process holds: its heap, its handles and its timers. */
import { createHook } from 'node:async_hooks';
import { readdirSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { getHeapSpaceStatistics } from 'node:v8';
import { collectGarbage } from '../retained-memory.ts';

export interface ProcessReading {
  /** The bytes of the objects and buffers that survive a full collection, without compiled code. */
  readonly heap: number;
  /** Open files, sockets and pipes. Each thread has some too. */
  readonly handles: number;
  /** Pending timeouts and intervals that were set after the gauge began. */
  readonly timers: number;
}

/** Node sets this field when a timer has fired for the last time, or was cleared. */
interface Timer {
  readonly _destroyed: boolean;
}

/** These grow for as long as V8 goes on compiling. The trusted ones hold bytecode and the tables that go with machine code. */
const spacesOfCode = /code_|trusted_/u;

export class ProcessGauge {
  /** `process.getActiveResourcesInfo` would miss the timers that do not keep the process alive. */
  private readonly timers = new Set<Timer>();
  private readonly hook = createHook({
    init: (_id, type, _trigger, resource) => {
      if (type === 'Timeout') this.timers.add(resource as Timer);
    },
  });

  constructor() {
    this.hook.enable();
  }

  async read(): Promise<ProcessReading> {
    for (const timer of this.timers) if (timer._destroyed) this.timers.delete(timer);
    const timers = this.timers.size;
    // The first collection only schedules finalizers and the release of buffers.
    collectGarbage();
    await setImmediate();
    collectGarbage();
    const objects = getHeapSpaceStatistics()
      .filter((space) => !spacesOfCode.test(space.space_name))
      .reduce((sum, space) => sum + space.space_used_size, 0);
    return { heap: objects + process.memoryUsage().external, handles: readdirSync('/dev/fd').length, timers };
  }

  close(): void {
    this.hook.disable();
  }
}
