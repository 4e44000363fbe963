/** Runs real TLC: `make test-tlc`. With MPCAL_REWRITE_GOLDEN=1, it also records TLC's output for recorded.test.ts. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { resourceConfig, resourceSpecs } from '../../compiler/library/resource-specs.ts';
import { jsonOf } from '../check-spec.ts';
import { runIn } from '../harness.ts';
import { folderWithJava, recordingPath } from './fake-java.ts';
import { expectAgreement, mayEnd, moduleOf, scenarios, stairs } from './scenarios.ts';

const jars = process.env['TLA2TOOLS_JAR'] ?? '';
if (jars === '') throw new Error('Set TLA2TOOLS_JAR to the path of tla2tools.jar.');
const java = execFileSync('sh', ['-c', 'command -v java'], { encoding: 'utf8' }).trim();
const isOld = !readFileSync(jars.split(delimiter)[0] as string).includes('tlc2/tool/PossibleAction');

/** Puts a script before the real Java. It keeps what TLC or its coordinator prints in the file `output`. */
function folderWithSpy(files: Readonly<Record<string, string>>, ...lines: readonly string[]): string {
  const folder = folderWithJava(files, [
    ...lines,
    `case "$*" in *" -tool "*) '${java}' "$@" | tee "$FOLDER/output";; *) exec '${java}' "$@";; esac`,
  ]);
  vi.stubEnv('TLA2TOOLS_JAR', jars);
  return folder;
}

function record(folder: string, name: string): void {
  if (process.env['MPCAL_REWRITE_GOLDEN'] !== '1') return;
  const neutral = readFileSync(join(folder, 'output'), 'utf8')
    .replace(/jar:file:\S+?!/g, 'jar:file:/opt/tla2tools.jar!')
    .replace(/(?<=[ (])\/\S*\/mpcal-ts-tlc-\w+(?:\/java-\w+)?(?:\/tlc-\d+)?/g, '/tmp/run')
    .replace(/ \[pid: \d+\] \(.*\)\./, '.')
    .replace(new RegExp(`\\b${hostname()}\\b`, 'g'), 'localhost');
  const path = recordingPath(isOld ? '1.7.4' : '2026', name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, neutral);
}

async function distributedBy(workers: number): Promise<readonly string[]> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return ['--tlc-distributed', String(workers), '--tlc-port', String(port)];
}

afterEach(() => {
  vi.unstubAllEnvs();
});

const supported = Object.entries(scenarios).filter(([, { needsNewTlc }]) => !isOld || needsNewTlc !== true);

describe('TLC agrees with our engine', () => {
  it.each(supported)('%s', async (name, scenario) => {
    const folder = folderWithSpy(scenario.files);
    await expectAgreement(scenario, folder, []).finally(() => record(folder, name));
  });

  it.each(Object.entries(resourceSpecs))('on the built-in models of %s', async (_, { text, distinct }) => {
    const folder = folderWithSpy({ 'Spec.tla': text, 'Spec.cfg': resourceConfig });
    const { report } = await jsonOf(folder, 'check', 'Spec.tla', '--engine', 'tlc');
    expect(report).toMatchObject({ result: 'ok', distinct });
  });

  it.each(supported.filter(([, { isDistributed }]) => isDistributed))(
    'distributed: %s',
    async (name, scenario) => {
      const folder = folderWithSpy(scenario.files);
      const distribution = await distributedBy(1);
      await expectAgreement(scenario, folder, distribution).finally(() =>
        record(folder, `distributed-${name}`),
      );
    },
  );
});

describe('TLC gives no verdict', () => {
  it('on a spec that only our parser accepts', async () => {
    const folder = folderWithSpy(stairs('THEOREM Unknown = 1', mayEnd));
    const { code, error } = await runIn(folder, 'check', 'Stairs.tla', '--engine', 'tlc');
    record(folder, 'unknown-name');
    expect([code, error]).toEqual([1, expect.stringContaining('as TLC read it: THEOREM Unknown = 1')]);
  });

  it('on a property that it would ignore in distributed mode', async () => {
    const folder = folderWithSpy(stairs('Low == [][](x < 3)', 'PROPERTY Low'));
    const { code, error } = await runIn(
      folder,
      'check',
      'Stairs.tla',
      '--engine',
      'tlc',
      ...(await distributedBy(1)),
    );
    record(folder, 'distributed-ignored-property');
    expect([code, error]).toEqual([1, expect.stringMatching(/cannot check\n.*: Low\n/)]);
  });
});

describe('a distributed search', () => {
  const side = 300;
  const grid = {
    'Grid.tla': moduleOf(
      'Grid',
      `EXTENDS Naturals\nVARIABLES x, y\nInit == x = 0 /\\ y \\in 1..${side}\n` +
        `Next == x' = (x + 1) % ${side} /\\ y' \\in {y, 1 + (y % ${side})}`,
    ),
  };

  it('finds every state although a worker is killed', async () => {
    // The first worker dies one second after both have joined.
    const folder = folderWithSpy(
      grid,
      'case "$*" in *" worker "*) if mkdir "$FOLDER/first" 2> /dev/null; then',
      '(until [ "$(grep -c "STARTMSG 9000" "$FOLDER/output")" = 2 ]; do sleep 0.1; done; sleep 1; kill -9 $$) > /dev/null 2>&1 &',
      'fi;; esac',
    );
    const { report, error } = await jsonOf(
      folder,
      'check',
      'Grid.tla',
      '--engine',
      'tlc',
      ...(await distributedBy(2)),
    );
    record(folder, 'distributed-lost-worker');
    expect(error).toMatch(/^TLC's worker [12] was killed by SIGKILL\n$/);
    expect(report).toMatchObject({ result: 'ok', distinct: side * side });
  });
});
