import type { TlsOptions } from 'mpcal-ts/runtime';

/** True for a value of `tls.names`, such as `spiffe://example.org/kv/{name}` or `{name}.kv.internal`. */
export function isNamePattern(text: unknown): text is string {
  return typeof text === 'string' && text.split('{name}').length === 2 && !/\s/u.test(text);
}

/** Takes the name from the one URI or DNS name that fits the pattern. Without a pattern, the common name counts. */
export function nameOfPattern(pattern: string | undefined): TlsOptions['nameOf'] {
  if (pattern === undefined) return undefined;
  const [before = '', after = ''] = pattern.split('{name}');
  return ({ uris, dnsNames }) => {
    const names = (pattern.includes(':') ? uris : dnsNames)
      .filter((text) => text.startsWith(before) && text.endsWith(after))
      .map((text) => text.slice(before.length, text.length - after.length))
      .filter((name) => /^[\w-]+$/u.test(name));
    return new Set(names).size === 1 ? names[0] : undefined;
  };
}

/** Every message needs this several times. An authority has signed each name, so there are few. */
const parsedNames = new Map<string, { readonly kind: string | undefined; readonly id: number }>();

/** The id in a certificate's name such as `server-2` or `client-1`. Undefined for any other name. */
export function idInName(kind: 'server' | 'client', name: string): number | undefined {
  let parsed = parsedNames.get(name);
  if (parsed === undefined) {
    const [, word, digits] = /^(server|client)-([1-9]\d{0,8})$/u.exec(name) ?? [];
    parsed = { kind: word, id: Number(digits) };
    parsedNames.set(name, parsed);
  }
  return parsed.kind === kind ? parsed.id : undefined;
}
