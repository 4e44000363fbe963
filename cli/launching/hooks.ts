/** Module hooks for a user's module. It gets the runtime of this command, and may be TypeScript that Node cannot run itself. */
import { existsSync, readFileSync } from 'node:fs';
import * as nodeModule from 'node:module';
import type { LoadHookSync, ResolveHookSync } from 'node:module';
import { fileURLToPath } from 'node:url';
import { transform } from 'sucrase';

/** The hooks also see `require`, which has rules of its own. */
const isImport = ({ conditions }: { readonly conditions: readonly string[] }): boolean =>
  conditions.includes('import');

const resolve: ResolveHookSync = (specifier, context, next) => {
  if (!isImport(context)) return next(specifier, context);
  if (/^mpcal-ts(?:\/|$)/.test(specifier)) return next(specifier, { ...context, parentURL: import.meta.url });
  const isThere = (name: string): boolean => existsSync(new URL(name, context.parentURL));
  // TypeScript imports `x.ts` as `x.js`.
  const source = specifier.replace(/^(\..*\.m?)js$/, '$1ts');
  return next(source !== specifier && !isThere(specifier) && isThere(source) ? source : specifier, context);
};

const load: LoadHookSync = (url, context, next) => {
  if (!isImport(context) || !/^file:.*\.m?ts$/.test(url)) return next(url, context);
  const filePath = fileURLToPath(url);
  const { code } = transform(readFileSync(filePath, 'utf8'), {
    transforms: ['typescript'],
    disableESTransforms: true,
    filePath,
  });
  return { format: 'module', source: code, shortCircuit: true };
};

/** Bun has no hooks, and loads TypeScript itself. */
export function installHooks(): void {
  if ('registerHooks' in nodeModule) nodeModule.registerHooks({ resolve, load });
}
