/** Writes a program as a spec, a configuration and settings. Each call replaces the value of a cell, and gets the old one. */
import { join } from 'node:path';
import { allIds, shelves } from './program.ts';
import type { Access, Program, Role, Shape, Variable } from './program.ts';

/** The value of a cell that nobody has written. */
export const initialValue = '';

export const settingsPath = 'settings.yaml';

export function specPathOf({ folder, name }: Program): string {
  return join(folder, `${name}.tla`);
}

/** The texts, by their paths in the project. */
export function filesOf(program: Program): Readonly<Record<string, string>> {
  const spec = specPathOf(program);
  return {
    [spec]: specOf(program),
    [spec.replace(/tla$/, 'cfg')]: configurationOf(program),
    [settingsPath]: JSON.stringify(settingsOf(program)),
  };
}

/** @param exists False if the cell was never written. It is an error to read such a file. */
export function callOf({ id, role, variable }: Access, value: string, exists: boolean): object {
  return { to: id, call: { cell: variable?.number ?? 0, shelf: role.shelf, value, exists } };
}

const initials: Readonly<Record<Shape, string>> = {
  value: '""',
  map: `[key \\in AllIds \\cup ${stringsOf(shelves)} |-> ""]`,
  table: '<<>>',
  log: 'NewLog([concat |-> "add"])',
  files: 'NewFiles({"note"})',
};

function stringsOf(texts: readonly string[]): string {
  return `{${texts.map((text) => `"${text}"`).join(', ')}}`;
}

function specOf({ name, roles, variables }: Program): string {
  return [
    `---- MODULE ${name} ----`,
    'EXTENDS Naturals, Sequences, TLC, Resources',
    `CONSTANTS AllIds, ${roles.map(({ number }) => `Ids${number}, Shelf${number}`).join(', ')}`,
    `(* --mpcal ${name} {`,
    ...roles.map(archetypeOf),
    ...globalsOf(variables),
    ...roles.map(declarationOf),
    '} *)',
    '====',
  ].join('\n');
}

function globalsOf(variables: readonly Variable[]): readonly string[] {
  const globals = variables.filter(({ isGlobal }) => isGlobal);
  if (globals.length === 0) return [];
  return [`variables ${globals.map(({ name, shape }) => `${name} = ${initials[shape]}`).join(', ')};`];
}

function bracketsOf({ shape }: Variable): string {
  return shape === 'map' || shape === 'files' ? '[_]' : '';
}

function archetypeOf(role: Role): string {
  const parameters = role.variables.map((one) => `ref ${one.parameter}${bracketsOf(one)}`);
  return [
    `\\* @reads ${role.archetype}.api: Calls([cell: Nat, shelf: STRING, value: STRING, exists: BOOLEAN])`,
    `archetype ${role.archetype}(${['ref api', ...parameters, 'shelf'].join(', ')}) variables own = ""; {`,
    '  serve: while (TRUE) with (c = api, request = c.request) {',
    ...role.variables.map((one) => `    if (request.cell = ${one.number}) { ${exchangeOf(one, role)} } else`),
    `    { ${replyWith('own')}; own := request.value }`,
    '  }',
    '}',
  ].join('\n');
}

function replyWith(value: string): string {
  return `api := [id |-> c.id, reply |-> ${value}]`;
}

/** The statements that reply with a cell's value, and then replace it. */
function exchangeOf({ shape, parameter }: Variable, { index }: Role): string {
  switch (shape) {
    case 'value':
      return `${replyWith(parameter)}; ${parameter} := request.value`;
    case 'map': {
      const element = `${parameter}[${index === 'request' ? 'request.shelf' : index}]`;
      return `${replyWith(element)}; ${element} := request.value`;
    }
    case 'table':
      // Only the text shows whether a string stands for a model value.
      return `with (old = ${parameter}, key = <<self, ToString(self)>>) { ${replyWith('(old @@ (key :> ""))[key]')}; ${parameter} := (key :> request.value) @@ old }`;
    case 'log':
      return `with (old = <<"">> \\o ${parameter}) { ${replyWith('old[Len(old)]')}; ${parameter} := [cmd |-> "add", entries |-> <<request.value>>] }`;
    case 'files': {
      const file = `${parameter}["note"]`;
      return `if (request.exists) { ${replyWith(file)} } else { ${replyWith('""')} }; ${file} := request.value`;
    }
  }
}

function macroOf({ shape, storage }: Variable): string | undefined {
  if (shape === 'log') return 'PersistentLog';
  if (shape === 'files') return 'FileSystem';
  if (storage === 'claim') return undefined;
  return storage === 'memory' ? 'SharedVariable' : storage;
}

function declarationOf({ number, declaration, archetype, variables }: Role): string {
  const passed = variables.map((one) =>
    one.isGlobal ? `ref ${one.name}${bracketsOf(one)}` : initials[one.shape],
  );
  const mappings = variables.flatMap((one, position) => {
    const macro = macroOf(one);
    return macro === undefined ? [] : `mapping @${position + 2}${bracketsOf(one)} via ${macro}`;
  });
  return [
    `process (${declaration} \\in Ids${number}) == instance ${archetype}(${['NewEndpoint({}, 1)', ...passed, `Shelf${number}`].join(', ')})`,
    `  mapping @1 via Endpoint ${mappings.join(' ')};`,
  ].join('\n');
}

function configurationOf({ roles, formOfIds }: Program): string {
  const setOf = (ids: readonly string[]): string =>
    formOfIds === 'strings' ? stringsOf(ids) : `{${ids.join(', ')}}`;
  const constants = roles.map(
    ({ number, ids, shelf }) => `Ids${number} = ${setOf(ids)} Shelf${number} = "${shelf}"`,
  );
  return `CONSTANTS AllIds = ${setOf(allIds)} ${constants.join(' ')}`;
}

function settingsOf({ roles, homes, formOfIds }: Program): object {
  const nodes: Record<string, { processes: string[] }> = {};
  for (const id of roles.flatMap(({ ids }) => ids)) {
    const home = homes[id];
    if (home === undefined) continue;
    nodes[home] = { processes: [...(nodes[home]?.processes ?? []), id] };
  }
  const claimed = roles.flatMap(({ variables }) => variables).filter(({ storage }) => storage === 'claim');
  return {
    nodes,
    archetypes: Object.fromEntries(
      roles.map((role) => [role.archetype, { durable: role.isDurable, params: paramsOf(role) }]),
    ),
    macros: Object.fromEntries(claimed.map(({ name }) => [name, 'Persistent'])),
    ...(formOfIds === 'kept' && { keepModelValues: true }),
  };
}

function paramsOf({ variables }: Role): object {
  const fileSystems = variables.filter(({ shape }) => shape === 'files');
  return Object.fromEntries(
    fileSystems.map(({ parameter }) => [parameter, { directory: 'files', subfolders: true }]),
  );
}
