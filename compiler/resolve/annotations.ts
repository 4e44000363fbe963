/**
 * Binds type annotations to their constants, parameters and locals. The parser has only collected candidates, because
 * any text is a valid comment. The more a comment looks like an annotation, the more strictly it is judged:
 *
 *     \* @values ADesk.seats: Nat          an annotation
 *     \* @values ADesk.rooms: Nat          an error (MP214), if ADesk is an archetype without that name
 *     \* @values ADesk.seats Nat           a warning (MP912): no colon
 *     \* @values below are examples        prose, which is ignored
 *
 * This file resolves the names in the set. Later phases decide whether the set is a type.
 */
import { closest, errorAt, hasErrors, nameHint, warningAt } from '../diagnostics/index.ts';
import type { DiagnosticDetails } from '../diagnostics/index.ts';
import type { Span } from '../source/index.ts';
import type { Algorithm, AnnotationComment, Expression, Name } from '../syntax/index.ts';
import type { Resolution } from './resolution.ts';
import type { Annotation, AnnotationRole, AnnotationTarget } from './resolved-spec.ts';
import type { ConstantSymbol } from './symbols.ts';

const rolesOfTags: ReadonlyMap<string, readonly AnnotationRole[]> = new Map([
  ['values', ['reads', 'writes']],
  ['reads', ['reads']],
  ['writes', ['writes']],
  ['indices', ['indices']],
] as const);

const otherSpellings: ReadonlyMap<string, string> = new Map([
  ['type', 'values'],
  ['index', 'indices'],
  ['indexes', 'indices'],
]);

const processCause = ({ text }: Name): string =>
  `${text} is a process, and only archetypes and procedures have types`;
const processHint = 'Check the type with an invariant, or write the process as an archetype.';

type Body = Algorithm['archetypes' | 'procedures'][number];

export class AnnotationResolver {
  readonly annotations: Annotation[] = [];
  private readonly resolution: Resolution;
  private readonly algorithm: Algorithm | undefined;
  private readonly constants: readonly ConstantSymbol[];

  constructor(
    resolution: Resolution,
    algorithm: Algorithm | undefined,
    constants: readonly ConstantSymbol[],
  ) {
    this.resolution = resolution;
    this.algorithm = algorithm;
    this.constants = constants;
  }

  /** Judges one candidate, and keeps it if it is a valid annotation. `resolveSet` binds the names in its set. */
  add(comment: AnnotationComment, resolveSet: (set: Expression) => void): void {
    const { tag, owner, set } = comment;
    const { algorithm } = this;
    const hasUnknownOwner =
      owner !== undefined &&
      (algorithm?.archetypes.length ?? 0) === 0 &&
      !this.bodies.some(({ name }) => name.text === owner.text);
    const isProcess = algorithm?.processes.some(({ name }) => name.text === owner?.text) === true;
    // A module of types may be used without the module that has the archetypes.
    if (hasUnknownOwner && !isProcess && algorithm?.span.source !== comment.module.source) return;
    const roles = rolesOfTags.get(tag.text);
    if (roles === undefined) return this.reportTag(comment);
    if (!this.isIntended(comment) || set === undefined) return;
    if (hasUnknownOwner) {
      const cause = isProcess ? processCause(owner) : `there is no archetype or procedure ${owner.text}`;
      return this.ignore(owner.span, cause, { hint: processHint });
    }
    const target = owner === undefined ? this.constant(comment) : this.member(owner, comment.name);
    this.resolution.report(...set.diagnostics);
    if (target !== undefined) this.resolution.observer?.annotated(comment, target);
    if (target === undefined || hasErrors(set.diagnostics)) return;
    resolveSet(set.value);
    const span = { ...set.value.span, start: tag.span.start - 1 };
    const annotation = { target, roles, set: set.value, span };
    if (this.fits(annotation, tag) && this.isNew(annotation)) this.annotations.push(annotation);
  }

  private get bodies(): readonly Body[] {
    return [...(this.algorithm?.archetypes ?? []), ...(this.algorithm?.procedures ?? [])];
  }

  private constantNamed({ text }: Name): ConstantSymbol | undefined {
    return this.constants.find(({ name }) => name === text);
  }

  /** Warns of an unknown tag that resembles a known one. */
  private reportTag({ tag, owner, name, set, isProse }: AnnotationComment): void {
    const meant = otherSpellings.get(tag.text) ?? closest(tag.text, rolesOfTags.keys());
    if (meant === undefined || set === undefined || isProse) return;
    if (owner !== undefined || this.constantNamed(name) !== undefined)
      this.ignore(tag.span, `there is no tag @${tag.text}`, { hint: `Did you mean @${meant}?`, fix: meant });
  }

  /** False for a comment that may be prose. It warns if the comment is nearly an annotation. */
  private isIntended(comment: AnnotationComment): boolean {
    const { tag, owner, name, set, isProse } = comment;
    const isNamed = owner !== undefined || this.constantNamed(name) !== undefined;
    const form = `@${tag.text} ${owner === undefined ? '' : `${owner.text}.`}${name.text}: Set`;
    if (set === undefined) {
      if (isNamed && !isProse)
        this.ignore(name.span, `no colon follows ${name.text}`, { hint: `Write ${form}.` });
      return false;
    }
    if (isProse) {
      if (isNamed)
        this.ignore(name.span, 'no TLA+ set follows the colon', { hint: `Write ${form}, or remove the @.` });
      return false;
    }
    if (!isNamed && !hasErrors(set.diagnostics))
      this.ignore(name.span, `the spec has no constant ${name.text}`, this.hintFor(name));
    return isNamed;
  }

  private hintFor({ text }: Name): DiagnosticDetails {
    const owner = this.bodies.find((body) => membersOf(body).some((name) => name.text === text));
    const names = this.constants.map(({ name }) => name);
    const near = owner === undefined ? closest(text, names) : `${owner.name.text}.${text}`;
    return nameHint(near, 'Name a constant, or a parameter or local as Archetype.name.');
  }

  private constant({ name }: AnnotationComment): AnnotationTarget | undefined {
    const symbol = this.constantNamed(name);
    if (symbol?.arity === 0) return { kind: 'constant', name: name.text, symbol };
    this.error(name.span, `${name.text} has parameters, so it cannot have a type.`, {
      hint: 'Remove the annotation.',
    });
    return undefined;
  }

  private member(owner: Name, name: Name): AnnotationTarget | undefined {
    const body = this.bodies.find((one) => one.name.text === owner.text);
    if (
      body === undefined &&
      this.algorithm?.processes.some((one) => one.name.text === owner.text) === true
    ) {
      this.error(owner.span, `${processCause(owner)}.`, { hint: processHint });
      return undefined;
    }
    if (body === undefined) {
      const names = this.bodies.map((one) => one.name.text);
      const hint = nameHint(closest(owner.text, names), `Name one of these: ${names.join(', ')}.`);
      this.error(owner.span, `There is no archetype or procedure ${owner.text}.`, hint);
      return undefined;
    }
    const qualified = `${owner.text}.${name.text}`;
    const hasSelf = this.algorithm?.archetypes.some((one) => one === body) === true;
    if (hasSelf && name.text === 'self') return { kind: 'self', name: qualified };
    const members = membersOf(body);
    const declared = members.find(({ text }) => text === name.text);
    const symbol = declared && this.resolution.declarations.get(declared);
    if (symbol?.kind === 'archetypeParameter') return { kind: 'parameter', name: qualified, symbol };
    if (symbol?.kind === 'variable') return { kind: 'local', name: qualified, symbol };
    const names = [...members.map(({ text }) => text), ...(hasSelf ? ['self'] : [])];
    const otherwise =
      names.length === 0 ? 'Remove the annotation.' : `Name one of these: ${names.join(', ')}.`;
    const hint = nameHint(closest(name.text, names), otherwise);
    this.error(name.span, `${owner.text} has no parameter or local ${name.text}.`, hint);
    return undefined;
  }

  /** True if the tag applies to this kind of target. Otherwise it reports an error. */
  private fits({ target }: Annotation, tag: Name): boolean {
    if (tag.text === 'values') return true;
    const reference = target.kind === 'parameter' && target.symbol.ref ? target.symbol : undefined;
    if (reference !== undefined && (tag.text !== 'indices' || reference.arity > 0)) return true;
    const cause = reference === undefined ? 'is not a ref parameter' : 'has no indices';
    this.error(tag.span, `${target.name} ${cause}, so @${tag.text} does not apply.`, {
      hint: 'Write @values instead.',
      fix: 'values',
    });
    return false;
  }

  /** True unless the target already has a type in one of these roles, which is an error. */
  private isNew({ target, roles, span }: Annotation): boolean {
    const earlier = this.annotations.find(
      (other) => other.target.name === target.name && other.roles.some((role) => roles.includes(role)),
    );
    if (earlier === undefined) return true;
    this.resolution.report(
      errorAt('MP214', span, `${target.name} already has a type.`, {
        related: [{ span: earlier.span, message: 'annotated here' }],
        hint: 'Remove one annotation. @values includes both @reads and @writes.',
      }),
    );
    return false;
  }

  /** Warns that a comment is not read as an annotation. */
  private ignore(span: Span, cause: string, remedy: DiagnosticDetails): void {
    this.resolution.report(warningAt('MP912', span, `This is not read as an annotation: ${cause}.`, remedy));
  }

  private error(span: Span, message: string, remedy: DiagnosticDetails): void {
    this.resolution.report(errorAt('MP214', span, message, remedy));
  }
}

function membersOf({ params, variables }: Body): readonly Name[] {
  return [...params, ...variables].map(({ name }) => name);
}
