/**
 * A durable archetype resumes where it stopped. If it has stored a value on which its next step fails, every start
 * fails again, and the operator needs a way out that does not delete the data.
 *
 * This file words the advice that follows such a failure: what a plain restart will do, how to see the stored values,
 * and the flags `--resume-at` and `--start-anew` (planning/abandoned-positions.ts). We do not trace where the bad value
 * came from. If the failed process is not durable, the advice uses the first durable one as its example.
 */
import { relative } from 'node:path';
import type { Resource } from '../../kernel/index.ts';
import { partsOf } from '../../kernel/ending/owned-resources.ts';
import { recoveryAdvice } from '../planning/abandoned-positions.ts';
import type { Deployment } from '../planning/deployment.ts';
import type { Reference } from '../planning/parameters.ts';
import { formatList, shellWord } from '../refusal.ts';
import type { RunningProcess } from './running-process.ts';

/** The lines that follow the failure's message. There are none if no archetype is durable. */
export function adviceAfter(failed: RunningProcess, { nodes }: Deployment): readonly string[] {
  const durable = nodes.flatMap(({ processes }) => processes).filter((one) => one.durable !== false);
  const suspect = failed.durable === false ? durable[0] : failed;
  if (suspect === undefined) return [];
  const directory = nodes.find(({ name }) => name === suspect.node)?.directory as string;
  const titles = durable.map(({ title }) => title);
  return [
    `  ${describeNextStart(failed, titles)}`,
    '  Let the spec handle the values in this step, and the run will go on with its data.',
    `  To see the stored values, run: mpcal-ts state ${shellWord(relative('', directory) || '.')}`,
    '  To keep the spec as it is, start once with a flag for the archetype that has the values. All other stored data stay.',
    ...recoveryAdvice(suspect).map((line) => `    ${line}`),
  ];
}

/**
 * Says whether a plain restart may help. It cannot if the failed step touched only resources that a restart leaves
 * alone.
 */
function describeNextStart(failed: RunningProcess, durable: readonly string[]): string {
  const advice = 'So first start again, without a flag. The rest applies only if the step still fails.';
  if (failed.durable === false)
    return `${failed.title} is not durable, and begins anew at the next start. ${advice}\n  A durable archetype may have stored these values, and send them again. The run has ${formatList(durable)}.`;
  const used = failed.context.touchedByFailure;
  const lasting = failed.references.filter(isSameAfterRestart).flatMap((one) => partsIn(failed, one));
  if (used?.every((resource) => lasting.includes(resource)) === true)
    return `${failed.title} is durable, so the next start takes this step again.`;
  const hasTask = failed.references.some(({ mapping }) => mapping.macro === 'Task');
  const example = hasTask ? ' For example, a task then reads as interrupted.' : '';
  return `${failed.title} is durable, and resumes at this step. But the step may read other values after a restart.${example} ${advice}`;
}

/**
 * An endpoint counts because the failed step can only have written it: a step that fails on a call just skips that
 * line.
 */
function isSameAfterRestart({ mapping, plan }: Reference): boolean {
  return !mapping.uses.includes('r') || plan?.model === 'Endpoint' || plan?.model === 'Persistent';
}

function partsIn({ resources }: RunningProcess, { name }: Reference): readonly Resource[] {
  return partsOf(resources[name] as Resource);
}
