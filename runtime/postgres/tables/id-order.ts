/**
 * PostgreSQL's index orders ids by code point, and JavaScript by UTF-16 unit. They differ only where one id continues with
 * a character from U+E000 to U+FFFF, and another with a surrogate pair. So those two ranges are read in the other order.
 */

/** No id is long enough to come after this. */
const last = '\u{10FFFF}'.repeat(129);

/** The position of the first such character from `start` on, or -1. */
function forkOf(id: string, start: number): number {
  for (let at = start; at < id.length; at += 1) if (id.charCodeAt(at) >= 0xd800) return at;
  return -1;
}

/**
 * The first `limit` rows after an id, in JavaScript's order. Without such characters, it reads once.
 * @param read Does the same in the order of code points.
 */
export async function inUnitOrder<Row extends { readonly id: string }>(
  read: (after: string, limit: number) => Promise<Row[]>,
  after: string,
  limit: number,
): Promise<Row[]> {
  const rows: Row[] = [];

  /** Adds the ids between two bounds, within which the first `depth` units cannot change the order. */
  const addRange = async (low: string, high: string, depth: number, begun?: string): Promise<void> => {
    const end = Buffer.from(high);
    let from = begun ?? low;
    if (begun !== undefined && forkOf(begun, depth) >= 0)
      from = await addFork(begun.slice(0, forkOf(begun, depth)), begun);
    while (rows.length < limit) {
      const wanted = limit - rows.length;
      const page = (await read(from, wanted)).filter(({ id }) => end.compare(Buffer.from(id)) > 0);
      const edge = page[wanted - 1]?.id ?? '';
      const fork = forkOf(edge, depth);
      const stem = edge.slice(0, fork);
      const certain = fork < 0 ? page : page.filter(({ id }) => id < `${stem}\uD800`);
      rows.push(...certain.sort((a, b) => (a.id < b.id ? -1 : 1)));
      if (fork < 0) return;
      from = await addFork(stem);
    }
  };

  /** Adds the ids that continue `stem` with such a character, and returns their upper bound. */
  const addFork = async (stem: string, begun?: string): Promise<string> => {
    const low = `${stem}\uD7FF${last}`;
    const middle = `${stem}\uFFFF${last}`;
    const high = stem + last;
    const isPastPairs = begun !== undefined && begun.charCodeAt(stem.length) >= 0xe000;
    if (!isPastPairs) await addRange(middle, high, stem.length + 2, begun);
    await addRange(low, middle, stem.length + 1, isPastPairs ? begun : undefined);
    return high;
  };

  await addRange('', last, 0, after);
  return rows;
}
