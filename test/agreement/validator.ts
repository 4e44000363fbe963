/** Validates the logs of the runs of one system, and tests the invariants on them. */
import { conformanceText, validateRun } from '../../checker/index.ts';
import type { Log, TraceSpec } from '../../checker/index.ts';
import { Source } from '../../compiler/index.ts';
import { epochMilliseconds } from '../../simulation/clocks.ts';
import type { KindName } from './grammar/kinds.ts';
import { specText, twinsText } from './grammar/spec-text.ts';
import { idsOf, mentions, usersOf } from './grammar/system.ts';
import type { Process, Section, System } from './grammar/system.ts';
import { pauseMilliseconds, unitMilliseconds } from './running/deployment.ts';
import type { Trial } from './running/trial.ts';

export interface Objection {
  /** With `invariant`, the run conforms, but breaks the given invariant. */
  readonly kind: 'rejected' | 'invariant';
  readonly text: string;
}

export class Validator {
  private readonly system: System;
  /** Each is compiled only once. */
  private readonly specs = new Map<string, TraceSpec>();

  constructor(system: System) {
    this.system = system;
  }

  objectionTo(trial: Trial, logs: readonly Log[], invariant: string): Objection | undefined {
    if (trial.outcome.sections === 0 || hasSplitOutput(this.system)) return undefined;
    if (hasSharedTask(this.system) || hasLateTwin(this.system) || hasLateDecision(this.system))
      return undefined;
    // A crash with thousands of unread messages takes many minutes to explain.
    const isLoaded = trial.options.rounds !== this.system.rounds;
    if (isLoaded && trial.outcome.sightings.faults.includes('crash')) return undefined;
    // Many crashes among many messages may have too many explanations.
    const maxAttempts = this.system.isStressed === true ? 300 + 6 * trial.outcome.sections : undefined;
    const report = validateRun(this.specFor(trial, invariant), logs, { restarts: {}, maxAttempts });
    const { result, warnings } = report;
    if (result === 'undecided' && maxAttempts !== undefined) return undefined;
    if (result !== 'conforms' && mayHaveLostUnlogged(trial, logs)) return undefined;
    if (result !== 'conforms' && result !== 'nothing-checked')
      return { kind: 'rejected', text: conformanceText(report) };
    if (warnings.length === 0) return undefined;
    const kind = warnings.every((warning) => warning.includes('AsTheCheckSaw')) ? 'invariant' : 'rejected';
    return { kind, text: warnings.join('\n') };
  }

  /** Only a crash can make the model's outputs and calls differ from the logged ones. */
  private specFor({ ending, outcome, options }: Trial, invariant: string): TraceSpec {
    const { system, specs } = this;
    const limits =
      outcome.sightings.faults.includes('crash') && system.isStressed !== true ? ending.limits : [];
    const ofHost = limits.length > 0 ? `AsTheHostSaw == ${[...new Set(limits)].join(' /\\ ')}` : '';
    const definitions = `AsTheCheckSaw == ${invariant}\n${ofHost}`;
    const constants = `Twins = ${twinsText(system)} Rounds = ${options.rounds} Slack = 0 Overtime = 0`;
    const times = `Origin = ${epochMilliseconds} Unit = ${unitMilliseconds} Pause = ${pauseMilliseconds}`;
    const config = `CONSTANTS ${constants} ${times} INVARIANTS AsTheCheckSaw ${ofHost && 'AsTheHostSaw'}`;
    const spec = specs.get(config + definitions) ?? {
      source: new Source('Spec.tla', specText(system, definitions)),
      findModule: () => undefined,
      config: new Source('Spec.cfg', config),
    };
    specs.set(config + definitions, spec);
    return spec;
  }
}

/** Each process has its own single output channel, so the program takes a second value on which the model fails. */
function hasSplitOutput(system: System): boolean {
  return system.variables
    .filter(({ kind, form }) => kind === 'SingleOutputChannel' && form === 'global')
    .some((variable) => usersOf(system, variable).flatMap(idsOf).length > 1);
}

/** Stress can make a process durable, and give it a twin. A check of that version would have the note `late-start`. */
function hasSharedTask(system: System): boolean {
  return system.variables
    .filter(({ kind, form }) => system.isStressed === true && kind === 'Task' && form === 'global')
    .map((variable) => usersOf(system, variable))
    .some((users) => users.flatMap(idsOf).length > 1 && users.some(({ life }) => life !== 'volatile'));
}

/** So would one whose twins read in their initial values a variable that they share. */
function hasLateTwin(system: System): boolean {
  const shared = system.variables.filter(({ kind }) =>
    ['Persistent', 'SharedVariable', 'Nested'].includes(kind),
  );
  const readsAtStart = ({ hasTwin, initial }: Process): boolean =>
    hasTwin === true && shared.some(({ name }) => mentions({ sections: [], initial }, name));
  return system.isStressed === true && system.processes.some(readsAtStart);
}

/** Twins that use one clock and a replicated variable in the same step would give that check the note `late-decision`. */
function hasLateDecision({ isStressed, processes, variables }: System): boolean {
  const uses = (section: Section, wanted: KindName): boolean =>
    variables.some(({ kind, name }) => kind === wanted && mentions({ sections: [section] }, name));
  const twins = processes.filter(({ hasTwin }) => isStressed === true && hasTwin === true);
  return twins.some(({ sections }) => sections.some((one) => uses(one, 'Clock') && uses(one, 'Replicated')));
}

/** A node may crash before its processes start. Then no log shows that life, or the loss of the messages that it had taken. */
function mayHaveLostUnlogged(trial: Trial, logs: readonly Log[]): boolean {
  const { system } = trial;
  const starts = logs.flatMap((log) => log.starts);
  const loggedLivesOf = (id: number): number => starts.filter(({ context }) => context.self === id).length;
  return system.variables
    .filter(({ kind }) => kind === 'TcpMailbox' || kind === 'MailboxLength')
    .flatMap((variable) => usersOf(system, variable).flatMap(idsOf))
    .some((id) => loggedLivesOf(id) < trial.hostOf(id).lives);
}
