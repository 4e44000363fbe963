import type { Fields } from './formats/fields.ts';
import { isFields } from './formats/fields.ts';

/** A key of a step, also as `console.log` or Python print it. */
const stepKey = /(?:[{,]\s*['"\\]*|^['"])(?:action|label|vars)['"\\]*\s*:/;
const mostBraces = 8;

/** The JSON object on a line. Other text may surround it, such as a time and a level. */
export function objectIn(text: string): Fields | undefined {
  const end = text.lastIndexOf('}') + 1;
  let start = text.indexOf('{');
  for (let tried = 0; tried < mostBraces && start >= 0 && start < end; tried += 1) {
    const fields = parsed(text.slice(start, end));
    if (isFields(fields)) {
      const around = text.slice(0, start) + text.slice(end);
      // Otherwise the object is only a part of a damaged line.
      return around === '' || !(around.includes('{"') || stepKey.test(around)) ? fields : undefined;
    }
    start = text.indexOf('{', start + 1);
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

/** True if a line without an object may have been meant as an event, so that it must not be skipped. */
export function resemblesEvent(text: string): boolean {
  return text.startsWith('{"') || text.includes('\0') || stepKey.test(text);
}

/** A crash leaves an unclosed object, or zero bytes. A complete line with a syntax error is a mistake. */
export function isCutOff(text: string): boolean {
  const structure = text.replace(/\\./g, '').replace(/"[^"]*(?:"|$)/g, '');
  return text.startsWith('\0') || structure.split('{').length > structure.split('}').length;
}
