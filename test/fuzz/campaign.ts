import { seededRandom } from '../seeded-random.ts';
import type { Random } from '../seeded-random.ts';
import { combined } from './combine.ts';
import type { Corpus, Seed } from './corpus.ts';
import { below, mutated, oneOf } from './mutate.ts';
import { subjects } from './subjects.ts';
import type { SubjectName } from './subjects.ts';

/** A mutated or generated text, and the subject that processes it. */
export interface Input {
  readonly subject: SubjectName;
  /** The files from which it was derived. */
  readonly from: readonly string[];
  readonly text: string;
  /** The configuration, if the text is a spec to check. */
  readonly config?: string;
}

/** The input for a seed. It is the same on every machine, given the same corpus. */
export function inputOf(seed: number, corpus: Corpus): Input {
  const random = seededRandom(seed);
  if (below(8, random) === 0) {
    const { spec, config } = combined(random);
    return { subject: 'combined', from: [], text: spec, config };
  }
  const { subject, seeds } = drawn(corpus, random);
  const one = oneOf(seeds, random);
  const other = oneOf(seeds, random);
  return { subject, from: [one.path, other.path], text: mutated(one.words, other.words, random) };
}

/** Long specs are drawn rarely, since each takes as long as a hundred short ones. */
function drawn(
  { specs, longSpecs, expressions, configs, traces }: Corpus,
  random: Random,
): { readonly subject: SubjectName; readonly seeds: readonly Seed[] } {
  const spec = below(400, random) === 0 ? longSpecs : specs;
  const index = below(100, random);
  if (index < 30) return { subject: 'compile', seeds: spec };
  if (index < 40) return { subject: 'format', seeds: spec };
  if (index < 50) return { subject: 'pluscal', seeds: spec };
  if (index < 60) return { subject: 'model', seeds: spec };
  if (index < 80) return { subject: 'expression', seeds: expressions };
  if (index < 90) return { subject: 'config', seeds: configs };
  return { subject: 'trace', seeds: traces };
}

/** Processes an input and describes the exception that it causes, if any. */
export async function problemOf({ subject, text, config }: Input): Promise<string | undefined> {
  try {
    await subjects[subject](text, config);
    return undefined;
  } catch (error) {
    return error instanceof Error ? (error.stack ?? error.message) : String(error);
  }
}
