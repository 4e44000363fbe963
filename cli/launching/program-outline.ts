/** Works out what the files of `compile --program` must say about a compiled spec. */
import type { OutlinedEntry, OutlinedSetting, ProgramOutline } from '../../compiler/emit/index.ts';
import type { CompiledMapping, MPCalArchetype } from '../../runtime/kernel/archetype.ts';
import { linkedArchetypes, withConstants } from '../../runtime/kernel/setup/typed-bindings.ts';
import { archetypesIn } from '../../runtime/launch/planning/deployment.ts';
import { defaultMilliseconds, hasDuration } from '../../runtime/launch/planning/resource-options.ts';
import type { LaunchSettings } from '../../runtime/launch/types.ts';
import { isPlainObject } from '../../runtime/tla/host/plain.ts';
import { fromValue, ModelValue, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { modelValueNamesIn } from '../../runtime/tla/leaves.ts';

/** The names from `mpcal-ts/runtime` that the constants use. */
interface Imports {
  readonly values: Set<string>;
  readonly types: Set<string>;
}

type OwnSettings = Required<
  Pick<LaunchSettings, 'dataInProject' | 'needsSettings' | 'standIns' | 'standInRecords'>
>;

/** @param specifier That of the compiled module, whose exports are `exported`. */
export function programOutline(
  spec: string,
  exported: object,
  specifier: string,
  values: Readonly<Record<string, Value>>,
  { dataInProject, needsSettings, standIns, standInRecords }: OwnSettings,
): ProgramOutline {
  const [{ module, schemas }] = archetypesIn(exported, spec);
  // This throws if a constant does not fit its annotation.
  withConstants(module, values, schemas, 'the program');
  const { processes = [], environment = [] } = module.system?.() ?? {};
  const used = Object.entries(exported).flatMap(([factory, value]) => {
    const archetype = linkedArchetypes.get(value as object);
    const declarations = processes.filter((one) => one.archetype === archetype?.name);
    return archetype === undefined || declarations.length === 0 ? [] : [{ factory, archetype, declarations }];
  });
  const imports: Imports = { values: new Set(), types: new Set() };
  const constants = module.constantNames.map((name): OutlinedSetting => {
    const value = values[name];
    return value === undefined
      ? { name, code: 'yourValue', isMissing: true }
      : { name, code: literal(fromValue(value), imports) };
  });
  const operators = module.constantOperatorNames.flatMap((name) => {
    const user = used.find(({ archetype }) => needsOperator(archetype, name));
    return user === undefined ? [] : [{ name, factory: user.factory }];
  });
  const archetypes = used.map(({ factory, archetype, declarations }) => {
    const parameters = Object.keys(declarations[0]?.mappings ?? {}).map((name) => ({
      name,
      mappings: declarations.map(({ mappings }) => mappings[name] as CompiledMapping),
    }));
    return {
      name: archetype.name,
      factory,
      params: parameters.flatMap(({ name, mappings }) => settingFor(name, mappings) ?? []),
      entries: parameters.flatMap(({ name, mappings }) => entryFor(name, mappings) ?? []),
    };
  });
  const hasMarkers = Object.values(values).flatMap(modelValueNamesIn).length > 0;
  const ordinary = environment.map(({ name }) => name);
  return {
    spec: module.name,
    compiled: specifier,
    runtime: { values: [...imports.values].sort(), types: [...imports.types] },
    constants,
    operators,
    archetypes,
    settings: [
      { name: 'dataInProject', code: literal(dataInProject, imports) },
      ...(needsSettings ? [{ name: 'needsSettings', code: 'true' }] : []),
      ...(standIns.length === 0 ? [] : [{ name: 'standIns', code: literal(standIns, imports) }]),
      ...(standInRecords.length === 0
        ? []
        : [{ name: 'standInRecords', code: literal(standInRecords, imports) }]),
      ...(hasMarkers ? [{ name: 'refuseAmbiguousTexts', code: 'true' }] : []),
      ...(ordinary.length === 0
        ? []
        : [{ name: 'leaveOut', code: literal(ordinary, imports), isMissing: true }]),
    ],
  };
}

function needsOperator({ module, optionalConstantNames }: MPCalArchetype, name: string): boolean {
  const optional = optionalConstantNames ?? module.optionalConstantNames ?? [];
  return !optional.includes(name) && module.defaultOperators?.[name] === undefined;
}

/** Undefined if the parameter needs no code. `mappings` are those of all instances of the archetype. */
function entryFor(name: string, mappings: readonly CompiledMapping[]): OutlinedEntry | undefined {
  for (const mapping of mappings) {
    const { place, macro, uses } = mapping;
    if (uses === '') return undefined;
    const obstacle = obstacleOf(mapping);
    if (obstacle !== undefined) return { name, needs: 'resource', description: `${place}: ${obstacle}` };
    if (macro === 'Task') return { name, needs: 'task', description: `${place}: a task` };
  }
  return undefined;
}

/** The reason why a node cannot create the resource, if there is one. */
function obstacleOf({ macro, isOwnMacro, obstacle }: CompiledMapping): string | undefined {
  if (isOwnMacro === true) return `${macro} is a mapping macro of your own`;
  if (macro === 'Nested' || macro === 'Statements') return `a node cannot create a resource for ${macro}`;
  return obstacle;
}

/** Only the user knows a directory, so the program refuses to start without it. */
function settingFor(name: string, mappings: readonly CompiledMapping[]): OutlinedSetting | undefined {
  const { macro, uses } = mappings[0] as CompiledMapping;
  if (mappings.some((one) => one.macro !== macro || obstacleOf(one) !== undefined)) return undefined;
  // A setting here would replace the options of the claim.
  if (mappings.some(({ claim }) => claim !== undefined)) return undefined;
  if (macro === 'FileSystem' && uses !== '') return { name, code: "'your/directory'", isMissing: true };
  if (!mappings.every(hasDuration)) return undefined;
  const placement = mappings.some(({ isShared }) => isShared) ? ', onOneNode: true' : '';
  return { name, code: `{ milliseconds: ${defaultMilliseconds}${placement} }` };
}

function quoted(text: string): string {
  return /^[\w ./:-]*$/.test(text) ? `'${text}'` : JSON.stringify(text);
}

function key(name: string): string {
  return /^[A-Za-z]\w*$/.test(name) ? name : `[${quoted(name)}]`;
}

/** Adds the names that it uses to `imports`. */
function literal(data: unknown, imports: Imports): string {
  const inner = (part: unknown): string => literal(part, imports);
  if (typeof data !== 'object') return typeof data === 'string' ? quoted(data) : String(data);
  if (Array.isArray(data)) return `[${data.map(inner).join(', ')}]`;
  if (isPlainObject(data))
    return `{ ${Object.entries(data)
      .map(([name, part]) => `${key(name)}: ${inner(part)}`)
      .join(', ')} }`;
  if (data instanceof Set || data instanceof Map) {
    // tsc infers no common type for parts of different shapes.
    const isSimple = [...data].every((part) => typeof part !== 'object' || part instanceof ModelValue);
    if (!isSimple) imports.types.add('Plain');
    return `new ${data instanceof Map ? 'Map<Plain, Plain>' : isSimple ? 'Set' : 'Set<Plain>'}(${inner([...data])})`;
  }
  const reader = data instanceof ModelValue ? 'modelValue' : 'parseTlaValue';
  imports.values.add(reader);
  return `${reader}(${quoted(toTlaString(data as Value))})`;
}
