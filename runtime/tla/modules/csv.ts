/** The community module CSV. As in TLC, fields are not quoted. */
import { textAsChecked } from '../printed.ts';
import { asBoolean, asString, asTuple } from '../coerce.ts';
import { fail } from '../errors.ts';
import { makeFunctionFromEntries } from '../functions/function-literals.ts';
import { warn } from '../hooks.ts';
import type { Site } from '../site.ts';
import { TlaTuple, emptyTuple } from '../functions/tuple.ts';
import type { Value } from '../value.ts';
import { toTlaString } from '../value.ts';
import { linesOf, readIfPresent, readParsed, writeText } from './files.ts';
import { keysAsChecked, valuesOf } from './functions.ts';

/** A specifier of Java's `String.format`: the argument, the flag `-`, the width, the precision and the conversion. */
const specifier = /%(\d+\$|<)?(-)?([1-9]\d*)?(?:\.(\d+))?(.?)/gs;

/** `CSVWrite("%1$s,%2$s", <<a, b>>, path)` appends a line. The template is a Java format whose arguments are strings. */
export function csvWrite(template: Value, values: Value, path: Value, at?: Site): boolean {
  const fields = asTuple(values, at);
  let unnumbered = 0;
  let position = 0;
  const formatted = (whole: string, ...parts: readonly (string | undefined)[]): string => {
    const [argument, left, width = '0', precision = 'Infinity', conversion] = parts;
    if (conversion === 'n') return '\n';
    let text = '%';
    if (conversion !== '%') {
      if (conversion?.toLowerCase() !== 's')
        fail(
          'not-in-domain',
          `CSVWrite cannot format ${whole} in {0}.\n  Write %s for a value of any type.`,
          [template],
          at,
        );
      if (argument !== '<') position = argument === undefined ? ++unnumbered : parseInt(argument, 10);
      const field =
        fields.get(position) ??
        fail('not-in-domain', `CSVWrite has no value for ${whole} in {0}`, [values], at);
      text = textAsChecked(field).slice(0, Number(precision));
    }
    if (conversion === 'S') text = text.toUpperCase();
    return left === undefined ? text.padStart(Number(width)) : text.padEnd(Number(width));
  };
  writeText(asString(path, at), `${asString(template, at).replace(specifier, formatted)}\n`, 'append', at);
  return true;
}

/** `CSVWriteRecord(record, ",", header, path)` appends a line of values, after a line of names if `header` is true. */
export function csvWriteRecord(
  record: Value,
  delimiter: Value,
  header: Value,
  path: Value,
  at?: Site,
): boolean {
  const names = keysAsChecked(record, at).map((name) => asString(name, at));
  const lines = [...(asBoolean(header, at) ? [names] : []), valuesOf(record, at).map(textAsChecked)];
  const text = lines.map((fields) => `${fields.join(asString(delimiter, at))}\n`).join('');
  writeText(asString(path, at), text, 'append', at);
  return true;
}

/** `CSVRecords(path)`: the number of lines, 0 if the file does not exist. */
export function csvRecords(path: Value, at?: Site): number {
  return linesOf(readIfPresent(asString(path, at), at) ?? '').length;
}

/**
 * `CSVRead(<<"a", "b">>, ",", path)`: a record of strings for each line, and none if the file does not exist. The
 * delimiter is a regular expression. Fields beyond the last column are ignored.
 */
export function csvRead(columns: Value, delimiter: Value, path: Value, at?: Site): Value {
  const names = asTuple(columns, at).toArray();
  const separator = patternOf(delimiter, at);
  const file = asString(path, at);
  const recordOf = (line: string, index: number): readonly Value[] => {
    if (line === '' && names.length > 1) return [];
    const fields = split(line, separator);
    if (fields.length < names.length) {
      const cause = `Line ${index + 1} of ${file} has ${fields.length} fields, not ${names.length}.`;
      fail(
        'unusable-file',
        `${cause}\n  Check the columns {0} and the delimiter {1}.`,
        [columns, delimiter],
        at,
      );
    }
    return [
      makeFunctionFromEntries(
        names.map((name, column) => [name, fields[column] as string]),
        at,
      ),
    ];
  };
  return readParsed(
    file,
    toTlaString(columns) + separator.source,
    (text) => TlaTuple.of(linesOf(text).flatMap(recordOf)),
    at,
    emptyTuple,
  );
}

function patternOf(delimiter: Value, at: Site | undefined): RegExp {
  const text = asString(delimiter, at);
  const remedy = String.raw`Escape special characters: "\\|" for a bar, "\\." for a dot.`;
  if (text === '|' || text === '.')
    warn(
      () => `The delimiter of CSVRead is a regular expression, so "${text}" matches everywhere. ${remedy}`,
      at,
    );
  // Java quotes text between \Q and \E.
  const source = text.replace(/\\Q(.*?)(?:\\E|$)/g, (_, quoted: string) => quoted.replace(/\W/g, '\\$&'));
  try {
    return new RegExp(source, 'g');
  } catch {
    return fail(
      'not-in-domain',
      `The delimiter {0} is not a regular expression.\n  ${remedy}`,
      [delimiter],
      at,
    );
  }
}

/** Unlike JavaScript's `split`, Java's does not add the groups of the pattern to the fields. */
function split(line: string, separator: RegExp): readonly string[] {
  const fields: string[] = [];
  let start = 0;
  for (const { 0: found, index } of line.matchAll(separator)) {
    if (index + found.length === 0) continue;
    fields.push(line.slice(start, index));
    start = index + found.length;
  }
  return [...fields, line.slice(start)];
}
