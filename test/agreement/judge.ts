/**
 * Judges the runs of one system. A run that goes wrong contradicts some claim, such as "no step fails" or "the processes
 * do not stay like this". If the check of that claim passes, the checker and the program differ.
 */
import { excuseOf } from './excuses.ts';
import type { Symptom } from './excuses.ts';
import { isMailbox, mailboxBound } from './grammar/kinds.ts';
import { processOf } from './grammar/system.ts';
import type { System, Variable } from './grammar/system.ts';
import { RunLogs } from './logs.ts';
import type { Question, SystemModel } from './model.ts';
import { complaintAbout } from './oracles/audit.ts';
import { strangePath } from './running/callers.ts';
import type { Trial } from './running/trial.ts';
import { Validator } from './validator.ts';

/** README.md explains the kinds. */
export interface Difference {
  readonly kind: string;
  readonly text: string;
}

/** It is a difference if the check of its question passes. */
interface Suspicion extends Difference {
  readonly kind: keyof typeof symptoms;
  readonly question: Question;
}

const symptoms = {
  fails: 'failure',
  invariant: 'wrong state',
  unreachable: 'wrong state',
  deadlock: 'no progress',
  hangs: 'no progress',
  full: 'no progress',
  done: 'no progress',
  stuck: 'no progress',
  busy: 'no progress',
} as const satisfies Record<string, Symptom>;

const noFailure: Question = { claims: 'CHECK_DEADLOCK FALSE' };

const usualSlack = 4;

/** An invariant, and a property of steps that says the same. Each needs its own excuse. */
const always = (predicate: string): readonly Question[] => [
  { claims: 'INVARIANT Always CHECK_DEADLOCK FALSE', definitions: `Always == ${predicate}` },
  { claims: 'PROPERTY Stays CHECK_DEADLOCK FALSE', definitions: `Stays == [][(${predicate})']_vars` },
];

const neverStays = (predicate: string): Question => ({
  claims: 'PROPERTY Leaves CHECK_DEADLOCK FALSE',
  definitions: `Leaves == []<>~(${predicate})`,
});

/** The judge of a system, or of its stressed version. */
export interface RunJudge {
  differenceOf(trial: Trial): Promise<Difference | undefined>;
}

export class Judge implements RunJudge {
  /** The number of runs whose end was compared with the model. */
  ends = 0;
  private readonly system: System;
  private readonly model: SystemModel;
  private readonly validator: Validator;
  /** It implies any invariant of the spec that holds in the model. */
  private readonly invariant: string;

  constructor(system: System, model: SystemModel) {
    this.system = system;
    this.model = model;
    this.validator = new Validator(system);
    this.invariant = model.extent === 'whole' ? model.strongestInvariant() : 'TRUE';
  }

  async differenceOf(trial: Trial): Promise<Difference | undefined> {
    const { outcome, options } = trial;
    const { problem } = outcome;
    if (problem !== undefined && problem.code !== 'NODE_FAILED')
      return { kind: 'throws', text: problem.message };
    const logs = new RunLogs(trial);
    const { failure } = logs;
    const isLoaded = options.rounds !== this.system.rounds;
    const isModelled = !isLoaded && !logs.hasExtraCalls();
    if (failure !== undefined)
      return this.confirmed(isModelled ? [{ kind: 'fails', text: failure, question: noFailure }] : []);
    const complaint = complaintAbout(trial, logs);
    if (complaint !== undefined) return complaint;
    const mustConform = !this.model.isEmpty && excuseOf(this.model.assumed, 'no behaviour') === undefined;
    const objection = mustConform ? this.validator.objectionTo(trial, logs.files, this.invariant) : undefined;
    if (objection?.kind === 'rejected') return objection;
    if (!isModelled) return this.confirmed(isLoaded ? this.congestionIn(trial) : []);
    // The type allows that path, so it does not excuse a failure. But the model has no state with it.
    if (trial.calls.some(({ request }) => request === strangePath)) return undefined;
    if (this.model.extent !== 'whole' || logs.isFillingMailbox(this.system)) return undefined;
    this.ends += 1;
    for (const mailbox of logs.unreadMailboxes(this.system))
      trial.ending.facts.add(`(UnreadCount(${mailbox}) > 0)`, 'TRUE');
    const suspicions = [
      ...this.breachOfClaim(trial),
      ...(objection === undefined
        ? []
        : always(this.invariant).map((question) => ({
            kind: 'invariant' as const,
            text: objection.text,
            question,
          }))),
      ...this.strangeEnd(trial),
    ];
    return this.confirmed(suspicions, Math.max(usualSlack, logs.mostUnread(this.system)));
  }

  /**
   * The first suspicion that no check excuses.
   * @param slack The room that the run may have used beyond the capacities of the model.
   */
  private async confirmed(
    suspicions: readonly Suspicion[],
    slack = usualSlack,
  ): Promise<Difference | undefined> {
    const { model, system } = this;
    if (model.extent !== 'whole') return undefined;
    const hasClock = system.variables.some(({ kind }) => kind === 'Clock');
    const hasBound = system.variables.some(
      (variable) => isMailbox(variable) && mailboxBound(variable.variant) > 0,
    );
    for (const { kind, text, question } of suspicions) {
      const passes = async (asked: Question): Promise<boolean> =>
        excuseOf(await model.check(asked), symptoms[kind]) === undefined;
      if (!(await passes(question))) continue;
      // A run may have had more unread messages than the model allows, so its own model has wider mailboxes.
      if (hasBound && !(await passes(widened(question, { Slack: slack })))) continue;
      const needsTime = hasClock && (await model.check(widened(question, { Overtime: 4 })))?.trace;
      const claim = `This check passes: ${question.claims} ${question.definitions ?? ''}`;
      return { kind: needsTime ? 'short clock' : kind, text: `${text}\n${claim}` };
    }
    return undefined;
  }

  /** The end of a run may contradict the spec's own claim. Its invariant is tested with the strongest one. */
  private breachOfClaim({ ending, hasDeath }: Trial): readonly Suspicion[] {
    const { system, model } = this;
    const { claim } = system;
    const question = model.ownQuestion;
    if (claim.kind === 'no deadlock' && ending.kind === 'stuck' && !hasDeath)
      return [{ kind: 'deadlock', text: 'No process can go on.', question }];
    const late = [...ending.unfinished.keys()].find(
      (self) => claim.kind === 'termination' && claim.ids.includes(processOf(system, self).id),
    );
    return late === undefined ? [] : [{ kind: 'hangs', text: `Process ${late} never finishes.`, question }];
  }

  private strangeEnd({ ending: { facts, kind } }: Trial): readonly Suspicion[] {
    switch (this.model.lookUp(facts)) {
      case 'resting':
        return [];
      case 'reachable':
        return [{ kind, text: 'No fair behaviour of the model ends so.', question: neverStays(facts.text) }];
      case 'unreachable':
        return always(`~(${facts.text})`).map((question) => ({
          kind: 'unreachable',
          text: 'The model has no such state.',
          question,
        }));
    }
  }

  /**
   * Under load, a process may wait for ever at a buffer that the few rounds of the model never fill. An unbounded mailbox
   * promises room for any number of rounds. A limit in the spec or the settings must be checked with the program's number.
   * Any loop fills the unbounded mailbox of a dead reader, so after a death the check also learns that number from its settings.
   */
  private congestionIn({ ending, options, hasDeath }: Trial): readonly Suspicion[] {
    const { variables, hasTinyBuffers } = this.system;
    return [...ending.unfinished].flatMap(([self, { label, blockedWrites = [] }]) => {
      const isFull = ({ name }: Variable): boolean => blockedWrites.some((one) => one.startsWith(`${name}[`));
      const mailbox = variables.filter(isMailbox).find(isFull);
      if (mailbox === undefined || ending.busy.has(self)) return [];
      const hasLimit = hasTinyBuffers === true || mailboxBound(mailbox.variant) > 0;
      const question = {
        ...neverStays(`pc[${self}] = "${label}"`),
        constants: hasLimit ? { Rounds: options.rounds } : {},
        ...(hasDeath && !hasLimit && { realConstants: { Rounds: options.rounds } }),
      };
      return { kind: 'full', text: `Process ${self} waits for ever for room in ${mailbox.name}.`, question };
    });
  }
}

function widened(question: Question, constants: Question['constants']): Question {
  return { ...question, constants: { ...question.constants, ...constants } };
}
