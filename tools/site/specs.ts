/** Decides what "Open in the playground" opens: a spec, its configuration, and the modules that it uses. */
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { configText } from '../../checker/config/block.ts';
import { hasOwnConfig, withConstants } from '../../checker/config/index.ts';
import { findConfig } from '../../checker/find-config.ts';
import { Source } from '../../compiler/index.ts';
import { moduleName, uses } from '../web/playground/project.ts';
import type { Project } from '../web/playground/project.ts';
import { root } from './addresses.ts';

/** A fenced block of a page. */
export interface Block {
  readonly language: string;
  /** The file that the block shows, shows a part of, or changes. */
  readonly file: string | undefined;
  readonly text: string;
}

type Files = Project['files'];

/** The tutorial quotes the files of a new project by their bare names. */
const quotedFolders = ['.', 'tools/template'];

/** Other specs extend the modules of raftkvs. */
const modulePath = 'specs/raftkvs';

const isWholeSpec = ({ language, text }: Block): boolean =>
  language === 'tla' && /^-{4,}\s*MODULE\b[^]*^={4,}/mu.test(text);

const read = (path: string): string => readFileSync(path, 'utf8');

function usedBy(spec: string, candidates: Files): Files {
  const used = new Map([[`${moduleName({ spec })}.tla`, spec]]);
  for (const text of used.values())
    for (const [name, other] of candidates) if (!used.has(name) && uses(text, name)) used.set(name, other);
  return [...used].slice(1);
}

/** The flags of a block's first command that searches a spec, as words. Undefined if it has no such command. */
function checkIn({ text }: Block, module: string): readonly string[] | undefined {
  const pattern = new RegExp(
    `mpcal-ts (?:check|simulate|explore|trace generate) (?:\\S*/)?${module}\\.tla\\b(.*)`,
    'u',
  );
  const flags = pattern.exec(text.replaceAll('\\\n', ''))?.[1];
  return flags === undefined
    ? undefined
    : (flags.match(/'[^']*'|"[^"]*"|\S+/gu) ?? []).map((word) => word.replace(/^(['"])(.*)\1$/u, '$2'));
}

/** Adds the flags that a configuration can express. It can name a formula, but cannot hold one. */
function withFlags(config: string, words: readonly string[]): string {
  const valuesOf = (flag: string): readonly string[] => words.filter((_, index) => words[index - 1] === flag);
  const namesOf = (flag: string): readonly string[] =>
    valuesOf(flag).filter((value) => /^\w+$/u.test(value) && !config.split(/\W+/u).includes(value));
  const lines = [
    withConstants(new Source('spec.cfg', config), valuesOf('--const')).trim(),
    ...namesOf('--inv').map((name) => `INVARIANT ${name}`),
    ...namesOf('--prop').map((name) => `PROPERTY ${name}`),
    words.includes('--no-deadlock') && !config.includes('CHECK_DEADLOCK') ? 'CHECK_DEADLOCK FALSE' : '',
  ];
  return lines.map((line) => line && `${line}\n`).join('');
}

function modulesIn(folder: string): Files {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.tla'))
    .map((name) => [name, read(join(folder, name))]);
}

/** A spec of the repository. Without a configuration, it is only a part of another spec. */
function projectAt(path: string): Project | undefined {
  const folder = dirname(path);
  const source = new Source(basename(path), read(path));
  const config = findConfig(source, path, undefined);
  // models/MC.cfg belongs to the spec that has the folder's name.
  const isPart = config?.endsWith('MC.cfg') === true && basename(path, '.tla') !== basename(folder);
  if (config === undefined || isPart) return undefined;
  return {
    spec: source.text,
    config: config === path ? configText(source).text.trimStart() : read(config),
    files: usedBy(source.text, [folder, join(root, modulePath)].flatMap(modulesIn)),
  };
}

/** The project for one of a page's blocks, if the block is a whole spec or quotes a spec of the repository. */
export function projectOf(block: Block, blocks: readonly Block[]): Project | undefined {
  const { language, file, text: spec } = block;
  if (language !== 'tla') return undefined;
  const quoted = quotedFolders
    .map((folder) => join(root, folder, file ?? ''))
    .find((path) => path.endsWith('.tla') && existsSync(path) && read(path).includes(spec.trim()));
  if (quoted !== undefined) return projectAt(quoted);
  if (!isWholeSpec(block)) return undefined;

  const module = moduleName({ spec });
  const source = new Source(`${module}.tla`, spec);
  const later = blocks.slice(blocks.indexOf(block));
  const check = later.find((other) => checkIn(other, module) !== undefined);
  const words = (check && checkIn(check, module)) ?? [];
  // A configuration that the page shows after the first check belongs to a later check.
  const untilCheck = check === undefined ? later : later.slice(0, later.indexOf(check));
  const shown = untilCheck.find((other) => other.file === `${module}.cfg`)?.text;
  const config = shown ?? (hasOwnConfig(source) ? configText(source).text : '');
  const modules = blocks
    .filter(isWholeSpec)
    .map(({ text }) => [`${moduleName({ spec: text })}.tla`, text] as const);
  return { spec, config: withFlags(config, words), files: usedBy(spec, modules) };
}
