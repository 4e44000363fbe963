/**
 * The spec's `foundingTimeout`, after which a learner proceeds without silent servers. A server that is loading its data
 * answers no Join, and may take longer than that. But it listens already, and its connections announce that it has
 * data. So the timer does not expire while such a server has not answered. The model allows any delay.
 */
import { asFunction, TimerResource } from 'mpcal-ts/runtime';
import type { Attempt, Environment, Mailboxes, Value } from 'mpcal-ts/runtime';
import type { Logger } from '../../shared/log.ts';
import { everybody } from '../protocol/members.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';

/** Announced by a server whose directory was not empty at its start. */
export function dataFeature(server: number): string {
  return `data-of/${server}`;
}

export interface FoundingTimerParts {
  readonly id: number;
  /** The spec's `Contacts`. */
  readonly contacts: readonly number[];
  readonly variables: Pick<ServerVariables, 'members' | 'origins'>;
  readonly net: Pick<Mailboxes, 'featuresOf' | 'onFeaturesChange'>;
  readonly environment: Environment;
  readonly logger: Logger;
}

export class FoundingTimer extends TimerResource {
  private readonly parts: FoundingTimerParts;
  private readonly reported = new Set<number>();

  constructor(milliseconds: number, parts: FoundingTimerParts) {
    super(milliseconds, 0, parts.environment);
    this.parts = parts;
    // The awaited server may return with an empty directory.
    parts.net.onFeaturesChange(() => this.wake());
  }

  protected override readValue(attempt: Attempt): Value {
    if (super.readValue(attempt) === false) return false;
    const server = this.awaitedServer();
    if (server === undefined) return true;
    if (!this.reported.has(server)) {
      this.parts.logger.warn(
        { event: 'awaitsData', server },
        `waits for server ${server}, which has data and may still be loading them. If it has stopped, start it again`,
      );
    }
    this.reported.add(server);
    return false;
  }

  /** An announcement outlasts its connection, so a server that dies while it loads is still awaited. */
  private awaitedServer(): number | undefined {
    const { id, contacts, variables, net } = this.parts;
    const answered = asFunction(variables.origins.value);
    return everybody(variables.members.value, contacts).find(
      (server) =>
        server !== id &&
        answered.get(server) === undefined &&
        net.featuresOf(server)?.includes(dataFeature(server)),
    );
  }
}
