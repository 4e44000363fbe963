/** The program with `compile` alone. The built command runs it for that verb, because it is a smaller script to load. */
import { compileCommand } from './commands/compile.ts';
import { runProcess, runVerbs } from './run.ts';
import { verb } from './verb.ts';

function withoutProgram(): never {
  throw new Error('the launcher gives --program to the script with all verbs');
}

runProcess((args, terminal) => runVerbs([verb(compileCommand(withoutProgram))], args, terminal));
