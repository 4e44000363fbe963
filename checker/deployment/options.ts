/** The description of a deployment: as a caller gives it, and with its specs compiled. */
import type { Source } from '../../compiler/internals.ts';
import type { DurableStateOptions } from '../../runtime/kernel/index.ts';
import type { BuiltModel } from '../model/index.ts';

/** The options that the host gave an earlier program. Give one of the two. */
export interface EarlierOptions {
  /** Its `version`. With neither field, the check tries the new version and the one below. */
  readonly fromVersion?: number | undefined;
  /** Its `version` and `migrate`, such as the module that exports them. The version defaults to 1. */
  readonly fromModule?: DurableStateOptions | undefined;
}

/** `version` and `migrate` are those that the host passes to the new program. */
export interface DeploymentOptions extends DurableStateOptions, EarlierOptions {
  /** The durable archetypes that do not run as instances. Their value parameters come from the new program. */
  readonly single?: readonly string[] | undefined;
}

export interface EarlierSpec {
  readonly model: BuiltModel;
  /** Undefined if the caller has not given it. The spec is then the only earlier one. */
  readonly version: number | undefined;
  readonly migrate: DurableStateOptions['migrate'];
}

export interface Deployment extends DurableStateOptions, Pick<DeploymentOptions, 'single'> {
  /** The oldest first. The last is the one that the new program replaces. */
  readonly earlier: readonly EarlierSpec[];
  /** The files of the earlier specs. */
  readonly sources: readonly Source[];
  /** The new spec's configuration file, if an earlier spec has none of its own and takes its constants from there. */
  readonly sharedConfig: string | undefined;
  /** The modules that an earlier spec has found in the same place as the new one. They may be new files. */
  readonly sharedModules: readonly string[];
  /** Builds the new spec as the start of a rollback. */
  departingModel(): BuiltModel | undefined;
  /** Builds the last earlier spec as the end of a rollback, with or without its invariants and properties. */
  returningModel(hasClaims: boolean): BuiltModel | undefined;
}
