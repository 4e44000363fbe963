/** Counts the verdicts of `state --spec`, and groups their reasons. */
import { encodeValue } from '../../../runtime/tla/index.ts';
import type { Judge, Verdict } from '../../launching/stored-state-judge.ts';
import { Columns, printable } from './formats.ts';
import type { Item } from './items.ts';

const columns = ['fit', 'migrate', 'fail', 'finished'] as const;
const order = ['fail', 'warn', 'migrate'] as const;
/** For each name and outcome. A `migrate` may throw another message for each instance. */
const mostReasons = 20;
const mostExamples = 3;

interface Reason {
  readonly name: string;
  readonly outcome: (typeof order)[number];
  /** That of the first example. */
  readonly reason: string;
  count: number;
  readonly ids: string[];
}

/** The first few of the stored resources, which `state --spec` does not try. */
export interface Untried {
  readonly names: readonly string[];
  readonly hasMore: boolean;
}

/** Reasons that differ only in stored data count as one. */
function patternOf(reason: string): string {
  return reason.replace(/"(?:[^"\\]|\\.)*"|(?<!version |\w)-?\d+/g, '_');
}

export class Tally {
  private readonly judge: Judge;
  private readonly counts = new Map<string, Record<(typeof columns)[number], number>>();
  private readonly reasons = new Map<string, Map<string, Reason>>();

  constructor(judge: Judge) {
    this.judge = judge;
  }

  get hasFailures(): boolean {
    return [...this.counts.values()].some(({ fail }) => fail > 0);
  }

  get isMigrateUnused(): boolean {
    const counts = [...this.counts.values()];
    const allFit = counts.every(({ migrate, fail }) => migrate + fail === 0);
    return this.judge.hasMigrate && allFit && counts.some(({ fit }) => fit > 0);
  }

  get isEmpty(): boolean {
    return this.counts.size === 0;
  }

  add(item: Item): void {
    const { kind, name, status, stored, error = '' } = item;
    const counts = this.counts.get(name) ?? { fit: 0, migrate: 0, fail: 0, finished: 0 };
    this.counts.set(name, counts);
    // A node never resumes a finished instance, but `node.run` compares the state of a finished archetype.
    if (kind === 'instance' && status === 'finished') {
      counts.finished += 1;
      return;
    }
    const {
      outcome,
      reasons,
      doubts = [],
    }: Verdict = stored === undefined
      ? { outcome: 'fail', reasons: [error] }
      : this.judge.verdictOn(encodeValue(stored), kind === 'instance');
    counts[outcome] += 1;
    if (outcome !== 'fit') this.note(item, outcome, reasons);
    if (doubts.length > 0) this.note(item, 'warn', doubts);
  }

  /** @param untried Only the JSON has it. */
  text(json: boolean, untried: Untried | undefined): string {
    const counts = [...this.counts].map(([name, count]) => ({ name, ...count }));
    const reasons = [...this.reasons.values()]
      .flatMap((byPattern) => [...byPattern.values()])
      .sort((a, b) => order.indexOf(a.outcome) - order.indexOf(b.outcome) || b.count - a.count);
    if (json)
      return `${printable(JSON.stringify({ schema: 1, ok: !this.hasFailures, counts, reasons, untried }))}\n`;
    const table = new Columns().lines([
      ['NAME', ...columns.map((column) => column.toUpperCase())],
      ...counts.map((count) => [count.name, ...columns.map((column) => String(count[column]))]),
    ]);
    if (reasons.length === 0) return table;
    return `${table}\n${new Columns().lines([
      ['NAME', 'OUTCOME', 'COUNT', 'EXAMPLE', 'REASON'],
      ...reasons.map(({ name, outcome, count, ids: [id = ''], reason }) => [
        name,
        outcome,
        String(count),
        id,
        reason,
      ]),
    ])}`;
  }

  private note({ name, id }: Item, outcome: Reason['outcome'], texts: readonly string[]): void {
    const known = this.reasons.get(`${outcome} ${name}`) ?? new Map<string, Reason>();
    this.reasons.set(`${outcome} ${name}`, known);
    const groups = texts.map((text): Reason => {
      const reason = known.size < mostReasons || known.has(patternOf(text)) ? text : 'other reasons';
      const group = known.get(patternOf(reason)) ?? { name, outcome, reason, count: 0, ids: [] };
      known.set(patternOf(reason), group);
      return group;
    });
    for (const group of new Set(groups)) if ((group.count += 1) <= mostExamples) group.ids.push(id);
  }
}
