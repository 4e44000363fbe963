/** What a check takes from the settings of `run`. It is plain data, so threads, saved searches and browsers can carry it. */
import type { Claim, ListedNode } from '../../compiler/internals.ts';

/** A name in the settings. */
export interface SettingsName {
  readonly name: string;
  /** Its line, such as `till.yaml:3`. */
  readonly place: string;
}

/** An entry of `params`, under an archetype or a node. */
export interface ParameterSetting extends SettingsName, ResourceSettings {
  readonly section: 'archetypes' | 'nodes';
  readonly owner: string;
}

/** The options of a resource that matter to a check. */
export interface ResourceSettings {
  readonly capacities: readonly Capacity[];
  /** The option `name`. */
  readonly storedName?: string;
  /** The option `directory` of a file system, relative to the folder of the settings, with `/` between its names. */
  readonly directory?: string;
  /** Its option `subfolders`. */
  readonly hasSubfolders?: boolean;
}

/** An option that limits a buffer, such as `receiveChanSize: 2`. */
export interface Capacity {
  readonly option: string;
  /** 0 if the file has anything but a positive whole number. */
  readonly most: number;
  readonly place: string;
}

/** A constant or a value parameter, as the program would have it. */
export interface RealValue {
  /** Such as `Batch` or `ABatch.size`. */
  readonly name: string;
  /** In TLA+, as `abbreviate` writes it. */
  readonly text: string;
  /** The same without a cut, for comparing it with the model's value. */
  readonly wholeText: string;
  /** The size of a set that has only strings and model values. Undefined for any other value. */
  readonly nameCount: number | undefined;
  /** The largest integer within the value, or the largest size of a set or function there. Huge for one that cannot be listed. */
  readonly largest: number;
  /** The same for each field, if the value is a record. */
  readonly largestByField: Readonly<Record<string, number>>;
}

/** How a constant or a value parameter of the settings differs from the model's. */
export interface ComparedValue extends SettingsName {
  /** A sentence with a remedy, if a part has a kind that the model lacks there. */
  readonly kindProblem: string | undefined;
  /** The string keys that only the model has. A table may well lack them, but not a record. */
  readonly absentFields: readonly string[];
  /** The strings that only the settings have. */
  readonly newStrings: readonly string[];
  /** True if one of those takes the place of a model value with another name. */
  readonly hasNewIds: boolean;
}

/** The outcome of a trial start of `run`. */
export interface Rehearsal {
  /** The message with which `run` would refuse the spec and the settings. Undefined if it would start. */
  readonly refusal: string | undefined;
  /** The ways in which the program that would start differs from the model, each with its remedy. */
  readonly departures: readonly string[];
  /** The warnings of `run` about values that may not be those of the model. A right program can have them too. */
  readonly warnings: readonly string[];
  /** Undefined after a refusal. */
  readonly comparedValues?: readonly ComparedValue[];
  /** The nodes that would start. Each lists its processes, by the names of their declarations. Undefined after a refusal. */
  readonly nodes?: readonly (readonly string[])[];
  /** The constants and the value parameters. The name of a parameter comes again if its processes differ. */
  readonly values?: readonly RealValue[];
  /** The names that the trial took from `--const`. */
  readonly constantsOfFlags: readonly string[];
  /** The configuration of the trial, unless `run` finds the same without `--config`. */
  readonly otherConfig?: string | undefined;
}

export interface ProgramSettings {
  readonly file: string;
  readonly nodes: readonly ListedNode[];
  /** Some node has an `address`, so the nodes may start separately. */
  readonly hasAddresses?: boolean;
  /** All that have settings. */
  readonly archetypes: readonly SettingsName[];
  /** The names of the durable archetypes. */
  readonly durable: readonly string[];
  /** The versions that they name, as in `durable: { version: 2 }`. */
  readonly versions: readonly { readonly version: number; readonly place: string }[];
  readonly claims: readonly (Claim & ResourceSettings)[];
  readonly parameters: readonly ParameterSetting[];
  readonly leaveOut: readonly SettingsName[];
  /** A check keeps its own values for these. */
  readonly constants: readonly SettingsName[];
  /** The program has the configuration's ids as model values, and not as strings. */
  readonly keepsModelValues?: boolean;
  /** The line that names the user's module. A check does not load that. */
  readonly modulePlace?: string | undefined;
  /** Only the command line tries whether `run` would start. */
  readonly rehearsal?: Rehearsal;
  /** The settings are those of a later release, so the spec may lack some of their names. */
  readonly isOfLaterSpec?: boolean;
}
