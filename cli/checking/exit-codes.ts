import type { CheckReport } from '../../checker/index.ts';
import { exitCode } from '../terminal.ts';
import type { ExitCode } from '../terminal.ts';

/** Maps a result to TLC's exit code. */
export function exitCodeOf({
  result,
  isLiveness,
  ranOutOfRoom,
  isUndecided,
}: Pick<CheckReport, 'result' | 'isLiveness' | 'ranOutOfRoom' | 'isUndecided'>): ExitCode {
  switch (result) {
    case 'ok':
    case 'incomplete':
      return ranOutOfRoom === true || isUndecided === true ? exitCode.inputProblem : exitCode.ok;
    case 'assumption':
      return exitCode.assumption;
    case 'deadlock':
      return exitCode.deadlock;
    case 'invariant':
      return exitCode.safety;
    case 'property':
      return isLiveness ? exitCode.liveness : exitCode.safety;
    case 'assert':
      return exitCode.assertion;
    case 'error':
      return exitCode.evaluation;
  }
}
