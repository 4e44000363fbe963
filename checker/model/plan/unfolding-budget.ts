import type { Core, CoreArgument, Diagnostic, Span } from '../../../compiler/internals.ts';
import { coreChildren, errorAt, grouped, spanText } from '../../../compiler/internals.ts';

/** Thirty actions that each use the previous one twice would unfold to a billion. */
const mostNodes = 500_000;

/** The formulas of a model are too large to unfold. */
export class UnfoldingTooLarge extends Error {
  readonly diagnostic: Diagnostic;

  constructor(span: Span) {
    const [name] = /^[\w!]*/.exec(spanText(span)) ?? [];
    super(
      `Unfolding ${name || 'this'} takes the formulas beyond ${grouped(mostNodes)} names and operations.`,
    );
    this.name = 'UnfoldingTooLarge';
    this.diagnostic = errorAt('MP109', span, this.message, {
      hint: 'Use \\E or a parameter instead of repeating it. Each use copies the action.',
    });
  }
}

/** Limits the total size of the expressions that unfolding creates. */
export class UnfoldingBudget {
  /** An argument that is used twice is shared, but later phases visit it twice. So it counts twice. */
  readonly #sizes = new WeakMap<CoreArgument, number>();
  #spent = 0;

  /** Returns `unfolded`, which replaces the application at `span`. Throws UnfoldingTooLarge. */
  spend(unfolded: Core, span: Span): Core {
    this.#spent += this.#sizeOf(unfolded);
    if (this.#spent > mostNodes) throw new UnfoldingTooLarge(span);
    return unfolded;
  }

  #sizeOf(core: CoreArgument): number {
    let size = this.#sizes.get(core);
    if (size !== undefined) return size;
    size = 1;
    for (const child of coreChildren(core)) size += this.#sizeOf(child);
    this.#sizes.set(core, size);
    return size;
  }
}
