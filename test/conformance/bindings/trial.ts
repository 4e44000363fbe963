import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { readLogs, validateRun } from '../../../checker/index.ts';
import type { ConformanceReport, Log, ValidationOptions } from '../../../checker/index.ts';
import { loadValidation } from '../../../checker/internals.ts';
import { AssumptionError } from '../../../runtime/index.ts';
import { simulate, SimulationError, SimulationFailure } from '../../../simulation/index.ts';
import type { SimulatedRun } from '../../../simulation/index.ts';
import { edited, loadCompiled } from '../../specs/compiled-spec.ts';
import { rejectionOf } from '../page.ts';
import { logsOf } from '../recording.ts';
import { flawedWorld, withFlawedNodes } from './flaw.ts';
import type { Flaw } from './flaw.ts';
import { scenarios } from './scenarios.ts';
import type { SystemName } from './scenarios.ts';

/** Everything that can fail a simulation, with its meaning. */
export const checks = {
  validation: 'no behaviour of the spec explains the logs',
  invariant: 'a behaviour explains the logs, but violates an invariant',
  'stale code': 'the logs name another version of the spec',
  'strict node': 'a resource is weaker than its model, so the start is refused',
  'failed node': 'a program stops, for example at an `assert` of the spec',
  linearizability: 'no order of the requests explains the answers',
  assertion: 'the scenario ends with wrong answers',
  progress: 'the scenario does not end after the last fault',
  'step limit': 'the run reaches `maxSteps`. Under the default limit, a busy loop may pass',
};

export type Check = keyof typeof checks;

/** The result of `simulate` for one system, with or without a flaw. */
export interface Trial {
  readonly failure: SimulationFailure | undefined;
  /** Everything that objects to the failed run. A validation that gets stuck without a verdict does not count. */
  readonly caughtBy: readonly Check[];
  /** Validates the failed run, or else all runs, once more. `simulate` does not give its reports. */
  reports(): readonly ConformanceReport[];
}

const validations = new Map<SystemName, ReturnType<typeof loadValidation>>();

export function validationOf(system: SystemName): ReturnType<typeof loadValidation> {
  const validation =
    validations.get(system) ?? loadValidation({ ...scenarios[system].options, strict: true });
  validations.set(system, validation);
  return validation;
}

export function assumptionsOf(system: SystemName): ValidationOptions {
  return validationOf(system).options;
}

function validate(system: SystemName, logs: readonly Log[]): ConformanceReport {
  const { texts, options } = validationOf(system);
  return validateRun(texts, logs, { restarts: {}, ...options });
}

/** Without a flaw, this is the control: the same hosts, hooks, scenario and seeds. */
export async function trialOf(system: SystemName, flaw?: Flaw, seeds?: number): Promise<Trial> {
  const { options, run } = scenarios[system];
  const build =
    flaw?.build && (await loadCompiled(system, edited(readFileSync(options.spec, 'utf8'), ...flaw.build)));
  const directory = mkdtempSync(join(tmpdir(), 'mpcal-ts-bindings-'));
  const passed: SimulatedRun[] = [];
  try {
    await withFlawedNodes(build, () =>
      simulate(
        { ...options, seeds: seeds ?? options.seeds, directory, onRun: (one) => passed.push(one) },
        (world) => run(flawedWorld(world, flaw)),
      ),
    );
    return {
      failure: undefined,
      caughtBy: [],
      reports: () => passed.map((one) => validate(system, logsOf(one))),
    };
  } catch (failure) {
    if (failure instanceof SimulationFailure && failure.cause instanceof AssumptionError)
      return { failure, caughtBy: ['strict node'], reports: () => [] };
    if (!(failure instanceof SimulationFailure) || failure.page === undefined) throw failure;
    const report = validate(system, readLogs([dirname(failure.page)]));
    const staleness = report.message.endsWith('the code is stale') ? ('stale code' as const) : undefined;
    const caughtBy = [rejectionOf(report), staleness, otherCheckOf(failure)].filter(
      (check) => check !== undefined,
    );
    return { failure, caughtBy, reports: () => [report] };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function otherCheckOf(failure: SimulationFailure): Check | undefined {
  switch (failure.code) {
    case 'SPEC_VIOLATED':
      return undefined;
    case 'NO_PROGRESS':
      return failure.message.includes('maxSteps') ? 'step limit' : 'progress';
    case 'NODE_FAILED':
      return 'failed node';
    case 'SCENARIO_FAILED':
      if (failure.cause instanceof SimulationError && failure.cause.code === 'NOT_LINEARIZABLE')
        return 'linearizability';
      return 'assertion';
    // These are mistakes of the flaw itself.
    case 'NOT_DETERMINISTIC':
    case 'REAL_WORLD':
      throw failure;
  }
}
