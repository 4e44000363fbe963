/**
 * V8 reports its heap's limit only as the sum of the old and the young generation, and the young one may be most of a small
 * heap. A program that plans its memory needs the room for lasting objects, so it reads the flag that sets it.
 */

/** The last `--max-old-space-size` of this process, in bytes. Undefined if there is none, or if it asks for V8's default. */
export function flaggedHeapBytes(): number | undefined {
  const flags = [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv].join(' ');
  const megabytes = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size[= ](\d+)/gu)].at(-1)?.[1] ?? 0);
  return megabytes === 0 ? undefined : megabytes * 2 ** 20;
}
