import { parseAssumptions } from '../../checker/index.ts';
import type { TraceSpec, ValidationOptions } from '../../checker/index.ts';
import { Source } from '../../compiler/index.ts';
import { specText } from '../specs/compiled-spec.ts';

export const raftkvsAssumptions: ValidationOptions = parseAssumptions(
  'recorded.json',
  specText('raftkvs/recorded.json'),
);

/** specs/raftkvs/recorded.tla on top of `text`, which has all modules of raftkvs, with further definitions. */
export function recordedSpec(text: string, constants: readonly string[], definitions = ''): TraceSpec {
  const run = `---- MODULE run ----\nEXTENDS recorded\n${definitions}\n====`;
  return {
    source: new Source('run.tla', [run, specText('raftkvs/recorded.tla'), text].join('\n')),
    findModule: () => undefined,
    config: new Source('recorded.cfg', specText('raftkvs/recorded.cfg')),
    constants,
  };
}
