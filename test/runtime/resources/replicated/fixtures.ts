import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as rt from '../../../../runtime/index.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { archetypeOf, BLOCKED, DONE } from '../../kernel/archetypes.ts';

export type Factory = (
  bindings: { self: rt.Plain; params: object; constants?: object },
  ...configs: rt.MPCalContextConfig[]
) => rt.MPCalContext;

export const pathOf = (name: string): string => fileURLToPath(new URL(`${name}.tla`, import.meta.url));

export async function factoryOf(spec: string, archetype: string): Promise<Factory> {
  const module = (await loadCompiled(spec, readFileSync(pathOf(spec), 'utf8'))) as Record<string, Factory>;
  return module[`new${archetype}`] as Factory;
}

/** Gives the new value of a number, the same one to only read it, or undefined to wait. */
export type Update = (value: number) => rt.Value | undefined;

/** An archetype with one section. It updates `x`, and also writes 1 to `other` if that is bound. */
export function updating(update: Update): Factory {
  return ({ self, params }, ...configs) => {
    const archetype = archetypeOf(
      'AUpdate',
      {
        update(iface, { x, other }) {
          const before = iface.read(x as rt.Resource);
          const after = before === undefined ? undefined : update(before as number);
          if (after === undefined || (after !== before && !iface.write(x as rt.Resource, after)))
            return BLOCKED;
          return other === undefined || iface.write(other as rt.Resource, 1) ? DONE : BLOCKED;
        },
      },
      { refs: Object.keys(params) },
    );
    const bound = Object.entries(params).map(([name, resource]) =>
      rt.ensureArchetypeRefParam(name, resource as rt.Resource),
    );
    return rt.newMPCalContext(self, archetype, ...bound, ...configs);
  };
}

export const add: Update = (value) => value + 1;
