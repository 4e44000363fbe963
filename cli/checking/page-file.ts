import { diagramPage } from '../../checker/index.ts';
import { pageMark } from '../../checker/internals.ts';
import type { Diagram } from '../../checker/index.ts';
import { InputProblem } from '../failures.ts';
import { isAbsentOrMarked, isFolder, probeOutput, writeAtomically, writing } from '../files.ts';
import { pathOf } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';

/** Throws InputProblem if writing a page would fail, or would replace anything but an earlier page. */
export function refusePageFile(name: string, terminal: Terminal): void {
  const path = pathOf(name, terminal);
  writing(name, () => {
    if (isFolder(path) || !isAbsentOrMarked(path, pageMark))
      throw new InputProblem(`will not overwrite ${name}, which is not a trace page. Choose another name.`);
    probeOutput(path);
  });
}

export function writePage(name: string, diagram: Diagram, terminal: Terminal): void {
  refusePageFile(name, terminal);
  writeAtomically(pathOf(name, terminal), diagramPage(diagram));
}
