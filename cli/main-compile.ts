/** The program with `compile` alone. The built command runs it for that verb, because it is a smaller script to load. */
import { setFlagsFromString } from 'node:v8';
import { compileCommand } from './commands/compile.ts';
import { runProcess, runVerbs } from './run.ts';
import { verb } from './verb.ts';

/** Node 20's optimiser spends more time on the compiler than it saves. Later versions have a cheaper tier. */
function setInlining(isOn: boolean): void {
  if (process.versions.v8.startsWith('11.3.')) setFlagsFromString(`--${isOn ? '' : 'no-'}turbo-inlining`);
}

runProcess((args, terminal) => {
  setInlining(false);
  // The next run accepts the code cache only if it was saved under the flags that Node starts with.
  return runVerbs([verb(compileCommand)], args, terminal).finally(() => setInlining(true));
});
