import { parseConfig } from '../../../checker/config/index.ts';
import type { ConfigName } from '../../../checker/config/index.ts';
import { partsOf } from '../../../checker/model/index.ts';
import type { Scope, Slot } from '../../../compiler/internals.ts';
import { formulasOf } from '../configurations.ts';
import type { Document } from '../workspace.ts';
import type { NameTable } from './name-table.ts';
import type { Declaration } from './outline.ts';

interface Spec {
  readonly table: NameTable;
  module(name?: string): { readonly scope: Scope; readonly outline: Declaration } | undefined;
}

/** Adds the names of a configuration to a table. Model values are no names of the spec. */
export function addConfigNames(source: Document, spec: Spec, table: NameTable): void {
  const { value: config } = parseConfig(source);
  const root = spec.module()?.scope;
  const add = (name: ConfigName, scope = root): void => {
    let find = (text: string): Slot | undefined => scope?.find(text);
    for (const { text, span } of partsOf(name)) {
      const slot = find(text);
      table.use(span, slot && spec.table.meaningOf(slot));
      find = (member) => (slot?.entry.kind === 'instance' ? slot.entry.members.get(member) : undefined);
    }
  };
  for (const name of [...formulasOf(config), ...config.replacements.map(({ by }) => by)]) add(name);
  for (const { name, module } of [...config.values, ...config.replacements]) {
    const named = module && spec.module(module.text);
    if (module !== undefined) table.use(module.span, named?.outline);
    add(name, named?.scope);
  }
  const header = /^[ \t]*-{4,}[ \t]*CONFIG[ \t]+(\w+)/dm.exec(source.text);
  const [start = 0, end = 0] = header?.indices?.[1] ?? [];
  if (header !== null) table.use({ source, start, end }, spec.module(header[1])?.outline);
  if ((config.specification ?? config.init ?? config.next) !== undefined) return;
  for (const text of root?.find('Spec') === undefined ? ['Init', 'Next'] : ['Spec']) {
    const slot = root?.find(text);
    table.use({ source, start: 0, end: 0 }, slot && spec.table.meaningOf(slot), text);
  }
}
