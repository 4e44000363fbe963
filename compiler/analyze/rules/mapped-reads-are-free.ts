/**
 * The indices of a mapped reference use no name bound by a quantifier, a constructor or a LET parameter. The mapping
 * macro runs once per occurrence, before the expression is evaluated.
 */
import { errorAt, relatedAt } from '../../diagnostics/index.ts';
import type { ArchetypeParameterSymbol, Symbol } from '../../resolve/index.ts';
import { byName, nodesIn } from '../../syntax/index.ts';
import type { Name, Parameter } from '../../syntax/index.ts';
import type { Analysis, Rule } from '../analysis.ts';
import { mappedPositions } from './mappings-apply-to-references.ts';
import { accessesOf, callsIn } from '../references.ts';

export const mappedReadsAreFree: Rule = (analysis) => {
  const mapped = mappedParameters(analysis);
  return analysis.bodies.flatMap((body) =>
    accessesOf(body, analysis.symbolOf).flatMap((access) => {
      if (!mapped.has(access.param.declaration)) return [];
      const culprit = boundNameIn(access.indices.slice(0, access.param.arity), analysis, new Set());
      if (culprit === undefined) return [];
      return [
        errorAt(
          'MP609',
          access.expression.span,
          `${access.param.name} is mapped, so its index cannot depend on ${culprit}, which is bound inside the expression.`,
          {
            related: relatedAt(access.param.span, 'the parameter'),
            hint: 'Bind the index in an enclosing `with` statement.',
          },
        ),
      ];
    }),
  );
};

/** The declarations of the parameters that some instance maps, directly or through procedure calls. */
function mappedParameters({ algorithm, bodies, symbolOf }: Analysis): ReadonlySet<Parameter> {
  const mapped = new Set<Parameter>();
  const archetypes = byName(algorithm.archetypes);
  const procedures = byName(algorithm.procedures);
  for (const instance of algorithm.instances) {
    const archetype = archetypes.get(instance.archetype.text);
    for (const mapping of instance.mappings) {
      for (const position of mappedPositions(mapping, instance)) {
        const param = archetype?.params[position];
        if (param !== undefined) mapped.add(param);
      }
    }
  }
  const passed = bodies.flatMap((body) =>
    callsIn(body).flatMap((call) => {
      const procedure = procedures.get(call.procedure.text);
      return call.args.flatMap((argument, index) => {
        const to = procedure?.params[index];
        const from = argument.kind === 'refArgument' ? symbolOf(argument) : undefined;
        return to !== undefined && isReference(from) ? [{ from: from.declaration, to }] : [];
      });
    }),
  );
  for (let size = -1; size !== mapped.size;) {
    size = mapped.size;
    for (const { from, to } of passed) if (mapped.has(from)) mapped.add(to);
  }
  return mapped;
}

function isReference(symbol: Symbol | undefined): symbol is ArchetypeParameterSymbol {
  return symbol?.kind === 'archetypeParameter' && symbol.ref;
}

/** The first expression-bound name that a tree uses, directly or through a LET definition. `@` counts as one. */
function boundNameIn(tree: unknown, analysis: Analysis, visited: Set<Symbol>): string | undefined {
  const own = new Set(declaredIn(tree, analysis));
  for (const node of nodesIn(tree)) {
    if (node.kind === 'atSign') return '@';
    const symbol = analysis.symbolOf(node);
    if (symbol === undefined || own.has(symbol)) continue;
    if (symbol.kind === 'parameter' || (symbol.kind === 'bound' && symbol.binder === 'expression'))
      return symbol.name;
    if (
      (symbol.kind === 'operator' || symbol.kind === 'function') &&
      symbol.level === 'let' &&
      !visited.has(symbol)
    ) {
      visited.add(symbol);
      const found = boundNameIn(symbol.definition, analysis, visited);
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

/** The names that a tree binds itself, which are not outside dependencies. */
function declaredIn(tree: unknown, { spec }: Analysis): readonly Symbol[] {
  return nodesIn(tree).flatMap((node) => spec.bindings.declarations.get(node as Name) ?? []);
}
