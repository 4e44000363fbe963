/**
 * The checker and the launcher each read a spec with its settings. They must find the same nodes, and the same state
 * must survive a crash. The launcher's side comes from the compiled module and its plan, and starts nothing.
 */
import { expect, it } from 'vitest';
import { prepareModel } from '../../../checker/index.ts';
import { parseSettings } from '../../../checker/internals.ts';
import type { PreparedModel } from '../../../checker/index.ts';
import { exportsOf } from '../../../cli/launching/compiled-module.ts';
import { configureSpec } from '../../../cli/launching/configured-spec.ts';
import { commonJsOf, Source } from '../../../compiler/internals.ts';
import { archetypesIn, planDeployment } from '../../../runtime/launch/planning/deployment.ts';
import type { Deployment } from '../../../runtime/launch/planning/deployment.ts';
import { claimsIn } from '../../../runtime/launch/planning/description.ts';
import { loadSettings } from '../../../runtime/launch/planning/sources.ts';
import { Refusal } from '../../../runtime/launch/refusal.ts';
import { sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { folderWith } from '../../cli/check-spec.ts';
import { randomProgram } from './random-program.ts';
import type { RandomProgram } from './random-program.ts';

const firstSeed = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? 24);

/** A part of a variable that a process changes. Without an index, it is the whole variable. */
interface Part {
  readonly self: Value;
  readonly variable: string;
  readonly index: Value | undefined;
  readonly survives: boolean;
}

async function planned({ spec, settings: yaml }: RandomProgram): Promise<Deployment | Refusal> {
  const settings = await loadSettings({ flags: { settings: 'app.yaml' } as never, yaml }, {});
  const ignore = (): void => undefined;
  const terminal = {
    workingDirectory: folderWith({ 'Spec.tla': spec }),
    color: false,
    out: ignore,
    error: ignore,
  };
  const { typescript, removed } = configureSpec(
    { spec: 'Spec.tla', config: undefined, const: [], modulePath: [], warnings: false },
    { leaveOut: settings.get<string[]>('leaveOut')?.value ?? [], claims: claimsIn(settings) },
    terminal,
  );
  try {
    return planDeployment(
      archetypesIn(exportsOf(commonJsOf(typescript)), 'Spec.tla'),
      settings,
      {},
      { removed },
    );
  } catch (error) {
    if (error instanceof Refusal) return error;
    throw error;
  }
}

/** The checker leaves the other resources to their restart operators, which test/agreement compares with real runs. */
function changedParts({ nodes }: Deployment): readonly Part[] {
  return nodes
    .flatMap((node) => node.processes)
    .flatMap(({ self, references }) =>
      references.flatMap(({ mapping, plan, elements }) => {
        const isVariable = plan?.model === 'SharedVariable' || plan?.model === 'Persistent';
        const isClaimedChannel = plan?.model === 'Channel' && mapping.claim !== undefined;
        if (plan === undefined || !(isVariable || isClaimedChannel) || !mapping.uses.includes('w')) return [];
        const indices = plan.index === undefined ? (elements ?? [undefined]) : [plan.index];
        return indices.map((index) => ({
          self,
          variable: mapping.variable ?? '',
          index,
          survives: plan.isStored,
        }));
      }),
    );
}

function survivesInModel({ model }: PreparedModel, { self, variable, index }: Part): boolean {
  const node = model.crashes?.nodes.find(({ processes }) =>
    processes.some((process) => sameValue(model.processes[process]?.self as Value, self)),
  );
  const isReset = node?.volatile.some(
    (part) =>
      part.variable.name === variable &&
      (part.index === undefined || (index !== undefined && sameValue(part.index, index))),
  );
  return isReset === false;
}

/** Returns false if the launcher refuses the program. The checker must then refuse it too, or say what it lacks. */
async function compare(seed: number): Promise<boolean> {
  const program = randomProgram(seed);
  const shown = `SEED=${seed}\n${program.spec}\n${program.settings}\n`;
  const deployment = await planned(program);
  const { value: prepared, diagnostics } = prepareModel({
    source: new Source('Spec.tla', program.spec),
    findModule: () => undefined,
    config: undefined,
    restarts: 1,
    settings: await parseSettings('app.yaml', program.settings),
  });
  const errors = diagnostics.filter(({ severity }) => severity === 'error').map(({ message }) => message);
  if (deployment instanceof Refusal) {
    const lacksResource = prepared?.model.placement?.parameters.some(({ model }) => model === undefined);
    expect(lacksResource ?? true, shown + deployment.message).toBe(true);
    return false;
  }
  expect(errors, shown).toEqual([]);
  const { model } = prepared as PreparedModel;
  const ofChecker = model.crashes?.nodes.map(({ processes, resuming }) =>
    processes.map(
      (one) =>
        `${toTlaString(model.processes[one]?.self as Value)} ${resuming.includes(one) ? 'resumes' : 'restarts'}`,
    ),
  );
  const ofLauncher = deployment.nodes.map(({ processes }) =>
    processes.map(
      ({ self, durable }) => `${toTlaString(self)} ${durable === false ? 'restarts' : 'resumes'}`,
    ),
  );
  const sorted = (nodes: readonly string[][] = []): string[] =>
    nodes.map((one) => one.sort().join(', ')).sort();
  expect(sorted(ofChecker), shown).toEqual(sorted(ofLauncher));
  const parts = changedParts(deployment);
  const inModel = parts.map((part) => ({
    ...part,
    survives: survivesInModel(prepared as PreparedModel, part),
  }));
  expect(inModel, shown).toEqual(parts);
  return true;
}

it(
  `the checker and the launcher agree on ${count} random programs from seed ${firstSeed}`,
  async () => {
    let accepted = 0;
    for (let seed = firstSeed; seed < firstSeed + count; seed += 1) accepted += Number(await compare(seed));
    console.log(`The launcher accepts ${accepted} of ${count} programs.`);
    // Refusals alone would agree trivially.
    expect(accepted).toBeGreaterThanOrEqual(Math.floor(count / 2));
  },
  60_000 + 1000 * count,
);
