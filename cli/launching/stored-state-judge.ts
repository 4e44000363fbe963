/** Offers stored states to a compiled spec, as a node would on resuming. It runs no section and stores nothing. */
import type { ArchetypeInterface, CompiledMapping } from '../../runtime/kernel/archetype.ts';
import { boundValue, shortName } from '../../runtime/kernel/setup/binding.ts';
import { StateKeeper } from '../../runtime/kernel/durable-state/keeper.ts';
import type { StateHome } from '../../runtime/kernel/durable-state/keeper.ts';
import { digestOfTypes } from '../../runtime/kernel/durable-state/migration.ts';
import { pendingInputIn, refusalOfInput } from '../../runtime/kernel/durable-state/pending-input.ts';
import { storedStateOf } from '../../runtime/kernel/durable-state/stored-state.ts';
import { reasonOf } from '../../runtime/kernel/errors.ts';
import { Interruptible, Resource, StoredStateError } from '../../runtime/kernel/index.ts';
import type {
  DurableStateOptions,
  MPCalArchetype,
  StoredCall,
  StoredState,
} from '../../runtime/kernel/index.ts';
import { linkedArchetypes, withConstants } from '../../runtime/kernel/setup/typed-bindings.ts';
import { requireAmong } from '../../runtime/launch/refusal.ts';
import { asString, decodeValue, fieldOf, toValue } from '../../runtime/tla/index.ts';
import type { Plain, Value } from '../../runtime/tla/index.ts';
import { withMixedKinds } from '../../runtime/tla/stand-ins.ts';

export interface Verdict {
  readonly outcome: 'fit' | 'migrate' | 'fail';
  readonly reasons: readonly string[];
  /** A node would resume it, but warn of these. */
  readonly doubts?: readonly string[];
}

export interface Judge {
  /** Takes the encoded value of a `StoredState`. Never throws. */
  readonly verdictOn: (state: Uint8Array, isInstance: boolean) => Verdict;
  readonly hasMigrate: boolean;
}

export interface Candidate extends DurableStateOptions {
  readonly constants: object;
  /** Default: the spec's only one, or else the one that has stored each state. */
  readonly archetype: string | undefined;
}

/** Stands for a resource that is no task, or for a map whose elements are all alike. */
class StandIn extends Resource {
  private readonly element: Resource | undefined;

  constructor(element?: Resource) {
    super();
    this.element = element;
  }

  override index(): Resource | undefined {
    return this.element;
  }

  override innerResources(): Iterable<Resource> {
    return this.element === undefined ? [] : [this.element];
  }

  override commit(): void {}
  override abort(): void {}
}

class TaskStandIn extends Interruptible {
  override readonly isUnderWay = false;
  override interrupt(): void {}
  override commit(): void {}
  override abort(): void {}
}

/** The spec does not say how many indices it has. */
class AnyTaskStandIn extends TaskStandIn {
  override index(): Resource {
    return this;
  }

  override innerResources(): Iterable<Resource> {
    return [];
  }
}

function mappingOf({ name, module }: MPCalArchetype, parameter: string): CompiledMapping | undefined {
  return module.system?.().processes.find(({ archetype }) => archetype === name)?.mappings[parameter];
}

/** The host may bind a task to any parameter that the spec does not map to another of our resources. */
function standInFor(archetype: MPCalArchetype, parameter: string): Resource {
  const mapping = mappingOf(archetype, parameter);
  if (mapping === undefined) return new AnyTaskStandIn();
  if (mapping.isOwnMacro !== true && (mapping.macro ?? 'Task') !== 'Task') return new StandIn();
  return Array.from({ length: mapping.arity ?? 0 }).reduce<Resource>(
    (inner) => new StandIn(inner),
    new TaskStandIn(),
  );
}

/** A node tests the input with its task, and here the spec's annotation stands in for that. */
function judgeInput(
  archetype: MPCalArchetype,
  iface: ArchetypeInterface,
  calls: readonly StoredCall<Plain | Value>[],
): { readonly refusal?: string | undefined; readonly doubt?: string } {
  const pending = pendingInputIn(calls);
  if (pending === undefined) return {};
  const { task } = pending;
  const input = toValue(pending.input as Plain, 'input');
  try {
    return { refusal: refusalOfInput({ task, input }, mappingOf(archetype, task)?.writes?.(iface)) };
  } catch (error) {
    // The type reads a constant that nothing else here needs.
    return { doubt: `the input of its call of Retry for ${task} was not tested: ${reasonOf(error)}` };
  }
}

const instance: NonNullable<StateHome['instance']> = {
  name: '',
  storedTurns: undefined,
  noteTurns: () => undefined,
  onParked: () => undefined,
  onSetting: () => undefined,
  watching: (operators) => operators,
};

/** Throws if a constant or the archetype is wrong. */
export function judgeOf(exported: object, candidate: Candidate): Judge {
  const archetypes = Object.values(exported).flatMap((one) => linkedArchetypes.get(one as object) ?? []);
  const module = archetypes[0]?.module;
  if (module === undefined)
    throw new Error('the spec has no archetype. Name the spec that the program is compiled from.');
  const names = archetypes.map(({ name }) => name);
  const chosen = candidate.archetype ?? (names.length === 1 ? names[0] : undefined);
  if (chosen !== undefined) requireAmong(chosen, names, `archetype of ${module.name}`, '--archetype');
  for (const name of Object.keys(candidate.constants))
    requireAmong(
      name,
      [...module.constantNames, ...module.constantOperatorNames],
      `constant of ${module.name}`,
      '--module',
    );
  const resumers = new Map(archetypes.map((one) => [one.name, resumerOf(one, candidate)]));
  const verdictOn: Judge['verdictOn'] = (bytes, isInstance) => {
    try {
      const value = withMixedKinds(() => decodeValue(bytes));
      const name = chosen ?? asString(fieldOf(value, 'archetype'));
      const lacking = `it was stored by the archetype ${name}, which the spec lacks; see --name and --archetype`;
      return resumers.get(name)?.(value, isInstance) ?? { outcome: 'fail', reasons: [lacking] };
    } catch (error) {
      return { outcome: 'fail', reasons: [reasonOf(error)] };
    }
  };
  return { verdictOn, hasMigrate: candidate.migrate !== undefined };
}

function resumerOf(
  archetype: MPCalArchetype,
  { constants, version = 1, migrate }: Candidate,
): (value: Value, isInstance: boolean) => Verdict {
  const { name, module, schemas, requiredRefParams } = archetype;
  const scope = withConstants(module, constants, schemas, '--module or --const');
  // This throws for a missing constant, which is no fault of a stored state.
  digestOfTypes(module, scope.constants);
  const selfType = schemas?.(scope)[`${name}.self`];
  const refParams = new Map(requiredRefParams.map(shortName).map((one) => [one, standInFor(archetype, one)]));
  return (value, isInstance) => {
    let found = undefined as readonly string[] | undefined;
    let migrated = undefined as StoredState | undefined;
    const home: StateHome = {
      version,
      variable: Object.assign(new StandIn(), { value }),
      ...(isInstance && { instance }),
      ...(migrate && {
        migrate: (stored, differences) => (migrated = migrate(stored, (found = differences))),
      }),
    };
    const iface = { ...scope, self: boundValue(archetype, 'self', fieldOf(value, 'self'), selfType) };
    try {
      const keeper = new StateKeeper(home, archetype, iface, { refParams, frame: archetype.newFrame() });
      const { isMigrated, isOfOtherSpec } = keeper;
      const { calls } = migrated ?? storedStateOf(value, (data) => data);
      const { refusal, doubt } = judgeInput(archetype, iface, calls);
      if (refusal !== undefined)
        return { outcome: 'fail', reasons: [(isMigrated ? 'after migrate, ' : '') + refusal] };
      const doubts = [...keeper.doubts];
      if (doubt !== undefined) doubts.push(doubt);
      if (keeper.downgrade !== undefined) doubts.push(`${keeper.downgrade}; mpcal-ts run refuses it`);
      if (isOfOtherSpec)
        doubts.push(`another spec has stored it under the same version ${version}; raise version`);
      return { outcome: isMigrated ? 'migrate' : 'fit', reasons: found ?? [], doubts };
    } catch (error) {
      if (!(error instanceof StoredStateError)) throw error;
      if ('cause' in error) return { outcome: 'fail', reasons: [`migrate failed: ${reasonOf(error.cause)}`] };
      const when = found === undefined ? '' : 'after migrate, ';
      return { outcome: 'fail', reasons: error.differences.map((difference) => when + difference) };
    }
  };
}
