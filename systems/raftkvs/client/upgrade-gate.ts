import { currentFeature, revisionsFeature } from '../protocol/peer-versions.ts';
import { isKeyed, needsRevisions } from '../protocol/requests.ts';
import type { Answer, Failure, Request } from '../protocol/requests.ts';
import type { KnownServers } from './known-servers.ts';

type Send = (request: Request) => Promise<Answer | Failure>;

/** An old leader drops the requests of later versions without a word. So the client refuses them itself. */
export class UpgradeGate {
  private readonly servers: KnownServers;
  private hasMetLeader = false;

  constructor(servers: KnownServers) {
    this.servers = servers;
  }

  /** Sends the request, unless a member is known to be too old for it. */
  pass(request: Request, send: Send): Promise<Answer | Failure> {
    if (this.servers.hasRevisions) return send(request);
    if (needsRevisions(request)) return this.passWith(revisionsFeature, request, send);
    return isKeyed(request) ? this.passWith(currentFeature, request, send) : send(request);
  }

  private async passWith(feature: string, request: Request, send: Send): Promise<Answer | Failure> {
    // The first version cannot even answer the listing below.
    let outdatedServer = needsRevisions(request) ? await this.servers.findOld() : undefined;
    if (outdatedServer === undefined) {
      // After any answer, the leader's version is known.
      if (!this.hasMetLeader) {
        const answer = await send({ type: 'list', key: '', from: '', limit: 0 });
        if ('failure' in answer && answer.denial !== undefined) return { ...answer, isInDoubt: false };
        this.hasMetLeader = true;
      }
      outdatedServer = await this.servers.findWithout(feature);
    }
    const isRefused = outdatedServer !== undefined && !this.servers.hasRevisions;
    return isRefused ? { failure: 'outdated', isInDoubt: false, outdatedServer } : send(request);
  }
}
