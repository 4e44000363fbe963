import type { TlaFunctionLike } from 'mpcal-ts/runtime';
import type { Logger } from '../../shared/log.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import type { AddressBook } from './address-book.ts';

const secondsBetweenReminders = 60;

/** Tells the operator why a server has no leader, and which servers it is waiting for. */
export class WaitReport {
  private readonly logger: Logger;
  private readonly config: RaftkvsConfig;
  private readonly addresses: Pick<AddressBook, 'isMute'>;
  /** The servers that were heard since the last leader, each with true if it is a learner. */
  private readonly heard = new Map<number, boolean>();
  private seconds = 0;
  private isWaiting = true;
  private reported = '';

  constructor(logger: Logger, config: RaftkvsConfig, addresses: Pick<AddressBook, 'isMute'>) {
    this.logger = logger;
    this.config = config;
    this.addresses = addresses;
  }

  message(message: TlaFunctionLike): void {
    if (!this.isWaiting || message.get('mterm') === undefined) return;
    this.heard.set(message.get('msource') as number, (message.get('mlearner') ?? '') !== '');
  }

  /** Call every second while the server knows a leader, or is not a member. */
  end(): void {
    this.isWaiting = false;
    this.seconds = 0;
    this.reported = '';
    this.heard.clear();
  }

  /**
   * Call every second otherwise.
   * @param others The addresses of all other servers that may have data.
   * @param nonMemberSurvivor The server with the latest log, if it is no member and never stands for election.
   */
  wait(others: ReadonlyMap<number, string>, isLearner: boolean, nonMemberSurvivor: number | undefined): void {
    const { timeout, timeoutOffset } = this.config.leaderElection;
    this.isWaiting = true;
    this.seconds += 1;
    if (1_000 * (this.seconds - 2) < timeout + timeoutOffset) return;
    const needsAll = isLearner || [...this.heard.values()].includes(true);
    if (needsAll && nonMemberSurvivor !== undefined) return this.reportNonMember(nonMemberSurvivor);
    const silent = [...others.keys()].filter((id) => !this.heard.has(id));
    if (silent.length === 0) return;
    const names = silent.map((id) => `server ${id} at ${others.get(id)}`).join(', ');
    const mute = silent.filter((id) => this.addresses.isMute(id));
    const down = silent.filter((id) => !mute.includes(id));
    const sentences = [`has no leader, and hears nothing from ${names}`];
    if (mute.length > 0) sentences.push(remedyForMute(mute));
    if (down.length > 0) sentences.push(this.remedy(down, needsAll));
    this.report({ event: 'waiting', silent }, sentences.join('. '));
  }

  private reportNonMember(server: number): void {
    this.report(
      { event: 'nonMemberSurvivor', server },
      `has no leader, because server ${server} has the latest entries, but is no member. ` +
        'If it was removed, stop it, delete the file ANCHOR in its directory, and start it again. That keeps its entries. ' +
        'If it was still being added, it can never lead: move its directory away, and start it empty. That gives up its entries. ' +
        'If no other server has data, then restart the others too, so that they found an empty cluster',
    );
  }

  private report(fields: object, text: string): void {
    if (text !== this.reported || this.seconds % secondsBetweenReminders === 0)
      this.logger.warn(fields, text);
    this.reported = text;
  }

  private remedy(silent: readonly number[], needsAll: boolean): string {
    if (!needsAll) return 'Start a majority of the voters';
    const start =
      'A new or restored data directory counts only when all servers have answered, because any may have newer data. ' +
      'Start them, with empty directories if theirs are lost';
    const { numServers, servers } = this.config;
    return silent.some((id) => id > numServers && servers.has(id))
      ? `${start}. If a server is not a member, delete it from addedServers and restart the others`
      : start;
  }
}

/** The servers run, so starting them is no remedy. */
function remedyForMute(servers: readonly number[]): string {
  const names = servers.map((id) => `server ${id}`).join(' and ');
  return (
    `It can connect to ${names}, so the answers may go to another address. ` +
    "If another machine has taken this server's id, stop this one, and disable its service. " +
    "Otherwise check this server's address in the others' configuration files, and whether they are still loading or hang"
  );
}
