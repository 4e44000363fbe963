import { describe, expect, it } from 'vitest';
import {
  diagnosticsToJson,
  errorAt,
  renderDiagnostics,
  warningAt,
} from '../../../compiler/diagnostics/index.ts';
import type { Diagnostic } from '../../../compiler/diagnostics/index.ts';
import { Source } from '../../../compiler/source/index.ts';
import type { Span } from '../../../compiler/source/index.ts';

/** The span of an excerpt that occurs once in the source. */
function excerpt(source: Source, text: string): Span {
  const start = source.text.indexOf(text);
  expect(start).toBeGreaterThanOrEqual(0);
  expect(source.text.indexOf(text, start + 1)).toBe(-1);
  return { source, start, end: start + text.length };
}

const plain = (...diagnostics: readonly Diagnostic[]): readonly string[] =>
  renderDiagnostics(diagnostics, { color: false }).split('\n');

const counter = new Source('counter.tla', '---- MODULE counter ----\nNext ==\n  count + missing\n====\n');

describe('a rendered diagnostic', () => {
  it('a diagnostic shows its position, severity, code, message and excerpt', () => {
    expect(plain(errorAt('MP201', excerpt(counter, 'missing'), '`missing` is not defined'))).toEqual([
      'counter.tla:3:11: error MP201: `missing` is not defined',
      '3 |   count + missing',
      '  |           ^^^^^^^',
      '',
    ]);
  });

  it('the hint comes last', () => {
    const hint = 'Did you mean `count`?';
    expect(plain(errorAt('MP201', excerpt(counter, 'missing'), 'unknown', { hint }))).toEqual([
      'counter.tla:3:11: error MP201: unknown',
      '3 |   count + missing',
      '  |           ^^^^^^^',
      '  hint: Did you mean `count`?',
      '',
    ]);
  });

  it('related spans get their own excerpts, in order', () => {
    const related = [
      { span: excerpt(counter, 'Next'), message: 'the definition begins here' },
      { span: excerpt(counter, 'MODULE'), message: 'in this module' },
    ];
    const hint = 'define it';
    expect(plain(errorAt('MP201', excerpt(counter, 'missing'), 'unknown', { related, hint }))).toEqual([
      'counter.tla:3:11: error MP201: unknown',
      '3 |   count + missing',
      '  |           ^^^^^^^',
      'counter.tla:2:1: the definition begins here',
      '2 | Next ==',
      '  | ^^^^',
      'counter.tla:1:6: in this module',
      '1 | ---- MODULE counter ----',
      '  |      ^^^^^^',
      '  hint: define it',
      '',
    ]);
  });

  it('a warning is labelled as a warning', () => {
    expect(plain(warningAt('MP901', excerpt(counter, 'count +'), 'unused'))[0]).toBe(
      'counter.tla:3:3: warning MP901: unused',
    );
  });

  it('a multi-line span underlines only its first line, without trailing spaces', () => {
    const source = new Source('long.tla', 'a == x +   \n     y\n');
    expect(plain(errorAt('MP103', { source, start: 5, end: 18 }, 'message'))).toEqual([
      'long.tla:1:6: error MP103: message',
      '1 | a == x +   ',
      '  |      ^^^',
      '',
    ]);
  });

  it('an empty span underlines one column, even at the end of the text', () => {
    const source = new Source('end.tla', 'a ==');
    expect(plain(errorAt('MP103', { source, start: 4, end: 4 }, 'the text ends here'))).toEqual([
      'end.tla:1:5: error MP103: the text ends here',
      '1 | a ==',
      '  |     ^',
      '',
    ]);
  });

  it('an empty text still gets an excerpt', () => {
    const source = new Source('empty.tla', '');
    expect(plain(errorAt('MP106', { source, start: 0, end: 0 }, 'no module'))).toEqual([
      'empty.tla:1:1: error MP106: no module',
      '1 | ',
      '  | ^',
      '',
    ]);
  });

  it('tabs are kept so that the underline is aligned', () => {
    const source = new Source('tabs.tla', '\ta\t== b');
    expect(plain(errorAt('MP201', excerpt(source, 'b'), 'message'))).toEqual([
      'tabs.tla:1:7: error MP201: message',
      '1 | \ta\t== b',
      '  | \t \t   ^',
      '',
    ]);
  });

  it('the gutter is as wide as the line number', () => {
    const source = new Source('deep.tla', `${'\n'.repeat(99)}here`);
    expect(plain(errorAt('MP201', excerpt(source, 'here'), 'message'))).toEqual([
      'deep.tla:100:1: error MP201: message',
      '100 | here',
      '    | ^^^^',
      '',
    ]);
  });

  it('a long line is cropped around the span', () => {
    const source = new Source('wide.tla', `${'a'.repeat(500)}HERE${'b'.repeat(500)}`);
    expect(plain(errorAt('MP201', excerpt(source, 'HERE'), 'message'))).toEqual([
      'wide.tla:1:501: error MP201: message',
      `1 | …${'a'.repeat(60)}HERE${'b'.repeat(136)}…`,
      `  | ${' '.repeat(61)}^^^^`,
      '',
    ]);
  });

  it('the end of a long line is shown in full', () => {
    const source = new Source('wide.tla', `${'a'.repeat(500)}HERE`);
    expect(plain(errorAt('MP201', excerpt(source, 'HERE'), 'message')).slice(1, 3)).toEqual([
      `1 | …${'a'.repeat(60)}HERE`,
      `  | ${' '.repeat(61)}^^^^`,
    ]);
  });

  it('the underline stops where a long line is cropped', () => {
    const source = new Source('wide.tla', 'a'.repeat(1000));
    const [, line, mark] = plain(errorAt('MP201', { source, start: 0, end: 1000 }, 'message'));
    expect(mark?.length).toBe(line?.length);
  });

  it('an excerpt omits the carriage return', () => {
    const source = new Source('dos.tla', 'a == b\r\nc == d\r\n');
    expect(plain(errorAt('MP201', excerpt(source, 'b'), 'message')).join('\n')).not.toContain('\r');
  });

  it('related spans are quoted from their own files', () => {
    const other = new Source('other.tla', 'Known == 1');
    const related = [{ span: excerpt(other, 'Known'), message: 'defined here' }];
    expect(plain(errorAt('MP203', excerpt(counter, 'missing'), 'twice', { related })).slice(3, 6)).toEqual([
      'other.tla:1:1: defined here',
      '1 | Known == 1',
      '  | ^^^^^',
    ]);
  });
});

describe('several rendered diagnostics', () => {
  it('diagnostics are rendered in order, separated by blank lines', () => {
    const first = errorAt('MP201', excerpt(counter, 'missing'), 'first');
    const second = warningAt('MP901', excerpt(counter, 'Next'), 'second');
    expect(plain(first, second)).toEqual([
      'counter.tla:3:11: error MP201: first',
      '3 |   count + missing',
      '  |           ^^^^^^^',
      '',
      'counter.tla:2:1: warning MP901: second',
      '2 | Next ==',
      '  | ^^^^',
      '',
    ]);
  });

  it('an empty list renders as nothing', () => {
    expect(renderDiagnostics([], { color: false })).toBe('');
  });
});

describe('colours', () => {
  const ansi = new RegExp(`${String.fromCharCode(27)}\\[\\d+m`, 'g');
  const diagnostic = errorAt('MP201', excerpt(counter, 'missing'), 'unknown', {
    related: [{ span: excerpt(counter, 'Next'), message: 'here' }],
    hint: 'define it',
  });

  it('output is coloured on request', () => {
    expect(renderDiagnostics([diagnostic], { color: true })).toMatch(ansi);
  });

  it('output is plain unless colour is requested', () => {
    expect(renderDiagnostics([diagnostic], { color: false })).not.toMatch(ansi);
  });

  it('colouring does not change the text', () => {
    const colored = renderDiagnostics([diagnostic], { color: true });
    expect(colored.replace(ansi, '')).toBe(renderDiagnostics([diagnostic], { color: false }));
  });
});

describe('diagnostics as JSON', () => {
  it('JSON positions count from 1 and have an exclusive end', () => {
    const related = [{ span: excerpt(counter, 'Next'), message: 'here' }];
    expect(
      diagnosticsToJson([
        errorAt('MP201', excerpt(counter, 'missing'), 'unknown', { related, hint: 'define it' }),
      ]),
    ).toEqual([
      {
        code: 'MP201',
        severity: 'error',
        message: 'unknown',
        place: { file: 'counter.tla', line: 3, column: 11, endLine: 3, endColumn: 18 },
        related: [
          { message: 'here', place: { file: 'counter.tla', line: 2, column: 1, endLine: 2, endColumn: 5 } },
        ],
        hint: 'define it',
      },
    ]);
  });

  it('a missing hint is null in JSON', () => {
    expect(diagnosticsToJson([warningAt('MP901', excerpt(counter, 'Next'), 'unused')])[0]?.hint).toBeNull();
  });

  it('JSON diagnostics are plain data', () => {
    const json = diagnosticsToJson([errorAt('MP201', excerpt(counter, 'missing'), 'unknown')]);
    expect(JSON.parse(JSON.stringify(json))).toEqual(json);
  });
});
