/**
 * esbuild renames a class that mentions itself: `var Name = class _Name { ... }`. Errors and stack traces show that
 * name, so this restores the original. A space keeps the columns of the source map.
 */
export function withClassNames(text: string): string {
  const renamed = [...text.matchAll(/^var (\w+) = class _\1\b/gmu)].map(([, name]) => name);
  return renamed.length === 0
    ? text
    : text.replace(new RegExp(`(?<![\\w$.#])_(${renamed.join('|')})(?![\\w$])`, 'gu'), ' $1');
}
