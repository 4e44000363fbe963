import type { TimedProgress } from '../../checker/index.ts';
import type { Terminal } from '../terminal.ts';
import { grouped, roughDuration } from './amounts.ts';

const loggedEveryMilliseconds = 60_000;

/** Shows the progress of a search. A terminal has it on one line, and a pipe or a log gets a new line each minute. */
export class ProgressLine {
  readonly #terminal: Terminal;
  #isShown = false;
  #loggedAt = performance.now();

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  show(progress: TimedProgress): void {
    const { distinct, generated, depth, queued, generatedPerSecond, secondsLeft, growing = [] } = progress;
    const found = `depth ${grouped(depth)}, ${grouped(distinct)} distinct, ${grouped(generated)} generated`;
    const left = secondsLeft === undefined ? '' : `, about ${roughDuration(secondsLeft)} left`;
    const growth = growing[0] === undefined ? '' : `, ${growing[0].name} keeps growing`;
    this.#write(`${found}, ${grouped(queued)} queued, ${grouped(generatedPerSecond)}/s${left}${growth}`);
  }

  showWalks(states: number): void {
    this.#write(`${grouped(states)} states visited`);
  }

  #write(text: string): void {
    if (this.#terminal.isLive === true) {
      this.#isShown = true;
      this.#terminal.error(`\r\u001b[K${text}`);
    } else if (performance.now() - this.#loggedAt >= loggedEveryMilliseconds) {
      this.#loggedAt = performance.now();
      this.say(`Progress: ${text}`);
    }
  }

  /** Prints a line of its own, also if the output is not a terminal. */
  say(line: string): void {
    this.end();
    this.#terminal.error(`${line}\n`);
  }

  /** Clears the line. */
  end(): void {
    if (this.#isShown) this.#terminal.error('\r\u001b[K');
    this.#isShown = false;
  }
}
