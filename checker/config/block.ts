import type { Diagnostic, Source } from '../../compiler/internals.ts';
import { errorAt } from '../../compiler/internals.ts';

/** A configuration may follow a module in the same file, between `---- CONFIG spec ----` and `====`. */
const header = /^[^\S\n]*-{4,}[^\S\n]*CONFIG[^\S\n]+(\w+)[^\S\n]*-{4,}[^\S\n]*$/gm;
const end = /^[^\S\n]*={4,}/m;

interface Block {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

function blocksOf(text: string): readonly Block[] {
  return [...text.matchAll(header)].map((match) => {
    const start = match.index + match[0].length;
    const length = text.slice(start).search(end);
    return { name: match[1] as string, start, end: length < 0 ? text.length : start + length };
  });
}

function moduleNameOf({ name }: Source): string {
  return name.replace(/^.*[\\/]/, '').replace(/\.tla$/, '');
}

/** True if a module's file embeds a configuration for that module. */
export function hasOwnConfig(source: Source): boolean {
  return blocksOf(source.text).some(({ name }) => name === moduleNameOf(source));
}

/**
 * Returns the text of a configuration. For a .tla file, this is the block named after the module, or the only block.
 * Everything before it is blanked out, so that offsets still match the file.
 */
export function configText(source: Source): { readonly text: string; readonly problem?: Diagnostic } {
  const { name, text } = source;
  const blocks = blocksOf(text);
  if (blocks.length === 0 && !name.endsWith('.tla')) return { text };
  const own = moduleNameOf(source);
  const block = blocks.find((each) => each.name === own) ?? blocks[0];
  if (block !== undefined && (blocks.length === 1 || block.name === own))
    return { text: text.slice(0, block.start).replace(/[^\n\r]/g, ' ') + text.slice(block.start, block.end) };
  const others = blocks.length === 0 ? '' : `, only for ${blocks.map((each) => each.name).join(' and ')}`;
  return {
    text: '',
    problem: errorAt(
      'MP110',
      { source, start: 0, end: Math.min(1, text.length) },
      `This file has no configuration for ${own}${others}.`,
      { hint: `Write it after the module, between ---- CONFIG ${own} ---- and ====, or name a .cfg file.` },
    ),
  };
}
