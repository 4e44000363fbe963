/**
 * A run has several nodes, each in its own process, but one stdin, one stdout and one exit code. The supervisor owns
 * those and the signals. It takes all nodes of this machine through the same phases:
 *
 *     listen   each node opens its port and its directory, and reports its addresses
 *     bind     each node gets the addresses of all, and creates its resources
 *     run      the archetypes run; lines go in and out; the supervisor polls for the condition of `--until`
 *     halt     the archetypes stop, but mailboxes and replicas still answer their peers
 *     close    the nodes close
 *
 * All nodes finish a phase before any begins the next. So no message is sent to a mailbox that is not yet open, and a
 * mistake that one node finds in `bind` ends the run before any archetype has taken a step.
 *
 * The supervisor restarts nothing. The failure of one node ends all of them.
 */
import type { ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { relative } from 'node:path';
import { reasonOf } from '../../kernel/errors.ts';
import { nodeEnvironment } from '../../kernel/index.ts';
import type { Flags } from '../flags.ts';
import type { Deployment } from '../planning/deployment.ts';
import { requireIdsOfHost } from '../planning/host-data.ts';
import { newReplicaWarnings } from '../planning/new-replicas.ts';
import { leftSubfolderWarnings, requireSubfoldersResumed } from '../planning/renamed-subfolders.ts';
import { select } from '../planning/selection.ts';
import type { Selection } from '../planning/selection.ts';
import { compareStoredIds } from '../planning/stored-ids.ts';
import { requireOwnDirectories } from '../planning/stored-owners.ts';
import { forgottenSettingsWarnings, requireAllResumed } from '../planning/stored-state.ts';
import { formatList, orRefuse, say } from '../refusal.ts';
import { forkNode, stopSignals } from './child.ts';
import { Idleness, whileDraining } from './idleness.ts';
import type { Activity } from './idleness.ts';
import { InputLines } from './input-lines.ts';
import { NewFolders } from './new-folders.ts';
import { connectRpc } from './rpc.ts';
import type { Addresses, NodeCalls, SupervisorCalls } from './rpc.ts';

export interface RunResult {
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
  /** One function for each open call, which settles that call if the child dies. */
  readonly onExit: Set<() => void>;
  /** True once it has exited or been dismissed. It then gets no further calls, and its exit is no failure. */
  isGone: boolean;
}

/** After a signal or a failure, a node that has not stopped within this time is killed. */
const graceMilliseconds = 10_000;
/** A run that stays busy for this long after its input has ended tells the user how to end it. */
const hintMilliseconds = 5000;
const allFinished = 'All archetypes have finished.';
const congestionRemedy =
  '  Limit the messages that are under way, and check the spec with NewBoundedMailboxes. Or raise receiveChanSize and sendChanSize in the options of the mailboxes, and for large messages receiveChanBytes and sendChanBytes.';
const backlogWarning =
  'warning: some TCP messages are still at their sender, so their mailbox may be full. If its reader waits for more of them at once, raise receiveChanSize or receiveChanBytes.';

/**
 * Runs the nodes that the flags select, and resolves when none is left. A Refusal is thrown only before any node
 * starts.
 * @param entry A program that calls `serveSupervisor`, and plans the same deployment from `inputs`.
 * @param fork Starts the process of one node. Tests replace it, to run the nodes in their own process.
 */
export async function supervise(
  deployment: Deployment,
  flags: Flags,
  entry: string,
  inputs: unknown,
  fork = forkNode,
): Promise<RunResult> {
  const selection = select(deployment, flags);
  requireOwnDirectories(deployment);
  await requireIdsOfHost(deployment);
  (await requireAllResumed(deployment)).forEach(say);
  requireSubfoldersResumed(deployment, selection.nodes).forEach(say);
  leftSubfolderWarnings(deployment, selection.nodes).forEach(say);
  compareStoredIds(deployment).forEach(say);
  forgottenSettingsWarnings(deployment.settings, deployment.folder).forEach(say);
  newReplicaWarnings(deployment, selection).forEach(say);

  const { record } = selection;
  const folders = new NewFolders();
  if (record !== undefined) orRefuse('--record', () => folders.create(record), 'Name another folder.');
  for (const { directory } of selection.nodes) if (directory !== undefined) folders.expect(directory);

  const supervisor = new Supervisor(deployment, selection, folders, (name) => fork(entry, name, record));
  const result = await supervisor.run(inputs);
  // With `--node`, even a run without steps keeps its folders: a replica may already have made promises to other
  // machines.
  if (!result.hasRun && selection.isWhole) folders.remove();
  return result;
}

class Supervisor implements SupervisorCalls {
  private readonly deployment: Deployment;
  private readonly selection: Selection;
  private readonly folders: NewFolders;
  /** In the order of `selection.nodes`. */
  private readonly children: readonly Child[];
  private readonly lines: InputLines;
  /** Aborted by the first reason to end the run. */
  private readonly ending = new AbortController();
  /** The texts that `sayOnce` has written. */
  private readonly said = new Set<string>();
  /** Resolves when stdout has taken the latest line, and so all lines. */
  private lastPrint: Promise<void> = Promise.resolve();
  private killTimer: NodeJS.Timeout | undefined;
  /** The exit code of the first failure. It takes precedence over `signalCode`, and that over `lossCode`. */
  private failureCode: number | undefined;
  /** 128 plus the number of the first signal. */
  private signalCode: number | undefined;
  /** The highest exit code among the lost lines and messages, or 0. */
  private lossCode = 0;
  /** The lines that failed while the run was ending. One sentence counts them, instead of one message for each. */
  private lateLines = 0;
  private isOutputClosed = false;
  /** True once all nodes are bound. From then on, archetypes may have taken steps. */
  private hasRun = false;

  constructor(
    deployment: Deployment,
    selection: Selection,
    folders: NewFolders,
    startProcess: (node: string) => ChildProcess,
  ) {
    this.deployment = deployment;
    this.selection = selection;
    this.folders = folders;
    this.children = selection.nodes.map(({ name }) => this.adopt(name, startProcess(name)));
    this.lines = new InputLines(selection.nodes, {
      deliver: (node, delivery) =>
        (this.children.find(({ name }) => name === node) as Child).calls.deliver(delivery),
      print: (line) => this.print(line),
      complain: (text) => {
        if (this.isEnding) this.lateLines += 1;
        else void this.lose(text);
      },
    });
  }

  private get isEnding(): boolean {
    return this.ending.signal.aborted;
  }

  async run(inputs: unknown): Promise<RunResult> {
    const hasResumed = this.selection.nodes.some(({ directory }) => existsSync(directory ?? ''));
    const interrupt = (signal: NodeJS.Signals): void => void this.interrupt(signal);
    for (const signal of stopSignals) process.on(signal, interrupt);

    // The run ends at the first call of `end`, wherever `start` may be waiting by then.
    await new Promise<unknown>((resolve) => {
      this.ending.signal.addEventListener('abort', resolve);
      this.start(inputs).catch((error: unknown) => this.fail(reasonOf(error), 1));
    });

    this.lines.hasEnded = true;
    if (this.hasRun) {
      await this.stopNodes();
      // An open stdin would keep the process alive.
      if (this.lines.example !== undefined) process.stdin.unref?.();
    }
    await this.dismissChildren();
    clearTimeout(this.killTimer);
    for (const signal of stopSignals) process.off(signal, interrupt);
    // After a signal, the user does not want to wait for a slow reader.
    if (this.signalCode === undefined) await this.lastPrint;
    return {
      exitCode: this.failureCode ?? this.signalCode ?? this.lossCode,
      hasRun: this.hasRun,
      hasResumed,
    };
  }

  print(line: string): Promise<void> {
    this.lastPrint = new Promise((resolve) => {
      process.stdout.write(`${line}\n`, (error?: NodeJS.ErrnoException | null) => {
        // A reader such as `head` may close the pipe. That ends the run, but is no failure.
        this.isOutputClosed ||= error?.code === 'EPIPE';
        if (this.isOutputClosed) this.end('The output was closed.');
        else if (error && this.failureCode === undefined)
          void this.fail(`cannot write the output: ${error.message}`, 1);
        resolve();
      });
    });
    return this.lastPrint;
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

  async lose(text: string, exitCode = 1): Promise<void> {
    this.lossCode = Math.max(this.lossCode, exitCode);
    say(text);
  }

  /**
   * Begins the end of the run. Only the first reason is printed.
   * @param options Unless `isUrgent`, the nodes may take any time to deliver their last messages and outputs.
   */
  private end(reason: string, { isUrgent = true } = {}): void {
    if (!this.isEnding) say(reason);
    this.ending.abort();
    if (!isUrgent) return;
    const killAll = (): void => this.children.forEach((child) => child.process.kill('SIGKILL'));
    this.killTimer ??= setTimeout(killAll, graceMilliseconds).unref();
  }

  /** Connects a new process to the supervisor, and watches for its exit. */
  private adopt(name: string, forked: ChildProcess): Child {
    const causeOfExit = new Promise<string>((resolve) => {
      forked.on('error', ({ message }) => resolve(message));
      forked.on('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
    });
    const child: Child = {
      name,
      process: forked,
      calls: connectRpc(forked, this),
      exited: causeOfExit.then((cause) => {
        if (!child.isGone) this.reportDeath(child, cause);
        child.isGone = true;
        for (const settle of child.onExit) settle();
      }),
      onExit: new Set(),
      isGone: false,
    };
    return child;
  }

  private reportDeath({ name, process: forked }: Child, cause: string): void {
    // Ctrl-C kills a child that has not yet installed its handlers. That is an interruption, and no failure.
    const signal = stopSignals.find((one) => one === cause);
    if (signal !== undefined) return void this.interrupt(signal);
    const what = forked.killed ? 'did not stop in time, and was killed' : `ended unexpectedly (${cause})`;
    void this.fail(`${name}: the node ${what}.`, this.signalCode ?? 1);
  }

  /**
   * Makes a call to every live node, and collects the answers. A node that rejects or dies gives none, and ends the
   * run.
   */
  private async askAll<Answer>(call: (calls: NodeCalls, name: string) => Promise<Answer>): Promise<Answer[]> {
    const askOne = ({ name, calls, onExit }: Child): Promise<Answer[]> =>
      new Promise((resolve) => {
        const settle = (...answerOrNone: Answer[]): void => {
          onExit.delete(settle);
          resolve(answerOrNone);
        };
        onExit.add(settle);
        call(calls, name).then(settle, (error: unknown) =>
          this.fail(`${name}: ${reasonOf(error)}`, 1).then(() => settle()),
        );
      });
    const live = this.children.filter(({ isGone }) => !isGone);
    return (await Promise.all(live.map(askOne))).flat();
  }

  /** Takes the nodes through `listen`, `bind` and `run`. */
  private async start(inputs: unknown): Promise<void> {
    const { nodes, isWhole, limitMilliseconds } = this.selection;
    // This must come first, because `listen` creates the directories.
    const dataNotes = nodes.map(({ directory }) => describeData(directory));
    // The settings give the addresses of the nodes that run elsewhere. Those that run here report their own.
    const addresses = new Map<string, Addresses>(
      this.deployment.nodes.map(({ name, address, monitor }) => [name, { address, monitor }]),
    );
    await this.askAll(async (calls, name) => {
      addresses.set(name, await calls.listen(name, isWhole, inputs));
      this.folders.markLocked(nodes.find((one) => one.name === name)?.directory);
    });
    if (!this.isEnding) await this.askAll((calls) => calls.bind(addresses, this.selection.abandoned));
    if (this.isEnding) return;

    for (const [position, { name, processes, tls }] of nodes.entries()) {
      const titles = formatList(processes.map(({ title }) => title));
      const address = `${addresses.get(name)?.address}${tls ? ' over TLS' : ''}`;
      const pid = this.children[position]?.process.pid;
      say(`Node ${name} runs ${titles} at ${address} (pid ${pid}), ${dataNotes[position]}.`);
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
    await Promise.all([
      this.runUntilCondition(),
      example && this.lines.read(process.stdin.setEncoding('utf8')),
    ]);
  }

  /** Runs the archetypes until the condition of `--until` holds. */
  private async runUntilCondition(): Promise<void> {
    const { lines } = this;
    const { until, isWhole, limitMilliseconds } = this.selection;
    let isDone = false as boolean;
    const running = this.askAll((calls) => calls.run()).then(() => {
      isDone = true;
    });
    if (until === 'stopped' || until === 'done') await running;
    if (until === 'stopped') {
      if (!this.isEnding) say(`${allFinished} The nodes serve their peers until you stop them.`);
      return;
    }

    let idleness = new Idleness();
    let pollingSince = performance.now();
    let needsHint = until === 'idle' && limitMilliseconds === undefined;
    while (!this.isEnding) {
      // Another line could still wake an archetype, so earlier observations prove nothing.
      if (!isDone && !lines.isExhausted) {
        await sleep(50);
        idleness = new Idleness();
        pollingSince = performance.now();
        continue;
      }
      // This is read before the poll, so that the poll sees every input in its channel.
      const isAnswered = until === 'answered' && lines.hasEnded && lines.pending === 0;
      const round = await this.askAll((calls) => calls.activity());
      if (isAnswered && round.every(({ unreadInputs }) => unreadInputs === 0))
        return this.end('Every call is answered, and every input is read.', { isUrgent: false });
      // With peers on other machines, a waiting archetype may always get a message. Only a finished node can be idle.
      if (isWhole || isDone) {
        const observed = isWhole ? round : round.map(whileDraining);
        if (idleness.observe(observed, performance.now())) return this.endAsIdle(round);
      }

      const elapsedMilliseconds = performance.now() - pollingSince;
      if (needsHint && lines.hasEnded && elapsedMilliseconds > hintMilliseconds) {
        say('Still active. To end such a run, press Ctrl-C, or pass --until answered or --time-limit.');
        needsHint = false;
      }
      // A system that stays busy is polled less and less often.
      await sleep(idleness.isSettling ? 10 : Math.min(10 + elapsedMilliseconds / 10, 1000));
    }
  }

  /**
   * Waiting archetypes may be servers, so they are only listed. A sender that waits at a full mailbox fails the run.
   */
  private async endAsIdle(round: readonly Activity[]): Promise<void> {
    const waiting = round.flatMap((one) => one.waiting);
    const congested = round.flatMap((one) => one.congested);
    if (congested.length > 0) await this.lose([...congested, congestionRemedy].join('\n'));
    else if (waiting.length > 0 && round.some(({ undelivered }) => undelivered > 0)) say(backlogWarning);
    const reason =
      waiting.length === 0 ? allFinished : ['Nothing can happen any more.', ...waiting].join('\n  ');
    this.end(reason, { isUrgent: false });
  }

  /** Takes the nodes through `halt` and `close`, and reports the lines that were left over. */
  private async stopNodes(): Promise<void> {
    const { limitText } = this.lines;
    await this.askAll((calls) => calls.halt());
    const round = await this.askAll((calls) => calls.activity());
    const unread = round.reduce((sum, one) => sum + one.unreadInputs, 0);
    await this.askAll((calls) => calls.close());
    const leftOver = unread + this.lateLines;
    if (leftOver === 0 || this.isOutputClosed) return;
    const loss = `The spec has not read or answered ${leftOver} of the lines.`;
    await this.lose(limitText === undefined ? loss : `${loss} ${limitText}`);
  }

  /**
   * A closed node exits when its channel closes. If nothing has run, a node may be stuck in its start, so it is killed.
   */
  private async dismissChildren(): Promise<void> {
    for (const child of this.children) {
      if (child.isGone) continue;
      child.isGone = true;
      if (this.hasRun && child.process.connected) child.process.disconnect();
      else child.process.kill('SIGKILL');
    }
    await Promise.all(this.children.map(({ exited }) => exited));
  }
}

function describeData(directory: string | undefined): string {
  if (directory === undefined) return 'with no data on disk';
  return `with ${existsSync(directory) ? 'the earlier' : 'new'} data in ${relative('', directory)}`;
}

function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}
