/** The names of an algorithm that are in no scope: labels, macros, procedures, archetypes and mapping macros. */
import { byName, labelsIn, nodesIn, spanText } from '../../../compiler/internals.ts';
import type {
  Algorithm,
  InstanceDeclaration,
  Name,
  Statement,
  TreeNode,
} from '../../../compiler/internals.ts';
import { keyOf } from '../positions.ts';
import type { NameTable } from './name-table.ts';

/** The bodies that have labels of their own. */
export function bodiesOf({
  span,
  procedures,
  archetypes,
  processes,
  body = [],
}: Algorithm): readonly (readonly Statement[])[] {
  const written = [...procedures, ...archetypes, ...processes].filter(
    (part) => part.span.source === span.source,
  );
  return [...written.map((part) => part.body), body];
}

/** `algorithm` is resolved, so a `goto` in a macro is in the bodies that call it. `written` has the nodes as parsed. */
export function addAlgorithmNames(
  algorithm: Algorithm,
  written: readonly TreeNode[],
  table: NameTable,
): void {
  const user = (parts: readonly { readonly name: Name }[]): ((name: Name) => void) => {
    const named = byName(parts);
    return ({ text, span }) => {
      const name = named.get(text)?.name;
      if (name !== undefined) table.use(span, table.declaredAt(name.span) ?? builtIn(name));
    };
  };
  const builtIn = ({ text, span }: Name): ReturnType<NameTable['declaredAt']> => {
    const part = [...algorithm.mappingMacros, ...algorithm.procedures].find(({ name }) => name.span === span);
    if (part === undefined) return undefined;
    const kind = part.kind === 'procedure' ? 'procedure' : 'mapping macro';
    const params =
      part.kind === 'procedure' ? `(${part.params.map((one) => spanText(one.span)).join(', ')})` : '';
    const origin = `of module ${span.source.name.replace('.tla', '')}`;
    const head = `${kind} ${text}${params}`;
    return table.declare({ kind, name: text, span, extent: part.span, head, origin, children: [] });
  };
  for (const body of bodiesOf(algorithm)) {
    const useLabel = user(labelsIn(body).map((name) => ({ name })));
    for (const node of nodesIn(body) as readonly Statement[]) if (node.kind === 'goto') useLabel(node.target);
  }
  const useMacro = user(algorithm.macros);
  const useProcedure = user(algorithm.procedures);
  for (const node of written as readonly Statement[]) {
    if (node.kind === 'macroCall') useMacro(node.macro);
    if (node.kind === 'call') useProcedure(node.procedure);
  }
  const useArchetype = user(algorithm.archetypes);
  const useMapping = user(algorithm.mappingMacros);
  const meanings = new Map(table.occurrences.map(({ span, declaration }) => [keyOf(span), declaration]));
  for (const instance of algorithm.instances) {
    useArchetype(instance.archetype);
    for (const { target, macro } of instance.mappings) {
      useMapping(macro);
      const argument = instance.args[positionOf(target, instance)];
      if (argument?.kind !== 'refArgument') continue;
      const { span } = target.kind === 'byName' ? target.name : target;
      table.use(span, meanings.get(keyOf(argument.name.span)), argument.name.text);
    }
  }
}

/** The index of the argument that a mapping clause applies to. */
export function positionOf(
  target: InstanceDeclaration['mappings'][number]['target'],
  { args }: InstanceDeclaration,
): number {
  if (target.kind === 'byPosition') return target.position - 1;
  return args.findIndex(
    (argument) => argument.kind === 'refArgument' && argument.name.text === target.name.text,
  );
}
