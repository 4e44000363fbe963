/**
 * Turns TLA+ names and strings into JavaScript's. A spec may name something `default`, `(+)` or `M!Op`, and none of
 * these is an identifier:
 *
 *     default  ->  default_
 *     (+)      ->  infixCirclePlus
 *     M!Op     ->  M_Op
 *
 * Two names may get the same identifier, so a scope passes each one through `uniqueName`. A TLA+ identifier never
 * contains `$`. The emitters therefore put a `$` into names of their own, such as `line$`, which then cannot clash with
 * the spec's.
 */

/** Words that cannot name something in a TypeScript module, and globals that would be confusing to hide. */
const reservedWords: ReadonlySet<string> = new Set(
  (
    'abstract any arguments as asserts async await bigint boolean break case catch class const constructor continue debugger declare ' +
    'default delete do else enum eval export extends false finally for from function get global globalThis if implements import in ' +
    'infer instanceof interface is keyof let module namespace never new null number object of out override package private protected ' +
    'public readonly require return satisfies set static string super switch symbol this throw true try type typeof undefined unique ' +
    'unknown using var void while with yield Array Boolean Error Function Infinity Map Math NaN Number Object Promise Proxy Reflect ' +
    'Set String Symbol WeakMap console process exports __proto__'
  ).split(' '),
);

/** The spelling of operator symbols in identifiers. */
const symbolWords: Readonly<Record<string, string>> = {
  '+': 'Plus',
  '-': 'Minus',
  '*': 'Times',
  '/': 'Slash',
  '\\': 'Backslash',
  '&': 'And',
  '|': 'Bar',
  '#': 'Hash',
  '%': 'Percent',
  '^': 'Caret',
  $: 'Dollar',
  '?': 'Question',
  '!': 'Bang',
  ':': 'Colon',
  '=': 'Equals',
  '<': 'Less',
  '>': 'Greater',
  '.': 'Dot',
  '~': 'Tilde',
  '@': 'At',
  "'": 'Prime',
  '(': 'Open',
  ')': 'Close',
  '[': 'LeftBracket',
  ']': 'RightBracket',
};

/** A symbol in brackets is one operator, so it gets one word. */
const circledWords: Readonly<Record<string, string>> = {
  '(+)': 'CirclePlus',
  '(-)': 'CircleMinus',
  '(.)': 'CircleDot',
  '(/)': 'CircleSlash',
  '(\\X)': 'CircleTimes',
};

/** A legal identifier for a TLA+ name: operator symbols are spelled out, `M!Op` becomes `M_Op`. */
export function identifierFor(name: string): string {
  if (/^[A-Za-z_][A-Za-z0-9_]*$/.test(name)) return reservedWords.has(name) ? `${name}_` : name;
  if (/^\w+(![^!]+)+$/.test(name)) return name.split('!').map(identifierFor).join('_');
  const circled = circledWords[name];
  if (circled !== undefined) return `infix${circled}`;
  const words = [...name].map((character) => symbolWords[character] ?? character.replace(/\W/, 'X'));
  return /^\w/.test(name) || name.startsWith('\\') ? `op${words.join('')}` : `infix${words.join('')}`;
}

/** A TLA+ name in TypeScript's case for functions: `IsQuorum` -> `isQuorum`, `FIFOLink` -> `fifoLink`, `NULL` -> `null_`. */
export function functionNameFor(name: string): string {
  const lowered = name.replace(/^[A-Z]+/, (capitals) => {
    if (capitals.length === name.length || capitals.length === 1) return capitals.toLowerCase();
    // The last capital of a run begins the next word if a lower-case letter follows.
    return /[a-z]/.test(name[capitals.length] ?? '')
      ? capitals.slice(0, -1).toLowerCase() + capitals.slice(-1)
      : capitals.toLowerCase();
  });
  return identifierFor(lowered);
}

/** The FNV-1a hash of the code points, as eight hexadecimal digits. */
export function checksumOf(text: string): string {
  return hashOf(text).toString(16).padStart(8, '0');
}

/**
 * Four hexadecimal digits that distinguish a generated name, as in `literal$82f3`. With a counter instead, one new
 * literal in the spec would rename all later ones.
 */
export function tagOf(text: string): string {
  return (hashOf(text) >>> 16).toString(16).padStart(4, '0');
}

function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) {
    const point = text.codePointAt(at) as number;
    if (point > 0xffff) at += 1;
    hash = Math.imul(hash ^ point, 0x01000193);
  }
  return hash >>> 0;
}

export function capitalised(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

/** A quoted TypeScript string. */
export function quote(text: string): string {
  const needsNoEscape = /^[ !#-&(-[\]-~]*$/.test(text);
  if (needsNoEscape) return `'${text}'`;
  const inside = JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'");
  return `'${inside.replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}'`;
}

/** The properties that every frame has, which a variable of the spec must not overwrite. */
const takenFields: ReadonlySet<string> = new Set([
  ...Object.getOwnPropertyNames(Object.prototype),
  'calledFrom',
  'caller',
  'returnLabel',
]);

/** The field of a frame that holds a variable. It has the variable's name, with a `$` added if that name is taken. */
export function fieldNameFor(name: string): string {
  return takenFields.has(name) ? `${name}$` : name;
}

/**
 * Returns `name` with the lowest number that makes it unique. `nextNumbers` caches the numbers already tried for each
 * name, so names must not be released while it is in use.
 */
export function uniqueName(
  name: string,
  isUsed: (candidate: string) => boolean,
  nextNumbers = new Map<string, number>(),
): string {
  if (!isUsed(name)) return name;
  const stem = name.endsWith('_') ? name : `${name}_`;
  for (let number = nextNumbers.get(stem) ?? 2; ; number += 1) {
    const candidate = `${stem}${number}`;
    if (isUsed(candidate)) continue;
    nextNumbers.set(stem, number + 1);
    return candidate;
  }
}
