/** Runs before each test file of a campaign. It switches one mutation on, or notes which of them the file reaches. */
import { appendFileSync } from 'node:fs';
import { afterAll, expect } from 'vitest';
import { taskOfThisRun } from './task.ts';
import type { Visit } from './task.ts';

const { active, visitsFile } = taskOfThisRun();
const reached = new Set<number>();

function isMutant(number: number): boolean {
  reached.add(number);
  return number === active;
}

Object.assign(globalThis, { isMutant });

afterAll(() => {
  if (visitsFile === undefined) return;
  const visit: Visit = { testFile: expect.getState().testPath as string, reached: [...reached] };
  appendFileSync(visitsFile, `${JSON.stringify(visit)}\n`);
});
