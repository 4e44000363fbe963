import { emptyTuple, makeFunctionFromEntries, makeRecordFromObject, sameValue } from 'mpcal-ts/runtime';
import type { Hub, Value } from 'mpcal-ts/runtime';
import { Gauge } from '../../shared/gauge.ts';
import { pause } from '../../shared/pause.ts';
import type { Supplier } from '../backup/transfer.ts';
import type { RaftkvsConfig, ServerAddresses } from '../config/config.ts';
import { RaftkvsError } from '../errors.ts';
import type { Description } from '../protocol/descriptions.ts';
import { Inquirer } from '../protocol/inquirer.ts';
import { addressesIn } from '../protocol/members.ts';
import { chooseCluster, clusterOf, Succession } from './cluster-choice.ts';
import type { Contact } from './cluster-choice.ts';
import { clusterStatus } from './cluster-status.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { Standing } from './standing.ts';

/** A running server shows its version and its cluster within this time. */
const recognitionMilliseconds = 400;
/** A server that was just upgraded is dialled again within this time. */
const redialMilliseconds = 2_000;

/** A status waits this long for silent servers. */
const surveyMilliseconds = 1_000;

type KnownServer = ServerAddresses & { readonly id: number };

export interface ServerEvents {
  readonly onMoved: (server: number) => void;
  /** Gives the latest descriptions of the chosen cluster's running servers. */
  readonly onNews: (descriptions: readonly Description[]) => void;
  /** The servers' verdict on the client's credentials has changed. */
  readonly onStanding: () => void;
  /** The client cannot continue without mixing two clusters. */
  readonly onFailure: (error: RaftkvsError) => void;
}

/**
 * The spec's `servers`. It finds the members of a cluster from any of their addresses, and follows them as they change.
 * Once it has chosen a cluster, it ignores the servers of all others.
 */
export class KnownServers extends Gauge {
  readonly standing = new Standing();
  private readonly succession = new Succession();
  private readonly hub: Hub;
  private readonly events: ServerEvents;
  private readonly inquirer: Inquirer;
  private readonly unsubscribe: () => void;
  private readonly listed: readonly KnownServer[];
  private learned: readonly KnownServer[] = [];
  /** The members according to servers that cannot describe themselves. */
  private hinted: readonly KnownServer[] = [];
  private members: readonly Contact[] = [];
  private readonly routes = new Map<number, Contact>();
  private readonly startMilliseconds: number;
  private firstNameMilliseconds = Infinity;
  /** Empty until a cluster is chosen. */
  private cluster = '';
  private isRevised = false;
  private recheck: Promise<unknown> | undefined = undefined;

  constructor(config: RaftkvsConfig, hub: Hub, node: number, events: ServerEvents) {
    super();
    this.hub = hub;
    this.events = events;
    this.listed = placesOf(config.servers);
    this.startMilliseconds = this.now();
    this.inquirer = new Inquirer(hub, config, node, () => this.update());
    this.unsubscribe = hub.onFeaturesChange(() => this.update());
    this.show(emptyTuple);
    this.follow([], new Map());
  }

  server(id: number): ServerAddresses | undefined {
    return this.routes.get(id);
  }

  /** Records the addresses in a response of server `source`, if it has no other way to report them. */
  noteHint(source: number, servers: Value): void {
    if (this.routes.get(source)?.version !== 2) return;
    this.hinted = placesOf(addressesIn(servers));
    this.update();
  }

  /** True if a server runs the first version, or if some versions are still unknown. */
  get mayHaveOld(): boolean {
    // A cluster gets its name when all its servers are upgraded.
    if (this.cluster !== '') return false;
    const isEarly = this.now() < this.startMilliseconds + recognitionMilliseconds;
    return this.listed.some(({ mailboxAddr }) => {
      const { version } = this.inquirer.at(mailboxAddr);
      return version === 1 || (version === undefined && isEarly);
    });
  }

  /** Returns a server that still runs the first version after a few seconds, if any. */
  async findOld(): Promise<number | undefined> {
    const end = this.now() + redialMilliseconds;
    // A closing hub reads no introduction, so any server may look old to it.
    const isInDoubt = (): boolean => this.mayHaveOld && !this.hub.isClosed;
    while (isInDoubt() && this.now() < end) await pause(this.hub.environment.clock, 2);
    return isInDoubt() ? this.contacts().find(({ version }) => version === 1)?.id : undefined;
  }

  /** True if a server of the chosen cluster has last reported a revision. Revisions never end once they have started. */
  get hasRevisions(): boolean {
    return this.isRevised;
  }

  /** Returns a member that is known to lack a feature, if any. It may just have been upgraded, so all are asked again. */
  async findWithout(feature: string): Promise<number | undefined> {
    const lacksIt = ({ mailboxAddr }: Contact): boolean =>
      this.hub.featuresOf(mailboxAddr)?.includes(feature) === false;
    const find = (): number | undefined => (this.hub.isClosed ? undefined : this.members.find(lacksIt)?.id);
    if (find() === undefined) return undefined;
    await (this.recheck ??= this.survey(recognitionMilliseconds).finally(() => (this.recheck = undefined)));
    return find();
  }

  /** Asks every member for its status. Rejects with the reason of `signal`. */
  async status(signal: AbortSignal): Promise<ClusterStatus> {
    signal.throwIfAborted();
    const isAnswering = await this.survey(surveyMilliseconds, signal);
    const contacts = this.contacts();
    const refusal = contacts.some(isAnswering) ? undefined : contacts.find((one) => one.refusal)?.refusal;
    if (refusal !== undefined) throw new RaftkvsError('RAFTKVS_UNAUTHENTICATED', refusal);
    const name = this.cluster === '' ? chooseCluster(contacts, false).name : this.cluster;
    const own = contacts.filter((contact) => [name, ''].includes(clusterOf(contact)));
    return clusterStatus(own, own.filter(isAnswering));
  }

  descriptions(): readonly Description[] {
    return this.contacts().flatMap(({ description }) => description ?? []);
  }

  /** The running members that can supply a backup. */
  suppliers(): readonly Supplier[] {
    return this.contacts().flatMap((contact) => {
      const { id, mailboxAddr, isCurrent, description } = contact;
      const isUsable = isCurrent && isMember(contact) && clusterOf(contact) === this.cluster;
      const role = description?.progress?.role;
      return isUsable && role !== undefined ? [{ id, mailboxAddr, isLeader: role === 'leader' }] : [];
    });
  }

  /** True if a running member is too old to supply a backup. */
  hasMemberWithoutBackups(): boolean {
    return this.contacts().some(
      (contact) => contact.isCurrent && isMember(contact) && contact.description?.progress === undefined,
    );
  }

  /** Says why this client cannot reach a leader, if it cannot. An older server does not say whether it leads. */
  obstacle(): string | undefined {
    const mayLead = ({ description }: Contact): boolean =>
      (description?.progress?.role ?? 'leader') === 'leader';
    if (this.members.some(mayLead)) return this.standing.errorFor('get')?.message;
    return ['it has found no leader', ...this.troubles()].join('; ');
  }

  /** Names the addresses that may explain an unanswered request. */
  troubles(): readonly string[] {
    const contacts = this.contacts();
    const silent = contacts
      .filter(({ isCurrent, refusal }) => !isCurrent && refusal === undefined)
      .map(({ mailboxAddr }) => mailboxAddr);
    const names = new Set([this.cluster, ...contacts.map(clusterOf)].filter((name) => name !== ''));
    return [
      ...(silent.length > 0 ? [`no server answers at ${silent.join(', ')}`] : []),
      ...contacts.flatMap(({ refusal }) => refusal ?? []),
      ...(names.size > 1 ? [this.clustersInWords(contacts)] : []),
    ];
  }

  override close(): Promise<void> {
    this.unsubscribe();
    this.inquirer.close();
    return Promise.resolve();
  }

  private now(): number {
    return this.hub.environment.clock.nowMilliseconds();
  }

  /** Asks all addresses, and waits this long at most. Returns a test of whether a contact has answered. */
  private async survey(milliseconds: number, signal?: AbortSignal): Promise<(contact: Contact) => boolean> {
    const hasAnswered = this.inquirer.askNow();
    const isAnswering = ({ version = 3, mailboxAddr }: Contact): boolean =>
      version < 3 || hasAnswered(mailboxAddr);
    const isSettled = (contact: Contact): boolean => isAnswering(contact) || contact.refusal !== undefined;
    const end = this.now() + milliseconds;
    while (!this.contacts().every(isSettled) && this.now() < end)
      await pause(this.hub.environment.clock, 2, signal);
    return isAnswering;
  }

  /** The user's addresses come first. */
  private contacts(): readonly Contact[] {
    return [...this.listed, ...this.learned].map((place, position) => {
      const sighting = this.inquirer.at(place.mailboxAddr);
      const id = sighting.description?.id ?? place.id;
      return { ...place, ...sighting, id, isListed: position < this.listed.length };
    });
  }

  private update(): void {
    const contacts = this.contacts();
    if (this.standing.update(contacts, this.now())) this.events.onStanding();
    const name = this.cluster === '' ? this.choose(contacts) : this.cluster;
    const own = contacts.filter((contact) => [name, ''].includes(clusterOf(contact)));
    this.isRevised =
      this.cluster !== '' &&
      own.some(
        ({ description }) => description?.cluster === name && description.progress?.revision !== undefined,
      );
    if (this.cluster !== '' && this.succession.isReplaced(this.cluster, contacts))
      this.fail(contacts, 'Connect again to use the new cluster');
    const best = new Map<number, Contact>();
    // An id that was used again has a later membership than the server that had it before.
    for (const contact of own.filter(({ isCurrent }) => isCurrent).sort((a, b) => indexOf(b) - indexOf(a)))
      if (!best.has(contact.id)) best.set(contact.id, contact);
    this.follow(
      own.filter((contact) => clusterOf(contact) === name),
      best,
    );
    this.publish([...best.values()].filter((contact) => this.mayAsk(contact)));
    if (this.cluster !== '') this.events.onNews(this.members.flatMap(({ description }) => description ?? []));
  }

  /** Returns the most likely cluster, and settles on it if that is safe. */
  private choose(contacts: readonly Contact[]): string {
    const awaitsSilent = this.now() < this.firstNameMilliseconds + recognitionMilliseconds;
    const { name, outcome } = chooseCluster(contacts, awaitsSilent);
    if (name !== '') this.firstNameMilliseconds = Math.min(this.firstNameMilliseconds, this.now());
    if (outcome === 'chosen') this.cluster = name;
    if (outcome === 'tied') this.fail(contacts, 'List the servers of one cluster only');
    return name;
  }

  /** Watches the members in use, and the reported addresses of all other members. */
  private follow(witnesses: readonly Contact[], best: ReadonlyMap<number, Contact>): void {
    const latest = Math.max(...[...best.values()].map(indexOf));
    const reported = witnesses
      .filter((contact) => indexOf(contact) >= latest)
      .flatMap(({ description }) => description?.members ?? []);
    const found = [...best.values()].filter(isMember);
    const isFound = ({ id }: KnownServer): boolean =>
      found.some((contact) => contact.id === id && contact.version === 3);
    const wanted = [...found, ...[...reported, ...this.hinted].filter((place) => !isFound(place))];
    const places = new Map(wanted.map((place) => [place.mailboxAddr, place]));
    for (const { mailboxAddr } of this.listed) places.delete(mailboxAddr);
    this.learned = [...places.values()];
    this.inquirer.watch(new Set([...this.listed, ...this.learned].map(({ mailboxAddr }) => mailboxAddr)));
  }

  private mayAsk({ version, description }: Contact): boolean {
    if (this.cluster !== '') return version !== 1;
    // A cluster has no name while one of its servers may run the first version.
    return description === undefined || (description.index === 0 && description.hasLeader);
  }

  private publish(contacts: readonly Contact[]): void {
    this.members = contacts.filter(isMember);
    for (const contact of contacts) {
      const hasMoved = this.routes.get(contact.id)?.mailboxAddr !== contact.mailboxAddr;
      this.routes.set(contact.id, contact);
      if (hasMoved) this.events.onMoved(contact.id);
    }
    const servers = makeFunctionFromEntries(
      contacts.map((contact) => [
        contact.id,
        makeRecordFromObject({
          isMember: isMember(contact),
          isOld: contact.version === 1,
          cluster: contact.version === 3 ? this.cluster : '',
        }),
      ]),
    );
    if (!sameValue(servers, this.reading as Value)) this.show(servers);
  }

  private fail(contacts: readonly Contact[], remedy: string): void {
    this.events.onFailure(
      new RaftkvsError('RAFTKVS_WRONG_CLUSTER', `${this.clustersInWords(contacts)}. ${remedy}`),
    );
  }

  private clustersInWords(contacts: readonly Contact[]): string {
    const others = contacts
      .filter((contact) => ![this.cluster, ''].includes(clusterOf(contact)))
      .map((contact) => `${contact.mailboxAddr} belongs to cluster ${clusterOf(contact)}`);
    return `${this.cluster === '' ? '' : `this client uses cluster ${this.cluster}, but `}${others.join(', ')}`;
  }
}

function placesOf(servers: ReadonlyMap<number, ServerAddresses>): readonly KnownServer[] {
  return [...servers].map(([id, addresses]) => ({ id, ...addresses }));
}

function indexOf({ description }: Contact): number {
  return description?.index ?? -1;
}

/** A server that cannot describe itself is taken for a member. */
function isMember({ id, description }: Contact): boolean {
  return description?.members.some((member) => member.id === id) ?? true;
}
