import { defineConstantOperator, defineConstantValue, settingsOf } from '../../kernel/config.ts';
import { ensureArchetypeRefParam, withDurability, withScheduler } from '../../kernel/config.ts';
import { MPCalContext } from '../../kernel/context.ts';
import type { DurableStore, Environment, Scheduler } from '../../kernel/index.ts';
import { StoredStateError } from '../../kernel/index.ts';
import { withConstants } from '../../kernel/typed-bindings.ts';
import type { Hub } from '../../net/index.ts';
import { AReplica, blank, model, mpcalModule } from '../../protocols/replication.ts';
import type { Schema } from '../../schema/index.ts';
import { elements, fieldOf, inDomain, sameValue, toTlaString } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { newInputChannel } from '../channels/input-channel.ts';
import { newPersistentValue } from '../durable/persistent-value.ts';
import { ResourceError } from '../errors.ts';
import { newRelaxedMailboxes } from '../mailboxes/mailboxes.ts';
import type { Mailboxes } from '../mailboxes/mailboxes.ts';
import { newLocalSharedVariable } from '../variables/local-shared-variable.ts';
import type { LocalSharedVariable } from '../variables/local-shared-variable.ts';
import { Backoff, Notices, Port } from './ports.ts';

export interface ReplicaSettings {
  readonly name: string;
  readonly self: Value;
  /** A set that has `self`. */
  readonly replicas: Value;
  readonly initial: Value;
  readonly schema: Schema<unknown>;
  readonly hub: Hub;
  readonly addressOf: (id: Value) => string | undefined;
  readonly store: DurableStore | undefined;
  readonly scheduler: Scheduler;
  readonly timeoutMilliseconds: number;
}

/** The variable that a replica serves. */
export interface ReplicaHost {
  /** False once all archetypes that use the variable have ended. */
  isBusy(): boolean;
  /** Takes what the spec writes to `host`, once the state behind it is on disk. */
  notice(notice: Value): void;
}

/** No run counts this far, and adding to such a number stays exact. */
const largestCount = 2 ** 52;

/** Runs AReplica of specs/replication. It is never recorded, since it is no part of the user's spec. */
export class Replica {
  /** Resolves when the replica has left or was closed, and rejects if it fails. */
  readonly ended: Promise<void>;
  private readonly commands = newInputChannel({ capacity: Number.MAX_SAFE_INTEGER });
  private readonly context: MPCalContext;
  private readonly owned: readonly { close(): Promise<void> }[];

  /** @param disk From `openDisk`. */
  constructor(settings: ReplicaSettings, disk: LocalSharedVariable, host: ReplicaHost) {
    const { self, replicas, scheduler, store, timeoutMilliseconds } = settings;
    const mailboxes = mailboxesOf(settings);
    const timer = new Backoff(timeoutMilliseconds, scheduler.environment);
    const notices = new Notices((notice) => host.notice(notice));
    const ports = {
      disk: new Port(disk.read.bind(disk), disk.write.bind(disk)),
      net: new Port(
        (attempt) => mailboxes.readAt(attempt, self),
        (attempt, letter) =>
          elements(fieldOf(letter, 'to')).every((id) =>
            mailboxes.writeAt(attempt, id, fieldOf(letter, 'message')),
          ),
      ),
      timer,
      host: new Port(this.commands.read.bind(this.commands), notices.write.bind(notices)),
      isBusy: new Port(() => host.isBusy()),
    };
    const configs = [
      defineConstantValue('Replicas', replicas),
      defineConstantOperator('IsSame', (a, b) => sameValue(a as Value, b as Value)),
      withScheduler(scheduler),
      ...(store === undefined ? [] : [withDurability(store)]),
      ...Object.entries(ports).map(([name, port]) => ensureArchetypeRefParam(name, port)),
    ];
    this.owned = [mailboxes, timer, disk];
    this.context = new MPCalContext(self, AReplica, settingsOf(configs));
    this.ended = this.context.run();
  }

  /** Gives the spec a value to read from `host`. */
  command(command: Plain): void {
    this.commands.push(command);
  }

  /** Stops at once. The hub and the store stay open. */
  async close(): Promise<void> {
    await this.context.stop();
    await Promise.all(this.owned.map((resource) => resource.close()));
  }
}

/** The value in a state of the spec. */
export function valueIn(state: Value): Value {
  return fieldOf(fieldOf(state, 'entry'), 'value');
}

/** The stored state of a replica, or a blank one with a new life. Rejects with a StoredStateError if it does not fit. */
export async function openDisk(settings: ReplicaSettings): Promise<LocalSharedVariable> {
  const { name, self, replicas, initial, schema, store, scheduler } = settings;
  const life = newLife(self, elements(replicas), scheduler.environment);
  const state = blank(withConstants(mpcalModule, { Replicas: replicas }), life, initial);
  if (store === undefined) return newLocalSharedVariable(state);
  const disk = await newPersistentValue(`replica ${toTlaString(self)} of ${name}`, store, state);
  const problem =
    model({ Replicas: replicas }).schemas.State.problemWith(disk.value, 'its state') ??
    problemWithValues(disk.value, schema);
  if (problem === undefined) return disk;
  await disk.close();
  throw new StoredStateError(
    `The replicated variable ${name} was stored with other replicas or another type:`,
    [problem.message],
    'Nothing was changed. Open it with the options that stored it, or give the new variable another name.',
  );
}

/** The remainder keeps the lives of different replicas apart, even if they draw the same numbers. */
function newLife(self: Value, ids: readonly Value[], environment: Environment): number {
  const position = ids.findIndex((id) => sameValue(id, self));
  return Math.floor(environment.random() * 2 ** 40) * ids.length + position + 1;
}

function mailboxesOf({ name, self, replicas, schema, hub, addressOf }: ReplicaSettings): Mailboxes<unknown> {
  const refusal = (reason: string): Error => new ResourceError('RESOURCE_BAD_VALUE', reason);
  return newRelaxedMailboxes<unknown>({
    hub,
    name: `replicated ${name}`,
    local: [self],
    addressOf,
    schema: model({ Replicas: replicas }).schemas.Message,
    senderOf: (message) => fieldOf(message, 'from'),
    isAcceptable: (message) => {
      const state = fieldOf(message, 'state');
      const counts = [
        fieldOf(fieldOf(state, 'entry'), 'version'),
        fieldOf(fieldOf(state, 'promised'), 'round'),
      ];
      if (sameValue(fieldOf(message, 'from'), self))
        throw refusal(`the sender has this replica's id ${toTlaString(self)}`);
      if (counts.some((count) => (count as number) > largestCount))
        throw refusal('the version or the round is too large');
      const problem = problemWithValues(state, schema);
      if (problem !== undefined) throw problem;
      return true;
    },
  });
}

function problemWithValues(state: Value, schema: Schema<unknown>): Error | undefined {
  const vote = fieldOf(state, 'vote');
  return (
    schema.problemWith(valueIn(state), 'the variable') ??
    (inDomain('entry', vote) ? schema.problemWith(valueIn(vote), 'a write to the variable') : undefined)
  );
}
