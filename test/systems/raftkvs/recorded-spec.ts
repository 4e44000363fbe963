import { parseAssumptions } from '../../../checker/index.ts';
import type { TraceSpec, ValidationOptions } from '../../../checker/index.ts';
import { Source } from '../../../compiler/index.ts';
import { specText } from '../../specs/compiled-spec.ts';

export const raftkvsAssumptions: ValidationOptions = parseAssumptions(
  'recorded.json',
  specText('raftkvs/recorded.json'),
);

/** specs/raftkvs/recorded.tla on top of `text`, which has all modules of raftkvs, with further invariants. */
export function recordedSpec(
  text: string,
  constants: readonly string[] = [],
  invariants: readonly string[] = [],
): TraceSpec {
  const config = [specText('raftkvs/recorded.cfg'), ...invariants.map((name) => `INVARIANT ${name}`)];
  return {
    source: new Source('recorded.tla', [specText('raftkvs/recorded.tla'), text].join('\n')),
    findModule: () => undefined,
    config: new Source('recorded.cfg', config.join('\n')),
    constants,
  };
}
