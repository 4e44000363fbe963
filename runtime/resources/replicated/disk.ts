/** The stored state of a replica, and the checks that it is this replica's, and its latest. */
import type { Attempt, CommitScope, DurableStore, Environment } from '../../kernel/index.ts';
import { StoredStateError } from '../../kernel/index.ts';
import { withConstants } from '../../kernel/setup/typed-bindings.ts';
import { blank, model, mpcalModule } from '../../protocols/replication.ts';
import type { Schema } from '../../schema/index.ts';
import { applyFunction, elements, fieldOf, inDomain, mergeFunctions, sameValue } from '../../tla/index.ts';
import { singletonFunction, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { escapedName, keyPrefixes } from '../durable/durable-record.ts';
import { incarnationOf } from '../durable/identified-storage.ts';
import { newPersistentValue } from '../durable/persistent-value.ts';
import type { PersistentValue } from '../durable/persistent-value.ts';
import { ResourceError } from '../errors.ts';
import { newLocalSharedVariable } from '../variables/local-shared-variable.ts';
import type { LocalSharedVariable } from '../variables/local-shared-variable.ts';

export interface DiskSettings {
  readonly name: string;
  readonly self: Value;
  /** A set that has `self`. */
  readonly replicas: Value;
  readonly initial: Value;
  readonly schema: Schema<unknown>;
  readonly store: DurableStore | undefined;
  readonly scheduler: { readonly environment: Environment };
  readonly trustCopy: boolean;
}

/** The value in a state of the spec. */
export function valueIn(state: Value): Value {
  return fieldOf(fieldOf(state, 'entry'), 'value');
}

/** The value of a state, and that of its vote. */
export function valuesIn(state: Value): readonly Value[] {
  const vote = fieldOf(state, 'vote');
  return inDomain('entry', vote) ? [valueIn(state), valueIn(vote)] : [valueIn(state)];
}

export function problemWithValues(state: Value, schema: Schema<unknown>): Error | undefined {
  const [value, proposed] = valuesIn(state);
  return (
    schema.problemWith(value as Value, 'the variable') ??
    (proposed === undefined ? undefined : schema.problemWith(proposed, 'a write to the variable'))
  );
}

/** The stored state of a replica, or a blank one with a new life. Rejects with a StoredStateError if it does not fit. */
export async function openDisk(settings: DiskSettings): Promise<LocalSharedVariable> {
  const { name, self, replicas, initial, schema, store, scheduler } = settings;
  const life = newLife(self, elements(replicas), scheduler.environment);
  const state = blank(withConstants(mpcalModule, { Replicas: replicas }), life, initial);
  if (store === undefined) return newLocalSharedVariable(state);
  const key = `replica ${toTlaString(self)} of ${name}`;
  const disk = await newPersistentValue(key, store, state);
  try {
    const problem =
      model({ Replicas: replicas }).schemas.State.problemWith(disk.value, 'its state') ??
      problemWithValues(disk.value, schema);
    if (problem !== undefined)
      throw new StoredStateError(
        `The replicated variable ${name} was stored with other replicas or another type:`,
        [problem.message],
        'Nothing was changed. Open it with the options that stored it, or give the new variable another name.',
      );
    const incarnation = incarnationOf(store.storage);
    if (incarnation === undefined) return disk;
    const home = await newPersistentValue(`incarnation of ${key}`, store, '');
    const isCopy = home.wasOnDisk && home.value !== incarnation;
    const next = lifeAfterOpening(settings, disk, isCopy ? life : undefined, home.wasOnDisk);
    // One batch takes both, so a copy is never taken for the original.
    assign(disk, mergeFunctions(singletonFunction('life', next), disk.value), store);
    assign(home, incarnation, store);
    await home.close();
    return disk;
  } catch (error) {
    await disk.close();
    throw error;
  }
}

/** Rejects if the storage has the variable, but only under another id. The replica would begin again from `initial`. */
export async function requireOwnDisk({ storage }: DurableStore, name: string, self: Value): Promise<void> {
  const start = keyPrefixes.value + escapedName('replica ');
  const end = `${escapedName(` of ${name}`)}:`;
  const keys = (await storage.keys?.(start)) ?? (await storage.entries(start)).map(([key]) => key);
  const ids = keys
    .filter((key) => key.endsWith(end))
    .map((key) => key.slice(start.length, -end.length))
    .map((id) => id.replace(/%(.{4})/gu, (_, code: string) => String.fromCharCode(parseInt(code, 16))))
    // The name of another variable may end in this one.
    .filter((id) => id.endsWith('"') || !id.includes(' of '));
  if (ids.length > 0 && !ids.includes(toTlaString(self)))
    throw new ResourceError(
      'STORAGE_IDENTITY_MISMATCH',
      `the directory holds replica ${ids.join(', ')} of ${name}, but this is replica ${toTlaString(self)}. Give each node its own directory, and an id that does not change.`,
    );
}

/**
 * A copy may lack later votes, so it goes on under a new life, which counts only once the others have admitted it.
 * @param fresh The new life, if the storage is a copy that has not been opened before.
 * @param canTell False if the data do not say on which storage they were written.
 */
function lifeAfterOpening(
  settings: DiskSettings,
  disk: PersistentValue,
  fresh: number | undefined,
  canTell: boolean,
): Value {
  const { name, self, replicas, store, scheduler, trustCopy } = settings;
  const stored = fieldOf(disk.value, 'life');
  const isFromCopy = disk.wasOnDisk && Object(store?.storage).origin === 'copy';
  if (trustCopy && (isFromCopy || fresh !== undefined)) {
    const admitted = fieldOf(applyFunction(fieldOf(fieldOf(disk.value, 'entry'), 'members'), self), 'life');
    return admitted === 0 || fresh !== undefined ? stored : admitted;
  }
  const warn = (outcome: string): void =>
    scheduler.environment.warn?.(
      new ResourceError(
        'REPLICA_COPIED',
        `replica ${toTlaString(self)} of ${name} has a copied directory. ${outcome}`,
      ),
    );
  if (fresh !== undefined && elements(replicas).length > 1) {
    warn(
      'It counts again once a majority has admitted it. If it was only moved and has missed nothing, set trustCopy.',
    );
    return fresh;
  }
  if (fresh !== undefined) warn('Writes after the copy was made are lost.');
  else if (isFromCopy && !canTell)
    warn(
      'An earlier version wrote it, so it counts. If the original has run since, start with an empty directory.',
    );
  return stored;
}

/** The remainder keeps the lives of different replicas apart, even if they draw the same numbers. */
function newLife(self: Value, ids: readonly Value[], environment: Environment): number {
  const position = ids.findIndex((id) => sameValue(id, self));
  return Math.floor(environment.random() * 2 ** 40) * ids.length + position + 1;
}

/** Commits outside any section. Whatever the replica sends later waits for this change. */
function assign(variable: PersistentValue, value: Value, store: DurableStore): void {
  const attempt: Attempt = { self: false, touch: () => undefined };
  const scope: CommitScope = {
    durable: (participant) => store.markDirty(participant),
    release: (effect) => store.release(effect),
    dependsOnStores: store.alone,
  };
  variable.write(attempt, value);
  variable.preCommit(attempt);
  variable.commit(scope);
}
