import { Claim } from '../../../systems/raftkvs/gateway/claim.ts';
import type { WaitingLine } from '../../../systems/raftkvs/gateway/waiting-line.ts';
import type { Socket } from '../../../systems/raftkvs/server/security.ts';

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
