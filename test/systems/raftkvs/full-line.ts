import { tmpdir } from 'node:os';
import { Claim } from '../../../systems/raftkvs/gateway/claim.ts';
import { lineOf } from '../../../systems/raftkvs/gateway/front.ts';
import { Spool } from '../../../systems/raftkvs/gateway/spool.ts';
import { WaitingLine } from '../../../systems/raftkvs/gateway/waiting-line.ts';
import type { Socket } from '../../../systems/raftkvs/server/security.ts';
import { silentLogger } from './cluster.ts';
import type { TestCluster } from './cluster.ts';

export function newLine(limitBytes: number): WaitingLine {
  const spool = new Spool(tmpdir(), (error) => {
    throw error;
  });
  return new WaitingLine(limitBytes, spool);
}

export async function lineOfLeader(cluster: TestCluster): Promise<WaitingLine> {
  return lineOf(cluster.config, await cluster.leader(), silentLogger());
}

/** A call on a connection of its own, which the server is working on. */
export function otherClaim(line: WaitingLine): Claim {
  const caller = { awaitsClient: false, isBehind: false, reset: () => undefined };
  return new Claim(line, {} as Socket, caller, 'requests');
}

/** Takes the pass and all the room of an idle line. Returns a function that frees them. */
export function fillRoom(line: WaitingLine): () => void {
  const claims: Claim[] = [];
  for (let bytes = 2 ** 30; bytes >= 1;) {
    const claim = otherClaim(line);
    if (claim.tryTake(bytes)) claims.push(claim);
    else bytes /= 2;
  }
  return () => claims.forEach((claim) => claim.close());
}
