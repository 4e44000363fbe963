/**
 * A YAML file cannot say all that the options of a resource need, and has shorthands of its own. This file turns the
 * settings of one `ref` parameter into the options that a host program would pass:
 *
 *     t: 2s               via Timer            { milliseconds: 2000 }
 *     (nothing)           via ElectionTimer    { milliseconds: 500, offsetMilliseconds: 500 }
 *     (nothing)           via OutputChannel    { consumer: filledInByNode }
 *
 * Addresses and the standard streams exist only once the node runs, so the options have a placeholder for them.
 */
import { join, resolve } from 'node:path';
import { hasSubfoldersByDefault } from '../../../catalogue/placement.ts';
import { bindableModelOf, claimFor, isMailbox } from '../../../catalogue/resource-models.ts';
import { millisecondsIn } from '../../amounts.ts';
import type { CompiledMapping } from '../../kernel/archetype.ts';
import { makers } from '../../node/binding/makers.ts';
import { isResource } from '../../node/binding/plan.ts';
import { newPlaceholder } from '../../resources/index.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import type { Value } from '../../tla/index.ts';
import { Refusal } from '../refusal.ts';
import type { ResourceMaker } from '../types.ts';
import type { ClaimWithOptions } from './description.ts';
import type { PlacedProcess } from './placement.ts';
import type { Setting, Settings } from './settings.ts';

/** The duration of a timer or an interval that the settings do not mention. */
export const defaultMilliseconds = 500;

/**
 * Stands for the option `consumer` or `monitors`. The running node recognises it by identity, and puts in its own
 * function.
 */
export const filledInByNode = (): undefined => undefined;

export function isMaker(given: unknown): given is ResourceMaker {
  return isPlainObject(given) && typeof given['create'] === 'function';
}

/** True for the timers and the interval channel. */
export function hasDuration(mapping: CompiledMapping): boolean {
  const model = bindableModelOf(mapping);
  return model !== undefined && makers[model].main?.[0] === 'milliseconds';
}

/**
 * The options of the claim for a parameter, if it has any. Throws a Refusal if the module was compiled without that
 * claim.
 */
export function claimedOptions(
  { archetype, declaration }: PlacedProcess,
  parameter: string,
  { settings, claims }: { readonly settings: Settings; readonly claims: readonly ClaimWithOptions[] },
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
  { module }: PlacedProcess['archetype'],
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
 * The entry of `params` with which a parameter is planned: its options, or the user's resource. Anything malformed is
 * passed on as it is, so that the binder refuses it.
 * @param ofClaim Its options apply unless `setting` has them too.
 * @param mailboxes The ids that the settings list for the node. They apply where the spec does not tell.
 * @param subfolder That of a file system. See file-systems.ts.
 */
export function optionsOf(
  mapping: CompiledMapping,
  setting: Setting | undefined,
  ofClaim: Setting | undefined,
  mailboxes: readonly Value[] | undefined,
  subfolder: string,
): unknown {
  const model = bindableModelOf(mapping);
  const given = setting?.value ?? {};
  // `create` runs only on the node. Until then, any resource tells the binder that the user supplies this one.
  if (isMaker(given)) return newPlaceholder('planned');
  if (model === undefined || isResource(given)) return given;
  // The main option may stand for the whole object, as `2s` does for `{ milliseconds: 2s }`.
  const [main] = makers[model].main ?? [];
  if (!isPlainObject(given) && main === undefined) return given;
  const own = isPlainObject(given) ? given : { [main as string]: given };
  const options = {
    ...withUnits((ofClaim?.value ?? {}) as Options, ofClaim),
    ...withUnits(own, setting),
  };
  if (model === 'FileSystem') {
    const { directory } = options;
    const subfolders = subfoldersOption(mapping, setting, ofClaim);
    if (typeof subfolders !== 'boolean')
      throw new Refusal(`${(setting ?? ofClaim)?.place}: subfolders needs true or false.`);
    // Only the launcher has this option.
    delete options['subfolders'];
    if (subfolders && typeof directory === 'string' && directory !== '')
      options['directory'] = join(directory, subfolder);
  }
  if (main === 'milliseconds') options[main] ??= defaultMilliseconds;
  if (main === 'consumer' || main === 'monitors') options[main] ??= filledInByNode;
  // Equal election timers would split the vote again and again.
  if (model === 'ElectionTimer') options['offsetMilliseconds'] ??= options['milliseconds'];
  if (isMailbox(model) && mapping.elements === undefined) options['local'] ??= mailboxes;
  // The binder wants our word that all users of a shared variable are on one node. sharing.ts checks that afterwards.
  if (mapping.isShared === true) options['onOneNode'] = true;
  return options;
}

/** The option `subfolders` of a file system, or its default. It may be malformed. */
export function subfoldersOption(
  mapping: CompiledMapping,
  setting: Setting | undefined,
  ofClaim: Setting | undefined,
): unknown {
  for (const options of [setting?.value, ofClaim?.value])
    if (isPlainObject(options) && options['subfolders'] !== undefined) return options['subfolders'];
  return hasSubfoldersByDefault(mapping);
}

type Options = Record<string, unknown>;

/** Reads the durations among the options of a setting, and resolves its directory. */
function withUnits(given: Readonly<Options>, setting: Setting | undefined): Options {
  const options = { ...given };
  for (const [name, value] of Object.entries(options)) {
    if (typeof value !== 'string') continue;
    if (/milliseconds$/i.test(name)) options[name] = durationOf(value, setting?.place ?? '');
    if (name === 'directory' && value !== '') options[name] = resolve(setting?.folder ?? '', value);
  }
  return options;
}

export function isDurationText(text: string): boolean {
  return !Number.isNaN(millisecondsOfSetting(text));
}

function millisecondsOfSetting(text: string): number {
  return millisecondsIn(text.replaceAll(' ', '').replace('min', 'm'));
}

/** The milliseconds in a text such as `5s`. Throws a Refusal. */
export function durationOf(text: string, place: string, exitCode?: number): number {
  const milliseconds = millisecondsOfSetting(text);
  if (!Number.isNaN(milliseconds)) return milliseconds;
  throw new Refusal(`${place}: "${text}" is no duration. Write one such as 200ms, 5s or 10min.`, exitCode);
}
