import { Buffer } from 'node:buffer';
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { diagramPage, pageMark } from '../../checker/index.ts';
import type { Diagram } from '../../checker/index.ts';
import { InputProblem, causeOf } from '../failures.ts';
import { writeAtomically } from '../files.ts';
import { pathOf } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';

/** Throws InputProblem if writing a page would replace anything but an earlier page. */
export function refusePageFile(name: string, terminal: Terminal): void {
  try {
    if (isReplaceable(pathOf(name, terminal))) return;
  } catch (error) {
    throw new InputProblem(`cannot write ${name}: ${causeOf(error)}`, { cause: error });
  }
  throw new InputProblem(`will not overwrite ${name}, which is not a trace page. Choose another name.`);
}

export function writePage(name: string, diagram: Diagram, terminal: Terminal): void {
  refusePageFile(name, terminal);
  writeAtomically(pathOf(name, terminal), diagramPage(diagram));
}

function isReplaceable(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return true;
  if (!stats.isFile()) return false;
  const start = Buffer.alloc(pageMark.length);
  const descriptor = openSync(path, 'r');
  try {
    return readSync(descriptor, start) === 0 || start.toString() === pageMark;
  } finally {
    closeSync(descriptor);
  }
}
