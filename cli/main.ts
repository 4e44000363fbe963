#!/usr/bin/env node
import { runProgram } from './program.ts';
import { runProcess } from './run.ts';

runProcess(runProgram);
