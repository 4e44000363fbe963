/** Works out what `node.start` gets for one process, and words its refusals for the settings. */
import { join, resolve } from 'node:path';
import { bindableModelOf, claimFor, isMailbox, modelTraits } from '../../../catalogue/resource-models.ts';
import { millisecondsIn } from '../../amounts.ts';
import type { ArchetypeInterface, CompiledMapping } from '../../kernel/archetype.ts';
import type { DurableStateOptions } from '../../kernel/index.ts';
import { startOf } from '../../node/binding/binder.ts';
import { makers } from '../../node/binding/makers.ts';
import { elementsOf, isResource, planOf } from '../../node/binding/plan.ts';
import type { Plan, Refusal as Lack } from '../../node/binding/plan.ts';
import { newPlaceholder } from '../../resources/index.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import { isSet, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { nameOf } from '../json.ts';
import type { JsonReader } from '../json.ts';
import { at, Refusal } from '../refusal.ts';
import type { ResourceMaker } from '../types.ts';
import type { Constants } from './constants.ts';
import { folderNameOf } from './data-folder.ts';
import type { ClaimWithOptions } from './description.ts';
import { durabilityOf } from './migration.ts';
import { constantRemedy } from './placement.ts';
import type { Placed } from './placement.ts';
import type { Problems } from './problems.ts';
import type { Setting, Settings } from './settings.ts';

export interface Reference {
  readonly name: string;
  readonly mapping: CompiledMapping;
  /** Undefined if the user supplies the resource. */
  readonly plan: Plan | undefined;
  readonly given: unknown;
  /** The mailboxes that the process reads, or the elements that it uses. Undefined if it may use any. */
  readonly elements: readonly Value[] | undefined;
  /** Its kind of line, if it is connected to the standard streams. */
  readonly stream: 'call' | 'input' | 'output' | undefined;
}

export interface BoundProcess extends Placed {
  readonly iface: ArchetypeInterface;
  readonly values: Readonly<Record<string, Value>>;
  readonly references: readonly Reference[];
  readonly durable: DurableStateOptions | false;
}

export interface Planning {
  readonly settings: Settings;
  readonly constants: Constants;
  readonly reader: JsonReader;
  readonly claims: readonly ClaimWithOptions[];
  readonly problems: Problems;
}

export const defaultMilliseconds = 500;

/** Stands for a function that only the running node has. */
export const fromLauncher = (): undefined => undefined;

export function isMaker(given: unknown): given is ResourceMaker {
  return isPlainObject(given) && typeof given['create'] === 'function';
}

export function hasDuration(mapping: CompiledMapping): boolean {
  const model = bindableModelOf(mapping);
  return model !== undefined && makers[model].main?.[0] === 'milliseconds';
}

export function bindProcess(
  placed: Placed,
  mailboxes: readonly Value[] | undefined,
  planning: Planning,
): BoundProcess {
  const { self, archetype, declaration, node } = placed;
  const { settings, constants, reader, problems } = planning;
  const settingOf = (name: string): Setting | undefined =>
    settings.get('nodes', node, 'params', name) ??
    settings.get('archetypes', archetype.name, 'params', name) ??
    claimedOptions(placed, name, planning);
  const bare = at(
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
        const isListedSet =
          schema === undefined && Array.isArray(given.value) && isSet(argument?.(iface) ?? false);
        return reader.setting(isListedSet ? new Set(given.value as unknown[]) : given.value, what, schema);
      }
      const value = given?.value ?? argument?.(iface);
      if (value === undefined) throw new TypeError(`a program cannot compute the argument for ${what}`);
      return schema?.toValue(value, what) ?? toValue(value as Plain, what);
    };
    values[name] = at(given?.place ?? declaration.place, compute, given ? '' : `Set ${keyOf(placed, name)}.`);
  }
  const mappings = Object.entries(declaration.mappings);
  const params = Object.fromEntries(
    mappings.map(([name, mapping]) => [
      name,
      optionsOf(
        mapping,
        settingOf(name),
        claimedOptions(placed, name, planning),
        mailboxes,
        ownFolderOf(placed, name, mapping),
      ),
    ]),
  );
  const start = { ...bare, params: { ...values, ...params } };
  const { plans, refusals } = planOf(start);
  for (const lack of refusals) report(placed, lack, settingOf(lack.parameter), problems);
  const references = mappings.flatMap(([name, mapping]): Reference[] => {
    if (refusals.some(({ parameter }) => parameter === name)) return [];
    const plan = plans.find(({ parameter }) => parameter === name);
    const elements = isMailbox(plan?.model)
      ? plan?.ids
      : at(mapping.place, () => elementsOf(start, mapping), constantRemedy);
    return [{ name, mapping, plan, given: settingOf(name)?.value, elements, stream: plan && streamOf(plan) }];
  });
  const durable = durabilityOf(archetype.name, settings);
  return { ...placed, iface, values, references, durable };
}

/** The options of the claim for a parameter, if it has any. Throws a Refusal if the module was compiled without that claim. */
function claimedOptions(
  { archetype, declaration }: Placed,
  parameter: string,
  { settings, claims }: Planning,
): Setting | undefined {
  const mapping = declaration.mappings[parameter];
  if (mapping === undefined) return undefined;
  const claim = claimFor(claims, `${archetype.name}.${parameter}`, mapping);
  if (claim === undefined) return undefined;
  if (mapping.claim === undefined || mapping.macro !== claim.model)
    throw new Refusal(
      `${claim.place}: the module was compiled without this claim for ${claim.subject}. Pass the same --settings to mpcal-ts compile.`,
    );
  if (claim.model === 'FileSystem') requireOneVariable(claim, archetype, claims);
  if (Object.keys(claim.options).length === 0) return undefined;
  return { ...(settings.get('macros', claim.subject) as Setting), value: claim.options };
}

/** Throws a Refusal if two global variables would have their files in the directory of one claim. */
function requireOneVariable(
  claim: ClaimWithOptions,
  { module }: Placed['archetype'],
  claims: readonly ClaimWithOptions[],
): void {
  const variables = (module.system?.().processes ?? []).flatMap(({ archetype, mappings }) =>
    Object.entries(mappings).flatMap(([name, mapping]) =>
      claimFor(claims, `${archetype}.${name}`, mapping) === claim ? (mapping.variable ?? []) : [],
    ),
  );
  const [first, second] = new Set(variables);
  if (second !== undefined)
    throw new Refusal(
      `${claim.place}: ${first} and ${second} would have their files in one directory. Claim each variable with a directory of its own.`,
    );
}

/**
 * The folder of a process inside the directory of a claimed file system. In the model, each process has its own files
 * unless the argument is a global variable.
 */
function ownFolderOf(
  { archetype, self }: Placed,
  parameter: string,
  { claim, variable }: CompiledMapping,
): string {
  if (claim === undefined || variable !== undefined) return '';
  return join(`${archetype.name}.${parameter}`, folderNameOf(nameOf(self)));
}

function streamOf({ model, options }: Plan): Reference['stream'] {
  if (model === 'Endpoint') return 'call';
  if (model === 'InputChannel' && options['inputs'] === undefined) return 'input';
  return options['consumer'] === fromLauncher ? 'output' : undefined;
}

/**
 * sharing.ts proves the `onOneNode` that this claims.
 * @param ofClaim Its options apply unless `setting` has them too.
 */
function optionsOf(
  mapping: CompiledMapping,
  setting: Setting | undefined,
  ofClaim: Setting | undefined,
  mailboxes: readonly Value[] | undefined,
  ownFolder: string,
): unknown {
  const model = bindableModelOf(mapping);
  const given = setting?.value ?? {};
  if (isMaker(given)) return newPlaceholder('planned');
  if (model === undefined || isResource(given)) return given;
  const [main] = makers[model].main ?? [];
  if (!isPlainObject(given) && main === undefined) return given;
  const own = isPlainObject(given) ? given : { [main as string]: given };
  const options = {
    ...withUnits((ofClaim?.value ?? {}) as Options, ofClaim, ownFolder),
    ...withUnits(own, setting, ownFolder),
  };
  if (main === 'milliseconds') options[main] ??= defaultMilliseconds;
  if (main === 'consumer' || main === 'monitors') options[main] ??= fromLauncher;
  // Equal election timers would split the vote again and again.
  if (model === 'ElectionTimer') options['offsetMilliseconds'] ??= options['milliseconds'];
  if (isMailbox(model) && mapping.elements === undefined) options['local'] ??= mailboxes;
  return { ...options, ...(mapping.isShared === true && { onOneNode: true }) };
}

type Options = Record<string, unknown>;

/** Reads the durations among the options of a setting, and resolves its directory. */
function withUnits(given: Readonly<Options>, setting: Setting | undefined, ownFolder: string): Options {
  const options = { ...given };
  for (const [name, value] of Object.entries(options)) {
    if (typeof value !== 'string') continue;
    if (/milliseconds$/i.test(name)) options[name] = durationOf(value, setting?.place ?? '');
    if (name === 'directory' && value !== '')
      options[name] = resolve(setting?.folder ?? '', value, ownFolder);
  }
  return options;
}

export function durationOf(text: string, place: string, exitCode?: number): number {
  const milliseconds = millisecondsIn(text.replaceAll(' ', '').replace('min', 'm'));
  if (!Number.isNaN(milliseconds)) return milliseconds;
  throw new Refusal(`${place}: "${text}" is no duration. Write one such as 200ms, 5s or 10min.`, exitCode);
}

function keyOf({ archetype }: Placed, parameter: string): string {
  return `archetypes.${archetype.name}.params.${parameter} in the file of --settings`;
}

function report(
  placed: Placed,
  { parameter, mapping, lack, cause, remedy }: Lack,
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
  if (given !== undefined) return add(remedy, given.place);
  if (mapping?.macro === 'Task') return needCode('async (input) => result');
  if (isMailbox(mapping?.macro))
    return add(`List them as nodes.${placed.node}.mailboxes in the file of --settings.`);
  add(`${remedy.replace(/\.$/, '')} as ${keyOf(placed, parameter)}.`);
}

function claimAdvice(mapping: CompiledMapping | undefined): string {
  if (mapping?.claim !== undefined)
    return 'Claim another built-in macro for it. Persistent, for example, takes any indices.';
  if (mapping?.isOwnMacro !== true) return '';
  const { macro = '' } = mapping;
  const advice = 'If a built-in resource behaves like it, name that in the file of --settings';
  if (Object.hasOwn(modelTraits, macro)) return `${advice}, as in macros: { ${macro}: ${macro} }.`;
  return `${advice}: macros: { ${macro}: NAME }, where NAME is such as TcpMailbox, Persistent, InputChannel or Timer.`;
}
