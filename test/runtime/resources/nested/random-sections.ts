/** Runs random sections on nested archetypes, and replays the committed ones on plain variables. Some wait, and some fail. */
import { expect } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { seededRandom } from '../../../../runtime/testing/seeded-random.ts';
import { archetypeOf, BLOCKED, Shared } from '../../kernel/archetypes.ts';
import type { Body } from '../../kernel/archetypes.ts';
import { registers as spec } from './hosts.ts';

/** `x` and `y` are nested registers, `gauge` shows the shared variable `level`, and `ids` never answers the same. */
const names = ['x', 'y', 'gauge', 'level', 'ids'] as const;
type Name = (typeof names)[number];
type Step = readonly ['read' | 'write', Name] | readonly [Ending | 'await stage' | 'await ids'];
/** `refused` fails after a write that is never accepted, so it must act like `block`. */
type Ending = 'block' | 'refused' | 'fail';
type Access = readonly ['read' | 'write', Name, number];

const contexts = 3;
const sectionsEach = 8;

export async function runRandomSections(seed: number): Promise<void> {
  const random = seededRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const several = <T>(most: number, make: () => T): T[] => Array.from({ length: 1 + below(most) }, make);
  const anyStep = (): Step[] => {
    const name = names[below(names.length)] as Name;
    // Only a section that holds the level can know what the gauge must show.
    if (name === 'gauge')
      return random() < 0.5
        ? [
            ['read', 'level'],
            ['read', name],
          ]
        : [
            ['read', name],
            ['read', 'level'],
          ];
    return [[name === 'ids' || random() < 0.5 ? 'read' : 'write', name]];
  };
  const anyBranch = (): Step[] => {
    const steps = several(4, anyStep).flat();
    // The gauge cannot see a write that has not committed.
    return steps.some(([, name]) => name === 'gauge')
      ? steps.filter(([kind, name]) => kind === 'read' || name !== 'level')
      : steps;
  };

  const node = await rt.openNode({ self: 0, environment: { ...rt.nodeEnvironment(), random } });
  const [level, stage, x, y] = [0, 0, 0, 0].map(rt.newLocalSharedVariable) as [
    rt.LocalSharedVariable,
    rt.LocalSharedVariable,
    ...rt.LocalSharedVariable[],
  ];
  const store = (stored: unknown) => (requests: rt.Resource, out: rt.Resource) =>
    spec.newAStore({
      self: 0,
      params: { in: requests, out, stored, refused: new Set(several(6, () => below(150))) },
    });
  const resources: Record<Name, rt.Resource> = {
    x: node.nested(store(x)),
    y: node.nested(store(y)),
    gauge: node.nested(store(level)),
    ids: node.nested((requests, out) => spec.newAIds({ self: 0, params: { in: requests, out } })),
    level,
  };
  /** Shows how many sections the first context has committed. */
  const stageGauge = node.nested(store(stage));
  const refused = random() < 0.5 ? 'write_req' : 'precommit_req';
  const shut = node.nested((requests, out) =>
    spec.newAShut({ self: 0, params: { in: requests, out, refused } }),
  );

  const history: Access[][] = [];
  const run = async (self: number): Promise<void> => {
    let accesses: Access[] = [];
    const witness = Object.assign(new Shared(0), { store: () => void history.push(accesses) });
    const bodyOf = (label: number): Body => {
      const branches = several(2, anyBranch);
      if (random() < 0.3)
        for (const branch of branches)
          branch.unshift([self > 1 && random() < 0.5 ? 'await stage' : 'await ids']);
      if (label === sectionsEach) for (const branch of branches) branch.push(['fail']);
      if (random() < 0.5)
        branches.splice(below(2), 0, [...anyBranch(), [random() < 0.5 ? 'block' : 'refused']]);
      const isFair = random() < 0.5;
      let firstId: number | undefined;
      return (iface, frame) => {
        expect(frame.counter).toBe(label);
        accesses = [];
        // Each write depends on the reads before it.
        let sum = 1_000 * self + label;
        for (const [kind, name] of branches[iface.choose(0, branches.length, isFair)] ?? []) {
          if (kind === 'block') return BLOCKED;
          if (kind === 'refused' && !iface.write(shut, 1)) return BLOCKED;
          if (kind === 'refused' || kind === 'fail') throw new Error(`seed ${seed}: ${kind}`);
          if (kind !== 'read' && kind !== 'write') {
            const value = iface.read(kind === 'await ids' ? resources.ids : stageGauge) as number | undefined;
            if (value === undefined || value < (kind === 'await ids' ? (firstId ??= value) + 4 : label))
              return BLOCKED;
            continue;
          }
          const resource = frame[name] as rt.Resource;
          const value = kind === 'read' ? iface.read(resource) : iface.write(resource, sum) ? sum : undefined;
          if (value === undefined) return BLOCKED;
          accesses.push([kind, name, value as number]);
          sum = (31 * sum + (value as number)) % 1_000_003;
        }
        if (self === 1 && !iface.write(stage, label + 1)) return BLOCKED;
        iface.write(witness, 1);
        frame.counter += 1;
        return label + 1;
      };
    };
    const bodies = Object.fromEntries(
      Array.from({ length: sectionsEach + 1 }, (_, label) => [`s${label}`, bodyOf(label)]),
    );
    const bound = names.map((name) => rt.ensureArchetypeRefParam(name, resources[name]));
    const archetype = archetypeOf('ARandom', bodies, { refs: names });
    const context = rt.newMPCalContext(self, archetype, ...bound, rt.withScheduler(node.scheduler));
    await expect(context.run()).rejects.toThrow(`seed ${seed}: fail`);
  };
  await Promise.all(Array.from({ length: contexts }, (_, index) => run(index + 1)));
  expect(Object.values(resources).filter(({ owner }) => owner !== undefined)).toEqual([]);
  await node.close();

  const plain = { x: 0, y: 0, level: 0, ids: 0 };
  for (const [kind, name, value] of history.flat()) {
    const variable = name === 'gauge' ? 'level' : name;
    if (name === 'ids') expect(value, `seed ${seed}: ids`).toBeGreaterThan(plain.ids);
    else if (kind === 'read') expect(value, `seed ${seed}: ${name}`).toBe(plain[variable]);
    plain[variable] = value;
  }
  expect([history.length, x?.value, y?.value]).toEqual([contexts * sectionsEach, plain.x, plain.y]);
}
