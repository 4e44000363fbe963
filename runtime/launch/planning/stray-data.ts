/**
 * The default data folder is beside the spec, and has its name. So a spec that is moved or renamed gets a new folder,
 * and would start from its initial values. This file words the messages about the data that it may have left behind.
 */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { isStore } from '../../resources/durable/nested-stores.ts';
import { formatList } from '../refusal.ts';

export interface StrayData {
  readonly text: string;
  /** False for a warning. A run that stores nothing is never refused. */
  readonly isRefusal: boolean;
}

/**
 * The current folder has data under the spec's name, and the spec has none beside it. If their own spec is still here,
 * this gives a warning. Otherwise the spec has probably moved without its data, and this gives a refusal.
 */
export function dataOfNamesake(module: string, usual: string): StrayData {
  const path = relative('', usual);
  const problem = `this spec keeps its data in ${path}, which is new, and not in ${module}.data. To resume the data in ${module}.data, move that folder there, or name it with --data.`;
  if (existsSync(`${module}.tla`)) return { text: problem, isRefusal: false };
  return { text: `${module}: ${problem} To start afresh, create the empty folder ${path}.`, isRefusal: true };
}

/**
 * Warns of an `X.data` without an `X.tla`, as a renamed spec leaves it. It may be beside the new data folder, or in the
 * current folder if the spec has moved too. That is no refusal, because it may belong to another program.
 */
export function dataWithoutSpec(usual: string): StrayData | undefined {
  const others = [dirname(usual), '.']
    .flatMap((folder) => namesIn(folder).map((name) => join(folder, name)))
    .filter((path) => path.endsWith('.data') && !existsSync(path.replace(/data$/, 'tla')))
    .filter((path) => namesIn(path).some((name) => isStore(join(path, name))))
    .map((path) => relative('', path));
  if (others.length === 0) return undefined;
  return {
    text: `${relative('', usual)} is new, and this run does not resume the data in ${formatList(others)}. If you have renamed the spec, stop the run, and give the spec its old name. Or name the old folder as data in the file of --settings, and give each stored variable the option name. This warning ends once the new folder exists.`,
    isRefusal: false,
  };
}

/** Empty unless the path is a readable folder. Somebody else's files must not stop a run. */
function namesIn(path: string): readonly string[] {
  try {
    return readdirSync(path);
  } catch {
    return [];
  }
}
