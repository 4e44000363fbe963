#!/usr/bin/env node
import { runProgram } from './program.ts';
import { exitCode, processTerminal } from './terminal.ts';

// The bundle is a script, which has no top-level await. A command that never settles must not look like a success.
process.exitCode = exitCode.internal;
const terminal = processTerminal();
void runProgram(process.argv.slice(2), terminal).then((code) => {
  process.exitCode = terminal.processCode(code);
});
