/** Tells the operator how to go on after a step has failed on values that may be stored. */
import { relative } from 'node:path';
import type { Resource } from '../../kernel/index.ts';
import { partsOf } from '../../kernel/ending/owned-resources.ts';
import { waysOut } from '../planning/abandoned-positions.ts';
import type { Deployment } from '../planning/deployment.ts';
import type { Reference } from '../planning/parameters.ts';
import { listed, shellWord } from '../refusal.ts';
import type { Running } from './idleness.ts';

/** The lines that follow the failure's message. There are none if no archetype is durable. */
export function adviceAfter(failed: Running, { nodes }: Deployment): readonly string[] {
  const durable = nodes.flatMap(({ processes }) => processes).filter((one) => one.durable !== false);
  const suspect = failed.durable === false ? durable[0] : failed;
  if (suspect === undefined) return [];
  const directory = nodes.find(({ name }) => name === suspect.node)?.directory as string;
  const titles = durable.map(({ title }) => title);
  return [
    `  ${outlookOf(failed, titles)}`,
    '  Let the spec handle the values in this step, and the run will go on with its data.',
    `  To see the stored values, run: mpcal-ts state ${shellWord(relative('', directory) || '.')}`,
    '  To keep the spec as it is, start once with a flag for the archetype that has the values. All other stored data stay.',
    ...waysOut(suspect).map((line) => `    ${line}`),
  ];
}

/** Says what the next start does. */
function outlookOf(failed: Running, durable: readonly string[]): string {
  const advice = 'So first start again, without a flag. The rest applies only if the step still fails.';
  if (failed.durable === false)
    return `${failed.title} is not durable, and begins anew at the next start. ${advice}\n  A durable archetype may have stored these values, and send them again. The run has ${listed(durable)}.`;
  const used = failed.context.touchedByFailure;
  const lasting = failed.references.filter(isSameAfterRestart).flatMap((one) => partsIn(failed, one));
  if (used?.every((resource) => lasting.includes(resource)) === true)
    return `${failed.title} is durable, so the next start takes this step again.`;
  const hasTask = failed.references.some(({ mapping }) => mapping.macro === 'Task');
  const example = hasTask ? ' For example, a task then reads as interrupted.' : '';
  return `${failed.title} is durable, and resumes at this step. But the step may read other values after a restart.${example} ${advice}`;
}

/** A failure on a call is blamed on its line, so an endpoint can only have been written. */
function isSameAfterRestart({ mapping, plan }: Reference): boolean {
  return !mapping.uses.includes('r') || plan?.model === 'Endpoint' || plan?.model === 'Persistent';
}

function partsIn({ resources }: Running, { name }: Reference): readonly Resource[] {
  return partsOf(resources[name] as Resource);
}
