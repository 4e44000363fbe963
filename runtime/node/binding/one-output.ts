/**
 * The resource that a node creates for the macro `SingleOutputChannel`: an `OutputChannel` that fails at its second
 * write.
 *
 * The public class `SingleOutputChannel` has the same model, but the host uses it differently, so neither can replace
 * the other:
 *
 * | | `OneOutput` | `SingleOutputChannel` |
 * | --- | --- | --- |
 * | options | `consumer` and `capacity`, as for any output that a node binds | only a schema |
 * | `receive` | takes the value out, so only one call gets it | gives every call the same value |
 * | `run()` | waits for the consumer | does not wait for the host |
 * | an instance that has one | can leave memory once the consumer is done | stays in memory |
 */
import type { Attempt } from '../../kernel/resource.ts';
import { closedError } from '../../resources/errors.ts';
import { OutputChannel } from '../../resources/index.ts';
import type { Value } from '../../tla/index.ts';

/** Messages name a resource by its class, so this name must stay. */
export class OneOutput<T> extends OutputChannel<T> {
  /** `written` lasts only for the attempt that wrote. `committed` is final. */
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
