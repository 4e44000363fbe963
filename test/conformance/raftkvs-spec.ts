import { parseAssumptions } from '../../checker/index.ts';
import type { Assumptions, TraceSpec } from '../../checker/index.ts';
import { Source } from '../../compiler/index.ts';
import { specText } from '../specs/compiled-spec.ts';

export const raftkvsAssumptions: Assumptions = parseAssumptions(
  'recorded.json',
  specText('raftkvs/recorded.json'),
);

/** specs/raftkvs/recorded.tla on top of `text`, with further definitions. */
export function recordedSpec(text: string, constants: readonly string[], definitions = ''): TraceSpec {
  const modules = new Map([
    ['raftkvs', new Source('raftkvs.tla', text)],
    ['recorded', new Source('recorded.tla', specText('raftkvs/recorded.tla'))],
  ]);
  return {
    source: new Source('run.tla', `---- MODULE run ----\nEXTENDS recorded\n${definitions}\n====`),
    findModule: (name) => modules.get(name),
    config: new Source('recorded.cfg', specText('raftkvs/recorded.cfg')),
    constants,
  };
}
