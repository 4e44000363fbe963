/**
 * A durable archetype may be stored in the middle of a procedure, and resumed by a later version of the spec. The
 * runtime must then find the `call` statement that each stored frame belongs to. So a module lists the callers of each
 * procedure, in terms that survive edits elsewhere in the spec: names and checksums instead of positions.
 */
import type { CallStep, LoweredArchetype } from '../../lower/index.ts';
import { stepsWithin } from '../definitions.ts';
import { digestOf } from '../spec-digest.ts';

/** A `call` statement. See `MPCalCallSite` in the runtime. */
export interface CallSite {
  /** The calling section, as `Body.label`. */
  readonly section: string;
  /** The digest of the statement's text. Equal statements in one section get the suffixes `-1`, `-2` and so on. */
  readonly statement: string;
  /** The label at which the caller continues. Absent for a tail call. */
  readonly returnsTo?: string;
  /** For each ref parameter, the name of the caller's parameter or variable that it refers to. */
  readonly references: Readonly<Record<string, string>>;
  /** The string literals that are passed to parameters which the procedure never changes. */
  readonly strings: Readonly<Record<string, string>>;
}

/** The statements of `bodies` that call a procedure, with their labels as written. */
export function callSitesOf(
  procedure: LoweredArchetype,
  bodies: readonly LoweredArchetype[],
): readonly CallSite[] {
  const changed = changedIn(procedure);
  const siteOf = (body: LoweredArchetype, label: string, { span, args, returnTo }: CallStep): CallSite => {
    const written = (name: string): string =>
      body.sections.find((section) => section.label === name)?.written ?? name;
    const references: [string, string][] = [];
    const strings: [string, string][] = [];
    procedure.params.forEach((parameter, position) => {
      const argument = args[position];
      if (argument?.kind === 'reference') references.push([parameter.name, argument.parameter.name]);
      else if (argument?.kind === 'variable') references.push([parameter.name, argument.variable.name]);
      else if (argument?.value.kind === 'string' && !changed.has(parameter))
        strings.push([parameter.name, argument.value.value]);
    });
    return {
      section: `${body.name}.${written(label)}`,
      statement: digestOf([span]),
      ...(returnTo && { returnsTo: returnTo.kind === 'section' ? written(returnTo.label) : 'Done' }),
      references: Object.fromEntries(references),
      strings: Object.fromEntries(strings),
    };
  };
  return bodies.flatMap((body) =>
    body.sections.flatMap(({ label, body: steps }) =>
      stepsWithin(steps)
        .flatMap((step) =>
          step.kind === 'call' && step.procedure === procedure.name ? [siteOf(body, label, step)] : [],
        )
        .map(numbered),
    ),
  );
}

/** Distinguishes equal statements of one section by their order. */
function numbered(site: CallSite, position: number, all: readonly CallSite[]): CallSite {
  const { length } = all.slice(0, position).filter(({ statement }) => statement === site.statement);
  return length === 0 ? site : { ...site, statement: `${site.statement}-${length}` };
}

/** The variables that a procedure assigns, or passes by reference. */
function changedIn({ sections, params }: LoweredArchetype): ReadonlySet<object> {
  return new Set<object>(
    stepsWithin(sections.flatMap(({ body }) => body)).flatMap((step): readonly object[] => {
      if (step.kind === 'set') return [step.target];
      // A tail call may lead back here with other arguments.
      if (step.kind === 'call' && step.returnTo === undefined) return params;
      return step.kind === 'call'
        ? step.args.flatMap((each) => ('variable' in each ? each.variable : []))
        : [];
    }),
  );
}
