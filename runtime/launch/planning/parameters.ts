/**
 * A host program passes each parameter of a process to `node.start`. A user of `run` passes none, so this file works
 * them out. A value parameter comes from the settings, or else from the `instance` line. A `ref` parameter gets the
 * built-in resource of its mapping macro, unless the user's module supplies one:
 *
 *     process (P = 1) == instance A(NewTimer, <<>>, 1) mapping @1 via Timer mapping @2 via OutputChannel;
 *
 * gives a timer of 500 ms, an output channel that prints to stdout, and the value 1.
 *
 * The decision itself is that of node/binding/plan.ts, which hosts use too. It creates nothing. Its refusals speak to
 * the author of a host program, so we reword them in terms of the settings.
 */
import { isMailbox, modelTraits } from '../../../catalogue/resource-models.ts';
import type { ArchetypeInterface, CompiledMapping } from '../../kernel/archetype.ts';
import type { DurableStateOptions } from '../../kernel/index.ts';
import { startOf } from '../../node/binding/binder.ts';
import { elementsOf, planOf } from '../../node/binding/plan.ts';
import type { Plan, Refusal as BindingRefusal } from '../../node/binding/plan.ts';
import { isSet, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import type { JsonReader } from '../json-reader.ts';
import { orRefuse } from '../refusal.ts';
import type { Constants } from './constants.ts';
import type { ClaimWithOptions } from './description.ts';
import { needsSubfolders, subfolderOf } from './file-systems.ts';
import { durabilityOf } from './migration.ts';
import { constantRemedy } from './placement.ts';
import type { PlacedProcess } from './placement.ts';
import type { Problems } from './problems.ts';
import { claimedOptions, filledInByNode, optionsOf, subfoldersOption } from './resource-options.ts';
import type { Setting, Settings } from './settings.ts';

/** A `ref` parameter of one process. */
export interface Reference {
  readonly name: string;
  readonly mapping: CompiledMapping;
  /** Undefined if the user supplies the resource. */
  readonly plan: Plan | undefined;
  /** Its entry in the settings or the module: options, a resource, a `ResourceMaker`, or undefined. */
  readonly given: unknown;
  /** The mailboxes that the process reads, or the elements that it uses. Undefined if it may use any. */
  readonly elements: readonly Value[] | undefined;
  /** Its kind of line, if it is connected to the standard streams. */
  readonly stream: 'call' | 'input' | 'output' | undefined;
  /** True for a file system whose `directory` ends with the folder that the option `subfolders` has added. */
  readonly isInSubfolder: boolean;
}

export interface BoundProcess extends PlacedProcess {
  /** It has `self` and the constants, and serves to evaluate the module's types and arguments. */
  readonly iface: ArchetypeInterface;
  /** The value parameters, by name. */
  readonly values: Readonly<Record<string, Value>>;
  readonly references: readonly Reference[];
  readonly durable: DurableStateOptions | false;
}

/** The context that all stages of planning share. */
export interface PlanningContext {
  readonly settings: Settings;
  readonly constants: Constants;
  readonly reader: JsonReader;
  readonly claims: readonly ClaimWithOptions[];
  readonly problems: Problems;
}

/**
 * Binds one process on its node. A parameter that cannot be bound is added to `planning.problems`, and left out of the
 * references. Other mistakes throw a Refusal.
 * @param mailboxes The ids that the settings list for the node, if any.
 */
export function bindProcess(
  placed: PlacedProcess,
  mailboxes: readonly Value[] | undefined,
  planning: PlanningContext,
): BoundProcess {
  const { self, archetype, declaration, node } = placed;
  const { settings, constants, reader, problems } = planning;
  const settingOf = (name: string): Setting | undefined =>
    settings.get('nodes', node, 'params', name) ??
    settings.get('archetypes', archetype.name, 'params', name) ??
    claimedOptions(placed, name, planning);
  // The start without parameters. It assumes a store, since the node gets a directory if any resource needs one.
  const bare = orRefuse(
    declaration.place,
    () => startOf(archetype, 'start', { self, constants }, true),
    constantRemedy,
  );
  const { iface } = bare;
  const values: Record<string, Value> = {};
  for (const [name, { value: argument }] of Object.entries(declaration.values)) {
    const given = settingOf(name);
    const what = `${archetype.name}.${name}`;
    const schema = archetype.schemas?.(iface)[what];
    const compute = (): Value => {
      if (given?.folder !== undefined) {
        // The value comes from YAML, which has no sets. Without a type, a list is a set if the spec's argument is one.
        const isListedSet =
          schema === undefined && Array.isArray(given.value) && isSet(argument?.(iface) ?? false);
        return reader.setting(isListedSet ? new Set(given.value as unknown[]) : given.value, what, schema);
      }
      const value = given?.value ?? argument?.(iface);
      if (value === undefined) throw new TypeError(`a program cannot compute the argument for ${what}`);
      return schema?.toValue(value, what) ?? toValue(value as Plain, what);
    };
    values[name] = orRefuse(
      given?.place ?? declaration.place,
      compute,
      given ? '' : `Set ${keyOf(placed, name)}.`,
    );
  }
  const mappings = Object.entries(declaration.mappings);
  const params: Record<string, unknown> = {};
  const inSubfolders = new Set<string>();
  for (const [name, mapping] of mappings) {
    const setting = settingOf(name);
    const ofClaim = claimedOptions(placed, name, planning);
    params[name] = optionsOf(mapping, setting, ofClaim, mailboxes, subfolderOf(placed, name));
    if (subfoldersOption(mapping, setting, ofClaim) === true) inSubfolders.add(name);
  }

  const start = { ...bare, params: { ...values, ...params } };
  const { plans, refusals } = planOf(start);
  for (const refusal of refusals)
    reportUnbound(placed, iface, refusal, settingOf(refusal.parameter), problems);
  const references = mappings.flatMap(([name, mapping]): Reference[] => {
    if (refusals.some(({ parameter }) => parameter === name)) return [];
    const plan = plans.find(({ parameter }) => parameter === name);
    const elements = isMailbox(plan?.model)
      ? plan?.ids
      : orRefuse(mapping.place, () => elementsOf(start, mapping), constantRemedy);
    const setting = settingOf(name);
    const isInSubfolder = plan?.model === 'FileSystem' && inSubfolders.has(name);
    const stream = plan && streamOf(plan);
    return [{ name, mapping, plan, given: setting?.value, elements, stream, isInSubfolder }];
  });
  const durable = durabilityOf(archetype.name, settings);
  return { ...placed, iface, values, references, durable };
}

/**
 * Endpoints are connected to the standard streams, and so are channels whose other end the user's module does not
 * supply.
 */
function streamOf({ model, options }: Plan): Reference['stream'] {
  if (model === 'Endpoint') return 'call';
  if (model === 'InputChannel' && options['inputs'] === undefined) return 'input';
  return options['consumer'] === filledInByNode ? 'output' : undefined;
}

function keyOf({ archetype }: PlacedProcess, parameter: string): string {
  return `archetypes.${archetype.name}.params.${parameter} in the file of --settings`;
}

/** Adds the problem of a parameter that cannot be bound, with a remedy in terms of the settings or the module. */
function reportUnbound(
  placed: PlacedProcess,
  iface: ArchetypeInterface,
  { parameter, mapping, lack, cause, remedy }: BindingRefusal,
  given: Setting | undefined,
  problems: Problems,
): void {
  const { name } = placed.archetype;
  const add = (advice: string, place = mapping?.place): void =>
    problems.add(`${place}: cannot bind ${name}.${parameter}: ${cause}.${advice && `\n  ${advice}`}`);
  const needCode = (code: string, advice = ''): void => {
    add(advice);
    problems.needEntry(name, parameter, code);
  };
  if (lack === 'resource')
    return needCode('{ create: ({ node, self }) => yourResource }', claimAdvice(mapping));
  if (lack === 'constant') return add(given === undefined ? constantRemedy : '', given?.place);
  // Only a file has a folder, and no file can hold a function.
  if (mapping?.macro === 'Task' && given?.folder !== undefined)
    return add(
      `This entry takes the place of the module's, and a file cannot hold the function. Remove it, and give the options in the module: export const ${name} = { ${parameter}: { work, ...options } }.`,
      given.place,
    );
  if (given !== undefined) return add(remedy, given.place);
  if (mapping?.macro === 'Task') return needCode('async (input) => result');
  if (isMailbox(mapping?.macro))
    return add(
      `List them as nodes.${placed.node}.mailboxes in the file of --settings. ` +
        `Processes that read the same mailbox need one node, as in nodes: { main: { processes: [${placed.declaration.name}], mailboxes: [ID] } }.`,
    );
  if (needsSubfolders(placed, parameter, iface))
    return add(
      `Pass { directory: PATH, subfolders: true } as ${keyOf(placed, parameter)}. Each file system of the model then gets its own folder.`,
    );
  add(`${remedy.replace(/\.$/, '')} as ${keyOf(placed, parameter)}.`);
}

/** A claim may spare the user from writing a resource. Empty if it cannot. */
function claimAdvice(mapping: CompiledMapping | undefined): string {
  if (mapping?.claim !== undefined)
    return 'Claim another built-in macro for it. Persistent, for example, takes any indices.';
  if (mapping?.isOwnMacro !== true) return '';
  const { macro = '' } = mapping;
  const advice = 'If a built-in resource behaves like it, name that in the file of --settings';
  if (Object.hasOwn(modelTraits, macro)) return `${advice}, as in macros: { ${macro}: ${macro} }.`;
  return `${advice}: macros: { ${macro}: NAME }, where NAME is such as TcpMailbox, Persistent, InputChannel or Timer.`;
}
