/** An event loop turn that has run longer than this yields to I/O. */
const longTurnMilliseconds = 0.5;

/** After this many consecutive inputs from one source, stop waiting for input from others. */
const inputsOfConversation = 4;

/**
 * Defers actions to the end of the current event loop turn, so that all its input is handled together. Actions that
 * those defer in turn, such as sending replies, run right afterwards unless the turn is already long.
 */
export class Turns {
  private queue: (() => void)[] = [];
  private isScheduled = false;
  private lastSource: object | undefined = undefined;
  private inputsInARow = 0;

  readonly defer = (action: () => void): void => {
    this.queue.push(action);
    if (!this.isScheduled) this.schedule();
  };

  /** See `Environment.respond`. In a conversation with one peer, waiting for the end of the turn only adds to the round trip. */
  readonly respond = (source: object, take: () => void): void => {
    this.inputsInARow =
      source === this.lastSource ? Math.min(this.inputsInARow + 1, inputsOfConversation) : 1;
    this.lastSource = source;
    if (this.isScheduled || this.inputsInARow < inputsOfConversation) {
      take();
      return;
    }
    this.isScheduled = true;
    try {
      take();
    } finally {
      this.turn();
    }
  };

  private readonly turn = (): void => {
    const start = performance.now();
    try {
      this.run();
      if (this.queue.length > 0 && performance.now() - start < longTurnMilliseconds) this.run();
    } finally {
      this.isScheduled = false;
      if (this.queue.length > 0) this.schedule();
    }
  };

  private schedule(): void {
    this.isScheduled = true;
    setImmediate(this.turn);
  }

  private run(): void {
    const actions = this.queue;
    this.queue = [];
    let position = 0;
    try {
      for (; position < actions.length; position += 1) actions[position]?.();
    } finally {
      // If an action threw, requeue the remaining ones.
      if (position < actions.length) this.queue = [...actions.slice(position + 1), ...this.queue];
    }
  }
}
