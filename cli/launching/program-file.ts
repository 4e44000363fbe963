/** Writes the files of `compile --program`. They belong to the user, so an existing one is never replaced. */
import { lstatSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, relative, sep } from 'node:path';
import type { Claim } from '../../compiler/launch/claims.ts';
import { moduleFileText, needsModule, programFileText } from '../../compiler/emit/index.ts';
import { InputProblem } from '../failures.ts';
import { writing } from '../files.ts';
import { pathOf, shownPath } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';
import { configureSpec } from './configured-spec.ts';
import type { ConfiguredArguments } from './configured-spec.ts';
import { loadHost } from './load-host.ts';

/** The fate of one of the user's files. */
export interface UserFile {
  readonly path: string;
  readonly isNew: boolean;
}

export interface ProgramFiles {
  readonly program: UserFile;
  /** Undefined if the program imports none. */
  readonly module: UserFile | undefined;
}

/**
 * Writes the program for a compiled module to `path`, and the user's module beside it if the spec needs code: main.ts gets
 * main.module.ts. Throws InputProblem.
 */
export async function writeProgram(
  path: string,
  compiled: { readonly path: string; readonly typescript: string; readonly claims: readonly Claim[] },
  args: ConfiguredArguments & { readonly settings: string | undefined },
  terminal: Terminal,
): Promise<ProgramFiles> {
  const modulePath = path.replace(/\.[cm]?ts$/, '.module$&');
  const moduleSpecifier = specifierOf(modulePath, path);
  const exists = (file: string): boolean =>
    writing(shownPath(file, terminal), () => lstatSync(file, { throwIfNoEntry: false })) !== undefined;
  const create = (file: string, text: () => string): UserFile => {
    if (exists(file)) return { path: file, isNew: false };
    const contents = text();
    writing(shownPath(file, terminal), () => {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, contents, { flag: 'wx' });
    });
    return { path: file, isNew: true };
  };
  if (exists(path)) {
    const kept = { path, isNew: false };
    if (!writing(shownPath(path, terminal), () => mentions(path, moduleSpecifier)))
      return { program: kept, module: undefined };
    if (exists(modulePath)) return { program: kept, module: { path: modulePath, isNew: false } };
  }
  const configured = configureSpec({ ...args, warnings: false }, { claims: compiled.claims }, terminal);
  const host = await loadHost();
  const outline = host.programFor(
    args.spec,
    compiled.typescript,
    {
      specifier: specifierOf(compiled.path, path),
      folder: dirname(path),
      spec: pathOf(args.spec, terminal),
      needsSettings: args.settings !== undefined,
    },
    configured,
  );
  if ('problem' in outline) throw new InputProblem(outline.problem);
  if (needsModule(outline) && modulePath === compiled.path)
    throw new InputProblem(
      `${shownPath(modulePath, terminal)} would be both the compiled module and your own. Choose another name with -o or --program.`,
    );
  const module = needsModule(outline) ? create(modulePath, () => moduleFileText(outline)) : undefined;
  const program = create(path, () => programFileText(outline, moduleSpecifier, args.settings));
  if (program.isNew && configured.overridden.length > 0)
    terminal.error(
      `warning: ${shownPath(path, terminal)} lacks the configuration's replacements for ${configured.overridden.join(', ')}. It uses the spec's definitions, and needs a function for each constant operator. To give it another value for a definition, such as Nobody == CHOOSE x : x \\notin S, declare that name as a CONSTANT.\n`,
    );
  return { program, module };
}

/** The specifier under which `importer` imports a TypeScript file. */
function specifierOf(path: string, importer: string): string {
  return relative(dirname(importer), path)
    .split(sep)
    .join('/')
    .replace(/^(?!\.\.\/)/, './')
    .replace(/ts$/, 'js');
}

/** The path may be anything that the user has put there, such as a folder or a broken link. */
function mentions(path: string, text: string): boolean {
  return (
    statSync(path, { throwIfNoEntry: false })?.isFile() === true && readFileSync(path, 'utf8').includes(text)
  );
}
