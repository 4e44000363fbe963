/** Planning evaluates the arguments of every process, which takes a while if there are thousands. */
import { expect, it } from 'vitest';
import { archetypesIn, planDeployment } from '../../runtime/launch/planning/deployment.ts';
import { Settings } from '../../runtime/launch/planning/settings.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { loadCompiled } from '../specs/compiled-spec.ts';
import { specOf } from './specs.ts';

const { 's.tla': text } = specOf(
  `archetype A(ref n, step) { a: n := n + step } variables common = 0;
  process (P \\in 1..2) == instance A(ref common, Step(self));
  process (Q = 3) == instance A(0, Step(self));`,
  'CONSTANT Step(_)',
);
const archetypes = archetypesIn((await loadCompiled('s', text)) as object, 's.tla');

it('the planner binds a process again only if it joins another node', () => {
  const evaluated: Value[] = [];
  const step = (id: Value): Value => evaluated.push(id);
  const { nodes } = planDeployment(archetypes, new Settings([]), { Step: step } as never);
  expect(nodes.map(({ name, processes }) => [name, processes.length])).toEqual([
    ['P', 2],
    ['3', 1],
  ]);
  expect(evaluated).toEqual([1, 2, 3, 1, 2]);
});
