import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  counted,
  generatePaths,
  itfFiles,
  stepLogFiles,
  transitionGraphOf,
} from '../../../checker/internals.ts';
import { readSpec } from '../../checking/spec-files.ts';
import { writing } from '../../files.ts';
import { findSpec, pathOf } from '../../inputs.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { prepareFolder } from './run-harvest.ts';

export interface GenerateRequest {
  readonly spec: string;
  readonly config: string | undefined;
  readonly const: readonly string[];
  readonly modulePath: readonly string[];
  readonly output: string;
  readonly format: 'steps' | 'itf';
  readonly quint: boolean | undefined;
  readonly jsonMeta: boolean | undefined;
  readonly actions: readonly string[];
  readonly walks: number | undefined;
  readonly seed: number | undefined;
  readonly maxSteps: number | undefined;
  readonly maxTransitions: number | undefined;
}

/** `trace generate`: writes one file for each path. Throws InputProblem, SpecProblem and CheckerError. */
export function runGenerate(request: GenerateRequest, terminal: Terminal): ExitCode {
  const { output, format } = request;
  const spec = findSpec(request.spec, terminal);
  const texts = readSpec({ ...request, spec, inv: [], prop: [], deadlock: true, seed: undefined }, terminal);
  const graph = transitionGraphOf(texts, {
    names: request.actions,
    needsHandlers: false,
    programChooses: [],
    maxTransitions: request.maxTransitions,
    splitsOutcomes: true,
    sizeHint: 'Use smaller constants or a CONSTRAINT, pass --walks, or raise --max-transitions.',
  });
  const { paths, summary } = generatePaths(graph, request);
  prepareFolder(output, terminal);
  const [files, ending] = format === 'itf' ? [itfFiles, 'itf.json'] : [stepLogFiles, 'jsonl'];
  const nameOf = (number: number): string =>
    join(output, `path-${String(number).padStart(String(paths.length).length, '0')}.${ending}`);
  let written = 0;
  for (const text of files(graph, paths, request)) {
    const name = nameOf((written += 1));
    writing(name, () => writeFileSync(pathOf(name, terminal), text, { flag: 'wx' }));
  }
  terminal.out(
    `${summary}\nWrote ${nameOf(1)}${written > 1 ? ` to ${nameOf(written)}.\nEach is a run of its own` : ''}.\n`,
  );
  const open = paths.filter(({ moves }) => moves.some(({ alternatives }) => alternatives > 1)).length;
  if (open > 0)
    terminal.out(
      `In ${counted(open, 'path')}, a correct program may choose another outcome. See "outcomes".\n`,
    );
  return exitCode.ok;
}
