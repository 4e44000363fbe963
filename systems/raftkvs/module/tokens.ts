/** The words, strings and symbols of a part of a spec, without its comments and layout. */
export function tokensOf(text: string): readonly string[] {
  const found = text.matchAll(/\\\*.*|\(\*[^]*?\*\)|("(?:[^"\\]|\\.)*"|\w+|\S)/gu);
  return [...found].flatMap(([, token]) => token ?? []);
}
