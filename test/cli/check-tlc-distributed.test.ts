import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { runProgram } from '../../cli/program.ts';
import { counterConfig, counterSpec, folderWith, jsonOf } from './check-spec.ts';
import { begin, figures, folderWithJava, initialStates, noError, progress, toolOutput } from './fake-java.ts';
import type { Message } from './fake-java.ts';
import { runIn } from './harness.ts';
import type { Outcome } from './harness.ts';

const safeConfig = counterConfig.replace('PROPERTY Full\n', '');
const counter = { 'Counter.tla': counterSpec, 'Counter.cfg': safeConfig };
const distributed = ['check', 'Counter.tla', '--engine', 'tlc', '--tlc-distributed'] as const;

const completed: readonly Message[] = [noError, ...figures('120', '55', 10)];

interface Cast {
  /** The coordinator's output once the awaited workers have joined. */
  readonly messages?: readonly Message[];
  /** The number of workers that the coordinator waits for. */
  readonly awaited?: number;
  /** Overrides the coordinator's script. */
  readonly coordinator?: readonly string[];
  /** Overrides the workers' script. */
  readonly worker?: readonly string[];
}

const ready = begin() + toolOutput([...initialStates(), [7000, 'TLC server at host is ready']]);
const registered = toolOutput([[7001, 'Registration for worker at rmi completed.']]);
const untilTold = ['while [ ! -e "$FOLDER/finished" ]; do sleep 0.02; done', 'exit 0'];
const join1 = 'echo joined >> "$FOLDER/joined"';

/**
 * Creates a folder with a fake `java` that acts as pcal.trans, the coordinator or a worker. It records process ids in
 * `pids`.
 */
function playedIn({ messages, awaited, coordinator, worker }: Cast): string {
  const files = {
    ...counter,
    joined: '',
    pids: '',
    ready,
    registered,
    output: toolOutput(messages ?? completed),
  };
  return folderWithJava(files, [
    'case "$*" in *pcal.trans*) exit 0;; esac',
    'echo $$ >> "$FOLDER/pids"',
    'case "$*" in *"tlc2.tool.distributed.TLCServer -tool "*)',
    ...(coordinator ?? [
      'cat "$FOLDER/ready"',
      `while [ $(wc -l < "$FOLDER/joined") -lt ${awaited ?? 0} ]; do sleep 0.02; done`,
      `for each in $(cat "$FOLDER/joined"); do cat "$FOLDER/registered"; done`,
      'cat "$FOLDER/output"; touch "$FOLDER/finished"; exit 0',
    ]),
    ';; *)',
    ...(worker ?? [join1, ...untilTold]),
    ';; esac',
  ]);
}

/** Reads the lines of a non-empty file. */
function linesOf(folder: string, file: string): readonly string[] {
  return readFileSync(join(folder, file), 'utf8').trim().split('\n');
}

function stillRunning(folder: string): readonly string[] {
  return linesOf(folder, 'pids').filter((pid) => existsSync(`/proc/${pid}`));
}

/** Runs the program, and creates the file `told` as soon as it writes to standard error. */
async function runTelling(folder: string, ...args: readonly string[]): Promise<Omit<Outcome, 'out'>> {
  const error: string[] = [];
  const code = await runProgram(args, {
    out: () => undefined,
    error: (text) => {
      error.push(text);
      if (text.startsWith("TLC's worker")) writeFileSync(join(folder, 'told'), '');
    },
    color: false,
    workingDirectory: folder,
  });
  return { code, error: error.join('') };
}

describe('mpcal-ts check --engine tlc --tlc-distributed', () => {
  afterEach(() => {
    vi.unstubAllEnvs();
  });

  it('runs a coordinator and the requested workers on loopback only', async () => {
    const folder = playedIn({ awaited: 2 });
    const { code, report, error } = await jsonOf(
      folder,
      ...distributed,
      '2',
      '--workers',
      '3',
      '--no-deadlock',
    );
    expect([code, error]).toEqual([0, '']);
    expect(report).toMatchObject({ result: 'ok', distinct: 55, generated: 120, depth: 10, workers: 6 });
    const [translator, ...others] = linesOf(folder, 'arguments');
    expect(translator).toContain('pcal.trans');
    const jar = `${folder}/tla2tools.jar`;
    const worker = `-XX:+UseParallelGC -Djava.rmi.server.hostname=127.0.0.1 -Dtlc2.tool.distributed.TLCWorker.threadCount=3 -cp ${jar} OnLoopback.java tlc2.tool.distributed.TLCWorker 127.0.0.1`;
    expect(others.toSorted()).toEqual(
      [
        `-XX:+UseParallelGC -Djava.rmi.server.hostname=127.0.0.1 -cp ${jar} OnLoopback.java tlc2.tool.distributed.TLCServer -tool -deadlock -config Counter.cfg Counter.tla`,
        worker,
        worker,
      ].toSorted(),
    );
    expect(stillRunning(folder)).toEqual([]);
  });

  it('maps a trace found by a worker to source labels', async () => {
    const own = await jsonOf(folderWith(counter), 'check', 'Counter.tla', '--inv', 'Small');
    const { states } = own.report['trace'] as {
      readonly states: readonly { readonly values: Readonly<Record<string, string>> }[];
    };
    const told = states.map(({ values }, index): Message => {
      const conjuncts = Object.entries(values).map(([name, value]) => `/\\ ${name} = ${value}`);
      return [2217, `${index + 1}: <raise>\n${conjuncts.join('\n')}\n\n`];
    });
    const found: Message = [
      1000,
      'TLC threw an unexpected exception.\nThe exception was a tlc2.tool.WorkerException\n: Error: Invariant Small is violated.',
    ];
    const folder = playedIn({ awaited: 1, messages: [found, ...told] });
    const { code, report } = await jsonOf(folder, ...distributed, '1', '--inv', 'Small');
    expect([code, report['result'], report['violated']]).toEqual([12, 'invariant', 'Small']);
    expect(report['trace']).toEqual(own.report['trace']);
  });

  it('reports a dead worker and continues', async () => {
    const folder = playedIn({
      awaited: 1,
      worker: [
        'if mkdir "$FOLDER/first" 2> /dev/null; then kill -9 $$; fi',
        'while [ ! -e "$FOLDER/told" ]; do sleep 0.02; done',
        join1,
        ...untilTold,
      ],
    });
    const { code, error } = await runTelling(folder, ...distributed, '2');
    expect(code).toBe(0);
    expect(error).toMatch(/^TLC's worker [12] was killed by SIGKILL\n$/);
  });

  it('exits with 1 when no worker is left', async () => {
    const folder = playedIn({
      awaited: 3,
      worker: ['echo "RemoteException: no such object"', 'exit 1'],
    });
    const { code, out, error } = await runIn(folder, ...distributed, '2');
    expect([code, out]).toEqual([1, '']);
    expect(error).toContain('no TLC worker is left: the last exited with code 1\nRemoteException');
    expect(stillRunning(folder)).toEqual([]);
  });

  const unable = (cause: string): readonly string[] => [
    'echo "TLC Worker Version 2026.01.02"; echo "Server 127.0.0.1 unreachable, sleeping 1s for server to come online..."',
    `echo "Error: Failed to start worker  for server 127.0.0.1."; echo "${cause}"`,
    'exit 0',
  ];

  it.each([[], ['--tlc-host', 'big.local']])(
    'says at once that this TLC has no distributed mode when its workers cannot start %j',
    async (...host) => {
      const cause =
        'WriteAbortedException: writing aborted; java.io.NotSerializableException: tlc2.tool.fp.MultiFPSet';
      const folder = playedIn({ awaited: 3, worker: unable(cause) });
      const { code, error } = await runIn(folder, ...distributed, '2', ...host);
      expect(code).toBe(1);
      expect(error).toContain('this TLC cannot run distributed');
      expect(error).toContain('(java.io.NotSerializableException: tlc2.tool.fp.MultiFPSet)');
      expect(stillRunning(folder)).toEqual([]);
    },
  );

  it('reports other reasons why workers cannot start', async () => {
    const folder = playedIn({ awaited: 3, worker: unable('ConnectException: refused') });
    const { code, error } = await runIn(folder, ...distributed, '1');
    expect([code, error]).toEqual([
      1,
      "mpcal-ts: TLC's workers cannot start:\nError: Failed to start worker  for server 127.0.0.1.\nConnectException: refused\n",
    ]);
  });

  it('asks for a JDK when Java cannot compile the loopback launcher', async () => {
    const without = ['echo "java.lang.InternalError: Module jdk.compiler not in boot Layer"; exit 1'];
    const folder = playedIn({ coordinator: without, worker: without });
    const { code, error } = await runIn(folder, ...distributed, '1');
    expect([code, error]).toEqual([1, expect.stringContaining('needs a JDK')]);
  });

  it('exits with 1 when the workers finish but the coordinator hangs', async () => {
    const folder = playedIn({ awaited: 3, worker: ['exit 0'] });
    const { code, error } = await runIn(folder, ...distributed, '2', '--tlc-wait', '1');
    expect(code).toBe(1);
    expect(error).toContain('no TLC worker is left: the last exited with code 0');
    expect(stillRunning(folder)).toEqual([]);
  });

  it('exits with 1 when the coordinator never starts', async () => {
    const folder = playedIn({ coordinator: ['exec sleep 60'], worker: ['exec sleep 60'] });
    const { code, error } = await runIn(folder, ...distributed, '1', '--tlc-wait', '1');
    expect(code).toBe(1);
    expect(error).toContain("TLC's coordinator was not ready for workers after 1 s; use --tlc-wait");
    expect(stillRunning(folder)).toEqual([]);
  });

  it('quotes the error of a failed coordinator and exits with 1', async () => {
    const folder = playedIn({
      coordinator: ['echo "java.rmi.server.ExportException: Port already in use: 10997"; exit 1'],
      worker: ['exec sleep 60'],
    });
    const { code, error } = await runIn(folder, ...distributed, '1');
    expect(code).toBe(1);
    expect(error).toContain('TLC exited with code 1 without a verdict');
    expect(error).toContain('Port already in use');
    expect(stillRunning(folder)).toEqual([]);
  });

  it('prints the commands for other machines and runs without local workers', async () => {
    const folder = playedIn({});
    const args = ['--tlc-host', 'big.local', '--tlc-port', '4000', '--tlc-fpsets', '2'] as const;
    const { code, error } = await runIn(folder, ...distributed, '0', ...args);
    expect(code).toBe(0);
    const java = 'java -Djava.rmi.server.hostname=THAT_MACHINE -Dtlc2.tool.distributed.TLCServer.port=4000';
    expect(error).toContain(`${java} -cp tla2tools.jar tlc2.tool.distributed.TLCWorker big.local\n`);
    expect(error).toContain('TLC is waiting for 2 sets of fingerprints');
    expect(error).toContain(
      `${java} -cp tla2tools.jar tlc2.tool.distributed.fp.DistributedFPSet big.local\n`,
    );
    const coordinator = linesOf(folder, 'arguments').at(-1);
    expect(coordinator).toContain('-Djava.rmi.server.hostname=big.local');
    expect(coordinator).toContain('-Dtlc2.tool.distributed.TLCServer.port=4000');
    expect(coordinator).toContain('-Dtlc2.tool.distributed.TLCServer.expectedFPSetCount=2');
  });

  it('waits for remote workers after the local ones have died', async () => {
    const folder = playedIn({
      coordinator: [
        'cat "$FOLDER/ready"',
        'while [ ! -e "$FOLDER/told" ]; do sleep 0.02; done',
        'cat "$FOLDER/output"; exit 0',
      ],
      worker: ['exit 1'],
    });
    const { code, error } = await runTelling(folder, ...distributed, '1', '--tlc-host', 'big.local');
    expect(code).toBe(0);
    expect(error).toContain("TLC's worker 1 exited with code 1");
  });

  it('stops all processes on an interrupt, reports progress and exits with 130', async () => {
    const folder = playedIn({
      messages: [progress('31', '20', 4)],
      coordinator: ['cat "$FOLDER/ready" "$FOLDER/output"; touch "$FOLDER/begun"; exec sleep 60'],
      worker: [join1, 'exec sleep 60'],
    });
    const out: string[] = [];
    const error: string[] = [];
    let interrupt: () => void = () => undefined;
    const running = runProgram([...distributed, '2', '--json'], {
      out: (text) => out.push(text),
      error: (text) => error.push(text),
      color: false,
      workingDirectory: folder,
      onInterrupt: (callback) => {
        interrupt = callback;
        return () => undefined;
      },
    });
    while (!existsSync(join(folder, 'begun')) || linesOf(folder, 'joined').length < 2) await pause(10);
    interrupt();
    expect([await running, error]).toEqual([130, []]);
    expect(JSON.parse(out.join(''))).toMatchObject({
      result: 'incomplete',
      distinct: 20,
      generated: 31,
      message: 'TLC was interrupted; it had found no violation so far',
    });
    expect(stillRunning(folder)).toEqual([]);
  });

  it('stops its Java processes when it receives a fatal signal', async () => {
    const folder = playedIn({
      coordinator: ['cat "$FOLDER/ready"; touch "$FOLDER/begun"; exec sleep 60'],
      worker: [join1, 'exec sleep 60'],
    });
    const killed = vi.spyOn(process, 'kill').mockReturnValue(true);
    const before = process.listenerCount('SIGTERM');
    const running = runIn(folder, ...distributed, '1');
    while (!existsSync(join(folder, 'begun')) || linesOf(folder, 'joined')[0] !== 'joined') await pause(10);
    process.emit('SIGTERM', 'SIGTERM');
    expect(killed.mock.calls).toEqual([[process.pid, 'SIGTERM']]);
    killed.mockRestore();
    await running;
    expect(stillRunning(folder)).toEqual([]);
    expect(process.listenerCount('SIGTERM')).toBe(before);
  });

  it('rejects liveness properties and suggests an alternative', async () => {
    const folder = playedIn({});
    const { code, error } = await runIn(folder, ...distributed, '1', '--prop', 'Full', '--prop', 'Grows');
    expect(code).toBe(1);
    expect(error).toContain(
      "TLC's distributed mode checks only safety and cannot check these properties: Full;",
    );
    expect(existsSync(join(folder, 'arguments'))).toBe(false);
  });

  it('accepts safety properties', async () => {
    const { code, report } = await jsonOf(playedIn({}), ...distributed, '1', '--prop', 'Grows');
    expect([code, report['result']]).toEqual([0, 'ok']);
  });

  it.each([
    [['--tlc-distributed', '1'], '--tlc-distributed needs --engine tlc'],
    [['--engine', 'tlc', '--tlc-host', 'here'], '--tlc-host needs --tlc-distributed N'],
    [['--engine', 'tlc', '--tlc-distributed', '0'], '--tlc-distributed 0 needs --tlc-host'],
    [['--engine', 'tlc', '--tlc-distributed', '1.5'], 'expected a number of workers from 0 to 256'],
    [['--engine', 'tlc', '--tlc-distributed', '1', '--tlc-host', 'a b'], 'expected the name or address'],
    [['--engine', 'tlc', '--tlc-distributed', '1', '--tlc-fpsets', '1'], '--tlc-fpsets needs --tlc-host'],
    [['--engine', 'tlc', '--tlc-distributed', '1', '--tlc-port', '70000'], 'from 1 to 65535'],
  ])('rejects %j as a usage error', async (args, expected) => {
    const { code, error } = await runIn(folderWith(counter), 'check', 'Counter.tla', ...args);
    expect(code).toBe(2);
    expect(error).toContain(expected);
  });
});
