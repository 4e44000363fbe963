/**
 * Implements `Environment.defer` and `Environment.respond` on Node's event loop.
 *
 * If sections ran as soon as one socket had delivered a message, each message would get its own slice, sync and reply
 * packet. So deferred actions wait until the event loop has delivered all the input of its current turn.
 *
 * With a single peer there is nothing else to wait for, and the delay only adds to each round trip. So after a few
 * inputs in a row from one source, the actions run right after the input.
 */

/** An event loop turn that has run longer than this yields to I/O. */
const longTurnMilliseconds = 0.5;

/** After this many consecutive inputs from one source, stop waiting for input from others. */
const inputsOfConversation = 4;

/**
 * The queue of actions for the end of the current event loop turn. Actions that those defer in turn, such as sending
 * replies, run right afterwards unless the turn is already long.
 */
export class EventLoopTurns {
  private queue: (() => void)[] = [];
  /** True while `turn` is due or running. It is true whenever `queue` has an action. */
  private isScheduled = false;
  private lastSource: object | undefined = undefined;
  /** The inputs in a row from `lastSource`, up to `inputsOfConversation`. */
  private inputsInARow = 0;

  readonly defer = (action: () => void): void => {
    this.queue.push(action);
    if (!this.isScheduled) this.schedule();
  };

  /** See `Environment.respond`. */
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
