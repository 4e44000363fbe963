/**
 * Compiles the specs in specs/ to generated/ and runtime/protocols/. Their source maps are not committed, so every build
 * begins with this. With `--check`, it writes nothing, and fails if a compiled spec is stale.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, relative } from 'node:path/posix';
import { compile, renderDiagnostics, Source } from '../../compiler/index.ts';

/** These are only checked, and no program runs them. */
const models = ['gossip', 'handover', 'leaselock', 'raftstore'];
/** These are part of the runtime, so they import its sources instead of the package. */
const protocols = ['replication'];

const specs = readdirSync('specs', { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && !models.includes(entry.name))
  .map(({ name }) => `${name}/${name}`)
  .concat('raftkvs/v1/raftkvs1');

const sourceAt = (path: string): Source => new Source(path, readFileSync(path, 'utf8'));
const holds = (path: string, text: string): boolean =>
  existsSync(path) && readFileSync(path, 'utf8') === text;

/** Leaves an unchanged file alone, so that make does not build again. */
function update(path: string, text: string): void {
  if (holds(path, text)) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  // `npm pack --json` builds too, and its output must stay JSON.
  if (path.endsWith('.ts')) console.error(`wrote ${path}`);
}

const orphans = new Set(
  readdirSync('generated', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => `generated/${path.replaceAll('\\', '/')}`),
);

for (const spec of specs) {
  const isProtocol = protocols.includes(basename(spec));
  const output = isProtocol ? `runtime/protocols/${basename(spec)}.ts` : `generated/${spec}.ts`;
  orphans.delete(output);
  const { value, diagnostics } = compile(sourceAt(`specs/${spec}.tla`), {
    checksSyntax: false,
    fileName: basename(output),
    pathFromMap: (name) => relative(dirname(output), name),
    findModule(name) {
      const path = `specs/${dirname(spec)}/${name}.tla`;
      return existsSync(path) ? sourceAt(path) : undefined;
    },
  });
  if (diagnostics.length > 0) console.error(renderDiagnostics(diagnostics, { color: false }));
  if (value === undefined) {
    process.exitCode = 1;
    continue;
  }
  const text = isProtocol
    ? value.typescript.replaceAll("'mpcal-ts/runtime/generated'", "'../generated.ts'")
    : value.typescript;
  if (!process.argv.includes('--check')) {
    update(output, text);
    update(`${output}.map`, value.sourceMap);
  } else if (!holds(output, text)) {
    console.error(`${output} is not what specs/${spec}.tla compiles to. Run \`make generate\`.`);
    process.exitCode = 1;
  }
}

if (process.argv.includes('--check'))
  for (const path of orphans) {
    console.error(`No spec in specs/ compiles to ${path}. Delete it.`);
    process.exitCode = 1;
  }
