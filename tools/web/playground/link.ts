/** A link holds compressed JSON in its fragment, which browsers do not send to the server. */
import type { Route } from '../../../checker/session/index.ts';
import { projectIn } from './project.ts';
import type { Project } from './project.ts';

export interface Shared {
  readonly project: Project;
  /** The explorer opens at the end of this path. */
  readonly path: Route | undefined;
}

/** A short fragment could otherwise expand to gigabytes. */
const mostBytes = 2_000_000;

function piped(input: BlobPart, ...stages: readonly GenericTransformStream[]): Response {
  return new Response(
    stages.reduce<ReadableStream>((stream, stage) => stream.pipeThrough(stage), new Blob([input]).stream()),
  );
}

function limit(): TransformStream<Uint8Array, Uint8Array> {
  let bytes = 0;
  return new TransformStream({
    transform(chunk, controller) {
      bytes += chunk.length;
      if (bytes > mostBytes) controller.error(new RangeError('too long'));
      else controller.enqueue(chunk);
    },
  });
}

/** Returns undefined if the texts are too long for a link. */
export async function toFragment({ project, path }: Shared): Promise<string | undefined> {
  const json = new Blob([JSON.stringify({ ...project, path })]);
  if (json.size > mostBytes) return undefined;
  const bytes = new Uint8Array(await piped(json, new CompressionStream('deflate')).arrayBuffer());
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  // Chat programs leave a final `-` or `_` out of a link, so a letter ends it.
  return `${base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')}z`;
}

/** Returns undefined for a damaged link. The checksum of the compressed text reveals one that was cut or changed. */
export async function fromFragment(fragment: string): Promise<Shared | undefined> {
  try {
    const binary = atob(fragment.slice(0, -1).replaceAll('-', '+').replaceAll('_', '/'));
    const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
    const data = (await piped(bytes, new DecompressionStream('deflate'), limit()).json()) as {
      path?: unknown;
    };
    const project = projectIn(data);
    const { path } = data;
    const isPath = Array.isArray(path) && path.every((step) => Number.isSafeInteger(step) && step >= 0);
    return project && (isPath || path === undefined) ? { project, path } : undefined;
  } catch {
    return undefined;
  }
}
