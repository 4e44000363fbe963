/** Starts the nodes of this machine, connects them to the standard streams, and ends them. */
import type { ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { reasonOf } from '../../kernel/errors.ts';
import { nodeEnvironment } from '../../kernel/index.ts';
import type { Flags } from '../flags.ts';
import type { Deployment } from '../planning/deployment.ts';
import { select } from '../planning/selection.ts';
import type { Selection } from '../planning/selection.ts';
import { compareStoredIds } from '../planning/stored-ids.ts';
import { forgottenSettingsWarnings, requireAllResumed } from '../planning/stored-state.ts';
import { at, listed, say } from '../refusal.ts';
import { forkNode, stopSignals } from './child.ts';
import { handingOver, Idleness } from './idleness.ts';
import { InputLines } from './input-lines.ts';
import { link } from './link.ts';
import type { Addresses, NodeCalls, SupervisorCalls } from './link.ts';
import { NewFolders } from './new-folders.ts';

export interface Outcome {
  readonly exitCode: number;
  /** False if no archetype took a step. */
  readonly hasRun: boolean;
  /** True if a node began with the data of an earlier run. */
  readonly hasResumed?: boolean;
}

interface Child {
  readonly name: string;
  readonly process: ChildProcess;
  readonly calls: NodeCalls;
  readonly exited: Promise<void>;
  /** They settle the calls that are open when it dies. */
  readonly onExit: Set<() => void>;
  isGone: boolean;
}

/** A node that is told to stop is killed after this time. */
const graceMilliseconds = 10_000;
const hintMilliseconds = 5000;
const congestionRemedy =
  '  Let the spec receive while it sends, and check it with NewBoundedMailboxes. Or raise receiveChanSize and sendChanSize in the options of the mailboxes.';

/**
 * Resolves when no node is left. Throws a Refusal before it starts any.
 * @param entry A program that calls `serveSupervisor`, and plans the same deployment from `inputs`.
 */
export async function supervise(
  deployment: Deployment,
  flags: Flags,
  entry: string,
  inputs: unknown,
): Promise<Outcome> {
  const selection = select(deployment, flags);
  requireAllResumed(deployment);
  compareStoredIds(deployment).forEach(say);
  forgottenSettingsWarnings(deployment.settings, deployment.folder).forEach(say);
  const { record } = selection;
  const folders = new NewFolders();
  if (record !== undefined) at('--record', () => folders.create(record), 'Name another folder.');
  for (const { directory } of selection.nodes) if (directory !== undefined) folders.expect(directory);
  const outcome = await new Supervisor(deployment, selection, entry, folders).run(inputs);
  // A replica may already have made promises to other machines.
  if (!outcome.hasRun && selection.isWhole) folders.remove();
  return outcome;
}

class Supervisor implements SupervisorCalls {
  private readonly deployment: Deployment;
  private readonly selection: Selection;
  private readonly folders: NewFolders;
  private readonly children: readonly Child[];
  private readonly lines: InputLines;
  private readonly ending = new AbortController();
  private readonly said = new Set<string>();
  private printed: Promise<void> = Promise.resolve();
  private killer: NodeJS.Timeout | undefined;
  private failureCode: number | undefined;
  private signalCode: number | undefined;
  /** The highest exit code among the losses. */
  private lossCode = 0;
  private lateLines = 0;
  private isOutputClosed = false;
  private hasRun = false;

  constructor(deployment: Deployment, selection: Selection, entry: string, folders: NewFolders) {
    this.deployment = deployment;
    this.selection = selection;
    this.folders = folders;
    this.children = selection.nodes.map(({ name }) => this.fork(entry, name));
    this.lines = new InputLines(selection.nodes, {
      deliver: (node, delivery) =>
        (this.children.find(({ name }) => name === node) as Child).calls.deliver(delivery),
      print: (line) => this.print(line),
      // At the end, one sentence counts the lines that are left.
      complain: (text) => (this.isEnding ? void (this.lateLines += 1) : void this.lose(text)),
    });
  }

  private get isEnding(): boolean {
    return this.ending.signal.aborted;
  }

  async run(inputs: unknown): Promise<Outcome> {
    const hasResumed = this.selection.nodes.some(({ directory }) => existsSync(directory ?? ''));
    const interrupt = (signal: NodeJS.Signals): void => void this.interrupt(signal);
    for (const signal of stopSignals) process.on(signal, interrupt);
    await new Promise<unknown>((resolve) => {
      this.ending.signal.addEventListener('abort', resolve);
      this.start(inputs).catch((error: unknown) => this.fail(reasonOf(error), 1));
    });
    this.lines.hasEnded = true;
    if (this.hasRun) await this.stop();
    if (this.hasRun && this.lines.example !== undefined) process.stdin.unref?.();
    for (const child of this.children) {
      if (child.isGone) continue;
      child.isGone = true;
      if (this.hasRun && child.process.connected) child.process.disconnect();
      else child.process.kill('SIGKILL');
    }
    await Promise.all(this.children.map(({ exited }) => exited));
    clearTimeout(this.killer);
    for (const signal of stopSignals) process.off(signal, interrupt);
    if (this.signalCode === undefined) await this.printed;
    return {
      exitCode: this.failureCode ?? this.signalCode ?? this.lossCode,
      hasRun: this.hasRun,
      hasResumed,
    };
  }

  print(line: string): Promise<void> {
    return (this.printed = new Promise((resolve) => {
      process.stdout.write(`${line}\n`, (error?: NodeJS.ErrnoException | null) => {
        this.isOutputClosed ||= error?.code === 'EPIPE';
        if (this.isOutputClosed) this.end('The output was closed.');
        else if (error && this.failureCode === undefined)
          void this.fail(`cannot write the output: ${error.message}`, 1);
        resolve();
      });
    }));
  }

  async sayOnce(text: string): Promise<void> {
    if (!this.said.has(text)) say(text);
    this.said.add(text);
  }

  async fail(reason: string, exitCode: number): Promise<void> {
    void this.sayOnce(reason);
    this.failureCode ??= exitCode;
    this.end(this.hasRun ? 'Stopping all nodes.' : 'Nothing has run.');
  }

  async interrupt(signal: NodeJS.Signals): Promise<void> {
    this.signalCode ??= 128 + constants.signals[signal];
    this.end(`Stopping on ${signal}.`);
  }

  /** Without `isUrgent`, the nodes may take their time to hand over their last messages and outputs. */
  private end(reason: string, isUrgent = true): void {
    if (!this.isEnding) say(reason);
    this.ending.abort();
    if (isUrgent)
      this.killer ??= setTimeout(
        () => this.children.forEach((child) => child.process.kill('SIGKILL')),
        graceMilliseconds,
      ).unref();
  }

  async lose(text: string, exitCode = 1): Promise<void> {
    this.lossCode = Math.max(this.lossCode, exitCode);
    say(text);
  }

  private fork(entry: string, name: string): Child {
    const forked = forkNode(entry, name, this.selection.record);
    const exited = new Promise<string>((resolve) => {
      forked.on('error', ({ message }) => resolve(message));
      forked.on('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
    }).then((cause) => {
      // Ctrl-C reaches a child that has not yet set its handlers.
      const signal = stopSignals.find((one) => one === cause);
      const what = forked.killed ? 'did not stop in time, and was killed' : `ended unexpectedly (${cause})`;
      if (!child.isGone)
        void (signal
          ? this.interrupt(signal)
          : this.fail(`${name}: the node ${what}.`, this.signalCode ?? 1));
      child.isGone = true;
      for (const settle of child.onExit) settle();
    });
    const child: Child = {
      name,
      process: forked,
      calls: link(forked, this),
      exited,
      onExit: new Set(),
      isGone: false,
    };
    return child;
  }

  /** A node that fails or dies gives no answer, and ends the run. */
  private async ask<Answer>(call: (calls: NodeCalls, name: string) => Promise<Answer>): Promise<Answer[]> {
    const answers = this.children
      .filter(({ isGone }) => !isGone)
      .map(
        ({ name, calls, onExit }) =>
          new Promise<Answer[]>((resolve) => {
            const settle = (...answer: Answer[]): void => {
              onExit.delete(settle);
              resolve(answer);
            };
            onExit.add(settle);
            call(calls, name).then(settle, (error: unknown) =>
              this.fail(`${name}: ${reasonOf(error)}`, 1).then(() => settle()),
            );
          }),
      );
    return (await Promise.all(answers)).flat();
  }

  private async start(inputs: unknown): Promise<void> {
    const { nodes, isWhole, limitMilliseconds } = this.selection;
    const data = nodes.map(({ directory }) =>
      directory === undefined
        ? ', with no data on disk'
        : `, with ${existsSync(directory) ? 'the earlier' : 'new'} data in ${relative('', directory)}`,
    );
    const addresses = new Map<string, Addresses>(
      this.deployment.nodes.map(({ name, address, monitor }) => [name, { address, monitor }]),
    );
    await this.ask(async (calls, name) => {
      addresses.set(name, await calls.listen(name, isWhole, inputs));
      this.folders.claim(nodes.find((one) => one.name === name)?.directory);
    });
    if (!this.isEnding) await this.ask((calls) => calls.bind(addresses, this.selection.abandoned));
    if (this.isEnding) return;
    for (const [position, { name, processes, tls }] of nodes.entries()) {
      const where = `${addresses.get(name)?.address}${tls ? ' over TLS' : ''} (pid ${this.children[position]?.process.pid})`;
      say(`Node ${name} runs ${listed(processes.map(({ title }) => title))} at ${where}${data[position]}.`);
    }
    this.deployment.notes.forEach(say);
    this.hasRun = true;
    if (limitMilliseconds !== undefined) {
      const timer = nodeEnvironment().clock.setTimer(limitMilliseconds, () =>
        this.end('The time limit is reached.'),
      );
      this.ending.signal.addEventListener('abort', () => timer.cancel());
    }
    const { example } = this.lines;
    if (example !== undefined) say(`Reading lines such as ${example}`);
    await Promise.all([this.watch(), example && this.lines.read(process.stdin.setEncoding('utf8'))]);
  }

  /** Runs the archetypes until the condition of `--until` holds. */
  private async watch(): Promise<void> {
    const {
      lines,
      selection: { until, isWhole },
    } = this;
    const finished = 'All archetypes have finished.';
    let isDone = false as boolean;
    const running = this.ask((calls) => calls.run()).then(() => (isDone = true));
    if (until === 'stopped' || until === 'done') await running;
    if (until === 'stopped')
      return void (this.isEnding || say(`${finished} The nodes serve their peers until you stop them.`));
    let idleness = new Idleness();
    let since = performance.now();
    let hasHinted = false;
    while (!this.isEnding) {
      if (!isDone && !lines.isExhausted) {
        await sleep(50);
        idleness = new Idleness();
        since = performance.now();
        continue;
      }
      const isAnswered = until === 'answered' && lines.hasEnded && lines.pending === 0;
      const round = await this.ask((calls) => calls.activity());
      if (isAnswered && round.every(({ unreadInputs }) => unreadInputs === 0))
        return this.end('Every call is answered, and every input is read.', false);
      if (
        (isWhole || isDone) &&
        idleness.observe(isWhole ? round : round.map(handingOver), performance.now())
      ) {
        const waiting = round.flatMap((one) => one.waiting);
        const congested = round.flatMap((one) => one.congested);
        if (congested.length > 0) await this.lose([...congested, congestionRemedy].join('\n'));
        return this.end(
          waiting.length === 0 ? finished : ['Nothing can happen any more.', ...waiting].join('\n  '),
          false,
        );
      }
      const elapsed = performance.now() - since;
      if (
        !hasHinted &&
        elapsed > hintMilliseconds &&
        until === 'idle' &&
        lines.hasEnded &&
        this.selection.limitMilliseconds === undefined
      ) {
        say('Still active. To end such a run, press Ctrl-C, or pass --until answered or --time-limit.');
        hasHinted = true;
      }
      // A system that stays busy is asked less and less often.
      await sleep(idleness.isSettling ? 10 : Math.min(10 + elapsed / 10, 1000));
    }
  }

  private async stop(): Promise<void> {
    await this.ask((calls) => calls.halt());
    const unread = (await this.ask((calls) => calls.activity())).reduce(
      (sum, one) => sum + one.unreadInputs,
      0,
    );
    await this.ask((calls) => calls.close());
    const left = unread + this.lateLines;
    if (left > 0 && !this.isOutputClosed)
      await this.lose(`The spec has not read or answered ${left} of the lines.`);
  }
}
