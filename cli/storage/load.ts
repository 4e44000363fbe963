import { createRequire } from 'node:module';
import type * as Tools from './index.ts';

/** The build keeps the code for storages in a file of its own, so that no other verb loads it. */
export async function loadStorageTools(): Promise<typeof Tools> {
  return (
    import.meta.url.endsWith('.ts')
      ? await import(new URL('index.ts', import.meta.url).href)
      : createRequire(import.meta.url)('./state.cjs')
  ) as typeof Tools;
}
