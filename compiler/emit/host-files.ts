/**
 * A compiled module does not run by itself: a host program must start its archetypes. `compile --program` writes the
 * first version of that host, as two files that then belong to the user.
 *
 * - The *program file* passes the factories and the settings to `launch`.
 * - The *module file* has a typed, empty entry for each parameter or constant operator that needs the user's code. It
 *   also serves `run --module`.
 *
 * The command line decides what the files say, and passes that in as a `ProgramOutline`. This file only turns the
 * outline into text, with ts-morph.
 */
import type {
  CodeBlockWriter,
  PropertySignatureStructure,
  OptionalKind,
  SourceFile,
  WriterFunction,
} from 'ts-morph';
import { addConstant, builtText } from './text/morph.ts';
import { identifierFor, quote } from './text/names.ts';
import { keyText, propertyText } from './types/declarations.ts';

/** A property of the settings. With `isMissing`, its code is only an example, and it is written as a comment. */
export interface OutlinedSetting {
  readonly name: string;
  readonly code: string;
  readonly isMissing?: boolean;
}

/** A `ref` parameter for which the user must write the function of a task, or create a resource. */
export interface OutlinedEntry {
  readonly name: string;
  readonly needs: 'task' | 'resource';
  /** The place of its mapping in the spec, and the reason why it needs code. */
  readonly description: string;
}

export interface OutlinedArchetype {
  readonly name: string;
  /** The export of the compiled module that creates it. */
  readonly factory: string;
  readonly params: readonly OutlinedSetting[];
  readonly entries: readonly OutlinedEntry[];
}

/** The contents of the two files for one spec. */
export interface ProgramOutline {
  /** The name by which the files' comments refer to the spec. */
  readonly spec: string;
  /** The specifier of the compiled module. */
  readonly compiled: string;
  /** The names from `mpcal-ts/runtime` that the settings use. */
  readonly runtime: { readonly values: readonly string[]; readonly types: readonly string[] };
  readonly constants: readonly OutlinedSetting[];
  /** The constant operators that need a function, each with a factory that takes it. */
  readonly operators: readonly { readonly name: string; readonly factory: string }[];
  readonly archetypes: readonly OutlinedArchetype[];
  /** The other keys of the settings. */
  readonly settings: readonly OutlinedSetting[];
}

/** A line of an object literal. It writes its own comma, if it needs one. */
type Member = WriterFunction;

const examples = {
  task: 'async (input) => result',
  resource: '{ create: ({ node, self }) => yourResource }',
  operator: '(...args) => result',
};

/** True if the spec needs code from the user, and so a module file. */
export function needsModule({ operators, archetypes }: ProgramOutline): boolean {
  return operators.length > 0 || archetypes.some(({ entries }) => entries.length > 0);
}

/**
 * @param module The specifier of the user's module. The program imports it if `needsModule`.
 * @param settingsFile The file with which the spec was compiled, if any.
 */
export function programFileText(
  outline: ProgramOutline,
  module: string,
  settingsFile: string | undefined,
): string {
  const { spec, compiled, runtime, constants, operators, archetypes, settings } = outline;
  const heading = [
    `Runs the processes of ${spec}. This file is yours: mpcal-ts never overwrites it.`,
    'Inputs, calls and outputs are lines of JSON. Pass --help for the flags.',
    ...(settingsFile === undefined
      ? []
      : [`Start it with --settings ${quote(settingsFile)}, as it was compiled.`]),
  ];
  return builtText(heading, (file) => {
    file.addImportDeclaration({ moduleSpecifier: 'mpcal-ts/launch', namedImports: ['launch'] });
    const fromRuntime = [...runtime.values, ...runtime.types.map((name) => ({ name, isTypeOnly: true }))];
    if (fromRuntime.length > 0)
      file.addImportDeclaration({ moduleSpecifier: 'mpcal-ts/runtime', namedImports: fromRuntime });
    file.addImportDeclaration({
      moduleSpecifier: compiled,
      namedImports: archetypes.map(({ factory }) => factory),
    });
    if (needsModule(outline)) file.addImportDeclaration({ moduleSpecifier: module, namespaceImport: 'code' });
    const factories = archetypes.map(({ name, factory }) => property(name, factory));
    addConstant(file, { name: 'factories', initializer: objectOf(factories) });
    const members = [
      ...section('constants', [
        ...constants.map(setting),
        ...(operators.length > 0 ? [spread('constants')] : []),
      ]),
      ...section('archetypes', archetypes.flatMap(archetypeSettings)),
      ...settings.map(setting),
    ];
    file.addStatements((writer) => {
      writer.newLine().write('launch(factories, ');
      objectOf(members)(writer);
      writer.write(');');
    });
  });
}

function archetypeSettings({ name, params, entries }: OutlinedArchetype): readonly Member[] {
  const all = [...params.map(setting), ...(entries.length > 0 ? [spread(name)] : [])];
  return section(name, [property('durable', 'false'), ...section('params', all)]);
}

/** The text of the module file. Every entry is `undefined`, below a comment that shows what to write. */
export function moduleFileText({ spec, compiled, operators, archetypes }: ProgramOutline): string {
  const open = archetypes.filter(({ entries }) => entries.length > 0);
  const needs = open.flatMap(({ entries }) => entries.map((entry) => entry.needs));
  const heading = [
    `The code that ${spec} needs from you. This file is yours: mpcal-ts never overwrites it.`,
    'Replace each undefined. Until then, the program refuses to start. `mpcal-ts run --module` takes this file too.',
  ];
  return builtText(heading, (file) => {
    const fromLaunch = [
      ...(needs.includes('task') ? ['LaunchSettings'] : []),
      ...(needs.includes('resource') ? ['ResourceMaker'] : []),
    ];
    const factories = new Set([...open, ...operators].map(({ factory }) => factory));
    if (fromLaunch.length > 0)
      file.addImportDeclaration({
        isTypeOnly: true,
        moduleSpecifier: 'mpcal-ts/launch',
        namedImports: fromLaunch,
      });
    file.addImportDeclaration({ isTypeOnly: true, moduleSpecifier: compiled, namedImports: [...factories] });
    for (const archetype of open) addArchetype(file, archetype);
    if (operators.length === 0) return;
    const entries = operators.map(({ name, factory }) => ({
      name,
      type: `NonNullable<Parameters<typeof ${factory}>[0]['constants']>[${quote(name)}]`,
      comment: `A constant operator. Write: ${examples.operator}`,
    }));
    addExport(file, 'constants', 'Operators', entries);
  });
}

/** Adds the export with an archetype's entries. Their types are derived from its factory, so they follow the spec. */
function addArchetype(file: SourceFile, { name, factory, entries }: OutlinedArchetype): void {
  const prefix = identifierFor(name);
  const types = {
    task: {
      name: `${prefix}Settings`,
      type: `NonNullable<Required<Required<LaunchSettings<{ own: typeof ${factory} }>>['archetypes']>['own']['params']>`,
    },
    resource: { name: `${prefix}Resources`, type: `Parameters<typeof ${factory}>[0]['params']` },
  };
  for (const kind of new Set(entries.map(({ needs }) => needs))) file.addTypeAlias(types[kind]);
  const typed = entries.map(({ name: parameter, needs, description }) => {
    const type = `${types[needs].name}[${quote(parameter)}]`;
    return {
      name: parameter,
      type: needs === 'task' ? type : `ResourceMaker<${type}>`,
      comment: `${description}. Write: ${examples[needs]}`,
    };
  });
  addExport(file, name, `${prefix}Code`, typed);
}

/** Exports an object whose entries have their types, but no values yet. */
function addExport(
  file: SourceFile,
  name: string,
  typeName: string,
  entries: readonly { readonly name: string; readonly type: string; readonly comment: string }[],
): void {
  const properties = entries.map((entry): OptionalKind<PropertySignatureStructure> => ({
    name: keyText(entry.name),
    type: entry.type,
    isReadonly: true,
    hasQuestionToken: true,
  }));
  file.addInterface({ name: typeName, properties });
  const members = entries.flatMap((entry) => [comment(entry.comment), property(entry.name, 'undefined')]);
  // The export must have the archetype's name, which may be a reserved word.
  const local = identifierFor(name);
  addConstant(file, { name: local, type: typeName, initializer: objectOf(members) }, local === name);
  if (local !== name) file.addExportDeclaration({ namedExports: [{ name: local, alias: keyText(name) }] });
}

function objectOf(members: readonly Member[]): WriterFunction {
  return (writer) =>
    writer.inlineBlock(() => {
      for (const member of members) member(writer.newLineIfLastNot());
    });
}

function property(name: string, value: string | WriterFunction): Member {
  return (writer: CodeBlockWriter) => {
    writer.write(`${propertyText(name)}: `);
    if (typeof value === 'string') writer.write(value);
    else value(writer);
    writer.write(',');
  };
}

/** A nested object, unless it would be empty. */
function section(name: string, members: readonly Member[]): readonly Member[] {
  return members.length === 0 ? [] : [property(name, objectOf(members))];
}

function setting({ name, code, isMissing }: OutlinedSetting): Member {
  return isMissing === true ? comment(`${propertyText(name)}: ${code},`) : property(name, code);
}

function comment(text: string): Member {
  return (writer) => writer.write(`// ${text}`);
}

/** Includes an export of the user's module. */
function spread(name: string): Member {
  const access = keyText(name) === name ? `.${name}` : `[${quote(name)}]`;
  return (writer) => writer.write(`...code${access},`);
}
