/**
 * etcd judges a number by its spelling: it takes 100 and "100", but not 1e2 or 100.0. JSON.parse forgets the spelling, and
 * rounds long numbers. So a value whose text could not be told from the result is parsed as a *kept token*: a string that
 * has a zero byte, and then that text. Any string with an escape is kept too, so no caller can imitate one.
 */

const keptMark = '\0';

/** Matches each text that has a token to keep, and few others. */
const mayNeedKeeping = /\\|[:,[\s](?:-0|-?\d{16}|-?\d+[.eE])/u;

/** A string with the colon that makes it a name, if it has one, or a number. */
const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"(\s*:)?|-?\d[\d.eE+-]*/gsu;

/** Like JSON.parse, but with kept tokens. */
export function parseExactly(source: string): unknown {
  // The rewriting below is right only for valid JSON.
  const json: unknown = JSON.parse(source);
  if (!mayNeedKeeping.test(source)) return json;
  const keep = (token: string, colon: string | undefined): string => {
    const isPlain = token.startsWith('"') ? !token.includes('\\') : /^(?:0|-?[1-9]\d{0,14})$/u.test(token);
    return isPlain || colon !== undefined ? token : JSON.stringify(keptMark + token);
  };
  return JSON.parse(source.replace(tokens, keep));
}

/** The text of a number or a string in the request, with its quotes. Empty for any other value. */
export function spellingOf(json: unknown): string {
  if (typeof json === 'number') return String(json);
  if (typeof json !== 'string') return '';
  return json.startsWith(keptMark) ? json.slice(1) : `"${json}"`;
}

/** Undefined unless the request has a string here. */
export function stringOf(json: unknown): string | undefined {
  if (typeof json !== 'string') return undefined;
  if (!json.startsWith(keptMark)) return json;
  return json[1] === '"' ? (JSON.parse(json.slice(1)) as string) : undefined;
}
