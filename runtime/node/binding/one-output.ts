import type { Attempt } from '../../kernel/resource.ts';
import { closedError } from '../../resources/errors.ts';
import { OutputChannel } from '../../resources/index.ts';
import type { Value } from '../../tla/index.ts';

/** For the macro SingleOutputChannel. Unlike the resource of that name, it can have a consumer. */
export class OneOutput<T> extends OutputChannel<T> {
  private stage: 'empty' | 'written' | 'committed' = 'empty';

  override satisfiedModels(): readonly string[] {
    return ['SingleOutputChannel'];
  }

  override commit(...args: Parameters<OutputChannel['commit']>): void {
    if (this.stage === 'written') this.stage = 'committed';
    super.commit(...args);
  }

  override abort(): void {
    if (this.stage === 'written') this.stage = 'empty';
    super.abort();
  }

  protected override writeValue(value: Value, attempt: Attempt): boolean {
    if (this.stage !== 'empty') throw closedError('single output channel');
    this.stage = 'written';
    return super.writeValue(value, attempt);
  }
}
