import { defineConstantOperator, defineConstantValue, settingsOf } from '../../kernel/config.ts';
import { ensureArchetypeRefParam, withDurability, withScheduler } from '../../kernel/config.ts';
import { MPCalContext } from '../../kernel/context.ts';
import type { Scheduler } from '../../kernel/index.ts';
import type { Hub } from '../../net/index.ts';
import { AReplica, model } from '../../protocols/replication.ts';
import { elements, fieldOf, sameValue, toTlaString, ValueMap } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { newInputChannel } from '../channels/input-channel.ts';
import { ResourceError } from '../errors.ts';
import { newRelaxedMailboxes } from '../mailboxes/mailboxes.ts';
import type { Mailboxes } from '../mailboxes/mailboxes.ts';
import type { LocalSharedVariable } from '../variables/local-shared-variable.ts';
import { problemWithValues } from './disk.ts';
import type { DiskSettings } from './disk.ts';
import { Backoff, Notices, Port } from './ports.ts';

export interface ReplicaSettings extends DiskSettings {
  readonly hub: Hub;
  readonly addressOf: (id: Value) => string | undefined;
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
    const follow = follower(mailboxes, settings);
    const notices = new Notices((notice) => host.notice(notice));
    const ports = {
      disk: new Port(disk.read.bind(disk), (attempt, state) => {
        timer.allowFor(state);
        return disk.write(attempt, state);
      }),
      net: new Port(
        (attempt) => mailboxes.readAt(attempt, self),
        (attempt, letter) =>
          elements(fieldOf(letter, 'to')).every((id) => {
            follow(id);
            return mailboxes.writeAt(attempt, id, fieldOf(letter, 'message'));
          }),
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

/** Returns a function to call before each message. It looks up the receiver's address again, at most once per timeout. */
function follower(mailboxes: Mailboxes<unknown>, settings: ReplicaSettings): (id: Value) => void {
  const { addressOf, scheduler, timeoutMilliseconds } = settings;
  const lookUps = new ValueMap<{ readonly address: string | undefined; readonly dueMilliseconds: number }>();
  return (id) => {
    const last = lookUps.get(id);
    const now = scheduler.environment.clock.nowMilliseconds();
    if (last !== undefined && now < last.dueMilliseconds) return;
    const address = addressOf(id) ?? last?.address;
    lookUps.set(id, { address, dueMilliseconds: now + timeoutMilliseconds });
    if (last !== undefined && address !== last.address) mailboxes.readdress(id);
  };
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
