/** A turn of the event loop that has taken longer than this serves I/O before it goes on. */
const longTurnMilliseconds = 0.5;

/** After so many inputs in a row from one source, the process does not wait for input from others. */
const inputsOfConversation = 4;

/**
 * Defers actions to the end of the present turn of the event loop, so that all input of the turn is handled together. The actions that they defer,
 * such as writing the answers of the sections that have just run, follow at once unless the turn has been long.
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
      // Whatever an action has thrown, the others follow.
      if (position < actions.length) this.queue = [...actions.slice(position + 1), ...this.queue];
    }
  }
}
