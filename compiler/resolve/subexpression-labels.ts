/**
 * A subexpression name may select by a TLA+ label, which is unrelated to PlusCal's labels:
 *
 *     Op == \A x \in S : positive(x) :: x > 0      `Op!positive(5)` is `5 > 0`
 *
 * The selected part may use names that are bound around it. So the search also returns the binders and LETs on the way
 * to the label.
 */
import type { LabelledExpression, LetExpression, Name, TreeNode } from '../syntax/index.ts';
import { binderOf } from './binders.ts';

/** A construct that encloses a label. Frames are listed outermost first. */
export type Frame =
  | { readonly kind: 'names'; readonly names: readonly Name[] }
  | { readonly kind: 'let'; readonly node: LetExpression };

interface FrameChain {
  readonly frame: Frame;
  readonly outer: FrameChain | undefined;
}

export interface LabelSearch {
  readonly found: { readonly labelled: LabelledExpression; readonly frames: readonly Frame[] } | undefined;
  /** All labels that could have been selected, for a hint. */
  readonly labels: readonly string[];
  /** True if the wanted label occurs more than once. */
  readonly isTwice: boolean;
}

/**
 * Searches a tree for a labelled expression. It skips other labelled expressions and LET definitions, whose contents
 * are named through them.
 */
export function findLabel(tree: TreeNode, text: string): LabelSearch {
  const pending: { readonly value: unknown; readonly around: FrameChain | undefined }[] = [
    { value: tree, around: undefined },
  ];
  const labels: string[] = [];
  let found: LabelSearch['found'];
  let isTwice = false;
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { value, around } = next;
    if (typeof value !== 'object' || value === null) continue;
    if (Array.isArray(value)) {
      for (const item of value) pending.push({ value: item, around });
      continue;
    }
    if (!('kind' in value)) continue;
    const node = value as TreeNode;
    if (node.kind === 'labelled') {
      const labelled = node as LabelledExpression;
      labels.push(labelled.label.text);
      if (labelled.label.text !== text) continue;
      isTwice = found !== undefined;
      found = { labelled, frames: framesOf(around) };
      continue;
    }
    if (node.kind === 'let') {
      const { body } = node as LetExpression;
      pending.push({
        value: body,
        around: { frame: { kind: 'let', node: node as LetExpression }, outer: around },
      });
      continue;
    }
    const binder = binderOf(node);
    const inside: FrameChain | undefined =
      binder === undefined ? around : { frame: { kind: 'names', names: binder.names }, outer: around };
    for (const [key, child] of Object.entries(node)) {
      if (key === 'span' || key.endsWith('Span')) continue;
      pending.push({ value: child, around: binder?.outside.includes(key) === true ? around : inside });
    }
  }
  return { found, labels: [...new Set(labels)].reverse(), isTwice };
}

function framesOf(chain: FrameChain | undefined): readonly Frame[] {
  const frames: Frame[] = [];
  for (let link = chain; link !== undefined; link = link.outer) frames.push(link.frame);
  return frames.reverse();
}
