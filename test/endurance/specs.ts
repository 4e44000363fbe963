/** Compiles the small specs of the subjects, and starts them on nodes. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Endpoint, MPCalContext, MPCalContextConfig, Plain, SystemNode } from '../../runtime/index.ts';
import { openNode } from '../../runtime/index.ts';
import { builtCommand } from '../built-command.ts';
import type { Site } from './subject.ts';

export type Factory = (
  bindings: { self: Plain; params: object },
  ...configs: MPCalContextConfig[]
) => MPCalContext;

/** The text of the module `subject`. */
export function moduleOf(algorithm: string): string {
  return `---- MODULE subject ----
EXTENDS Naturals, Sequences, FiniteSets, TLC, Resources
(* --mpcal subject { ${algorithm} } *)
====
`;
}

/** Compiles in another process. The compiler would add 80 MB to this heap, and make each reading slow. */
export async function compile<Name extends string>(algorithm: string): Promise<Record<Name, Factory>> {
  // The folder must be inside the project, so that `mpcal-ts/runtime` resolves to the sources.
  const cwd = mkdtempSync(fileURLToPath(new URL('../specs/.compiled-', import.meta.url)));
  try {
    writeFileSync(join(cwd, 'subject.tla'), moduleOf(algorithm));
    execFileSync(process.execPath, [builtCommand, 'compile', '--no-warnings', 'subject.tla'], { cwd });
    return (await import(pathToFileURL(join(cwd, 'subject.ts')).href)) as Record<Name, Factory>;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** Starts an archetype, and returns the endpoint of its parameter `api`. A failure of the archetype ends the process. */
export async function serve(
  node: SystemNode,
  factory: Factory,
  bindings: { readonly params?: object; readonly durable?: boolean } = {},
): Promise<Endpoint> {
  const { resources } = await node.start(factory, { params: {}, ...bindings });
  return (resources as { api: Endpoint }).api;
}

/** Opens the nodes 0, 1 and 2, which know each other. Each has a directory. */
export async function openThreeNodes(site: Site): Promise<SystemNode[]> {
  const nodes: SystemNode[] = [];
  const peers = (id: Plain): string | undefined => nodes[Number(id)]?.address;
  for (const self of [0, 1, 2])
    nodes.push(
      await openNode({ self, listen: '127.0.0.1:0', peers, directory: `${site.directory}/${self}` }),
    );
  site.atEnd(() => Promise.all(nodes.map((node) => node.close())));
  return nodes;
}
