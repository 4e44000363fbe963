import type { Box, Diagram } from './diagram.ts';

const lists = ['details', 'args', 'changes', 'state', 'expressions'] as const;

/** A diagram whose lists hold indices into `table`. Steps repeat most values, so this is a fraction of the size. */
export interface PackedDiagram extends Omit<Diagram, 'boxes'> {
  readonly boxes: readonly object[];
  readonly table: readonly unknown[];
}

function withLists(box: object, convert: (entry: never) => unknown): object {
  const copy: Record<string, unknown> = { ...box };
  for (const list of lists) copy[list] &&= (copy[list] as readonly never[]).map(convert);
  return copy;
}

export function packDiagram(diagram: Diagram): PackedDiagram {
  const table: unknown[] = [];
  const indices = new Map<string, number>();
  const indexOf = (entry: readonly string[]): number => {
    const key = JSON.stringify(entry);
    if (!indices.has(key)) indices.set(key, table.push(entry) - 1);
    return indices.get(key) as number;
  };
  const boxes = diagram.boxes.map((box) => withLists(box.state ? { ...box, details: [] } : box, indexOf));
  return { ...diagram, boxes, table };
}

export function unpackDiagram({ boxes, table, ...diagram }: PackedDiagram): Diagram {
  return { ...diagram, boxes: boxes.map((box) => withLists(box, (index: number) => table[index]) as Box) };
}
