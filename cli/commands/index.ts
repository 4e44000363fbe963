import { writeProgram } from '../launching/program-file.ts';
import { verb } from '../verb.ts';
import type { Verb } from '../verb.ts';
import { checkCommand } from './check/index.ts';
import { compileCommand } from './compile.ts';
import { evalCommand } from './eval.ts';
import { explainCommand } from './explain.ts';
import { exploreCommand } from './explore/index.ts';
import { formatCommand } from './format.ts';
import { initCommand } from './init/index.ts';
import { lspCommand } from './lsp/index.ts';
import { parseCommand } from './parse.ts';
import { pluscalCommand } from './pluscal.ts';
import { postgresCommand } from './postgres/index.ts';
import { replCommand } from './repl/index.ts';
import { runCommand } from './run.ts';
import { simulateCommand } from './simulate/index.ts';
import { stateCommand } from './state/index.ts';
import { traceCommand } from './trace/index.ts';

/** Every verb, in the order of the help. */
export const verbs: readonly Verb[] = [
  verb(initCommand),
  verb(compileCommand(writeProgram)),
  verb(runCommand),
  verb(checkCommand),
  verb(simulateCommand),
  verb(exploreCommand),
  verb(traceCommand),
  verb(stateCommand),
  verb(postgresCommand),
  verb(pluscalCommand),
  verb(formatCommand),
  verb(parseCommand),
  verb(evalCommand),
  verb(replCommand),
  verb(explainCommand),
  verb(lspCommand),
];
