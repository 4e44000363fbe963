/** Writes a system as a spec. */
import { kinds, listedResults, ownMacros, requestsOf } from './kinds.ts';
import { stressDefinitions } from './stress.ts';
import { blockText, idsOf, mentions, processOf } from './system.ts';
import type { Code, LocalValue, Process, System, Variable } from './system.ts';

const tla = String.raw;

/** The other locals start at 0. */
const initialValues: Readonly<Record<string, string>> = { result: 'Ok(0)', ballast: 'Ballast', path: '"f"' };

export interface Parameter {
  readonly name: string;
  readonly macro: string;
  readonly variable: Variable;
}

export function parametersOf({ variables }: System, process: Code): readonly Parameter[] {
  return variables
    .flatMap((variable) => {
      const { name, kind, variant } = variable;
      const { macro, second } = kinds[kind];
      const first = { name, macro: macro?.(variant) ?? kind, variable };
      return second === undefined ? [first] : [first, { name: `${name}x`, macro: second, variable }];
    })
    .filter(({ name }) => mentions(process, `${name}x?`));
}

/** The ids of some processes, as a set. */
export function idsText(processes: readonly Process[]): string {
  return processes.map(({ id, hasTwin }) => (hasTwin ? 'Twins' : `{${id}}`)).join(tla` \cup `);
}

export function twinsText({ processes }: System): string {
  return `{${processes
    .filter(({ hasTwin }) => hasTwin)
    .flatMap(idsOf)
    .join(', ')}}`;
}

export function localText({ id, hasTwin }: Process, local: string, self: number | string): string {
  return `${local}${id}${hasTwin ? `[${self}]` : ''}`;
}

export function specText(system: System, definitions = ''): string {
  const { processes, variables } = system;
  const macros = processes.flatMap((process) => parametersOf(system, process)).map(({ macro }) => macro);
  const globals = variables.flatMap((variable) => {
    const { name, form } = variable;
    const initial = initialText(variable);
    if (form === 'expression') return [];
    if (form === 'table') return tla`${name} = [n \in 0..1 |-> ${initial}]`;
    return `${name} = ${form === 'global' ? initial : tla`[p \in ${idsText(processes)} |-> ${initial}]`}`;
  });
  const lines = [
    '---- MODULE Spec ----',
    'EXTENDS FiniteSets, Resources',
    'CONSTANTS Twins, Rounds, Origin, Unit, Pause, Slack, Overtime',
    tla`Ids == (1..3) \cup Twins`,
    tla`Ticks(time) == (time - Origin) \div Unit`,
    variables.some(({ kind }) => kind === 'Task') ? `Outcomes == ${listedResults}` : [],
    stressDefinitions(system),
    '(* --mpcal Spec {',
    Object.entries(ownMacros).flatMap(([name, body]) =>
      macros.includes(name) ? `  mapping macro ${name} { ${body} }` : [],
    ),
    processes.flatMap((process) => archetypeLines(system, process)),
    globals.length > 0 ? `  variables ${globals.join(', ')};` : [],
    processes.map((process) => instanceText(system, process)),
    '} *)',
    claimLines(system),
    definitions || [],
    '====',
  ];
  return lines.flat().join('\n');
}

function requestsText(variable: Variable): string {
  return `{${requestsOf(variable)
    .map((request) => JSON.stringify(request))
    .join(', ')}}`;
}

function initialText(variable: Variable): string {
  return kinds[variable.kind].initial(variable.variant, requestsText(variable));
}

/** The annotation that gives a parameter a type, if it has one. The type of paths is wider than the model. */
function typeLines({ id }: Process, { name, variable }: Parameter): readonly string[] {
  const { kind, variant, carries } = variable;
  if (carries === 'results') return [tla`  \* @writes A${id}.${name}: Outcomes`];
  const type = kinds[kind].reads?.(carries === 'paths' ? 'STRING' : requestsText(variable));
  const isUntyped = type === undefined || (carries === undefined && variant % 3 === 0);
  return isUntyped ? [] : [tla`  \* @reads A${id}.${name}: ${type}`];
}

function indexOf({ kind, form }: Variable): string {
  return kinds[kind].hasIndex || form === 'element' || form === 'table' ? '[_]' : '';
}

function archetypeLines(system: System, process: Process): readonly string[] {
  const { id, sections, hasParameter, initial = '0' } = process;
  const references = (user: Code): string[] =>
    parametersOf(system, user).map(({ name, variable }) => `ref ${name}${indexOf(variable)}`);
  const others = ['round', 'stamp', 'open', 'result', 'serial', 'lap', 'ballast', 'path']
    .map((name) => `${name}${id}`)
    .filter((name) => mentions(process, name));
  const procedures: string[] = [];
  const steps = sections.map((section) => {
    const { label, body, isCalled } = section;
    if (!isCalled) return `    ${label}: ${blockText(body)}`;
    const step = `${label}: ${blockText(body)}`.replaceAll(label, `${label}_body`);
    const copying = section.initial === undefined ? '' : `${label}_copy: a${id} := first; `;
    const own = section.initial === undefined ? '' : ` variables first = ${section.initial};`;
    const alone = { sections: [section], initial: copying };
    const locals = [`a${id}`, `b${id}`, ...others].filter((name) => mentions(alone, name));
    const header = `Do_${label}(${[...references(alone), ...locals.map((name) => `ref ${name}`)].join(', ')})`;
    const procedure = `  procedure ${header}${own} { ${copying}${step} ${label}_end: return; }`;
    // A parameter would take the name of the local in formulas.
    procedures.push(procedure.replace(/\b[ab]\d\b/g, 'my_$&'));
    return `    ${label}: call ${header};`;
  });
  const parameters = [...references(process), ...(hasParameter ? [`b${id}`] : [])];
  const locals = [
    `a${id} = ${initial}`,
    ...(hasParameter ? [] : [`b${id} = 0`]),
    ...others.map((name) => `${name} = ${initialValues[name.slice(0, -1)] ?? 0}`),
  ];
  const types = parametersOf(system, process).flatMap((parameter) => typeLines(process, parameter));
  return [
    ...procedures,
    ...types,
    `  archetype A${id}(${parameters.join(', ')}) variables ${locals.join(', ')}; {`,
    ...steps,
    '  }',
  ];
}

function instanceText(system: System, process: Process): string {
  const { id, hasTwin, hasParameter, fairness } = process;
  const parameters = parametersOf(system, process);
  const args = parameters.map(({ variable }) =>
    variable.form === 'expression' ? initialText(variable) : `ref ${variable.name}${indexOf(variable)}`,
  );
  const mappings = parameters.map(
    ({ macro, variable }, place) => ` mapping @${place + 1}${indexOf(variable)} via ${macro}`,
  );
  const header = `${fairness === 'unfair' ? '' : `${fairness} `}process (P${id} ${hasTwin ? tla`\in Twins` : `= ${id}`})`;
  return `  ${header} == instance A${id}(${[...args, ...(hasParameter ? [0] : [])].join(', ')})${mappings.join('')};`;
}

/** Defines `Claimed`, unless the claim is about deadlocks. */
function claimLines(system: System): readonly string[] {
  const { claim, variables, processes } = system;
  if (claim.kind === 'no deadlock') return [];
  if (claim.kind === 'invariant') return invariantLines(system, claim.forbidden);
  const ids = idsText(processes.filter(({ id }) => claim.ids.includes(id)));
  const clocks = variables.filter(({ kind, form }) => kind === 'Clock' && form === 'global');
  const ends = [tla`(\A p \in ${ids} : pc[p] = "Done")`, ...clocks.map(({ name }) => `TimeIsUp(${name})`)];
  return [`Claimed == <>[](${ends.join(tla` \/ `)})`];
}

/** Each level of the recursion passes on another local, which a reduction must not take for dead. */
function invariantLines(system: System, forbidden: readonly LocalValue[]): readonly string[] {
  const [first, second = 'TRUE'] = forbidden.map(({ id, local, value }) => {
    const process = processOf(system, id);
    return tla`(\E p \in ${idsText([process])} : ${localText(process, local, 'p')} = ${value})`;
  });
  return [
    'RECURSIVE All(_, _)',
    tla`All(n, holds) == holds /\ (n = 0 \/ All(n - 1, ${second}))`,
    `Claimed == ~All(1, ${first})`,
  ];
}
