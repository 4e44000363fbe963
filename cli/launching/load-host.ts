import { createRequire } from 'node:module';
import type * as Host from './host.ts';

/** The launcher is large, so a verb loads it only when it needs it. */
export async function loadHost(): Promise<typeof Host> {
  return (
    import.meta.url.endsWith('.ts')
      ? await import(new URL('host.ts', import.meta.url).href)
      : createRequire(import.meta.url)('#launching/host')
  ) as typeof Host;
}
