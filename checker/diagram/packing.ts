import type { Arrow, Box, Diagram } from './diagram.ts';

/** For each field, its value in each item: an index into the table, a list of them, or -1 if the item lacks the field. */
type Columns = Readonly<Record<string, readonly (number | readonly number[])[]>>;

/** A diagram that holds each value once. Steps repeat most values, so it is much smaller, and faster to parse. */
export interface PackedDiagram extends Omit<Diagram, 'boxes' | 'arrows'> {
  readonly boxes: Columns;
  readonly arrows: Columns;
  readonly table: readonly unknown[];
}

export function packDiagram(diagram: Diagram): PackedDiagram {
  const table: unknown[] = [];
  const indices = new Map<string, number>();
  const indexOf = (value: unknown): number => {
    const key = JSON.stringify(value);
    if (!indices.has(key)) indices.set(key, table.push(value) - 1);
    return indices.get(key) as number;
  };
  const columnsOf = (items: readonly object[]): Columns => {
    const columns: Record<string, (number | readonly number[])[]> = {};
    items.forEach((item, at) => {
      for (const [field, value] of Object.entries(item).filter(([, given]) => given !== undefined))
        (columns[field] ??= items.map(() => -1))[at] = Array.isArray(value)
          ? value.map(indexOf)
          : indexOf(value);
    });
    return columns;
  };
  // Places share their file, and the view shows no `details` beside a state.
  const boxes = diagram.boxes.map((box) => ({
    ...box,
    place: box.place.split(':'),
    details: box.state ? [] : box.details,
  }));
  return { ...diagram, boxes: columnsOf(boxes), arrows: columnsOf(diagram.arrows), table };
}

export function unpackDiagram({ boxes, arrows, table, ...diagram }: PackedDiagram): Diagram {
  const itemsOf = <Item>(columns: Columns): Item[] => {
    const items: Record<string, unknown>[] = [];
    for (const [field, column] of Object.entries(columns))
      column.forEach((cell, at) => {
        const item = (items[at] ??= {});
        if (typeof cell === 'number') item[field] = table[cell];
        else
          item[field] =
            field === 'place'
              ? cell.map((index) => table[index]).join(':')
              : cell.map((index) => table[index]);
      });
    return items as Item[];
  };
  return { ...diagram, boxes: itemsOf<Box>(boxes), arrows: itemsOf<Arrow>(arrows) };
}
