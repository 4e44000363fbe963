/** Writes a system as a spec. */
import { kinds, ownMacros } from './kinds.ts';
import { blockText, idsOf, mentions } from './system.ts';
import type { Process, System, Variable } from './system.ts';

const tla = String.raw;

export interface Parameter {
  readonly name: string;
  readonly macro: string;
  readonly variable: Variable;
}

export function parametersOf(
  { variables }: System,
  process: Pick<Process, 'sections'>,
): readonly Parameter[] {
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
  const globals = variables.flatMap(({ name, kind, variant, form }) => {
    const initial = kinds[kind].initial(variant);
    if (form === 'expression') return [];
    return `${name} = ${form === 'global' ? initial : tla`[p \in ${idsText(processes)} |-> ${initial}]`}`;
  });
  const lines = [
    '---- MODULE Spec ----',
    'EXTENDS FiniteSets, Resources',
    'CONSTANTS Twins, Origin, Unit, Latest, Pause',
    'Later(time) == IF time + Unit < Latest THEN time + Unit ELSE Latest',
    'Far == Latest + Unit',
    '(* --mpcal Spec {',
    Object.entries(ownMacros).flatMap(([name, body]) =>
      macros.includes(name) ? `  mapping macro ${name} { ${body} }` : [],
    ),
    processes.flatMap((process) => archetypeLines(system, process)),
    globals.length > 0 ? `  variables ${globals.join(', ')};` : [],
    processes.map((process) => instanceText(system, process)),
    '} *)',
    invariantLines(system),
    definitions || [],
    '====',
  ];
  return lines.flat().join('\n');
}

function indexOf({ kind, form }: Variable): string {
  return kinds[kind].hasIndex || form === 'element' ? '[_]' : '';
}

function archetypeLines(system: System, process: Process): readonly string[] {
  const { id, sections, hasParameter } = process;
  const references = (user: Pick<Process, 'sections'>): string[] =>
    parametersOf(system, user).map(({ name, variable }) => `ref ${name}${indexOf(variable)}`);
  const others = [`due${id}`, `open${id}`, `result${id}`].filter((name) => mentions(process, name));
  const procedures: string[] = [];
  const steps = sections.map((section) => {
    const { label, body, isCalled } = section;
    const step = `${label}: ${blockText(body)}`;
    if (!isCalled) return `    ${step}`;
    const alone = { sections: [section] };
    const locals = [`a${id}`, `b${id}`, ...others].filter((name) => mentions(alone, name));
    const header = `Do_${label}(${[...references(alone), ...locals.map((name) => `ref ${name}`)].join(', ')})`;
    const procedure = `  procedure ${header} { ${step} ${label}_end: return; }`;
    // A parameter would take the name of the local in formulas.
    procedures.push(procedure.replace(/\b[ab]\d\b/g, 'my_$&'));
    return `    ${label}_call: call ${header};`;
  });
  const parameters = [...references(process), ...(hasParameter ? [`b${id}`] : [])];
  const locals = [`a${id}`, ...(hasParameter ? [] : [`b${id}`]), ...others].map(
    (name) => `${name} = ${name.startsWith('result') ? 'Ok(0)' : 0}`,
  );
  return [
    ...procedures,
    `  archetype A${id}(${parameters.join(', ')}) variables ${locals.join(', ')}; {`,
    ...steps,
    '  }',
  ];
}

function instanceText(system: System, process: Process): string {
  const { id, hasTwin, hasParameter } = process;
  const parameters = parametersOf(system, process);
  const args = parameters.map(({ variable }) =>
    variable.form === 'expression'
      ? kinds[variable.kind].initial(variable.variant)
      : `ref ${variable.name}${indexOf(variable)}`,
  );
  const mappings = parameters.map(
    ({ macro, variable }, place) => ` mapping @${place + 1}${indexOf(variable)} via ${macro}`,
  );
  const header = `fair process (P${id} ${hasTwin ? tla`\in Twins` : `= ${id}`})`;
  return `  ${header} == instance A${id}(${[...args, ...(hasParameter ? [0] : [])].join(', ')})${mappings.join('')};`;
}

/** Each level of the recursion passes on another local. */
function invariantLines({ forbidden, processes }: System): readonly string[] {
  const [first, second = 'TRUE'] = forbidden.map(({ id, local, value }) => {
    const process = processes.find((one) => one.id === id) as Process;
    return tla`(\E p \in ${idsText([process])} : ${localText(process, local, 'p')} = ${value})`;
  });
  if (first === undefined) return ['Inv == TRUE'];
  return [
    'RECURSIVE All(_, _)',
    tla`All(n, holds) == holds /\ (n = 0 \/ All(n - 1, ${second}))`,
    `Inv == ~All(1, ${first})`,
  ];
}
