/**
 * Works on the text of a line, where `JSON.parse` is not enough.
 *
 * A logger may put text around the object, as in `12:00:01 INFO {"action": "Build"}`. `JSON.parse` also rounds long
 * numbers and drops repeated keys without a word, and either could make a wrong log conform.
 */
import { decimalOf } from './decimals.ts';
import type { Fields } from './formats/fields.ts';
import { isFields } from './formats/fields.ts';

/** A key of a step, also as `console.log` or Python print it. */
const stepKey = /(?:[{,]\s*['"\\]*|^['"])(?:action|label|vars)['"\\]*\s*:/;
/** The most opening braces of a line that are tried as the start of its object. */
const mostBraces = 8;

/** A string, a number, or a bracket of JSON. A colon after a string makes it a key. */
const token = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|-?\d[\d.eE+-]*|[{}[\]]/g;
/** Matches a number with at least 16 characters, or with an exponent. */
const mayBeRounded = /[:,[]\s*-?(?:[\d.]{16}|[\d.]+[eE])/;

/** A JSON object with its text. */
export interface JsonObject {
  readonly fields: Fields;
  readonly text: string;
}

/** The JSON object on a line. Other text may surround it, such as a time and a level. */
export function objectIn(line: string): JsonObject | undefined {
  const end = line.lastIndexOf('}') + 1;
  let start = line.indexOf('{');
  for (let tried = 0; tried < mostBraces && start >= 0 && start < end; tried += 1) {
    const text = line.slice(start, end);
    const fields = parsed(text);
    if (isFields(fields)) {
      const around = line.slice(0, start) + line.slice(end);
      // Otherwise the object is only a part of a damaged line.
      return around === '' || !(around.includes('{"') || stepKey.test(around)) ? { fields, text } : undefined;
    }
    start = line.indexOf('{', start + 1);
  }
  return undefined;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The fields, with a string for each number that `JSON.parse` has rounded. */
export function exactFields({ fields, text }: JsonObject): Fields {
  if (!mayBeRounded.test(text)) return fields;
  const exact = text.replace(token, (own) => (/^[-\d]/.test(own) ? JSON.stringify(decimalOf(own)) : own));
  return JSON.parse(exact) as Fields;
}

/** The keys that an object of the text has twice, each with the outermost key above it. `JSON.parse` keeps only the last. */
export function repeatedKeys({ fields, text }: JsonObject): readonly (readonly [key: string, top: string])[] {
  // Most lines repeat no key, so first compare the number of keys in the text with the number that were parsed.
  let written = 0;
  for (const keyEnd = /"\s*:/g; keyEnd.test(text);) written += 1;
  const objects: object[] = [fields];
  for (const object of objects)
    for (const part of Object.values(object) as unknown[]) {
      if (!Array.isArray(object)) written -= 1;
      if (typeof part === 'object' && part !== null) objects.push(part);
    }
  if (written === 0) return [];
  const repeated: [string, string][] = [];
  const open: Set<string>[] = [];
  let top = '';
  for (const [own, string = '', colon] of text.matchAll(token)) {
    if (own === '{') open.push(new Set());
    else if (own === '}') open.pop();
    if (colon === undefined) continue;
    const key = JSON.parse(string) as string;
    if (open.length === 1) top = key;
    if (open.at(-1)?.has(key) === true) repeated.push([key, top]);
    open.at(-1)?.add(key);
  }
  return repeated;
}

/** The actions and variables in whatever looks like a step inside a JSON text, however often that was quoted. */
export function namesOfSteps(text: string): readonly string[] {
  const names = /\b(?:(?:action|label)['"\\]*\s*:\s*['"\\]+|vars['"\\]*\s*:\s*\{\s*['"\\]*)([\w.!]+)/g;
  return [...new Set(Array.from(text.matchAll(names), ([, name = '']) => name))];
}

/** True if a line without an object may have been meant as an event, so that it must not be skipped. */
export function resemblesEvent(text: string): boolean {
  return text.startsWith('{"') || text.includes('\0') || stepKey.test(text);
}

/** A crash leaves an unclosed object, or zero bytes. A complete line with a syntax error is a mistake. */
export function isCutOff(text: string): boolean {
  const structure = text.replace(/\\./g, '').replace(/"[^"]*(?:"|$)/g, '');
  return text.startsWith('\0') || structure.split('{').length > structure.split('}').length;
}
