import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { runProgram } from '../../../cli/program.ts';
import { itInBulk } from '../../bulk.ts';
import { counterConfig, counterSpec, folderWith } from '../check-spec.ts';
import { runIn } from '../harness.ts';
import type { Outcome } from '../harness.ts';
import { folderWithJava, folderWithRecording, recording } from './fake-java.ts';
import { mayEnd, stairs } from './scenarios.ts';

const counter = { 'Counter.tla': counterSpec, 'Counter.cfg': counterConfig };
const distributed = ['check', 'Stairs.tla', '--engine', 'tlc', '--tlc-distributed'] as const;

/** A search in which two workers join and one is lost. The fake coordinator prints it in three parts. */
const search = recording('distributed-lost-worker');
const [joining, ending] = ['9000', '2193'].map((code) => search.indexOf(`@!@!@STARTMSG ${code}`));
const parts = {
  ready: search.slice(0, joining),
  work: search.slice(joining, ending),
  end: search.slice(ending),
};

const until = (condition: string): string => `until ${condition}; do sleep 0.02; done`;
const untilJoined = (count: number): string => until(`[ $(wc -l < "$FOLDER/joined") -ge ${count} ]`);
const joinAndWait = 'echo >> "$FOLDER/joined"; exec sleep 60';
const readyAndWait = 'cat ready; exec sleep 60';

/** Creates a folder with a fake `java` that runs one of two scripts. It records process ids in `pids`. */
function playedIn(coordinator: string, worker = joinAndWait): string {
  return folderWithJava({ ...stairs('', mayEnd), ...parts, joined: '', pids: '' }, [
    'echo $$ >> pids',
    `case "$*" in *" coordinator "*) ${coordinator};; *) ${worker};; esac`,
  ]);
}

/** Reads the lines of a non-empty file. */
function linesOf(folder: string, file: string): readonly string[] {
  return readFileSync(join(folder, file), 'utf8').trim().split('\n');
}

function stillRunning(folder: string): readonly string[] {
  return linesOf(folder, 'pids').filter((pid) => existsSync(`/proc/${pid}`));
}

/** Runs the program, and creates the file `told` as soon as it reports a dead worker. */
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
    const folder = playedIn(`cat ready; ${untilJoined(2)}; cat work end`);
    const { code, error } = await runIn(folder, ...distributed, '2', '--workers', '3');
    expect([code, error]).toEqual([0, '']);
    const loopback = '-Djava.rmi.server.hostname=127.0.0.1 -Dmpcal.loopback=true';
    const worker: unknown = expect.stringMatching(
      `${loopback} .*threadCount=3 \\S+MpcalTlc.java worker 127.0.0.1$`,
    );
    expect(linesOf(folder, 'arguments')).toEqual([
      expect.stringMatching(`${loopback} .*MpcalTlc.java coordinator .* -deadlock -config`),
      worker,
      worker,
    ]);
    expect(stillRunning(folder)).toEqual([]);
  });

  it('reports a dead worker and continues', async () => {
    const folder = playedIn(
      `cat ready; ${until('[ -e told ]')}; cat work end`,
      `mkdir first 2> /dev/null && kill -9 $$; ${joinAndWait}`,
    );
    const { code, error } = await runTelling(folder, ...distributed, '2');
    expect([code, error]).toEqual([0, expect.stringMatching(/^TLC's worker [12] was killed by SIGKILL\n$/)]);
  });

  it.each([
    [
      'no worker is left',
      readyAndWait,
      'echo its words; exit 1',
      'is left: the last exited with code 1\nits words',
    ],
    ['the workers end without work', readyAndWait, 'exit 0', 'is left: the last exited with code 0'],
    [
      'the workers cannot start',
      readyAndWait,
      'echo "Error: Failed to start worker  for server 127.0.0.1."',
      "TLC's workers cannot start:\nError: Failed to start worker",
    ],
    [
      'Java cannot compile the launcher',
      'echo "java.lang.InternalError: Module jdk.compiler not in boot Layer" >&2; exit 1',
      joinAndWait,
      'needs a JDK',
    ],
    [
      'the port is in use',
      'echo "Port already in use: 42149; nested"; exit 1',
      joinAndWait,
      'with --tlc-port',
    ],
    ['the coordinator fails', 'echo its words; exit 1', joinAndWait, 'code 1 without a verdict:\nits words'],
    [
      'the last set of fingerprints is lost',
      `echo "Warning: there is no fp server available."; exec sleep 60`,
      joinAndWait,
      'has lost its last set of fingerprints',
    ],
  ])('exits with 1 when %s', async (_, coordinator, worker, expected) => {
    const folder = playedIn(coordinator, worker);
    const { code, out, error } = await runIn(folder, ...distributed, '2');
    expect([code, out, error]).toEqual([1, '', expect.stringContaining(expected)]);
    expect(stillRunning(folder)).toEqual([]);
  });

  itInBulk('exits with 1 when the coordinator never starts', async () => {
    const folder = playedIn('exec sleep 60');
    const { code, error } = await runIn(folder, ...distributed, '1', '--tlc-wait', '1');
    expect(code).toBe(1);
    expect(error).toContain("TLC's coordinator was not ready for workers after 1 s; use --tlc-wait");
    expect(stillRunning(folder)).toEqual([]);
  });

  it('prints the commands for other machines, and reports who joins and leaves', async () => {
    const folder = playedIn('cat ready work end');
    const args = ['--tlc-host', 'big.local', '--tlc-port', '4000', '--tlc-fpsets', '2'] as const;
    const { code, error } = await runIn(folder, ...distributed, '0', ...args);
    expect(code).toBe(0);
    const java = 'java -Djava.rmi.server.hostname=THAT_MACHINE -Dtlc2.tool.distributed.TLCServer.port=4000';
    expect(error).toContain(`${java} -cp tla2tools.jar tlc2.tool.distributed.TLCWorker big.local\n`);
    expect(error).toContain('TLC is waiting for 2 sets of fingerprints');
    expect(error).toContain(`${java} -cp tla2tools.jar MpcalTlc.java fingerprints big.local\n`);
    expect(error).toMatch(
      /A TLC worker has joined from 127.0.0.1\nTLC has lost a worker at 127.0.0.1: .*\n$/,
    );
    const coordinator = linesOf(folder, 'arguments').at(-1);
    expect(coordinator).toContain('-Djava.rmi.server.hostname=big.local -Dmpcal.loopback=false');
    expect(coordinator).toContain('-Dtlc2.tool.distributed.TLCServer.port=4000');
    expect(coordinator).toContain('-Dtlc2.tool.distributed.TLCServer.expectedFPSetCount=2');
  });

  it('waits for remote workers after the local ones have died', async () => {
    const folder = playedIn(`cat ready; ${until('[ -e told ]')}; cat work end`, 'exit 1');
    const { code, error } = await runTelling(folder, ...distributed, '1', '--tlc-host', 'big.local');
    expect([code, error]).toEqual([0, expect.stringContaining("TLC's worker 1 exited with code 1")]);
  });

  it('stops all processes on a signal, reports the progress and removes its files', async () => {
    const folder = playedIn('cat ready work; touch begun; exec sleep 60');
    const out: string[] = [];
    let interrupt: () => void = () => undefined;
    const running = runProgram([...distributed, '1', '--json'], {
      out: (text) => out.push(text),
      error: (text) => out.push(text),
      color: false,
      workingDirectory: folder,
      onInterrupt: (callback, mustCleanUp) => {
        if (mustCleanUp === true) interrupt = callback;
        return () => undefined;
      },
    });
    while (!existsSync(join(folder, 'begun')) || linesOf(folder, 'pids').length < 2) await pause(10);
    interrupt();
    expect(await running).toBe(130);
    const report = JSON.parse(out.join('')) as Readonly<Record<string, unknown>>;
    expect(report['message']).toBe('TLC was interrupted; it had found no violation so far');
    expect(report['distinct']).toBeGreaterThan(1000);
    expect(stillRunning(folder)).toEqual([]);
    expect(existsSync(dirname(linesOf(folder, 'arguments')[0]?.split(' ').at(-1) ?? ''))).toBe(false);
  });

  it.each([
    ['P == <>(x = 1)', 'PROPERTY P', 'liveness properties: P'],
    ["P == [][x' > x]_x", 'PROPERTY P', 'action properties: P'],
    ["P == x' > x", 'ACTION_CONSTRAINT P', 'ACTION_CONSTRAINT: P'],
    ['P == x < 3\nV == x % 2', 'CONSTRAINT P VIEW V', 'CONSTRAINT together with a VIEW: P'],
    ['P == TRUE', 'POSTCONDITION P', 'POSTCONDITION: P'],
    ['P == x = 3', '_POSSIBLE P', '_POSSIBLE: P'],
    ['P == TLCGet("level") < x + 3', 'CONSTRAINT P', 'registers and statistics: TLCGet'],
  ])('refuses by name what TLC would skip: %s, %s', async (definitions, config, expected) => {
    const folder = folderWithRecording(stairs(definitions, config), '');
    const { code, error } = await runIn(folder, ...distributed, '1');
    expect([code, error]).toEqual([1, expect.stringContaining(`cannot check\n  ${expected}\nRemove`)]);
    expect(existsSync(join(folder, 'arguments'))).toBe(false);
  });

  it('refuses a property that only our engine takes for an invariant', async () => {
    const files = stairs('Low == [][](x < 3)', 'PROPERTY Low');
    const folder = folderWithRecording(files, recording('distributed-ignored-property'));
    const { code, error } = await runIn(folder, ...distributed, '1');
    expect([code, error]).toEqual([1, expect.stringMatching(/cannot check\n.*: Low\n/)]);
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
