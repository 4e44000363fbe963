import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compile, hasErrors, renderDiagnostics, Source } from '../../compiler/index.ts';

const folder = fileURLToPath(new URL('.', import.meta.url));

/** The text of a spec under specs/. */
export function specText(path: string): string {
  return readFileSync(new URL(`../../specs/${path}`, import.meta.url), 'utf8');
}

/** A system's spec as one text: its main module, and then the modules that it uses. Mutants edit this text. */
export function wholeSpec(system: string): string {
  const folder = moduleFolder(system);
  const others = readdirSync(new URL(`../../specs/${folder}`, import.meta.url)).filter(
    (file) => file.endsWith('.tla') && file !== `${folder}.tla` && file !== 'recorded.tla',
  );
  return [`${system}/${system}.tla`, ...others.sort().map((file) => `${folder}/${file}`)]
    .map((path) => specText(path))
    .join('\n');
}

/** The folder under specs/ that has the modules which a system's spec extends. */
export function moduleFolder(system: string): string {
  return system === 'raftstore' ? 'raftkvs' : system;
}

/** Replaces `find`, which must occur exactly once. */
export function edited(text: string, find: string, replace: string): string {
  const parts = text.split(find);
  if (parts.length !== 2)
    throw new Error(`${parts.length - 1} places instead of one have ${JSON.stringify(find)}`);
  return parts.join(replace);
}

/** The generated module of a spec. Throws its errors. */
export function compiledText(name: string, text: string): { typescript: string; sourceMap: string } {
  const { value, diagnostics } = compile(new Source(`${name}.tla`, text), {
    fileName: `${name}.ts`,
    findModule: () => undefined,
  });
  if (value === undefined || hasErrors(diagnostics))
    throw new Error(renderDiagnostics(diagnostics, { color: false }));
  return value;
}

/**
 * Compiles a spec and imports the generated module.
 * @param hosts The paths of files that import the module from their own folder. Their exports are added.
 */
export async function loadCompiled(
  name: string,
  text: string,
  hosts: readonly string[] = [],
): Promise<unknown> {
  return loadModule(name, compiledText(name, text), hosts);
}

/** Imports the module that an earlier release has generated in `place`. */
export function loadReleased(name: string, place: string): Promise<unknown> {
  const typescript = readFileSync(`${place}/${name}.ts`, 'utf8');
  const sourceMap = readFileSync(`${place}/${name}.ts.map`, 'utf8');
  return loadModule(name, { typescript, sourceMap }, []);
}

async function loadModule(
  name: string,
  value: ReturnType<typeof compiledText>,
  hosts: readonly string[],
): Promise<unknown> {
  // The folder must be inside the project, so that `mpcal-ts/runtime` resolves to the same modules.
  const place = mkdtempSync(`${folder}.compiled-`);
  try {
    writeFileSync(`${place}/${name}.ts`, value.typescript);
    writeFileSync(`${place}/${name}.ts.map`, value.sourceMap);
    let exported = (await import(`${place}/${name}.ts`)) as object;
    for (const host of hosts) {
      copyFileSync(host, `${place}/${basename(host)}`);
      exported = { ...exported, ...((await import(`${place}/${basename(host)}`)) as object) };
    }
    return exported;
  } finally {
    rmSync(place, { recursive: true });
  }
}
