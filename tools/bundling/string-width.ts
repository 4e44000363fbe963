import type width from 'string-width';

/** Stands in for string-width. yargs needs it only to lay out the help, and its Unicode tables are slow to set up. */
export default function stringWidth(text: string): number {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- esbuild evaluates only a required module on demand
  return (require('string-width') as { readonly default: typeof width }).default(text);
}
