/**
 * A server grants about a hundred connections, and a program may have dozens of names for instances. So all names of a
 * storage use the same sessions, which open for the first name and close after the last.
 */
import type { Database, Warn } from './database.ts';
import { FlightMerger } from './flight-merger.ts';
import { LanePool } from './lane-pool.ts';
import { PatientMerger } from './patient-merger.ts';
import { Rounds } from '../rounds.ts';
import { ignore, Session } from './session.ts';
import { YieldingReads } from './yielding-reads.ts';

const silenceMilliseconds = 3000;

/**
 * Three sessions that are lost and closed together, and their lanes. They are apart so that reads and notifications wait
 * for no write, and nothing fills the socket of the session that must time out if this process is paused.
 */
export class SharedSessions {
  /** Holds the locks, and commits the changes that have no statements of the host. */
  readonly locking: Session;
  /** Sends and receives notifications, and reads everyone's locks. */
  readonly listener: Session;
  readonly reader: Session;
  readonly lanes: LanePool;
  /** Frequent requests go through these, and share their round trips. Rare ones take a turn of the session itself. */
  readonly writes: FlightMerger;
  readonly messages: FlightMerger;
  readonly reads: FlightMerger;
  /** Each round renews the lease of `locking`. */
  readonly renewals: Rounds;

  private constructor(locking: Session, listener: Session, reader: Session, warn: Warn) {
    this.locking = locking;
    this.listener = listener;
    this.reader = reader;
    this.lanes = new LanePool(locking, reader, warn);
    this.writes = new FlightMerger(locking);
    this.messages = new PatientMerger(listener);
    this.reads = new YieldingReads(reader);
    this.renewals = new Rounds(() => locking.ping().catch(ignore));
  }

  static async open(database: Database, warn: Warn): Promise<SharedSessions> {
    const locking = await Session.openToWrite(database, silenceMilliseconds);
    try {
      return new SharedSessions(locking, await locking.openBeside(), await locking.openBeside(), warn);
    } catch (error) {
      await locking.close();
      throw error;
    }
  }
}

/** One name's use of the shared sessions. */
export interface SessionUse {
  readonly sessions: SharedSessions;
  /**
   * Ends the use. The last one closes the sessions, and any other calls `cleanUp` at once. Never rejects.
   * @param cleanUp Removes all that the name has left in the sessions. If it rejects, they are ended.
   */
  end(cleanUp: () => Promise<unknown>): Promise<void>;
}

interface Group {
  readonly names: Set<string>;
  readonly opening: Promise<SharedSessions>;
}

/** Gives the names of one storage their sessions. After a loss, the next name to ask opens new ones. */
export class SessionSource {
  readonly database: Database;
  /** There are several only if two nodes use one storage for the same name. A session's locks would not keep them apart. */
  private readonly groups = new Set<Group>();

  constructor(database: Database) {
    this.database = database;
  }

  async use(name: string, warn: Warn): Promise<SessionUse> {
    const group = [...this.groups].find(({ names }) => !names.has(name)) ?? this.addGroup(warn);
    group.names.add(name);
    const sessions = await group.opening;
    const end: SessionUse['end'] = async (cleanUp) => {
      group.names.delete(name);
      if (group.names.size > 0) {
        await cleanUp().catch((error: unknown) =>
          sessions.locking.lose(error, 'has refused to release a lock'),
        );
        return;
      }
      this.groups.delete(group);
      await sessions.locking.close();
    };
    return { sessions, end };
  }

  private addGroup(warn: Warn): Group {
    const group = { names: new Set<string>(), opening: SharedSessions.open(this.database, warn) };
    const drop = (): void => void this.groups.delete(group);
    this.groups.add(group);
    group.opening.then(({ locking }) => locking.lost.onFailure(drop), drop);
    return group;
  }
}
