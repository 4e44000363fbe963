import type { PreparedModel } from '../../../../checker/index.ts';
import type { Model } from '../../../../checker/internals.ts';
import { safetyChecksOf } from '../../../../checker/internals.ts';
import { InputProblem } from '../../../failures.ts';
import type { JavaEnd, Javas } from './java.ts';
import { lacksCompiler, launcherName, loopbackProperty, writeLauncher } from './launcher.ts';
import { code, messageListener, readTlcMessages, wordsOf } from './messages.ts';

/** Settings for TLC's distributed mode. */
export interface DistributedRequest {
  /** The number of workers to start locally. Remote workers can join if `host` is set. */
  readonly localWorkers: number;
  /** The host name at which other machines reach this one. Without it, the run stays local. */
  readonly host: string | undefined;
  /** Defaults to TLC's own port. */
  readonly port: number | undefined;
  /** The number of remote fingerprint sets to wait for. With 0, the coordinator stores the fingerprints. */
  readonly fingerprintSets: number;
  /** The time allowed for the coordinator to start accepting workers, and to exit after the last one. */
  readonly waitSeconds: number;
}

interface Run extends DistributedRequest {
  readonly model: Model;
  /** The temporary folder of the check. */
  readonly folder: string;
  /** The working directory of the Java processes. */
  readonly directory: string;
  /** Threads per local worker. */
  readonly threads: number;
  /** The coordinator's arguments, which end with the spec. */
  readonly specArguments: readonly string[];
  readonly say: (text: string) => void;
  readonly onMessage: (code: number, text: string) => void;
}

/** Rejects everything that distributed TLC would skip, or check only in part. Throws InputProblem. */
export function refuseWhatDistributedTlcSkips({ model, config }: PreparedModel): void {
  const { temporal, actions } = safetyChecksOf(model);
  const { initialValues = [], steps = [], formulas = [] } = model.impurities ?? {};
  const registers = [...initialValues, ...steps, ...formulas].filter(
    ({ impurity }) => impurity === 'remembers',
  );
  const names = (list: readonly { readonly name: string }[] = []): readonly string[] =>
    list.map(({ name }) => name);
  refuse([
    ['liveness properties', names(temporal)],
    // A worker looks at only one of the steps to a state, and only if the state is new.
    ['action properties', names(actions)],
    ['ACTION_CONSTRAINT', names(model.actionConstraints)],
    ['CONSTRAINT together with a VIEW', config.view === undefined ? [] : names(model.constraints)],
    ['POSTCONDITION', names(model.postconditions)],
    ['_POSSIBLE', names(model.possible)],
    ['registers and statistics', registers.map(({ operator }) => operator)],
  ]);
}

function refuse(parts: readonly (readonly [what: string, names: readonly string[]])[]): void {
  const lines = parts
    .filter(([, names]) => names.length > 0)
    .map(([what, names]) => `  ${what}: ${[...new Set(names)].join(', ')}\n`);
  if (lines.length > 0)
    throw new InputProblem(
      `TLC's distributed mode cannot check\n${lines.join('')}Remove these, or check without --tlc-distributed.`,
    );
}

/** TLC's classes read their settings from Java properties prefixed with the class name. */
const coordinatorClass = 'tlc2.tool.distributed.TLCServer';
const workerClass = 'tlc2.tool.distributed.TLCWorker';
const localHost = '127.0.0.1';
/** The coordinator also notices the end of a very short search only after this time. */
const reportMilliseconds = 2000;

/**
 * Runs TLC's coordinator and the local workers, and returns the coordinator's exit. The caller must stop `javas`.
 * Throws InputProblem if the coordinator does not start or no worker is left.
 */
export async function runDistributed(javas: Javas, run: Run): Promise<JavaEnd> {
  const cluster = new Cluster(javas, run);
  try {
    const end = await cluster.ended;
    if (lacksCompiler(end.errors))
      throw new InputProblem(
        '--tlc-distributed needs a JDK on this machine. This Java cannot compile programs.',
      );
    const port = /Port already in use: (\d+)/.exec(end.out)?.[1];
    if (port !== undefined)
      throw new InputProblem(`port ${port} is in use. Choose another one with --tlc-port.`);
    if (end.out.includes(`@!@!@STARTMSG ${code.propertyIgnored}:`))
      refuse([
        [
          'properties that this TLC does not take for invariants',
          run.model.properties.map(({ name }) => name),
        ],
      ]);
    return end;
  } finally {
    cluster.forget();
  }
}

/** Follows the coordinator's output, and starts the local workers once it is ready. */
class Cluster {
  readonly ended: Promise<JavaEnd>;
  readonly #javas: Javas;
  readonly #run: Run;
  readonly #launcher: string;
  #fail: (problem: InputProblem) => void = () => undefined;
  #timer: NodeJS.Timeout | undefined;
  #isOver = false;
  /** The worker threads that the coordinator can use. */
  #threads = 0;
  /** By address: the code of the last message about its worker. */
  readonly #news = new Map<string, number>();
  #lastLoss: string | undefined;

  constructor(javas: Javas, run: Run) {
    this.#javas = javas;
    this.#run = run;
    this.#launcher = writeLauncher(run.folder);
    const { fingerprintSets, host, waitSeconds } = run;
    if (host !== undefined) run.say(forOtherMachines(run, host, this.#launcher));
    const args = [
      ...this.#networkOptions(),
      `-D${coordinatorClass}.report=${reportMilliseconds}`,
      `-D${coordinatorClass}.expectedFPSetCount=${fingerprintSets}`,
      this.#launcher,
      'coordinator',
      ...run.specArguments,
    ];
    const listener = messageListener((number, text) => this.#hear(number, text));
    const onText = (text: string): void => {
      listener(text);
      // TLC would take every state for a new one, and never end.
      if (text.includes('there is no fp server available'))
        this.#fail(
          new InputProblem('TLC has lost its last set of fingerprints, so the search cannot finish'),
        );
    };
    this.ended = new Promise((resolve, reject) => {
      this.#fail = reject;
      javas.run(args, run.directory, onText).then(resolve, reject);
    });
    this.#failAfter(
      waitSeconds,
      `TLC's coordinator was not ready for workers after ${waitSeconds} s; use --tlc-wait to allow more time`,
    );
  }

  forget(): void {
    this.#isOver = true;
    clearTimeout(this.#timer);
  }

  #failAfter(seconds: number, message: string): void {
    if (this.#isOver) return;
    this.#timer = setTimeout(
      () => this.#fail(new InputProblem(message)),
      Math.min(1000 * seconds, 2 ** 31 - 1),
    );
  }

  #networkOptions(): readonly string[] {
    const { host } = this.#run;
    return [
      `-Djava.rmi.server.hostname=${host ?? localHost}`,
      `-D${loopbackProperty}=${host === undefined}`,
      ...portProperty(this.#run),
    ];
  }

  #hear(number: number, text: string): void {
    if (this.#isOver) return;
    this.#run.onMessage(number, text);
    if (number === code.coordinatorRuns) {
      clearTimeout(this.#timer);
      this.#runWorkers().catch(this.#fail);
    } else if (number === code.threadJoined) {
      this.#threads++;
      this.#announce(number, text, `A TLC worker has joined from ${text}\n`);
    } else if (number === code.threadLost) {
      this.#threads--;
      this.#lastLoss = text;
      this.#announce(number, text.split(': ')[0] ?? '', `TLC has lost a worker at ${text}\n`);
      if (this.#threads === 0 && this.#run.host !== undefined)
        this.#run.say('No worker is left. The search continues when one joins.\n');
    }
  }

  /** Each thread of a worker brings the same news. Local workers are reported when their process ends. */
  #announce(number: number, address: string, text: string): void {
    if (this.#run.host !== undefined && this.#news.get(address) !== number) this.#run.say(text);
    this.#news.set(address, number);
  }

  async #runWorkers(): Promise<void> {
    const { host, localWorkers, waitSeconds } = this.#run;
    const ends = await Promise.all(
      Array.from({ length: localWorkers }, (_, index) => this.#runWorker(index + 1)),
    );
    // Remote workers may still join. If we stopped the workers, we are stopping the coordinator too.
    if (host !== undefined || ends.some(({ wasStopped }) => wasStopped)) return;
    const failed = ends.findLast(({ isSuccess }) => !isSuccess);
    // The coordinator tells its workers to exit when it drops them, and when it is about to finish.
    const isFinishing = this.#threads > 0 && ends.some(({ isSuccess }) => isSuccess);
    const cause =
      failed === undefined && this.#lastLoss !== undefined
        ? `was lost at ${this.#lastLoss}`
        : (failed?.end ?? 'exited with code 0');
    const words = failed === undefined ? '' : `\n${wordsIn(failed)}`;
    this.#failAfter(isFinishing ? waitSeconds : 0, `no TLC worker is left: the last ${cause}${words}`.trim());
  }

  async #runWorker(number: number): Promise<JavaEnd> {
    const { directory, host, say, threads } = this.#run;
    const program = host === undefined ? [this.#launcher, 'worker', localHost] : [workerClass, host];
    const args = [...this.#networkOptions(), `-D${workerClass}.threadCount=${threads}`, ...program];
    const end = await this.#javas.run(args, directory);
    if (end.wasStopped || this.#isOver) return end;
    // A worker that cannot start exits with code 0, and the others would fail in the same way.
    if (end.out.includes('Failed to start worker'))
      throw new InputProblem(`TLC's workers cannot start:\n${wordsIn(end)}`);
    if (!end.isSuccess) say(`TLC's worker ${number} ${end.end}\n`);
    return end;
  }
}

function wordsIn({ out, errors }: JavaEnd): string {
  return wordsOf(readTlcMessages(`${out}\n${errors}`));
}

function portProperty({ port }: DistributedRequest): readonly string[] {
  return port === undefined ? [] : [`-D${coordinatorClass}.port=${port}`];
}

/** Returns the commands that other machines run to join. */
function forOtherMachines(run: Run, host: string, launcher: string): string {
  const java = [
    'java',
    '-Djava.rmi.server.hostname=THAT_MACHINE',
    ...portProperty(run),
    '-cp tla2tools.jar',
  ].join(' ');
  const { fingerprintSets } = run;
  return [
    'To add a machine, run this there with the same tla2tools.jar.',
    'Replace THAT_MACHINE with its host name:',
    `  ${java} ${workerClass} ${host}`,
    ...(fingerprintSets === 0
      ? []
      : [
          `TLC is waiting for ${fingerprintSets} set${fingerprintSets === 1 ? '' : 's'} of fingerprints. For each, copy this file:`,
          `  ${launcher}`,
          'to a machine with a JDK, and run there:',
          `  ${java} ${launcherName} fingerprints ${host}`,
        ]),
    '',
  ].join('\n');
}
