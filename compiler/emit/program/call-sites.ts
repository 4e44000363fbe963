/**
 * A durable archetype may be stored in the middle of a procedure, and resumed by a later version of the spec. The
 * runtime must then find the `call` statement that each stored frame belongs to. So a module lists the callers of each
 * procedure, in terms that survive edits elsewhere in the spec: names and checksums instead of positions.
 */
import type { CallStep, LoweredArchetype, Step } from '../../lower/index.ts';
import { changedIn, stepsWithin } from '../definitions.ts';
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

/** For the name of each procedure, the statements that call it, with their labels as written. */
export function callSitesOf(
  archetypes: readonly LoweredArchetype[],
  procedures: readonly LoweredArchetype[],
): ReadonlyMap<string, readonly CallSite[]> {
  const callees = new Map(procedures.map((one) => [one.name, calleeOf(one)]));
  for (const body of [...archetypes, ...procedures]) {
    const labels = new Map(body.sections.map(({ label, written }) => [label, written]));
    const written = (label: string): string => labels.get(label) ?? label;
    for (const section of body.sections) {
      const counts = new Map<string, number>();
      for (const { procedure, span, args, returnTo } of callsIn(section.body)) {
        const digest = digestOf([span]);
        const earlier = counts.get(`${procedure} ${digest}`) ?? 0;
        counts.set(`${procedure} ${digest}`, earlier + 1);
        const callee = callees.get(procedure);
        callee?.sites.push({
          section: `${body.name}.${written(section.label)}`,
          statement: earlier === 0 ? digest : `${digest}-${earlier}`,
          ...(returnTo && { returnsTo: returnTo.kind === 'section' ? written(returnTo.label) : 'Done' }),
          ...argumentsOf(args, callee),
        });
      }
    }
  }
  return new Map([...callees].map(([name, { sites }]) => [name, sites]));
}

interface Callee {
  readonly params: LoweredArchetype['params'];
  /** Includes the parameters whose values may change before the procedure returns. */
  readonly changed: ReadonlySet<object>;
  readonly sites: CallSite[];
}

function calleeOf(procedure: LoweredArchetype): Callee {
  const { params, sections } = procedure;
  // A tail call may lead back here with other arguments.
  const hasTailCall = sections.some(({ body }) =>
    callsIn(body).some(({ returnTo }) => returnTo === undefined),
  );
  return { params, changed: hasTailCall ? new Set(params) : changedIn(procedure), sites: [] };
}

function callsIn(steps: readonly Step[]): readonly CallStep[] {
  return stepsWithin(steps).filter((step) => step.kind === 'call');
}

function argumentsOf(
  args: CallStep['args'],
  { params, changed }: Callee,
): Pick<CallSite, 'references' | 'strings'> {
  const references: [string, string][] = [];
  const strings: [string, string][] = [];
  params.forEach((parameter, position) => {
    const argument = args[position];
    if (argument?.kind === 'reference') references.push([parameter.name, argument.parameter.name]);
    else if (argument?.kind === 'variable') references.push([parameter.name, argument.variable.name]);
    else if (argument?.value.kind === 'string' && !changed.has(parameter))
      strings.push([parameter.name, argument.value.value]);
  });
  return { references: Object.fromEntries(references), strings: Object.fromEntries(strings) };
}
