import { InputProblem } from '../../../failures.ts';
import type { JavaEnd, Javas } from './java.ts';
import { readTlcMessages, wordsOf } from './messages.ts';
import { lacksCompiler, writeOnLoopback } from './on-loopback.ts';
import { hasBegunToServe } from './output.ts';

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
  /** The working directory of the Java processes. */
  readonly folder: string;
  /** A class path. */
  readonly jars: string;
  /** Threads per local worker. */
  readonly threads: number;
  /** The coordinator's arguments that describe the spec. */
  readonly specArguments: readonly string[];
  readonly say: (text: string) => void;
}

/** TLC's classes read their settings from Java properties prefixed with the class name. */
const coordinatorClass = 'tlc2.tool.distributed.TLCServer';
const workerClass = 'tlc2.tool.distributed.TLCWorker';
const fingerprintSetClass = 'tlc2.tool.distributed.fp.DistributedFPSet';

/**
 * Runs TLC's coordinator and workers, and returns the coordinator's exit. The caller must stop `javas`. Throws
 * InputProblem if the coordinator does not start or no worker is left.
 */
export async function runDistributed(javas: Javas, run: Run): Promise<JavaEnd> {
  if (run.host !== undefined) run.say(forOtherMachines(run, run.host));
  const launcher = run.host === undefined ? writeOnLoopback(run.folder) : [];
  const waits = new AbortController();
  const ready = new Signal();
  let soFar = '';
  const coordinator = javas.start(coordinatorArguments(run, launcher), (text) => {
    if (ready.isGiven) return;
    soFar += text;
    if (hasBegunToServe(soFar)) ready.give();
  });
  try {
    return await Promise.race([
      coordinator.ended.then(able),
      neverReady(ready, run, waits.signal),
      noWorkerLeft(startWorkers(javas, run, launcher, waits.signal), run, waits.signal),
    ]);
  } finally {
    waits.abort();
  }
}

function coordinatorArguments(run: Run, launcher: readonly string[]): readonly string[] {
  const { fingerprintSets, jars, specArguments } = run;
  return [
    '-XX:+UseParallelGC',
    `-Djava.rmi.server.hostname=${run.host ?? localHost}`,
    ...portProperty(run),
    ...(fingerprintSets === 0 ? [] : [`-D${coordinatorClass}.expectedFPSetCount=${fingerprintSets}`]),
    '-cp',
    jars,
    ...launcher,
    coordinatorClass,
    '-tool',
    ...specArguments,
  ];
}

const localHost = '127.0.0.1';

function portProperty({ port }: DistributedRequest): readonly string[] {
  return port === undefined ? [] : [`-D${coordinatorClass}.port=${port}`];
}

/** Starts the local workers and returns a promise of each one's exit. Workers wait for the coordinator on their own. */
function startWorkers(
  javas: Javas,
  run: Run,
  launcher: readonly string[],
  finished: AbortSignal,
): readonly Promise<JavaEnd>[] {
  const host = run.host ?? localHost;
  return Array.from({ length: run.localWorkers }, async (_, index) => {
    const worker = javas.start([
      '-XX:+UseParallelGC',
      `-Djava.rmi.server.hostname=${host}`,
      ...portProperty(run),
      `-D${workerClass}.threadCount=${run.threads}`,
      '-cp',
      run.jars,
      ...launcher,
      workerClass,
      host,
    ]);
    const end = able(await worker.ended);
    // Workers exit with code 0 when the search is done. If one dies, the coordinator reassigns its states.
    if (!end.isSuccess && !end.wasStopped && !finished.aborted)
      run.say(`TLC's worker ${index + 1} ${end.end}\n`);
    return end;
  });
}

/**
 * Throws InputProblem if a process reports that it cannot start, since the others would fail too. Workers report this
 * with exit code 0.
 */
function able(end: JavaEnd): JavaEnd {
  const { wasStopped } = end;
  const out = `${end.out}\n${end.errors}`;
  if (wasStopped) return end;
  if (lacksCompiler(out))
    throw new InputProblem(
      'to listen on this machine only, --tlc-distributed needs a JDK; --tlc-host NAME works without one, but listens on all interfaces',
    );
  if (!/Failed to start worker/.test(out)) return end;
  const cause = /java\.io\.NotSerializableException: \S+/.exec(out)?.[0];
  throw new InputProblem(
    cause === undefined
      ? `TLC's workers cannot start:\n${wordsOf(readTlcMessages(out))}`
      : `this TLC cannot run distributed: its workers cannot load the model from the coordinator (${cause}). Omit --tlc-distributed; --workers N searches with N threads`,
  );
}

async function neverReady(ready: Signal, { waitSeconds }: Run, finished: AbortSignal): Promise<never> {
  await Promise.race([ready.given, seconds(waitSeconds, finished)]);
  if (ready.isGiven) return forever();
  throw new InputProblem(
    `TLC's coordinator was not ready for workers after ${waitSeconds} s; use --tlc-wait to allow more time`,
  );
}

async function noWorkerLeft(
  workers: readonly Promise<JavaEnd>[],
  { host, waitSeconds }: Run,
  finished: AbortSignal,
): Promise<never> {
  const ends = await Promise.all(workers);
  // Remote workers may still join. If we stopped the workers, we are stopping the coordinator too.
  if (host !== undefined || ends.some(({ wasStopped }) => wasStopped)) return forever();
  const failed = ends.findLast(({ isSuccess }) => !isSuccess) ?? ends.at(-1);
  // Workers exit cleanly only when the coordinator is about to finish.
  if (failed?.isSuccess === true) await seconds(waitSeconds, finished);
  const words = failed === undefined ? '' : wordsOf(readTlcMessages(`${failed.out}\n${failed.errors}`));
  throw new InputProblem(`no TLC worker is left: the last ${failed?.end ?? 'never started'}\n${words}`);
}

/** Returns the commands that other machines run to join. */
function forOtherMachines(run: Run, host: string): string {
  const command = (className: string): string =>
    ['java', '-Djava.rmi.server.hostname=THAT_MACHINE', ...portProperty(run), '-cp', 'tla2tools.jar']
      .concat(className, host)
      .join(' ');
  const { fingerprintSets } = run;
  const sets =
    fingerprintSets === 0
      ? ''
      : `TLC is waiting for ${fingerprintSets} set${fingerprintSets === 1 ? '' : 's'} of fingerprints. Start each on another machine with\n  ${command(fingerprintSetClass)}\n`;
  return (
    `${sets}To add a machine, run this there with the same tla2tools.jar. Replace THAT_MACHINE with its host name:\n` +
    `  ${command(workerClass)}\n`
  );
}

/** A one-time event that can be awaited. */
class Signal {
  readonly given: Promise<void>;
  isGiven = false;
  private resolve: () => void = () => undefined;

  constructor() {
    this.given = new Promise((resolve) => {
      this.resolve = resolve;
    });
  }

  give(): void {
    this.isGiven = true;
    this.resolve();
  }
}

/** Resolves after `count` seconds, or never if `finished` aborts first. */
function seconds(count: number, finished: AbortSignal): Promise<void> {
  if (finished.aborted) return forever();
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, count * 1000);
    finished.addEventListener('abort', () => void clearTimeout(timer));
  });
}

function forever(): Promise<never> {
  return new Promise(() => undefined);
}
