/** The accesses of a run to one variable, according to its logs. */
import type { LoggedValue } from '../../../checker/conformance/logs/log.ts';
import { epochMilliseconds } from '../../../simulation/clocks.ts';
import { isMailbox } from '../grammar/kinds.ts';
import type { Variable } from '../grammar/system.ts';
import type { RunLogs } from '../logs.ts';
import type { Host } from '../running/host.ts';
import type { Trial } from '../running/trial.ts';

/** An access of a step that has committed. */
export interface Entry {
  readonly kind: 'read' | 'write';
  readonly self: number;
  readonly life: string;
  readonly index: unknown;
  readonly value: LoggedValue;
  /** The end of the step. */
  readonly milliseconds: number;
}

export class Ledger {
  readonly trial: Trial;
  readonly variable: Variable;
  /** In the order of their times. */
  readonly entries: readonly Entry[];
  readonly reads: readonly Entry[];
  readonly writes: readonly Entry[];

  constructor(trial: Trial, variable: Variable, { steps, files }: RunLogs) {
    // The initial value of a local may take a message too.
    const starts = isMailbox(variable) ? files.flatMap((file) => file.starts) : [];
    this.trial = trial;
    this.variable = variable;
    this.entries = [...starts.flatMap(({ initial }) => initial ?? []), ...steps]
      .flatMap(({ context, accesses, time }) =>
        accesses
          .filter((access) => access.variable.endsWith(`.${variable.name}`))
          .map(({ kind, indices, value }) => ({
            kind,
            self: context.self as number,
            life: context.life,
            index: indices[0],
            value,
            milliseconds: time - epochMilliseconds,
          })),
      )
      .sort((one, other) => one.milliseconds - other.milliseconds);
    this.reads = this.entries.filter(({ kind }) => kind === 'read');
    this.writes = this.entries.filter(({ kind }) => kind === 'write');
  }

  /** The writes whose effects no crash can have lost, and that have had enough time. */
  get dueWrites(): readonly Entry[] {
    const { settledMilliseconds } = this.trial.examination;
    return this.writes.filter(({ self, milliseconds }) => {
      const { isDead, bootMilliseconds } = this.hostOf(self);
      return !isDead && milliseconds >= bootMilliseconds && milliseconds < settledMilliseconds;
    });
  }

  /** False if a commit may wait for others. The end of its step is then later than its effects on some resources. */
  get hasExactTimes(): boolean {
    return !this.trial.system.variables.some(({ kind }) =>
      ['Nested', 'FileSystem', 'Replicated'].includes(kind),
    );
  }

  hostOf(self: number): Host {
    return this.trial.hostOf(self);
  }
}
