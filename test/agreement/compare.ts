/** Compares what the checker says about a system with what its program does. README.md lists the differences. */
import { conformanceText, LogReader, validateRun } from '../../checker/index.ts';
import type { CheckReport, Log, TraceSpec } from '../../checker/index.ts';
import { Source } from '../../compiler/index.ts';
import { inSandbox } from '../../simulation/sandbox.ts';
import { times } from './host.ts';
import { mostRequests } from './kinds.ts';
import { factsText, SystemModel } from './model.ts';
import { programOf } from './program.ts';
import { specText, twinsText } from './spec-text.ts';
import { mentions } from './system.ts';
import type { System } from './system.ts';
import { Trial } from './trial.ts';

export interface Difference {
  readonly kind: string;
  readonly text: string;
}

export interface Compared {
  readonly verdict: CheckReport['result'] | 'too large' | 'none';
  /** The number of runs whose end was compared with the model. */
  readonly ends: number;
  readonly difference: Difference | undefined;
}

export const runsPerSystem = 3;

/** A short quiet is cheap, but the program may only be slow. So a difference must also show after a long one. */
export async function compare(system: System, seed: number): Promise<Compared> {
  try {
    const hasty = await new Comparison(system).result(seed, 500);
    const isCertain = [undefined, 'fails', 'reduced'].includes(hasty.difference?.kind);
    return isCertain ? hasty : await new Comparison(system).result(seed, 15_000);
  } catch (error) {
    const { message, stack = message } = error as Error;
    return { verdict: 'none', ends: 0, difference: { kind: `throws ${message.slice(0, 24)}`, text: stack } };
  }
}

class Comparison {
  private readonly system: System;
  private readonly model: SystemModel;
  /** By their invariant. The validator compiles each only once. */
  private readonly specs = new Map<string, TraceSpec>();
  private ends = 0;
  /** A run may pass a deadline beyond the model's clock, and the verdict does not hide that. */
  private admitsGap = false;

  constructor(system: System) {
    this.system = system;
    this.model = new SystemModel(system);
  }

  async result(seed: number, quietMilliseconds: number): Promise<Compared> {
    const { system, model } = this;
    const program = programOf('Spec', specText(system));
    const trials: Trial[] = [];
    await inSandbox(async () => {
      for (let run = 0; run < runsPerSystem; run += 1)
        trials.push(
          await new Trial(system, program, seed * runsPerSystem + run, quietMilliseconds).execute(),
        );
    });
    if (model.extent === 'whole') model.lookUp(trials.map(({ facts }) => facts));
    const report = model.extent === 'too large' ? undefined : await model.verdict();
    const verdict = report?.result ?? 'too large';
    this.admitsGap =
      system.processes.some((process) => mentions(process, 'Far')) &&
      (report?.unreached?.some(({ bounds }) => bounds.some(({ kind }) => kind === 'clock')) ?? true);
    let difference = verdict === 'too large' ? undefined : await this.ofReduction(verdict);
    for (const trial of trials) difference ??= withRun(await this.ofRun(trial, verdict), trial);
    return { verdict, ends: this.ends, difference };
  }

  /** A model with several violations may show another one first. */
  private async ofReduction(verdict: Compared['verdict']): Promise<Difference | undefined> {
    const { model } = this;
    const other = (await model.reducedVerdicts()).find(({ result }) =>
      model.extent === 'fails' ? result === 'ok' : result !== verdict,
    );
    return (
      other && { kind: 'reduced', text: `The verdict is ${verdict}, but ${other.result} with --reduce.` }
    );
  }

  private async ofRun(trial: Trial, verdict: Compared['verdict']): Promise<Difference | undefined> {
    const { model } = this;
    const {
      outcome,
      facts,
      complaints: [complaint],
    } = trial;
    const { problem } = outcome;
    const reader = new LogReader();
    const logs = Object.entries(outcome.logs).map(([file, text]) => reader.read(file, text));
    const failure = logs.flatMap(({ stops }) => stops).find(({ reason }) => reason === 'failure');
    const isCovered =
      model.extent === 'whole' &&
      !this.admitsGap &&
      !exceedsBounds(trial, logs, (problem ?? failure) !== undefined);
    if (problem !== undefined)
      return isCovered || problem.code !== 'NODE_FAILED'
        ? { kind: 'fails', text: problem.message }
        : undefined;
    // A crash may come before the node has reported its failure.
    if (failure !== undefined) return isCovered ? { kind: 'fails', text: failure.message } : undefined;
    if (complaint !== undefined) return { kind: complaint[0], text: complaint[1] };
    const report =
      outcome.sections === 0
        ? undefined
        : validateRun(this.specFor(trial), logs, { strict: true, restarts: {} });
    if (report !== undefined && report.result !== 'conforms' && report.result !== 'nothing-checked')
      return { kind: 'rejected', text: conformanceText(report) };
    if (!isCovered) return undefined;
    this.ends += 1;
    if (!(await model.mayEndWith(facts)))
      return { kind: trial.end, text: 'No fair behaviour of the model ends so.' };
    if (trial.end === 'stuck' && verdict === 'ok' && model.checksDeadlock)
      return { kind: 'deadlock', text: 'The program is stuck, but the model has no deadlock.' };
    const clock = this.system.variables.find(({ kind, form }) => kind === 'Clock' && form === 'global');
    if (trial.end === 'stuck' && clock !== undefined && (await model.promisesEnd(clock.name)))
      return { kind: 'excused', text: 'The program is stuck for ever, but TimeIsUp excuses that.' };
    return undefined;
  }

  /** Only a crash can make the model's outputs and calls differ from the logged ones. */
  private specFor({ limits, outcome }: Trial): TraceSpec {
    const { system, specs } = this;
    const invariant = ['TRUE', ...new Set(outcome.sightings.faults.includes('crash') ? limits : [])].join(
      ' /\\ ',
    );
    const constants = Object.entries({ ...times, Twins: twinsText(system) }).map((pair) => pair.join(' = '));
    const spec = specs.get(invariant) ?? {
      source: new Source('Spec.tla', specText(system, `AsTheHostSaw == ${invariant}`)),
      findModule: () => undefined,
      config: new Source('Spec.cfg', `CONSTANTS ${constants.join(' ')} INVARIANT AsTheHostSaw`),
    };
    specs.set(invariant, spec);
    return spec;
  }
}

/** True if the run has read more calls than the model makes. A section that fails may have read any. */
function exceedsBounds({ calls }: Trial, logs: readonly Log[], hasFailed: boolean): boolean {
  const events = logs.flatMap((log) => log.events).filter(({ isAborted }) => !isAborted);
  return calls.some(({ variable, self }) => {
    const shares = (other: unknown): boolean => variable.form === 'global' || other === self;
    const offered = calls.filter((call) => call.variable === variable && shares(call.self));
    const reads = events
      .flatMap(({ context, accesses }) => (shares(context.self) ? accesses : []))
      .filter((access) => access.kind === 'read' && access.variable.endsWith(`.${variable.name}`));
    return (hasFailed ? offered : reads).length > mostRequests;
  });
}

function withRun(
  difference: Difference | undefined,
  { facts, outcome, calls }: Trial,
): Difference | undefined {
  const requests = calls.map(
    ({ self, request, givesUp }) => `${request} to ${self}${givesUp ? ' (gives up)' : ''}`,
  );
  const lines = [
    `The end: ${factsText(facts)}`,
    `Requests: ${requests.join(', ') || 'none'}`,
    ...outcome.schedule,
    ...outcome.output,
  ];
  return difference && { ...difference, text: [difference.text.trimEnd(), ...lines].join('\n') };
}
