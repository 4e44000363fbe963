/** The program with `check` alone. The built command runs it for that verb, because it is a smaller script to load. */
import { checkCommand } from './commands/check/index.ts';
import { runProcess, runVerbs } from './run.ts';
import { verb } from './verb.ts';

runProcess((args, terminal) => runVerbs([verb(checkCommand)], args, terminal));
