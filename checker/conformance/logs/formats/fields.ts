/** The helpers that all formats share: checks of JSON fields, and a cache of parsed values and names. */
import type { Value } from '../../../../runtime/tla/index.ts';
import { toTlaString } from '../../../../runtime/tla/index.ts';
import { withMixedKinds } from '../../../../runtime/tla/stand-ins.ts';
import { bootOf } from '../../../../runtime/tracing/index.ts';
import { textIn, valueIn } from '../../../config/json-fields.ts';
import type { LogPlace, LoggedContext } from '../log.ts';
import { LogProblem } from '../log.ts';

export { badField, isCount, isFields, listIn, textIn, valueIn } from '../../../config/json-fields.ts';
export type { Fields } from '../../../config/json-fields.ts';

const mostCachedValues = 100_000;

/**
 * Shares values, names and contexts between the lines of a run, which repeat them often. Contexts are compared by
 * identity, so all files of a run need the same interner.
 */
export class Interner {
  /** Set once a log names stand-ins. A set may then have those strings beside values of other kinds. */
  allowsMixedKinds = false;
  private readonly values = new Map<unknown, Value>();
  private readonly names = new Map<unknown, string>();
  private readonly contexts = new Map<string, LoggedContext>();

  value(text: unknown, field: string, place: LogPlace): Value {
    let value = this.values.get(text);
    if (value === undefined) {
      if (this.values.size >= mostCachedValues) this.values.clear();
      const read = (): Value => valueIn(text, field, place);
      value = this.allowsMixedKinds ? withMixedKinds(read) : read();
      this.values.set(text, value);
    }
    return value;
  }

  name(text: unknown, field: string, place: LogPlace): string {
    let name = this.names.get(text);
    if (name === undefined) this.names.set(text, (name = textIn(text, field, place)));
    return name;
  }

  context(archetype: string, selfText: unknown, life: string, place: LogPlace): LoggedContext {
    const self = this.value(selfText, 'self', place);
    const name = `${archetype}(${toTlaString(self)})`;
    const key = `${name}@${life}`;
    let context = this.contexts.get(key);
    if (context === undefined)
      this.contexts.set(key, (context = { archetype, self, name, life, boot: bootOf(life) }));
    return context;
  }

  /** Parses `AClient(1)@life`. */
  namedContext(key: string, place: LogPlace): LoggedContext {
    const known = this.contexts.get(key);
    if (known !== undefined) return known;
    const [, archetype, self, life = ''] = /^(\w+)\((.+)\)@(\w+)$/s.exec(key) ?? [];
    if (archetype === undefined)
      throw new LogProblem(place, `"${key}" does not name a context, as "AClient(1)@4f2a" does.`);
    return this.context(archetype, self, life, place);
  }
}
