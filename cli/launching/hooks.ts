/** Module hooks for a user's module. It gets the runtime of this command, and may be TypeScript on any Node. */
import { existsSync, readFileSync } from 'node:fs';
import type { LoadHook, ResolveHook } from 'node:module';
import { fileURLToPath } from 'node:url';
import { transform } from 'sucrase';

export const resolve: ResolveHook = (specifier, context, next) => {
  if (/^mpcal-ts(?:\/|$)/.test(specifier)) return next(specifier, { ...context, parentURL: import.meta.url });
  const isThere = (name: string): boolean => existsSync(new URL(name, context.parentURL));
  // TypeScript imports `x.ts` as `x.js`.
  const source = specifier.replace(/^(\..*\.m?)js$/, '$1ts');
  return next(source !== specifier && !isThere(specifier) && isThere(source) ? source : specifier, context);
};

export const load: LoadHook = (url, context, next) => {
  if (!/^file:.*\.m?ts$/.test(url)) return next(url, context);
  const filePath = fileURLToPath(url);
  const { code } = transform(readFileSync(filePath, 'utf8'), {
    transforms: ['typescript'],
    disableESTransforms: true,
    filePath,
  });
  return { format: 'module', source: code, shortCircuit: true };
};
