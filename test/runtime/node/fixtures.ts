import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { newOutputChannel, nodeEnvironment, fromValue, openNode } from '../../../runtime/index.ts';
import type {
  MPCalContext,
  MPCalContextConfig,
  NodeOptions,
  Plain,
  SystemNode,
} from '../../../runtime/index.ts';
import { unpack } from '../../archive.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { settle } from '../../waiting.ts';

export type Factory = (
  bindings: { self: Plain; params: object },
  ...configs: MPCalContextConfig[]
) => MPCalContext;
type Name = 'Pay' | 'Nested' | 'Counter' | 'Slow' | 'Caller' | 'Sleeper' | 'Sender' | 'Failing';
export type Factories = Record<`newA${Name}`, Factory>;

export const specText = readFileSync(new URL('fixtures.tla', import.meta.url), 'utf8');
export const spec = (await loadCompiled('fixtures', specText)) as Factories;

/** Opens a node that closes with the test, and collects its warnings. */
export async function testNode(
  options: NodeOptions<Plain> = {},
): Promise<SystemNode & { warnings: Error[] }> {
  const warnings: Error[] = [];
  const environment = {
    ...nodeEnvironment(),
    ...options.environment,
    warn: (problem: Error) => warnings.push(problem),
  };
  const node = await openNode({ ...(options.listen === undefined && { self: 1 }), ...options, environment });
  onTestFinished(() => node.close().catch(() => undefined));
  return Object.assign(node, { warnings });
}

export { settle };

/** An output channel that appends to `values`. */
export function outputTo(values: Plain[]): ReturnType<typeof newOutputChannel> {
  return newOutputChannel({ consumer: (value) => void values.push(fromValue(value)) });
}

/** A copy of the directories in format-1.tar.gz, which nodes of a released version wrote. Never replace that file. */
export function releasedDirectories(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-formats-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  unpack(fileURLToPath(new URL('format-1.tar.gz', import.meta.url)), folder);
  return join(folder, 'nodes');
}
