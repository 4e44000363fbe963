/** Sorts the runs of a label by the fair branches that they take. fair-turns.ts needs to know no more about a state. */
import { branchesOf, stepsWithin } from '../compiler/internals.ts';
import type { Section } from '../compiler/internals.ts';
import type { FairWay, Turns } from './fair-turns.ts';
import { DID_NOT_RUN } from './model/branches.ts';
import type { Branches } from './model/branches.ts';
import type { Model, State } from './model/index.ts';
import { isFairEither, isPlainChoice } from './model/machine/alternatives.ts';
import type { SlowAccess } from './report/assumed/slow-accesses.ts';
import { runsOf } from './step-runs.ts';

export class FairRuns {
  private readonly model: Model;
  private readonly section: Section;
  private readonly slow: readonly SlowAccess[];
  /** By the step and all branches of its runs. Many states have the same. */
  private readonly byBranches = new Map<string, Turns>();
  /** The same values by their text. These are fewer still, since only the fair branches count. */
  private readonly byText = new Map<string, Turns>();

  /** @param slow Runs with these accesses may never get a turn. */
  constructor(model: Model, section: Section, slow: readonly SlowAccess[]) {
    this.model = model;
    this.section = section;
    this.slow = slow;
  }

  /** All results of `turnsIn` so far. */
  get knownTurns(): readonly Turns[] {
    return [...this.byText.values()];
  }

  /** Equal turns are the same object. Undefined if the step can change nothing at all, so that no fairness forces it. */
  turnsIn(state: State, step: number): Turns | undefined {
    const runs = runsOf(this.model, state, step);
    const idle = runs.idle.filter((branches) => branches !== DID_NOT_RUN);
    const changing = runs.changing.filter((branches) => branches !== DID_NOT_RUN);
    if (changing.length === 0) return undefined;
    const key = `${step} ${idle.join()} ${changing.join()}`;
    const known = this.byBranches.get(key);
    if (known !== undefined) return known;

    const isSlow = (branches: Branches): boolean =>
      this.slow.some((access) => access.step === step && access.isAlong(branches));
    const turns = this.interned({
      idle: this.fairWaysOf(idle),
      changing: this.fairWaysOf(changing.filter((branches) => !isSlow(branches))),
    });
    this.byBranches.set(key, turns);
    return turns;
  }

  /** The numbers of the fair branches that come after a `with` or a plain `either` in the text. */
  branchesAfterPlainChoice(): ReadonlySet<number> {
    const statements = stepsWithin(this.section.body);
    const firstPlain = statements.findIndex(isPlainChoice);
    const later = firstPlain === -1 ? [] : statements.slice(firstPlain).filter(isFairEither);
    const { all } = branchesOf(this.section);
    return new Set(all.flatMap(({ statement }, index) => (later.includes(statement) ? [index + 1] : [])));
  }

  private interned(turns: Turns): Turns {
    const text = JSON.stringify(turns);
    if (!this.byText.has(text)) this.byText.set(text, turns);
    return this.byText.get(text) as Turns;
  }

  /** Equal sets of ways give equal lists. */
  private fairWaysOf(runs: readonly Branches[]): readonly FairWay[] {
    const ways = new Map(runs.map((branches) => this.fairWayOf(branches)).map((way) => [way.join(), way]));
    return [...ways.keys()].sort().map((key) => ways.get(key) as FairWay);
  }

  private fairWayOf(branches: Branches): FairWay {
    const { all } = branchesOf(this.section);
    const way: number[] = [];
    for (let bits = BigInt(branches), bit = 0; bits > 0n; bits >>= 1n, bit += 1) {
      // The branches of a procedure have one set of numbers for each of its callers.
      const number = bit % (all.length + 1);
      const statement = all[number - 1]?.statement;
      if ((bits & 1n) === 1n && statement !== undefined && isFairEither(statement)) way.push(number);
    }
    return way;
  }
}
