import type { ChannelOptions, Hub, Registration, Timer } from 'mpcal-ts/runtime';
import type { RaftkvsConfig } from '../config/config.ts';
import {
  descriptionFeature,
  inquiryMailbox,
  receiveJson,
  replyMailbox,
  replySchema,
  sendJson,
} from './descriptions.ts';
import type { Description } from './descriptions.ts';
import { linkOptions } from './links.ts';
import { versionFeature } from './peer-versions.ts';

/** The last news from an address. */
export interface Sighting {
  /** 1: the first version. 2: has membership, but cannot describe itself. Undefined before the first connection. */
  readonly version: 1 | 2 | 3 | undefined;
  readonly description: Description | undefined;
  /** False if the server could describe itself, but has not done so lately. */
  readonly isCurrent: boolean;
  /** True if an inquiry has been open for too long. */
  readonly isOverdue?: boolean;
  /** True if it is overdue, and the connection is lost. A slow disk only causes the first. */
  readonly isCutOff?: boolean;
  /** Says why, if the last attempt to connect failed over either side's credentials. */
  readonly refusal?: string | undefined;
}

interface Watch {
  description?: Description;
  askedMilliseconds: number;
  answeredMilliseconds?: number;
  /** The time of the first inquiry since the last reply. */
  waitingMilliseconds: number | undefined;
  isOverdue: boolean;
}

/** The interval between inquiries while a server is silent or its cluster has no name. */
const eagerMilliseconds = 100;
/** The interval otherwise. Servers report changes unasked, but forget their inquirers when they restart. */
const usualMilliseconds = 1_000;
const silenceMilliseconds = 2_000;

/** Keeps asking a set of addresses which servers listen there. */
export class Inquirer {
  private readonly hub: Hub;
  private readonly node: number;
  private readonly link: ChannelOptions;
  private readonly onNews: () => void;
  private readonly watches = new Map<string, Watch>();
  private readonly registration: Registration;
  private timer: Timer | undefined = undefined;

  /** @param onNews Called after each reply and each round of inquiries. */
  constructor(hub: Hub, config: RaftkvsConfig, node: number, onNews: () => void) {
    this.hub = hub;
    this.node = node;
    this.link = linkOptions(config);
    this.onNews = onNews;
    this.registration = receiveJson(
      hub,
      replyMailbox(node),
      replySchema,
      ({ address, description }, peer) => {
        const watch = this.watches.get(address);
        if (watch === undefined || peer?.mayActAs(description.id) === false) return;
        const answeredMilliseconds = hub.environment.clock.nowMilliseconds();
        Object.assign(watch, {
          description,
          answeredMilliseconds,
          waitingMilliseconds: undefined,
          isOverdue: false,
        });
        onNews();
      },
    );
  }

  /** Replaces the set of addresses. */
  watch(addresses: ReadonlySet<string>): void {
    for (const address of this.watches.keys()) if (!addresses.has(address)) this.watches.delete(address);
    const added = [...addresses].filter((address) => !this.watches.has(address));
    for (const address of added)
      this.watches.set(address, {
        askedMilliseconds: -Infinity,
        waitingMilliseconds: undefined,
        isOverdue: false,
      });
    if (added.length > 0) this.schedule(0);
  }

  at(address: string): Sighting {
    const features = this.hub.featuresOf(address);
    if (features?.includes(descriptionFeature) === false)
      return { version: features.includes(versionFeature) ? 2 : 1, description: undefined, isCurrent: true };
    const { description, isOverdue = false } = this.watches.get(address) ?? {};
    const refusal = this.hub.refusalAt(address);
    const isCutOff = isOverdue && this.hub.isLostAt(address);
    const isCurrent = description !== undefined && !isOverdue && refusal === undefined;
    const version = features === undefined ? undefined : 3;
    return { version, description, isCurrent, isOverdue, isCutOff, refusal };
  }

  /** Asks all addresses at once. Returns a test of whether one has answered since. */
  askNow(): (address: string) => boolean {
    const start = this.hub.environment.clock.nowMilliseconds();
    for (const watch of this.watches.values()) watch.askedMilliseconds = -Infinity;
    this.askAll();
    return (address) => (this.watches.get(address)?.answeredMilliseconds ?? -Infinity) >= start;
  }

  close(): void {
    this.timer?.cancel();
    this.registration.end();
  }

  private schedule(milliseconds: number): void {
    this.timer?.cancel();
    this.timer = this.hub.environment.clock.setTimer(milliseconds, () => this.askAll());
  }

  private askAll(): void {
    const now = this.hub.environment.clock.nowMilliseconds();
    let pause = Infinity;
    for (const [address, watch] of this.watches) {
      if (now - (watch.waitingMilliseconds ?? now) >= silenceMilliseconds) watch.isOverdue = true;
      const { version, description, isCurrent } = this.at(address);
      const isSettled = isCurrent && version !== 1 && description?.cluster !== '';
      const interval = isSettled ? usualMilliseconds : eagerMilliseconds;
      pause = Math.min(pause, interval);
      // Timers may fire slightly early.
      if (now - watch.askedMilliseconds < 0.9 * interval) continue;
      watch.askedMilliseconds = now;
      watch.waitingMilliseconds ??= now;
      // Older servers drop the inquiry, but the connection shows when they are upgraded.
      sendJson(this.hub.openRelaxed(address, inquiryMailbox, this.link), { node: this.node, address });
    }
    if (pause < Infinity) this.schedule(pause);
    this.onNews();
  }
}
