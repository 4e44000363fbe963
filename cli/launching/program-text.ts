/** Writes the program of `compile --program`. */
import type { CompiledMapping } from '../../runtime/kernel/archetype.ts';
import { linkedArchetypes, withConstants } from '../../runtime/kernel/typed-bindings.ts';
import { archetypesIn } from '../../runtime/launch/planning/deployment.ts';
import { defaultMilliseconds, hasDuration } from '../../runtime/launch/planning/parameters.ts';
import { isPlainObject } from '../../runtime/tla/host/plain.ts';
import { fromValue, ModelValue, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';

export function programText(
  spec: string,
  exported: object,
  specifier: string,
  constants: Readonly<Record<string, Value>>,
): string {
  const [{ module, schemas }] = archetypesIn(exported, spec);
  // This throws if a constant does not fit its annotation.
  withConstants(module, constants, schemas, 'the program');
  const { processes = [], environment = [] } = module.system?.() ?? {};
  const used = Object.entries(exported).flatMap(([factory, value]) => {
    const name = linkedArchetypes.get(value as object)?.name ?? '';
    const declarations = processes.filter(({ archetype }) => archetype === name);
    return declarations.length === 0 ? [] : [{ factory, name, declarations }];
  });
  const imports = new Set<string>();
  const constantLines = [
    ...module.constantNames.map((name) => {
      const value = constants[name];
      return value === undefined
        ? `// ${key(name)}: yourValue,`
        : `${key(name)}: ${literal(fromValue(value), imports)},`;
    }),
    ...module.constantOperatorNames.map((name) => `// ${key(name)}: (...args) => result,`),
  ];
  const archetypeLines = used.flatMap(({ name, declarations }) => {
    const params = Object.keys(declarations[0]?.mappings ?? {}).flatMap((parameter) =>
      parameterLine(
        key(parameter),
        declarations.map(({ mappings }) => mappings[parameter] as CompiledMapping),
      ),
    );
    return block(key(name), ['durable: false,', ...block('params', params)]);
  });
  const settings = [
    ...block('constants', constantLines),
    ...block('archetypes', archetypeLines),
    ...(environment.length === 0
      ? []
      : [
          `// leaveOut: ${literal(
            environment.map(({ name }) => name),
            imports,
          )},`,
        ]),
  ];
  return [
    `// Runs the processes of ${module.name}. This file is yours: mpcal-ts never overwrites it.`,
    '// Inputs, calls and outputs are lines of JSON. Pass --help for the flags.',
    "import { launch } from 'mpcal-ts/launch';",
    ...(imports.size === 0 ? [] : [`import { ${[...imports].sort().join(', ')} } from 'mpcal-ts/runtime';`]),
    `import { ${used.map(({ factory }) => factory).join(', ')} } from ${quoted(specifier)};`,
    '',
    `const factories = { ${used.map(({ name, factory }) => `${key(name)}: ${factory}`).join(', ')} };`,
    '',
    'launch(factories, {',
    ...settings.map((line) => `  ${line}`),
    '});',
    '',
  ].join('\n');
}

/** What only the user can write is a comment, so the program refuses to start without it. */
function parameterLine(name: string, mappings: readonly CompiledMapping[]): string | [] {
  const { macro, isOwnMacro, obstacle, place } = mappings[0] as CompiledMapping;
  const needed = (code: string): string => `// ${name}: ${code}, // Required for ${place}.`;
  if (isOwnMacro === true || obstacle !== undefined || macro === 'Nested' || macro === 'Statements')
    return needed('{ create: ({ node, self }) => yourResource }');
  if (macro === 'Task') return needed('async (input) => result');
  if (macro === 'FileSystem') return needed("'your/directory'");
  if (!mappings.every((one) => hasDuration(one) && one.macro === macro && one.obstacle === undefined))
    return [];
  return `${name}: { milliseconds: ${defaultMilliseconds}${mappings.some(({ isShared }) => isShared) ? ', onOneNode: true' : ''} },`;
}

function block(name: string, lines: readonly string[]): readonly string[] {
  if (lines.length === 0) return [];
  const flat = `${name}: { ${lines.join(' ').slice(0, -1)} },`;
  return flat.length < 90 && !flat.includes('//')
    ? [flat]
    : [`${name}: {`, ...lines.map((line) => `  ${line}`), '},'];
}

function quoted(text: string): string {
  return /^[\w ./:-]*$/.test(text) ? `'${text}'` : JSON.stringify(text);
}

function key(name: string): string {
  return /^[A-Za-z]\w*$/.test(name) ? name : `[${quoted(name)}]`;
}

/** Adds the names that it uses to `imports`. */
function literal(data: unknown, imports: Set<string>): string {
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
    if (!isSimple) imports.add('type Plain');
    return `new ${data instanceof Map ? 'Map<Plain, Plain>' : isSimple ? 'Set' : 'Set<Plain>'}(${inner([...data])})`;
  }
  const reader = data instanceof ModelValue ? 'modelValue' : 'parseTlaValue';
  imports.add(reader);
  return `${reader}(${quoted(toTlaString(data as Value))})`;
}
