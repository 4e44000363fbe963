/**
 * A search never ends if a variable has no bound, such as a counter, or a mailbox that a sender can fill for ever. Its user
 * must learn which variable that is. So the search shows us some of its states, and we compare the late ones with the early
 * ones.
 *
 * A large finite model has growing variables too. The result therefore only explains a search, and decides no verdict.
 */
import { isFunctionLike, isSet } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { EnumeratedSet } from '../../runtime/tla/sets/enumerated-set.ts';
import { isListable } from '../../runtime/tla/value.ts';
import type { Model, State } from '../model/index.ts';

export interface GrowingVariable {
  readonly name: string;
  /** Its collections get more elements, or else its integers get larger. */
  readonly by: 'elements' | 'integer';
  /** The largest number of elements that it was seen with, or its largest integer without the sign. */
  readonly reached: number;
}

type Size = Record<GrowingVariable['by'], number>;

/** The states between two samples grow by this share of all states so far. Ten million states thus give 250 samples. */
const SHARE_BETWEEN_SAMPLES = 0.05;
const FEWEST_BETWEEN_SAMPLES = 20;
/** Fewer would show growth by chance. */
const FEWEST_SAMPLES = 60;
/** Of one value, only this many parts are looked into. Values share their parts, so a small state may have billions. */
const MOST_OPENED = 2000;
/** A string up to this length is taken for a name or a tag, whose length means nothing. */
const LONGEST_NAME = 100;
const MOST_NAMED = 3;

export class GrowthWatch {
  private readonly model: Model;
  /** For each variable, its size in each sample. */
  private readonly sizes: ReadonlyMap<string, Size[]>;
  private seen = 0;
  private nextSample = FEWEST_BETWEEN_SAMPLES;

  constructor(model: Model) {
    this.model = model;
    // A VIEW may hide a growing variable, which then does no harm.
    if (model.hasView) this.nextSample = Infinity;
    this.sizes = new Map(model.variables.map((name) => [name, []]));
  }

  /** Gets each state that is expanded. */
  see(state: State): void {
    this.seen += 1;
    if (this.seen >= this.nextSample) this.sample(state);
  }

  /** The variables that were larger in each third of the samples than in the one before. The fastest comes first. */
  growing(): readonly GrowingVariable[] {
    const found = [...this.sizes].flatMap(([name, sizes]) => {
      if (sizes.length < FEWEST_SAMPLES) return [];
      return growthOf(name, sizes, 'elements') ?? growthOf(name, sizes, 'integer') ?? [];
    });
    return found
      .sort((a, b) => b.factor - a.factor)
      .slice(0, MOST_NAMED)
      .map(({ variable }) => variable);
  }

  private sample(state: State): void {
    const { model, sizes, seen } = this;
    this.nextSample = seen + Math.max(FEWEST_BETWEEN_SAMPLES, Math.ceil(seen * SHARE_BETWEEN_SAMPLES));
    for (const own of sizes.values()) own.push({ elements: 0, integer: 0 });
    const values = model.valuesOf(state);
    for (const [slot, { variable }] of model.slots.entries()) {
      const size = sizes.get(variable)?.at(-1);
      if (size !== undefined) measure(values[slot] as Value, size);
    }
  }
}

function growthOf(
  name: string,
  sizes: readonly Size[],
  by: GrowingVariable['by'],
): { readonly variable: GrowingVariable; readonly factor: number } | undefined {
  const largestIn = (third: number): number => {
    const part = sizes.slice((third * sizes.length) / 3, ((third + 1) * sizes.length) / 3);
    return Math.max(...part.map((size) => size[by]));
  };
  const early = largestIn(0);
  const middle = largestIn(1);
  const late = largestIn(2);
  if (middle <= early || late <= middle) return undefined;
  return { variable: { name, by, reached: late }, factor: late / Math.max(early, 1) };
}

/** Adds the value to `size`. The fields of a record count as elements, and so do the characters of a long string. */
function measure(whole: Value, size: Size): void {
  const parts = [whole];
  // The loop also visits the parts that it adds.
  for (const part of parts) {
    if (typeof part === 'number') size.integer = Math.max(size.integer, Math.abs(part));
    if (typeof part === 'string' && part.length > LONGEST_NAME) size.elements += part.length;
    if (!(isSet(part) || isFunctionLike(part)) || !isListable(part)) continue;
    size.elements += part.size;
    if (parts.length + part.size > MOST_OPENED) continue;
    if (part instanceof EnumeratedSet) parts.push(...part);
    else if (isFunctionLike(part))
      for (let position = 0; position < part.size; position += 1) parts.push(part.valueAt(position));
  }
}

/** The cause of a search that has not ended, and its remedy. Each sentence is one line. */
export function growthAdvice(growing: readonly GrowingVariable[]): readonly string[] {
  if (growing.length === 0) return [];
  const sizes = growing.map(({ name, by, reached }) =>
    by === 'elements' ? `${name} (to ${reached} elements)` : `${name} (to the integer ${reached})`,
  );
  const resources = growing.some(({ by }) => by === 'elements')
    ? ' For the mailboxes of archetypes, use NewBoundedMailboxes.'
    : '';
  return [
    `The search may never end, because ${sizes.join(', ')} kept growing.`,
    `Define a formula that limits ${growing.length === 1 ? 'it' : 'them'}, and name it after CONSTRAINT in the configuration.${resources}`,
  ];
}
