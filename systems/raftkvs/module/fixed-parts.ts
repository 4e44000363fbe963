/** Finds edits to the parts of the spec that hand-written code repeats or stands in for. */
import { createHash } from 'node:crypto';
import { parseModuleOnce, spanText } from '../../shared/spec-tools.ts';
import type { Source, Span } from '../../shared/spec-tools.ts';
import { tokensOf } from './tokens.ts';

/** The definitions that have a counterpart in TypeScript. Add one here when you write another. */
export const repeatedDefinitions: readonly string[] = [
  'ModelFitting', 'ModelPart', 'ModelListing', 'ModelWithoutKey', 'ModelRank', 'ModelKeyAt',
  'Electorate', 'LastMembers', 'LastIndex', 'LastTerm', 'MaxServerId', 'LevelOf', 'HandOverLevel', 'RevisionsLevel',
  'IsRead', 'NeedsRevisions', 'ReadOperation', 'Failure', 'NoLease',
]; // prettier-ignore

/** Fixed parts mention these only to describe a model. */
const freeDefinitions: readonly string[] = ['MaxHistory', 'ModelRequest', 'Keyed', 'KeySet', 'Value1'];

/** The `fixedDigestOf` the spec that the hand-written code agrees with. */
export const implementedDigest = 'e8da2d0933df';

/** The `fixedDigestOf` the specs of earlier releases. The hand-written code still runs a module that has their parts. */
export const releasedDigests: readonly string[] = ['fc38542a08db'];

interface Part {
  readonly span: Span;
  /** Without comments and layout. */
  readonly tokens: readonly string[];
  readonly isFixed: boolean;
}

export function fixedDigestOf(sources: readonly Source[]): string {
  const parts = partsOf(sources);
  const texts = [...fixedAmong(parts).keys()].sort().map((name) => [name, parts.get(name)?.tokens]);
  return createHash('sha256').update(JSON.stringify(texts)).digest('hex').slice(0, 12);
}

/** The fixed parts, and the definitions that they use. Each of the latter maps to one of its users. */
function fixedAmong(parts: ReadonlyMap<string, Part>): Map<string, string | undefined> {
  const users = new Map<string, string | undefined>();
  for (const [name, { isFixed }] of parts) if (isFixed) users.set(name, undefined);
  // The loop also visits the entries that it adds.
  for (const [name, user = name] of users)
    for (const token of parts.get(name)?.tokens ?? [])
      if (parts.has(token) && !users.has(token)) users.set(token, user);
  return users;
}

/** One line for each fixed part that differs, with its place. */
export function changedFixedParts(shipped: readonly Source[], edited: readonly Source[]): readonly string[] {
  const before = partsOf(shipped);
  const after = partsOf(edited);
  const users = fixedAmong(before);
  for (const name of after.keys()) if (name.startsWith('the process ')) users.set(name, undefined);
  return [...users].flatMap(([name, user]) => {
    const old = before.get(name);
    const own = after.get(name);
    if (old?.tokens.join(' ') === own?.tokens.join(' ')) return [];
    const subject = user === undefined ? name : `${name}, which ${user} uses,`;
    if (own === undefined) return [`${old?.span.source.name}: ${subject} is missing`];
    const { source, start } = own.span;
    const line = source.text.slice(0, start).split('\n').length;
    return [`${source.name}:${line}: ${subject} ${old === undefined ? 'is new' : 'has changed'}`];
  });
}

/** By the words that name each in a message. */
function partsOf(sources: readonly Source[]): ReadonlyMap<string, Part> {
  const parts = new Map<string, Part>();
  const add = (name: string, span: Span, isFixed = true, text = spanText(span)): void => {
    parts.set(name, { span, isFixed, tokens: tokensOf(text) });
  };
  for (const unit of sources.flatMap((source) => parseModuleOnce(source).value.units)) {
    if (unit.kind === 'operatorDefinition' && !freeDefinitions.includes(unit.name.text))
      // Strings name the roles, commands, messages and errors.
      add(
        unit.name.text,
        unit.span,
        unit.body.kind === 'string' || repeatedDefinitions.includes(unit.name.text),
      );
    if (unit.kind !== 'algorithmUnit') continue;
    const { variables, mappingMacros, archetypes, instances } = unit.algorithm;
    for (const { name, span } of variables) add(`the initial value of ${name.text}`, span);
    for (const { name, span } of mappingMacros) add(`the mapping macro ${name.text}`, span);
    for (const { name, span } of instances) add(`the process ${name.text}`, span);
    for (const { name, span, params } of archetypes)
      add(`the parameter list of ${name.text}`, span, true, params.map((one) => spanText(one.span)).join());
  }
  return parts;
}
