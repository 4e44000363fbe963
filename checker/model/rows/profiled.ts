/** Steps and formulas that tell a profiler when they run. A model without a profiler uses the plain classes. */
import type { Value } from '../../../runtime/tla/index.ts';
import type { SlotValues } from '../model.ts';
import type { Activity, Profiler } from '../profiler.ts';
import { formulaActivity, stepActivity } from '../profiler.ts';
import type { Word } from '../words/word.ts';
import { RowFormula } from './row-formula.ts';
import { RowRunner } from './row-runner.ts';
import type { Row } from './row.ts';

export class ProfiledRunner extends RowRunner {
  private readonly profiler: Profiler;

  constructor(profiler: Profiler, ...parts: ConstructorParameters<typeof RowRunner>) {
    super(...parts);
    this.profiler = profiler;
  }

  override initialStates(
    generate: (visit: (values: SlotValues) => void) => void,
    visit: (row: Row) => void,
  ): void {
    super.initialStates((onValues) => {
      this.profiler.countSlowCall();
      generate(onValues);
    }, visit);
  }

  protected override take(step: number, row: Row): void {
    const outer = this.profiler.call(stepActivity(step));
    super.take(step, row);
    this.profiler.enter(outer);
  }
}

export class ProfiledFormula extends RowFormula {
  private readonly profiler: Profiler;
  private readonly activity: Activity;

  constructor(profiler: Profiler, index: number, ...parts: ConstructorParameters<typeof RowFormula>) {
    super(...parts);
    this.profiler = profiler;
    this.activity = formulaActivity(index);
  }

  override value(before: Row, after: Row): Value {
    const outer = this.profiler.call(this.activity);
    const value = super.value(before, after);
    this.profiler.enter(outer);
    return value;
  }

  override word(row: Row): Word {
    const outer = this.profiler.call(this.activity);
    const word = super.word(row);
    this.profiler.enter(outer);
    return word;
  }
}
