/**
 * Logs and stored states outlive the program that wrote them. To notice that the spec has changed since, they carry a
 * checksum of its text.
 *
 * The checksum covers only text that affects a program, and ignores comments and white space. So a new invariant or a
 * reformatted archetype keeps the digest, while a renamed local changes it. Digests are stored, so the way in which
 * they are computed must never change.
 */
import type { LoweredSpec } from '../lower/index.ts';
import { spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { bodyExpressions, stepsWithin } from './definitions.ts';
import { withCalled } from './program/called-procedures.ts';
import { constantNamesIn } from './program/needed-constants.ts';
import { reachableOperators } from './reachable-operators.ts';
import { checksumOf } from './text/names.ts';

/**
 * A checksum of the text that programs are compiled from: archetypes, procedures, and the macros and definitions that
 * they use. Comments, layout, mapping macros and properties do not count. Logs carry it, so that validation can report
 * stale code. Pass the spec as `lower` returns it.
 */
export function specDigest({ algorithm, operators }: LoweredSpec): string {
  const bodies = [...withCalled(algorithm?.archetypes ?? [], algorithm?.procedures ?? [])];
  const used = reachableOperators(
    bodies.flatMap(({ variables, sections }) => bodyExpressions(variables, sections)),
    operators,
  );
  const spans = [
    ...bodies.flatMap(({ span: own, sections }) => [
      own,
      // A step that lies outside its body comes from a macro.
      ...stepsWithin(sections.flatMap(({ body }) => body))
        .map(({ span }) => span)
        .filter(({ source, start }) => source !== own.source || start < own.start || start >= own.end),
    ]),
    ...used.map(({ definition }) => definition.body.span),
  ];
  return digestOf(spans);
}

/**
 * A checksum of the annotated types of locals and value parameters, with the names of the constants that those types
 * read. Undefined if no such variable has a type.
 */
export function variableTypesOf(
  spec: LoweredSpec,
): { digest: string; constants: readonly string[] } | undefined {
  const annotations = spec.annotations.filter(
    ({ target }) => target.kind === 'local' || (target.kind === 'parameter' && !target.symbol.ref),
  );
  if (annotations.length === 0) return undefined;
  const sets = annotations.map(({ set }) => set);
  const used = reachableOperators(sets, spec.operators);
  const spans = [...sets, ...used.map(({ definition }) => definition.body)].map(({ span }) => span);
  const names = [...annotations.map(({ target }) => target.name), ...used.map(({ symbol }) => symbol.name)];
  return { digest: checksumOf([...names, digestOf(spans)].join()), constants: constantNamesIn(sets, spec) };
}

/** Matches a string literal, which is kept as group 1, or else a line comment, a block comment or white space. */
const stringOrLayout = /("(?:[^"\\]|\\.)*")|\\\*.*|\(\*[^]*?\*\)|\s+/g;

/** A checksum of some text of a spec, without its comments and white space. */
export function digestOf(spans: readonly Span[]): string {
  const texts = spans.map((span) => spanText(span).replace(stringOrLayout, '$1'));
  return checksumOf(texts.join(''));
}
