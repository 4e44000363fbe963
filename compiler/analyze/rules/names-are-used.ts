/** Every variable and parameter is used. A leading `_` marks a name as deliberately unused. */
import { warningAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import { nodesIn } from '../../syntax/index.ts';
import type { MacroDefinition, Name } from '../../syntax/index.ts';
import type { Rule } from '../analysis.ts';

export const namesAreUsed: Rule = ({ algorithm, bodies, spec }) => {
  const used = new Set<unknown>(spec.bindings.references.values());
  const isUsed = (name: Name): boolean => used.has(spec.bindings.declarations.get(name));
  return [
    ...unused(algorithm.variables, isUsed, 'Variable', 'Variables', ''),
    ...bodies.flatMap((body) => [
      ...unused(body.params, isUsed, 'Parameter', 'Parameters', ` of ${body.kind} ${body.name}`),
      ...unused(body.variables, isUsed, 'Variable', 'Variables', ` of ${body.kind} ${body.name}`),
    ]),
    ...algorithm.macros.flatMap((macro) =>
      unused(macro.params, occursIn(macro), 'Parameter', 'Parameters', ` of macro ${macro.name.text}`),
    ),
  ];
};

/** One warning for all unused names of a list, at the first of them. */
function unused(
  declarations: readonly { readonly name: Name }[],
  isUsed: (name: Name) => boolean,
  one: string,
  several: string,
  owner: string,
): readonly Diagnostic[] {
  const names = declarations
    .map(({ name }) => name)
    .filter((name) => !name.text.startsWith('_') && !isUsed(name));
  const [first, ...rest] = names;
  if (first === undefined) return [];
  const what =
    rest.length === 0 ? `${one} ${first.text}` : `${several} ${names.map(({ text }) => text).join(', ')}`;
  const allow = 'or write `\\* mpcal-ts-allow MP901` above the declaration.';
  return [
    warningAt('MP901', first.span, `${what}${owner} ${rest.length === 0 ? 'is' : 'are'} never used.`, {
      related: rest.map(({ span, text }) => ({ span, message: `${text} is not used either` })),
      hint:
        names.length === 1
          ? `Remove it, rename it to _${first.text}, ${allow}`
          : `Remove them, start their names with _, ${allow}`,
    }),
  ];
}

/** Matches a macro's parameters by name, because its body is resolved only where it is expanded. */
function occursIn(macro: MacroDefinition): (name: Name) => boolean {
  const texts = new Set(nodesIn(macro.body).map((node) => node.kind === 'name' && (node as Name).text));
  return ({ text }) => texts.has(text);
}
