/** The community module CSV. As in TLC, fields are not quoted. */
import { asString, asTuple } from '../coerce.ts';
import { fail } from '../errors.ts';
import { makeFunctionFromEntries } from '../function-literals.ts';
import type { Site } from '../site.ts';
import { TlaTuple } from '../tuple.ts';
import type { Value } from '../value.ts';
import { toTlaString } from '../value.ts';
import { linesOf, readIfPresent, readParsed, writeText } from './files.ts';

/** `CSVWrite("%1$s,%2$s", <<a, b>>, path)` appends a line. */
export function csvWrite(template: Value, values: Value, path: Value, at?: Site): boolean {
  const fields = asTuple(values, at);
  let unnumbered = 0;
  const line = asString(template, at).replace(/%%|%(?:(\d+)\$)?s/g, (placeholder, number?: string) => {
    if (placeholder === '%%') return '%';
    const field = fields.get(number === undefined ? ++unnumbered : Number(number));
    return toTlaString(
      field ?? fail('not-in-domain', `CSVWrite has no value for ${placeholder} in {0}`, [values], at),
    );
  });
  writeText(asString(path, at), `${line}\n`, 'append', at);
  return true;
}

/** `CSVRecords(path)`: the number of lines, 0 if the file does not exist. */
export function csvRecords(path: Value, at?: Site): number {
  return linesOf(readIfPresent(asString(path, at), at) ?? '').length;
}

/** `CSVRead(<<"a", "b">>, ",", path)`: a record of strings for each line that is not empty. */
export function csvRead(columns: Value, delimiter: Value, path: Value, at?: Site): Value {
  const names = asTuple(columns, at).toArray();
  const separator = asString(delimiter, at);
  const file = asString(path, at);
  const recordOf = (line: string, index: number): readonly Value[] => {
    if (line === '') return [];
    const fields = line.split(separator);
    if (fields.length !== names.length) {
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
    toTlaString(columns) + separator,
    (text) => TlaTuple.of(linesOf(text).flatMap(recordOf)),
    at,
  );
}
