import { fieldOf } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import type { RaftkvsConfig, ServerAddresses } from '../config/config.ts';
import { NodeIds } from '../config/node-ids.ts';
import { addressesIn, removedIn } from '../protocol/members.ts';
import { lastIndexOf } from '../protocol/server-variables.ts';
import type { Circumstances } from './founding.ts';
import type { RemovalNote } from './removal-note.ts';
import type { ServerStorage } from './storage.ts';

/**
 * The spec's `Contacts`: the servers in the configuration file and, for a learner, those in the member note. A
 * learner's own log may lack members, or all of them.
 */
export class Contacts {
  readonly ids: readonly number[];
  readonly circumstances: Omit<Circumstances, 'isVouchedFor'>;
  private readonly storage: ServerStorage;
  private readonly remembered: readonly (readonly [number, ServerAddresses])[];

  constructor(config: RaftkvsConfig, storage: ServerStorage) {
    const { memberNote, exchanges = 0, recovered } = storage;
    const { lastServer } = new NodeIds(config.numServers);
    this.storage = storage;
    this.remembered = this.isLearner
      ? [...(memberNote?.remembered ?? [])].filter(([id]) => id <= lastServer)
      : [];
    this.ids = [...new Map([...config.servers, ...this.remembered]).keys()];
    this.circumstances = {
      isAlone: this.ids.length === 1,
      hadDirectory: exchanges > 0,
      hasLostMembers: exchanges > 0 && memberNote?.remembered === undefined && lastIndexOf(recovered) === 0,
    };
  }

  /** The addresses of the added servers, given the membership in the log. */
  added(members: Value): ReadonlyMap<number, ServerAddresses> {
    return new Map([...(this.isLearner ? this.remembered : []), ...addressesIn(fieldOf(members, 'servers'))]);
  }

  /** Updates the notes on members and removals. Throws if one cannot be written. */
  remember(members: Value): void {
    if (this.isLearner && this.circumstances.hasLostMembers) return;
    this.storage.memberNote?.write(this.added(members));
    if (this.storage.removalNote !== undefined) this.rememberRemovals(this.storage.removalNote, members);
  }

  /** A learner passes through earlier memberships as it catches up, so it keeps a later note. */
  private rememberRemovals(removalNote: RemovalNote, members: Value): void {
    const cluster = fieldOf(members, 'cluster') as string;
    const index = fieldOf(members, 'index') as number;
    if (index === 0) return;
    const noted = removalNote.remembered;
    if (this.isLearner && noted?.cluster === cluster && noted.index > index) return;
    removalNote.write({ cluster, index, removed: removedIn(members) });
  }

  private get isLearner(): boolean {
    return this.storage.isLearner.value === true;
  }
}
