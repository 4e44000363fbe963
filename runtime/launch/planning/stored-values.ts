/**
 * An inventory says what a directory holds, but some doubts can only be settled by the values themselves. Those may be
 * large, so we read them only when such a doubt arises. Reading takes no lock, and writes nothing.
 */
import { join, relative } from 'node:path';
import { reasonOf } from '../../kernel/errors.ts';
import { openLevelReader } from '../../resources/durable/level-reader.ts';
import type { StorageReader } from '../../resources/durable/level-reader.ts';
import { allStoredValues, storedVariables } from '../../resources/durable/stored-variables.ts';
import type { Value } from '../../tla/index.ts';
import { modelValueNamesIn } from '../../tla/leaves.ts';
import { Refusal } from '../refusal.ts';
import { storedDirectoryOf } from './data-folder.ts';
import type { DataFolder } from './data-folder.ts';

/** A node's value of a persistent variable. Undefined if it has never changed that. Rejects with a Refusal. */
export async function storedValueOf(
  folder: DataFolder,
  node: string,
  variable: string,
): Promise<Value | undefined> {
  const directory = storedDirectoryOf(folder, node);
  if (directory === undefined) return undefined;
  return reading(join(folder.path, directory.name), async (reader) => {
    for await (const { name, read } of storedVariables(reader)) if (name === variable) return read();
    return undefined;
  });
}

/** The names of all model values in a node's directory. Rejects with a Refusal. */
export function storedModelValues(directory: string): Promise<ReadonlySet<string>> {
  return reading(directory, async (reader) => {
    const names = new Set<string>();
    for await (const value of allStoredValues(reader))
      for (const name of modelValueNamesIn(value)) names.add(name);
    return names;
  });
}

async function reading<T>(directory: string, read: (reader: StorageReader) => Promise<T>): Promise<T> {
  try {
    const reader = await openLevelReader(directory);
    return await read(reader).finally(() => reader.close());
  } catch (error) {
    throw new Refusal(
      `${relative('', directory)}: this run must look at the stored values, and cannot read them. Stop any node that uses the directory, or restore it if it is damaged.\n  The cause: ${reasonOf(error)}`,
    );
  }
}
