/** One program in a chain of deployments: the model of its spec, and what its host passes to it. */
import { hasInitialReads, specDigest } from '../../compiler/internals.ts';
import type { DurableStateOptions } from '../../runtime/kernel/index.ts';
import { toTlaString } from '../../runtime/tla/index.ts';
import type { ExecutableModel } from '../model/executable-model.ts';
import type { BuiltModel, ModelStep, State } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { asRow } from '../model/rows/index.ts';
import type { Deployment } from './options.ts';
import { Process } from './processes.ts';
import type { Sites } from './processes.ts';
import { storedCopiesOf } from './stored-copies.ts';
import type { StoredCopy } from './stored-copies.ts';
import type { HostParameter } from './stored-parameters.ts';

/** By process. Undefined if it has stored nothing. */
export type StoredSites = readonly (Sites | undefined)[];

export class Release {
  readonly model: ExecutableModel;
  readonly version: number;
  readonly migrate: DurableStateOptions['migrate'];
  /** True for the program whose deployment is checked. */
  readonly isNew: boolean;
  readonly processes: readonly Process[];
  readonly initial: readonly SlotValues[];
  readonly copies: readonly StoredCopy[];
  readonly hostParameters: readonly HostParameter[];
  /** The ids of the durable processes that are no instances. All releases of a chain share this set. */
  private readonly singleIds: ReadonlySet<string>;

  /** The model must have an initial state. */
  constructor(
    model: BuiltModel,
    { version, migrate, isNew }: Pick<Release, 'version' | 'migrate' | 'isNew'>,
    singleIds: ReadonlySet<string>,
  ) {
    const initial: SlotValues[] = [];
    model.initialStates((state) => initial.push(model.valuesOf(state)));
    this.model = model as ExecutableModel;
    this.version = version;
    this.migrate = migrate;
    this.isNew = isNew;
    this.processes = processesOf(model);
    this.initial = initial;
    this.singleIds = singleIds;
    this.copies = storedCopiesOf(this);
    this.hostParameters = this.processes
      .filter((process) => process.isDurable && !this.isInstance(process))
      .flatMap((process) => process.valueParameters.map((parameter) => ({ ...parameter, process })));
  }

  get name(): string {
    return this.model.lowered.source.name;
  }

  /** Changes with the archetypes and the definitions that they use, but not with comments, layout or properties. */
  get digest(): string {
    return specDigest(this.model.lowered.bound.spec);
  }

  /** The same program, with another model of its spec. */
  withModel(model: BuiltModel): Release {
    return new Release(model, this, this.singleIds);
  }

  /** The model's own fingerprint respects VIEW and SYMMETRY, but a trace needs the very state. */
  keyOf(state: State): string {
    const print = { low: 0, high: 0 };
    this.model.engine.rows.fingerprint(asRow(state), print);
    return `${print.low} ${print.high}`;
  }

  isInstance({ self }: Process): boolean {
    return !this.singleIds.has(toTlaString(self));
  }

  /** An instance is stored at its start, and so is an archetype whose initial values read a resource. Others wait for their first commit. */
  get firstSites(): StoredSites {
    return this.sitesAtStart((each) => this.isInstance(each) || hasInitialReads(each.declaration.body));
  }

  /** Only the start of an instance waits for the disk, so an early crash may leave nothing else. */
  get fewestSites(): StoredSites {
    return this.sitesAtStart((each) => this.isInstance(each));
  }

  private sitesAtStart(isStored: (process: Process) => boolean): StoredSites {
    return this.processes.map((each) => (each.isDurable && isStored(each) ? [] : undefined));
  }

  sitesAfter(sites: StoredSites, step: ModelStep, values: () => SlotValues): StoredSites {
    const process = this.processes[step.process];
    if (process?.isDurable !== true || step.fault !== undefined) return sites;
    return sites.with(step.process, process.sitesAfter(sites[step.process] ?? [], step, values()));
  }
}

export interface Chain {
  /** The oldest first. */
  readonly earlier: readonly Release[];
  /** The last of those. */
  readonly replaced: Release;
  readonly later: Release;
  /** False if `replaced.version` stands for an unknown one: it is then one less than the new version, but at least 1. */
  readonly isVersionKnown: boolean;
}

/** All models must have an initial state. */
export function chainOf(model: BuiltModel, deployment: Deployment): Chain {
  const { version = 1, migrate } = deployment;
  const single = [...(deployment.single ?? []), ...launchedIn(model)];
  const singleIds = new Set(
    [model, ...deployment.earlier.map((each) => each.model)]
      .flatMap(processesOf)
      .filter(({ declaration }) => single.includes(declaration.body.name))
      .map(({ self }) => toTlaString(self)),
  );
  const earlier = deployment.earlier.map(
    (each) =>
      new Release(
        each.model,
        { ...each, version: each.version ?? Math.max(1, version - 1), isNew: false },
        singleIds,
      ),
  );
  return {
    earlier,
    replaced: earlier.at(-1) as Release,
    later: new Release(model, { version, migrate, isNew: true }, singleIds),
    isVersionKnown: deployment.earlier.every((each) => each.version !== undefined),
  };
}

/** The durable archetypes that `run` starts. It starts each process by itself, never as one of `node.instances`. */
export function launchedIn({ lowered: { settings, restarts } }: BuiltModel): readonly string[] {
  return settings?.durable.filter((name) => restarts?.durable.includes(name) !== true) ?? [];
}

/** True unless the new version is known to differ from the one that it replaces. */
export function mayShareVersion({ replaced, later, isVersionKnown }: Chain): boolean {
  return !isVersionKnown || replaced.version === later.version;
}

function processesOf(model: BuiltModel): readonly Process[] {
  return model.processes.map((_, number) => new Process(model as ExecutableModel, number));
}
