/**
 * node:http2 writes once in a turn of the event loop. If one turn answered all calls, a busy client and the server would
 * wait for each other in turn. With a few answers in each, both work at the same time.
 */
const answersPerTurn = 32;

export class Pacer {
  private waiting: (() => void)[] = [];
  private left = answersPerTurn;

  /** Runs the task now, or in a later turn. Tasks run in order, and must not throw. */
  run(task: () => void): void {
    if (this.left === 0) return void this.waiting.push(task);
    if (this.left === answersPerTurn) setImmediate(this.nextTurn);
    this.left -= 1;
    task();
  }

  private readonly nextTurn = (): void => {
    this.left = answersPerTurn;
    for (const task of this.waiting.splice(0, answersPerTurn)) this.run(task);
  };
}
