import { describe, expect, it } from 'vitest';
import {
  blockOf,
  callOf,
  group,
  indent,
  line,
  list,
  mark,
  render,
  renderText,
  align,
  fill,
  layout,
} from '../../../compiler/layout/index.ts';
import type { Doc } from '../../../compiler/layout/index.ts';
import { Source } from '../../../compiler/index.ts';

const word = (length: number): string => 'x'.repeat(length);

describe('layout', () => {
  it('a group that fits stays on one line', () => {
    expect(renderText(callOf('add', ['a', 'b']))).toBe('add(a, b)');
  });

  it('a group that does not fit puts one item on each line', () => {
    expect(renderText(callOf('add', [word(60), word(60)]))).toBe(`add(\n  ${word(60)},\n  ${word(60)}\n)`);
  });

  it('outer groups break before inner ones', () => {
    const inner = callOf('f', ['a', 'b']);
    expect(renderText(list('[', [inner, word(100)], ']'))).toBe(`[\n  f(a, b),\n  ${word(100)}\n]`);
  });

  it('a block is never put on one line', () => {
    expect(renderText(['if (a) ', blockOf(['b();'])])).toBe('if (a) {\n  b();\n}');
  });

  it('a block breaks its enclosing group', () => {
    expect(renderText(callOf('f', [['() => ', blockOf(['return 1;'])]]))).toBe(
      'f(\n  () => {\n    return 1;\n  }\n)',
    );
  });

  it('indentation is restored after nested text', () => {
    expect(renderText([blockOf([blockOf(['a;'])]), group(['b', indent([line, 'c'])])])).toBe(
      '{\n  {\n    a;\n  }\n}b c',
    );
  });

  it('a mark records where its text starts', () => {
    const events: unknown[] = [];
    const record = (event: unknown): number => events.push(event);
    const span = { source: new Source('x', ''), start: 0, end: 0 };
    render(['a', mark(span, 'b')], { write: record, newLine: record, mark: record });
    expect(events).toEqual(['a', span, 'b']);
  });

  it('on a page with `after`, a group must fit together with the text that follows it', () => {
    const doc = [group('aa', line, 'bb'), ')'];
    expect(renderText(doc, { width: 5, column: 0 })).toBe('aa bb)');
    expect(layout(doc, { width: 7, column: 0, after: ';' })).toBe('aa bb)');
    expect(layout(doc, { width: 6, column: 0, after: ';' })).toBe('aa\nbb)');
  });

  it('a fill packs its aligned lines', () => {
    const doc = ['f(', align(fill(',', ['aa', 'bb', 'cc'])), ')'];
    expect(layout(doc, { width: 10, column: 0, after: '' })).toBe('f(aa, bb,\n  cc)');
  });

  it('very deeply nested documents can be laid out', () => {
    let doc: Doc = 'x';
    for (let depth = 0; depth < 20_000; depth += 1)
      doc = mark({ source: new Source('x', ''), start: 0, end: 0 }, [doc]);
    expect(renderText(doc)).toBe('x');
  });
});
