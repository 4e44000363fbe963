/**
 * Keeps a server from applying the log by other rules than its cluster (see module/rules-digest.ts). The data directory
 * stores the name of its rules, and each connection announces those of its server. Directories and servers up to
 * release 0.3.0 name none, and pass every check.
 */
import { NetworkError } from 'mpcal-ts/runtime';
import type { TlaFunctionLike } from 'mpcal-ts/runtime';
import type { Logger } from '../../shared/log.ts';
import { RaftkvsError } from '../errors.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';
import { isFromCandidate, isFromLeader } from '../protocol/message-senders.ts';
import { isRulesName, rulesOf, shippedName } from '../protocol/rules-names.ts';
import { isIgnoredRequest } from './ignored-messages.ts';
import type { ServerStorage } from './storage.ts';

/** The rules of a server. */
export interface Rules {
  readonly name: string;
  /** The rules that the operator means to replace with these. */
  readonly replaced: string | undefined;
}

const namePrefix = 'rules/';
const replacedPrefix = 'replaced-rules/';

/** Throws RAFTKVS_CANNOT_START if `replaced` is no name of rules. */
export function serverRules(spec: CompiledSpec, replaced: unknown): Rules {
  if (replaced === undefined || isRulesName(replaced)) return { name: rulesOf(spec), replaced };
  throw new RaftkvsError(
    'RAFTKVS_CANNOT_START',
    `--replace-rules takes the name of the former rules, as /status shows it: ${shippedName}, or 12 hexadecimal digits`,
  );
}

export function rulesFeatures({ name, replaced }: Rules): readonly string[] {
  return replaced === undefined ? [namePrefix + name] : [namePrefix + name, replacedPrefix + replaced];
}

function announcedRules(features: readonly string[]): Rules | undefined {
  const after = (prefix: string): string | undefined =>
    features.find((feature) => feature.startsWith(prefix))?.slice(prefix.length);
  const name = after(namePrefix);
  return name === undefined ? undefined : { name, replaced: after(replacedPrefix) };
}

/** Throws RAFTKVS_CANNOT_START if other rules have made the data of the directory, and no change is meant. */
export function requireStoredRules(own: Rules, storage: ServerStorage): void {
  const stored = storage.rules.name;
  if (stored === undefined || stored === own.name || stored === own.replaced) return;
  throw new RaftkvsError(
    'RAFTKVS_CANNOT_START',
    `the data in ${storage.directory} were written by ${inWords(stored)}, ${conflict(own, stored)}`,
  );
}

function inWords(name: string): string {
  return name === shippedName ? 'the shipped rules' : `the rules ${name} of an edited module`;
}

function conflict(own: Rules, other: string): string {
  const remedy =
    other === shippedName ? 'Start it without --module' : 'Start it with that module, as --module FILE';
  return (
    `but this server would apply the log by ${inWords(own.name)}, and could get other data. ` +
    `${remedy}. If you mean to change the rules of the cluster, add --replace-rules ${other}`
  );
}

export interface RulesGuardParts {
  readonly rules: Rules;
  readonly storage: ServerStorage;
  readonly logger: Logger;
  readonly hasEntries: () => boolean;
  /** Stops the server. */
  readonly refuse: (message: string) => void;
}

/** Checks the rules of a running server's peers. */
export class RulesGuard {
  private readonly parts: RulesGuardParts;
  private readonly ownFeature: string;
  /** The last warning about each peer. */
  private readonly warnings = new Map<unknown, string>();

  constructor(parts: RulesGuardParts) {
    this.parts = parts;
    this.ownFeature = namePrefix + parts.rules.name;
  }

  /**
   * Call when the server learns of a leader. Before that it applies nothing, so a start with the wrong module leaves
   * no trace in the directory.
   */
  settle(): void {
    const { rules, storage, logger } = this.parts;
    const former = storage.rules.name;
    storage.rules.set(rules.name);
    if (former === undefined || former === rules.name) return;
    logger.warn(
      { event: 'rulesReplaced', former, rules: rules.name },
      `replaces ${inWords(former)} with ${inWords(rules.name)}, also for the entries since its last snapshot. ` +
        'Omit --replace-rules once all servers have changed',
    );
  }

  /**
   * Throws if a message must not reach the archetypes. A server with other rules gets no vote, so a majority decides
   * on the rules. The server stops if it would get its data from such a peer.
   */
  check(message: TlaFunctionLike, features: readonly string[] | undefined): void {
    if (features === undefined || features.includes(this.ownFeature)) return;
    const theirs = announcedRules(features);
    if (theirs === undefined || !(isFromLeader(message) || isFromCandidate(message))) return;
    const { rules, storage, hasEntries, refuse } = this.parts;
    if (isIgnoredRequest(message, storage)) return;
    const server = message.get('msource');
    const finding = `server ${String(server)} applies the log by ${inWords(theirs.name)}`;
    if (this.isMeant(theirs)) {
      this.warn(
        server,
        `${finding}, and this one by ${inWords(rules.name)}. Finish the change on all servers`,
      );
      return;
    }
    // After a restore, the only server with data needs the votes of all the empty ones.
    if (isFromLeader(message) || (!hasEntries() && message.get('mlastLogIndex') !== 0))
      refuse(`${finding}, ${conflict(rules, theirs.name)}`);
    else
      this.warn(
        server,
        `${finding}, and gets no vote from this one, which has ${inWords(rules.name)}. Give all servers the same --module`,
      );
    throw new NetworkError('MESSAGE_REFUSED', finding);
  }

  /** A peer's flag covers the servers that wait for their turn, but no new one, which may just lack its module. */
  private isMeant(theirs: Rules): boolean {
    const { rules, storage } = this.parts;
    return (
      rules.replaced === theirs.name || (theirs.replaced === rules.name && storage.rules.name === rules.name)
    );
  }

  private warn(server: unknown, text: string): void {
    if (this.warnings.get(server) !== text) this.parts.logger.warn({ event: 'otherRules', server }, text);
    this.warnings.set(server, text);
  }
}
